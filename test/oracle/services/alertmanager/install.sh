#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh prometheus-alertmanager prometheus-alertmanager
