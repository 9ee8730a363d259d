#!/bin/sh
set -eu
own=/.cache/oracle/app-mailpit
if [ ! -e /data/mailpit.db ]; then cp -r $own/data/. /data; fi
exec $own/bin/mailpit --database /data/mailpit.db --disable-version-check
