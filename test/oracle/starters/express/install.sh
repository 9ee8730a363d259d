#!/bin/bash
# It is as the generator makes it. Its log has colours, and neither times nor clients.
set -euo pipefail
own=$PWD/.cache/oracle/app-express
test/oracle/services/conda-install.sh .cache/oracle/app-express nodejs=22
export PATH=$own/bin:$PATH npm_config_audit=false npm_config_fund=false npm_config_ignore_scripts=true
cd "$own"
rm -rf app
npx --yes express-generator@4.16.1 --view ejs app
npm install --prefix app
