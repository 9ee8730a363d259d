#!/bin/sh
# With -n, PHP reads no settings of the machine, so it behaves in the image as it does outside.
exec /usr/bin/php -n -c php.ini server.php
