#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh uwsgi_python3 uwsgi-plugin-python3
/usr/bin/python3 -c 'import httpbin' 2>/dev/null || test/need.sh python3-httpbin python3-httpbin
