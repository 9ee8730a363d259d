#!/bin/sh
set -eu
own=/.cache/oracle/app-docker-registry
if [ ! -d /var/lib/registry/docker ]; then cp -r $own/data/. /var/lib/registry; fi
exec $own/usr/bin/docker-registry serve config.yml
