#!/bin/sh
# seed.sh [NAME [TLS]]: a database and a user of that name, with 500 products of about 750 bytes.
set -eu
name=${1:-stock}
kubectl -n "${NAMESPACE:-apps}" exec -i mariadb-0 -- mariadb --socket=/tmp/mysqld.sock --user=service <<SQL
CREATE DATABASE $name;
GRANT ALL ON $name.* TO $name IDENTIFIED BY '$name' REQUIRE ${2:-NONE};
USE $name;
CREATE TABLE product (id INT PRIMARY KEY, name TEXT, text TEXT, cents INT)
  SELECT seq AS id, CONCAT('Crane ', seq) AS name, REPEAT('It lifts cargo.', 48) AS text, 100 * seq AS cents
  FROM seq_1_to_500;
SQL
