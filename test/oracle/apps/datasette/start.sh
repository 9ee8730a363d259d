#!/bin/sh
set -eu
cd /.cache/oracle/app-datasette
exec bin/python -m datasette serve --host 0.0.0.0 --port 8080 --immutable harbour.db
