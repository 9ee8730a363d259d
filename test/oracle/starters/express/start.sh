#!/bin/sh
own=/.cache/oracle/app-express
NODE_ENV=production PORT=8080 exec $own/bin/node $own/app/bin/www
