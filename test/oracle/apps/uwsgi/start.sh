#!/bin/sh
# It starts with two workers, and adds one at a time while all are busy.
exec /usr/bin/uwsgi-core --plugins corerouter,http,0:php --master --die-on-term --disable-logging \
  --http :8080 --processes 100 --cheaper 2 --cheaper-initial 2 --listen 512 --php-docroot /.cache/oracle/app-uwsgi
