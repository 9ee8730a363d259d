#!/bin/sh
own=$(echo /.cache/oracle/stock-*)
export PATH="$own/bin:$PATH" NODE_PATH="$own/node_modules" NODE_ENV=production
exec node server.js
