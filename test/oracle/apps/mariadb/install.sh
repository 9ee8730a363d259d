#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh mariadbd mariadb-server-core
test/oracle/services/quiet-install.sh mariadb mariadb-client-core
