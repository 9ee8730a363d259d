#!/bin/sh
# A crawler fetches 1,000 pages, 100 at a time.
set -eu
curl -fsS --noproxy '*' --parallel --parallel-immediate --parallel-max 100 \
  "http://$ADDRESS/products/[1-1000]" >/dev/null
