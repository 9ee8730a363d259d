#!/bin/sh
set -eu
own=.cache/oracle/app-stock
test/oracle/services/conda-install.sh $own nodejs=24
if [ -d $own/node_modules/express ]; then exit 0; fi
PATH=$PWD/$own/bin:$PATH
npm install --prefix $own --ignore-scripts --no-audit --no-fund --loglevel=error express@4 mysql2@3 pino-http@10
