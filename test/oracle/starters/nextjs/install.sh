#!/bin/bash
# The image gets the "standalone" output, as in the Dockerfile that Next.js suggests.
set -euo pipefail
here=$PWD/test/oracle/starters/nextjs own=$PWD/.cache/oracle/app-nextjs
test/oracle/services/conda-install.sh .cache/oracle/app-nextjs nodejs=22
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
export PATH=$own/bin:$PATH NEXT_TELEMETRY_DISABLED=1 XDG_CONFIG_HOME=$build # or it would reuse someone's answers
export npm_config_audit=false npm_config_fund=false npm_config_ignore_scripts=true
cd "$build"
# Unlike the default template, the empty one downloads no fonts.
npx --yes create-next-app@16.4.3 shop --yes --empty --js --app --no-tailwind --no-linter --use-npm --disable-git
cd shop
install -D -m 644 "$here/product.js" 'app/products/[id]/page.js'
install -D -m 644 "$here/search.js" app/api/search/route.js
mkdir app/health
echo 'export const GET = () => new Response("ok");' >app/health/route.js
sed -i '/^const nextConfig/s/{/{ output: "standalone",/' next.config.mjs
npm run build
rm -rf "$own/app"
cp -r .next/standalone "$own/app"
cp -r .next/static "$own/app/.next"
