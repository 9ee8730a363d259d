#!/bin/sh
set -eu
test/oracle/services/quiet-install.sh uwsgi_python3 uwsgi-plugin-python3 python3-httpbin
