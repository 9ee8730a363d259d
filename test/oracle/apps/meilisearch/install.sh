#!/bin/sh
set -eu
test/oracle/services/conda-install.sh .cache/oracle/app-meilisearch meilisearch=1.5.1
