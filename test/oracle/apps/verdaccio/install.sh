#!/bin/bash
# Also makes the storage that start.sh copies.
set -euo pipefail
here=$PWD/test/oracle/apps/verdaccio
test/oracle/services/conda-install.sh .cache/oracle/app-verdaccio nodejs=22
cd .cache/oracle/app-verdaccio
PATH=$PWD/bin:$PATH
if [ ! -e bin/verdaccio ]; then
  npm install --global --prefix . --ignore-scripts --no-audit --no-fund --loglevel=error verdaccio@6.10.4
fi
if [ -d data ]; then exit 0; fi
rm -rf data.new
mkdir data.new
cp "$here/config.yaml" data.new
socket=$(mktemp -u)
verdaccio --config data.new/config.yaml --listen "unix:$socket" >/dev/null &
trap 'kill $!; wait; rm -f "$socket"' EXIT
api() { curl -fsS --unix-socket "$socket" "http://localhost/$1" "${@:2}"; }
api -/ping --retry 30 --retry-delay 1 --retry-all-errors &>/dev/null
token=$(api -/user/org.couchdb.user:anna -X PUT --json '{"name": "anna", "password": "only-for-tests"}' | jq -r .token)

# What "npm publish" sends, for 20 packages in 5 versions. npm itself would take a second for each.
mkdir data.new/package
seq -f 'exports.lift%g = (load) => load * 2;' 2000 >data.new/package/index.js
for name in crane-{1..20}; do
  for version in 1.{1..5}.0; do
    jq -n --arg name "$name" --arg version "$version" \
      '{$name, $version, description: "Lifts cargo", readme: "# \($name)\n\nIt lifts **cargo**."}' \
      >data.new/package/package.json
    tar -C data.new -czf data.new/package.tgz package
    jq --arg data "$(base64 -w0 data.new/package.tgz)" --arg shasum "$(sha1sum <data.new/package.tgz | cut -c-40)" '
      "\(.name)-\(.version).tgz" as $file | {
        name, readme, "dist-tags": {latest: .version},
        versions: {(.version): (. + {dist: {$shasum, tarball: "http://localhost/\(.name)/-/\($file)"}})},
        _attachments: {($file): {$data}}
      }' data.new/package/package.json | api "$name" -X PUT -H "Authorization: Bearer $token" --json @- >/dev/null
  done
done
rm -r data.new/package data.new/package.tgz
mv data.new data
