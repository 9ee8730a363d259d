#!/bin/bash
# Debian's Apache. Its logs are links to the container's output, as in the official image.
set -eu
own=/.cache/oracle/app-mediawiki
dir=$(mktemp -d)
libraries=("$own"/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH=${libraries[0]} PHP_INI_SCAN_DIR=:$dir
for name in apcu dom intl mbstring pgsql simplexml xml xmlreader xmlwriter; do
  echo extension="$(echo "$own"/usr/lib/php/*/$name.so)"
done >"$dir/extensions.ini"

until (: </dev/tcp/postgresql/5432) 2>/dev/null; do sleep 2; done # or its first start would be a crash
if ! php installed.php; then
  php $own/usr/share/mediawiki/maintenance/install.php --confpath "$(mktemp -d)" --dbtype postgres \
    --dbserver postgresql --dbname mediawiki --dbuser mediawiki --dbpass "$POSTGRES_PASSWORD" \
    --installdbuser mediawiki --installdbpass "$POSTGRES_PASSWORD" --pass only-for-tests 'Harbour wiki' Anna
fi
export MW_CONFIG_FILE=$PWD/LocalSettings.php
declare -p LD_LIBRARY_PATH PHP_INI_SCAN_DIR MW_CONFIG_FILE >/tmp/environment.sh # for seed.sh

ln -s /dev/stdout "$dir/access.log"
ln -s /dev/stdout "$dir/other_vhosts_access.log"
ln -s /dev/stderr "$dir/error.log"
export APACHE_RUN_USER='#1000' APACHE_RUN_GROUP='#1000' APACHE_PID_FILE="$dir/apache2.pid"
export APACHE_RUN_DIR="$dir" APACHE_LOCK_DIR="$dir" APACHE_LOG_DIR="$dir"
exec /usr/sbin/apache2 -DFOREGROUND
