#!/bin/sh
export HOSTNAME=0.0.0.0 PORT=8080 NEXT_TELEMETRY_DISABLED=1
exec node /.cache/oracle/app-nextjs/server.js
