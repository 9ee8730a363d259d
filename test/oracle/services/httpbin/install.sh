#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh uwsgi_python3 uwsgi-plugin-python3
/usr/bin/python3 -c 'import httpbin' 2>/dev/null || test/need.sh python3-httpbin python3-httpbin
# For make learned, in which it serves /metrics.
if [ "${1:-}" = metrics ]; then
  test/oracle/services/conda-install.sh .cache/oracle/exporter --no-deps python=3.11 prometheus_flask_exporter=0.23.2 prometheus_client
  mkdir -p .cache/oracle/httpbin
  cp -R .cache/oracle/exporter/lib/python3.11/site-packages/prometheus_* .cache/oracle/httpbin
fi
