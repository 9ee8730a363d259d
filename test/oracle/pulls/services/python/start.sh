#!/bin/sh
PATH=$(echo /.cache/oracle/stock-*)/bin:$PATH
export PYTHONPATH="/.cache/oracle/stock-python/${MODULE:-}"
workers=2
if [ "$RELEASE" = worker ]; then workers=3; fi
exec python3 "$(command -v gunicorn)" --workers $workers --threads 4 --access-logfile - --bind ":$PORT" stock:app
