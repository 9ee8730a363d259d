#!/bin/sh
own=/.cache/oracle/app-stock
NODE_ENV=production NODE_PATH=$own/node_modules exec $own/bin/node server.js
