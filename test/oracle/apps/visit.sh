#!/bin/bash
# PLIMSOLL_CLUSTER=NAME visit.sh [-for 2h] [-counts FILE] [APPLICATION...]: sends visitors to what up.sh has started.
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=test/oracle/apps/cluster.sh
. test/oracle/apps/cluster.sh
services=$(kubectl -n apps get services -o 'jsonpath={range .items[*]}{.metadata.name}={.spec.clusterIP} {end}')
go build -o .cache/oracle/visitors ./test/oracle/apps/visitors
exec .cache/oracle/visitors -services "$services" -counts .cache/oracle/visitors.json "$@"
