#!/bin/sh
# The database is part of the image, as with "datasette package".
set -eu
folder=.cache/oracle/app-datasette
test/oracle/services/conda-install.sh $folder datasette=0.65.2 python=3.12
if [ -e $folder/harbour.db ]; then exit 0; fi
rm -f $folder/new.db
$folder/bin/python -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.stdin.read())' \
  $folder/new.db <test/oracle/apps/datasette/data.sql
mv $folder/new.db $folder/harbour.db
