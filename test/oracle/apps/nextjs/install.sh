#!/bin/sh
# The shop of the pull requests, as the standalone server of Next.js.
set -eu
test/oracle/pulls/services/nextjs/install.sh
rm -rf .cache/oracle/app-nextjs
cp -R .cache/oracle/stock-nextjs .cache/oracle/app-nextjs
