#!/bin/sh
# An analyst exports all calls as JSON.
set -eu
url="http://$ADDRESS/api/query?format=json"
rows=$(curl -fsS --noproxy '*' "$url" --data 'query=select * from calls' | grep -c arrived)
[ "$rows" = 100000 ]
