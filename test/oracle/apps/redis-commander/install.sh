#!/bin/sh
set -eu
own=.cache/oracle/app-redis-commander
test/oracle/services/conda-install.sh $own nodejs=22
if [ -e $own/bin/redis-commander ]; then exit 0; fi
PATH=$PWD/$own/bin:$PATH
npm install --global --prefix $own --ignore-scripts --no-audit --no-fund --loglevel=error redis-commander@0.9.0
