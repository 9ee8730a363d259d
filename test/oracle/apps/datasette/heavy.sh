#!/bin/sh
# An analyst's query, which joins two tables and builds one long text.
set -eu
curl -fsS --noproxy '*' -o /dev/null --get "http://$ADDRESS/harbour.json" --data-urlencode \
  'sql=select group_concat(ships.name || calls.day) from ships, calls where ships.id <= 60'
