#!/bin/bash
# An index of 5,000 products.
set -euo pipefail
address=$(kubectl -n apps get service meilisearch -o 'jsonpath={.spec.clusterIP}')
api() { curl -fsS --noproxy '*' "http://$address/indexes/products/$1" "${@:2}"; }
if api documents/5000 &>/dev/null; then exit 0; fi
api settings -o /dev/null --retry 5 --retry-connrefused -X PATCH \
  --json '{"filterableAttributes": ["kind", "price"], "sortableAttributes": ["price"]}'
jq -n '["rope", "anchor", "chain", "winch", "buoy", "lantern", "paddle"] as $kinds
  | ["steel", "brass", "red", "heavy", "small"] as $words
  | [range(1; 5001) | $kinds[. % 7] as $kind | {
      id: ., $kind, price: (. * 37 % 500), name: "\($words[. % 5]) \($kind) \(.)",
      description: "A \($words[. % 3]) \($kind) for the ships at pier \(. % 11), which goes with any \($kinds[. % 4])."
    }]' | api documents -o /dev/null --json @-
api documents/5000 --retry 120 --retry-delay 1 --retry-all-errors &>/dev/null # it indexes in the background
