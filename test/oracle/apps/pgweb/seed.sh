#!/bin/sh
# A table of 1,000 ships, which visitors browse, and one of their 100,000 calls.
set -eu
# shellcheck disable=SC2016 # the container has these variables
psql='PGPASSWORD=$POSTGRES_PASSWORD /usr/lib/postgresql/*/bin/psql -h /tmp -U "$POSTGRES_USER" -v ON_ERROR_STOP=1'
kubectl -n "${NAMESPACE:-apps}" exec -i postgresql-0 -- sh -c "$psql" <<'SQL'
CREATE TABLE ships AS SELECT i AS id, 'Seagull ' || i AS name, md5(i::text) AS owner FROM generate_series(1, 1000) i;
CREATE TABLE calls AS SELECT i AS id, i % 1000 AS ship, now() - i * interval '1 minute' AS arrived,
  repeat('cargo ', 20) AS note FROM generate_series(1, 100000) i;
ANALYZE;
SQL
