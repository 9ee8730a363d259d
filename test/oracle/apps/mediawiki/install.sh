#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh apache2 apache2 libapache2-mod-php
test/oracle/services/quiet-install.sh php php-cli libapache2-mod-php
test/oracle/services/quiet-install.sh pg_ctlcluster postgresql # for the libraries libpq and ICU
test/oracle/apps/unpack.sh .cache/oracle/app-mediawiki mediawiki mediawiki-classes libonig5 \
  php8.2-apcu php8.2-intl php8.2-mbstring php8.2-pgsql php8.2-xml
