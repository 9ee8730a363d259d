#!/bin/sh
# Both run in one container, as in many images.
set -eu
/usr/sbin/php-fpm8.2 -n --fpm-config "$PWD/php-fpm.conf"
exec /usr/sbin/nginx -e stderr -c "$PWD/nginx.conf"
