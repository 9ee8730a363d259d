#!/bin/sh
# install.sh [VERSION]: installs the modules, and that version of Node.js if it is not to be this machine's.
set -eu
own=.cache/oracle/stock-fastify${1:-}
test/need.sh node nodejs
test/need.sh npm npm
if [ -n "${1:-}" ]; then test/oracle/services/conda-install.sh "$own" "nodejs=$1"; fi
if cmp -s test/oracle/pulls/services/fastify/package.json "$own/package.json" && [ -d "$own/node_modules" ]; then
  exit 0
fi
mkdir -p "$own"
cp test/oracle/pulls/services/fastify/package.json "$own"
npm install --prefix "$own" --omit=dev --ignore-scripts --no-audit --no-fund --loglevel=error
