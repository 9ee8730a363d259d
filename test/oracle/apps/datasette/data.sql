-- 200 ships, and 10,000 of their calls.
CREATE TABLE ships (id INTEGER PRIMARY KEY, name TEXT, kind TEXT, tons INTEGER);
CREATE TABLE calls (id INTEGER PRIMARY KEY, ship INTEGER REFERENCES ships (id), pier INTEGER, day TEXT, cargo INTEGER);
CREATE INDEX calls_ship ON calls (ship);
CREATE TEMP TABLE numbers AS
  WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10000) SELECT i FROM n;
INSERT INTO ships SELECT i, 'Seagull ' || i, iif(i % 3, 'freighter', 'tanker'), 500 + i * 37 FROM numbers LIMIT 200;
INSERT INTO calls SELECT i, i % 200 + 1, i % 7 + 1, date('2025-01-01', (i % 365) || ' days'), i * 31 % 900 FROM numbers;
