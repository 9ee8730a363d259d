#!/bin/sh
set -eu
test/need.sh git git
test/oracle/services/conda-install.sh .cache/oracle/app-gitea --no-deps gitea=1.25.5
