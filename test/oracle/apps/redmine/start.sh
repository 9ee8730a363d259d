#!/bin/sh
# As the official image does, it migrates the database at each start, and logs to the container's output.
set -eu
instance=/var/lib/redmine/default
mkdir -p $instance/log $instance/tmp $instance/files $instance/public
ln -sfn /etc/redmine/default $instance/config
ln -sf /dev/stdout $instance/log/production.log
until bash -c ': </dev/tcp/mariadb/3306' 2>/dev/null; do sleep 2; done # or its first start would be a crash
cd /usr/share/redmine
export RAILS_ENV=production LANG=C.UTF-8
SCHEMA=/tmp/schema.rb ruby bin/rails db:migrate
exec puma --config - --environment production --port 8080 config.ru
