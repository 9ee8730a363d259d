#!/bin/sh
set -eu
test/oracle/services/conda-install.sh .cache/oracle/app-traefik --no-deps traefik=3.7.1
