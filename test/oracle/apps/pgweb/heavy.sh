#!/bin/sh
# An analyst exports all calls as JSON.
set -eu
rows=$(curl -fsS --noproxy '*' "http://$ADDRESS/api/query" -d format=json -d 'query=select * from calls' | grep -c arrived)
[ "$rows" = 100000 ]
