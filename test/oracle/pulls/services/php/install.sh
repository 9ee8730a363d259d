#!/bin/sh
# Installs PHP with its DOM extension, Twig and ReactPHP. Debian has ReactPHP's server only among Icinga's libraries.
set -eu
test/need.sh /usr/bin/php php-cli
/usr/bin/php -r 'exit(extension_loaded("dom") ? 0 : 1);' || test/need.sh php-xml php-xml
[ -f /usr/share/php/Twig/autoload.php ] || test/need.sh php-twig php-twig
[ -f /usr/share/icinga-php/vendor/vendor/autoload.php ] || test/need.sh icinga-php-thirdparty icinga-php-thirdparty
