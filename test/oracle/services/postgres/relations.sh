#!/bin/sh
set -eu
count=$(psql --no-align --tuples-only --command='SELECT count(*) FROM pg_class')
printf 'Content-Type: text/plain\r\n\r\n%s relations\n' "$count"
