#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh /usr/lib/uwsgi/plugins/php_plugin.so uwsgi-core uwsgi-plugin-php
install -D -m 644 test/oracle/apps/php-fpm/page.php .cache/oracle/app-uwsgi/page.php
