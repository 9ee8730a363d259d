#!/bin/sh
set -eu
cd /meili_data
exec /.cache/oracle/app-meilisearch/bin/meilisearch --http-addr 0.0.0.0:7700 --no-analytics
