#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh wp-setup wordpress wordpress-theme-twentytwentythree apache2 libapache2-mod-php
