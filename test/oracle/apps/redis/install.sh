#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh redis-server redis-server
