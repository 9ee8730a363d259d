#!/bin/sh
own=/.cache/oracle/app-nestjs
NODE_ENV=production PORT=8080 exec $own/bin/node $own/app/dist/main.js
