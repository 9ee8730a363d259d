#!/bin/sh
export HOSTNAME="${ADDRESS:-0.0.0.0}" NEXT_TELEMETRY_DISABLED=1
exec node /.cache/oracle/stock-nextjs/server.js
