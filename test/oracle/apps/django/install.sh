#!/bin/sh
set -eu
test/oracle/services/conda-install.sh .cache/oracle/app-django python=3.12 django=5.2 gunicorn=23 psycopg2
