#!/bin/sh
set -eu
own=/.cache/oracle/app-verdaccio
if [ ! -d /verdaccio/storage ]; then cp -r $own/data/. /verdaccio; fi
cp config.yaml /verdaccio
exec $own/bin/node $own/bin/verdaccio --config /verdaccio/config.yaml --listen 0.0.0.0:8080
