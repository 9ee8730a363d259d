#!/bin/sh
# Gives the running server 820Mi of tables. It reads them more than once, so that they count as its working set.
set -eu
. ./environment.sh
pgbench --initialize --quiet --unlogged-tables --scale=55
for _ in 1 2 3; do psql --quiet --command='SELECT sum(abalance) FROM pgbench_accounts'; done
pgbench --select-only --no-vacuum --transactions=10000
