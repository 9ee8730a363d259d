#!/bin/sh
# Uvicorn takes its number of workers from WEB_CONCURRENCY.
PATH=$(echo /.cache/oracle/stock-*)/bin:/usr/bin
export PATH
exec python3 -m uvicorn --host "${ADDRESS:-0.0.0.0}" --port "$PORT" --timeout-keep-alive 120 shop:app
