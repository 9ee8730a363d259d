#!/bin/sh
# Gives the running server 790Mi of tables. It reads their files more than once, so that they count as its working
# set. With more tables, the kernel would reclaim, and call half of them inactive.
set -eu
. ./environment.sh
pgbench --initialize --quiet --unlogged-tables --scale=53
pgbench --select-only --no-vacuum --transactions=10000
data=$(psql --tuples-only --no-align --command='SHOW data_directory')
for _ in 1 2 3; do cat "$data"/base/*/* >/dev/null; done
