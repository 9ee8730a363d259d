#!/bin/bash
# nginx with two workers.
set -euo pipefail
. ../fresh-dir.sh
cp -r ../../../../.cache/oracle/thumbnails "$dir/photos"
cat >"$dir/nginx.conf" <<CONF
load_module /usr/lib/nginx/modules/ngx_http_image_filter_module.so;
daemon off;
worker_processes 2;
pid $dir/nginx.pid;
events {}
http {
  access_log off;
  server {
    listen 127.0.0.1:$PORT;
    root $dir;
    location /healthz { return 200; }
    location /photos/ { image_filter resize \$arg_width -; }
  }
}
CONF
exec nginx -e stderr -c "$dir/nginx.conf"
