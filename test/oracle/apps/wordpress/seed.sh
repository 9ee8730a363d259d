#!/bin/sh
set -eu
kubectl -n "${NAMESPACE:-apps}" exec -i deploy/wordpress -- php <test/oracle/apps/wordpress/seed.php
