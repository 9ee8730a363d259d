#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh lighttpd lighttpd
test/oracle/services/quiet-install.sh php-cgi8.2 php8.2-cgi
install -D -m 644 test/oracle/apps/php-fpm/page.php .cache/oracle/app-lighttpd/page.php
