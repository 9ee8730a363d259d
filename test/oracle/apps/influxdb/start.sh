#!/bin/sh
set -eu
if [ ! -d /var/lib/influxdb/meta ]; then cp -r /.cache/oracle/app-influxdb/. /var/lib/influxdb; fi
exec influxd -config /etc/influxdb/influxdb.conf
