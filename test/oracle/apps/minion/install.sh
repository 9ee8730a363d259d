#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh mojo libminion-perl libmojo-pg-perl
