#!/bin/bash
# Runs ESLint and the type checker of TypeScript on the JavaScript of the repository. It needs Node.js 26.
set -euo pipefail
tools=.cache/lint/javascript
services=test/oracle/pulls/services
strict=(--allowJs --checkJs --noEmit --strict)

# install copies files into a folder, and installs there what the package.json among the files names.
install() {
  local folder=$1
  shift
  mkdir -p "$folder"
  cp "$@" "$folder"
  npm install --prefix "$folder" --include=dev --engine-strict --ignore-scripts --no-audit --no-fund \
    --loglevel=error >/dev/null
}

install $tools test/tools/javascript/{package.json,eslint.config.mjs}
PATH=$PWD/$tools/node_modules/.bin:$PATH

eslint --config $tools/eslint.config.mjs reports/page/team.js test/grpc/testdata test/oracle/{starters,visits} $services
tsc "${strict[@]}" --target es2022 reports/page/team.js
for service in nodejs fastify express; do
  install $tools/$service $services/$service/{package.json,server.js}
  (cd $tools/$service && tsc "${strict[@]}" --skipLibCheck --types node --module nodenext server.js)
done
