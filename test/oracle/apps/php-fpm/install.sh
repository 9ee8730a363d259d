#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh nginx nginx
test/oracle/services/quiet-install.sh php-fpm8.2 php8.2-fpm
install -D -m 644 test/oracle/apps/php-fpm/page.php .cache/oracle/app-php-fpm/page.php
