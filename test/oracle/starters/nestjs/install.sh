#!/bin/bash
# Both the project and its REST resource are as the CLI generates them. It logs no requests.
set -euo pipefail
own=$PWD/.cache/oracle/app-nestjs
test/oracle/services/conda-install.sh .cache/oracle/app-nestjs nodejs=22
export PATH=$own/bin:$PATH npm_config_audit=false npm_config_fund=false npm_config_ignore_scripts=true
export npm_config_legacy_peer_deps=true
cd "$own"
rm -rf app
npx --yes @nestjs/cli@11.0.10 new app --package-manager npm --skip-git </dev/null
cd app
npx nest generate resource ships --type rest --crud true --no-spec </dev/null
npm run build
npm prune --omit dev
