#!/bin/sh
# Checks the types, and builds the standalone server of Next.js.
set -eu
own=.cache/oracle/stock-nextjs
build=.cache/oracle/nextjs-build
source=test/oracle/pulls/services/nextjs
if diff -r $source $own/source >/dev/null 2>&1; then exit 0; fi
test/need.sh node nodejs
test/need.sh npm npm
rm -rf $own $build/app
mkdir -p $build
cp -R $source/. $build
npm install --prefix $build --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error
(cd $build && NEXT_TELEMETRY_DISABLED=1 node_modules/.bin/next build)
mv $build/.next/standalone $own
cp -R $source $own/source
