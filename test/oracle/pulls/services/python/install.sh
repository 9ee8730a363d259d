#!/bin/sh
# install.sh [VERSION]: installs Flask and Gunicorn for this machine's Python, or with that version of Python.
set -eu
if [ -n "${1:-}" ]; then
  exec test/oracle/services/conda-install.sh ".cache/oracle/stock-python$1" "python=$1" flask gunicorn
fi
test/need.sh /usr/bin/gunicorn gunicorn
/usr/bin/python3 -c 'import flask' 2>/dev/null || test/need.sh python3-flask python3-flask
python=$(/usr/bin/python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])')
while read -r module; do
  folder=.cache/oracle/stock-python/$module
  if [ -d "$folder" ]; then continue; fi
  test/oracle/services/conda-install.sh ".cache/oracle/conda-$module" "python=$python" "$module"
  mkdir -p .cache/oracle/stock-python
  cp -r ".cache/oracle/conda-$module/lib/python$python/site-packages" "$folder"
done <test/oracle/pulls/services/python/modules.txt
