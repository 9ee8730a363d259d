#!/bin/sh
set -eu
own=/.cache/oracle/app-redis-commander
export NODE_ENV=production HOME=/tmp
exec $own/bin/node $own/bin/redis-commander --address 0.0.0.0 --port 8080 --redis-host redis --nosave --noload
