#!/bin/sh
# Debian's Apache. Its logs are links to the container's output, as in the official image of PHP.
set -eu
dir=$(mktemp -d)
ln -s /dev/stdout "$dir/access.log"
ln -s /dev/stdout "$dir/other_vhosts_access.log"
ln -s /dev/stderr "$dir/error.log"
export APACHE_RUN_USER='#1000' APACHE_RUN_GROUP='#1000' APACHE_PID_FILE="$dir/apache2.pid"
export APACHE_RUN_DIR="$dir" APACHE_LOCK_DIR="$dir" APACHE_LOG_DIR="$dir"
exec /usr/sbin/apache2 -DFOREGROUND
