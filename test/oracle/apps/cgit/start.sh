#!/bin/sh
set -eu
LD_LIBRARY_PATH=$(echo /.cache/oracle/app-cgit/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH CGIT_CONFIG="$PWD/cgitrc"
exec /usr/sbin/apache2 -f "$PWD/httpd.conf" -DFOREGROUND
