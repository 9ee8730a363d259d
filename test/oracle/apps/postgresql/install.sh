#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh pg_ctlcluster postgresql
