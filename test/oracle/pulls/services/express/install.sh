#!/bin/sh
# Installs Express and lru-cache, each line of modules.txt in a folder of its own, and a bundle for each debug.
set -eu
own=.cache/oracle/stock-express
source=test/oracle/pulls/services/express
test/need.sh node nodejs
test/need.sh npm npm
install() {
  folder=$1
  shift
  if [ -d "$folder/node_modules" ]; then return; fi
  mkdir -p "$folder"
  npm install --prefix "$folder" --ignore-scripts --no-audit --no-fund --loglevel=error "$@"
}
install $own express@4.21.2 lru-cache@10.4.3
while read -r module; do install "$own/$module" "$module"; done <$source/modules.txt
for module in debug@2.6.9 debug@4.1.1; do
  NODE_PATH=$PWD/$own/$module/node_modules:$PWD/$own/node_modules npx --yes --loglevel=error esbuild@0.24.0 \
    $source/server.js --bundle --platform=node --log-level=error --outfile="$own/$module/bundle.js"
done
