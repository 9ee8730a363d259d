#!/bin/sh
# With SQLite too, so that the package sets itself up without a database server.
set -eu
test/oracle/services/quiet-install.sh /usr/share/redmine/bin/rails redmine redmine-sqlite puma
/usr/bin/ruby -e 'require "mysql2"' 2>/dev/null || test/need.sh ruby-mysql2 ruby-mysql2
