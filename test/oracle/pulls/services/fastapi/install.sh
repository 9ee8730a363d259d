#!/bin/sh
# install.sh [VERSION]: installs FastAPI and Uvicorn for this machine's Python, or with that version of Python.
set -eu
if [ -n "${1:-}" ]; then
  exec test/oracle/services/conda-install.sh ".cache/oracle/stock-fastapi$1" "python=$1" fastapi-core uvicorn
fi
/usr/bin/python3 -c 'import fastapi, uvicorn' 2>/dev/null ||
  test/need.sh python3-fastapi python3-fastapi python3-uvicorn
