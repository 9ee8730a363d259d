#!/bin/sh
# A database and a user for each application.
set -eu
data=/var/lib/mysql
if [ ! -d $data/mysql ]; then
  mariadb-install-db --datadir=$data --skip-name-resolve --skip-test-db --auth-root-socket-user=service
fi
cat >/tmp/init.sql <<SQL
CREATE DATABASE IF NOT EXISTS wordpress;
CREATE DATABASE IF NOT EXISTS redmine;
GRANT ALL ON wordpress.* TO wordpress IDENTIFIED BY '$WORDPRESS_PASSWORD';
GRANT ALL ON redmine.* TO redmine IDENTIFIED BY '$REDMINE_PASSWORD';
SQL
exec /usr/sbin/mariadbd --datadir=$data --socket=/tmp/mysqld.sock --init-file=/tmp/init.sql --skip-name-resolve \
  --character-set-server=utf8mb4 "$@"
