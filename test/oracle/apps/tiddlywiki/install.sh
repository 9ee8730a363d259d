#!/bin/bash
# Also makes the wiki that start.sh copies: 300 notes with 5 tags.
set -euo pipefail
test/oracle/services/conda-install.sh .cache/oracle/app-tiddlywiki nodejs=22
cd .cache/oracle/app-tiddlywiki
PATH=$PWD/bin:$PATH
if [ ! -e bin/tiddlywiki ]; then
  npm install --global --prefix . --ignore-scripts --no-audit --no-fund --loglevel=error tiddlywiki@5.4.1
fi
if [ -d data ]; then exit 0; fi
rm -rf data.new
tiddlywiki data.new --init server >/dev/null
mkdir data.new/tiddlers
for i in {1..300}; do
  {
    printf 'title: Crane %d\ntags: pier-%d\nmodified: 20260101000000000\n\n' "$i" $((i % 5 + 1))
    printf '! Work\n\nIt stands beside [[Crane %d]].\n\n' $((i % 300 + 1))
    printf '* On day %d it lifts //cargo// from the ship.\n' {1..20}
  } >"data.new/tiddlers/Crane $i.tid"
done
mv data.new data
