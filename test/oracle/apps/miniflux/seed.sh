#!/bin/sh
# A user with one feed, whose 100 articles are shared with the public.
set -eu
# shellcheck disable=SC2016 # the container has these variables
psql='PGPASSWORD=$POSTGRES_PASSWORD /usr/lib/postgresql/*/bin/psql -h /tmp -U "$POSTGRES_USER" -v ON_ERROR_STOP=1'
kubectl -n "${NAMESPACE:-apps}" exec -i postgresql-0 -- sh -c "$psql" <<'SQL'
INSERT INTO users (id, username, password) VALUES (1, 'anna', '');
INSERT INTO integrations (user_id) VALUES (1);
INSERT INTO categories (id, user_id, title) VALUES (1, 1, 'All');
INSERT INTO feeds (id, user_id, category_id, title, feed_url, site_url)
  VALUES (1, 1, 1, 'Harbour news', 'http://news.example.test/feed', 'http://news.example.test/');
INSERT INTO entries (user_id, feed_id, hash, share_code, published_at, changed_at, title, url, author, content)
  SELECT 1, 1, md5(i::text), 'crane' || i, now(), now(), 'Crane ' || i, 'http://news.example.test/' || i, 'Anna',
    repeat('<p>The crane lifts <em>cargo</em> from the ship.</p>', 50 + i)
  FROM generate_series(1, 100) AS i;
SQL
