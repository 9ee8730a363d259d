#!/bin/sh
own=/.cache/oracle/stock-express
export NODE_PATH="$own/${MODULE:-}/node_modules:$own/node_modules" NODE_ENV=production
case $RELEASE in *bundled*) exec node "$own/$MODULE/bundle.js" ;; esac
exec node server.js
