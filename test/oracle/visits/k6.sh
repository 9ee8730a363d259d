#!/bin/bash
# PLIMSOLL_CLUSTER=NAME k6.sh: sends the visit of Redmine with plimsoll and with k6 in turn, RUNS times each, and prints
# the CPU time of each process for a request. Run up.sh first.
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=test/oracle/apps/cluster.sh
. test/oracle/apps/cluster.sh
test/oracle/services/conda-install.sh .cache/oracle/k6 k6
here=test/oracle/visits
url=http://$(kubectl -n visits get service redmine -o 'jsonpath={.spec.clusterIP}')
export NO_PROXY='*'
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# cpu COMMAND... prints the seconds of CPU time that the command takes.
cpu() {
  local TIMEFORMAT='%3U + %3S'
  { time "$@" >"$work/output" 2>&1 || true; } 2>&1 # its result counts the requests that failed
}

# measure REQUESTS FAILED PROGRAM ARGUMENT...: the filters REQUESTS and FAILED find these counts in the result.
measure() {
  rm -f "$work/result.json"
  jq -r --arg name "${3##*/}" "($(cpu "$3" version)) as \$start | ($(cpu "${@:3}")) as \$all | ($1) as \$n |
    \"\(\$name): \(\$n) requests, \($2) failed; CPU for a request: \(1e6 * \$all / \$n | round) µs,\" +
    \" and \(1e6 * (\$all - \$start) / \$n | round) µs without the start of the program\"" "$work/result.json"
}

.cache/oracle/k6/bin/k6 version
for file in redmine.yaml redmine.k6.js; do echo "$file: $(grep -cvE '^\s*(#|//|$)' $here/$file) lines"; done
for ((i = 0; i < ${RUNS:-3}; i++)); do
  measure .hits '.hits - .outcomes.ok' \
    "${PROGRAM:-bin/plimsoll}" load -f $here/redmine.yaml -o "$work/result.json" "$url"
  measure .metrics.http_reqs.count .metrics.checks.fails \
    .cache/oracle/k6/bin/k6 run --quiet --no-usage-report --env "URL=$url" \
    --summary-export "$work/result.json" $here/redmine.k6.js
  echo "load $(cut -d' ' -f1-3 /proc/loadavg)"
done
