#!/bin/sh
set -eu
cp -r /.cache/oracle/app-nextjs/app /tmp # it keeps rendered pages in its folder, which in the image is root's
export HOSTNAME=0.0.0.0 PORT=8080 NEXT_TELEMETRY_DISABLED=1
exec /.cache/oracle/app-nextjs/bin/node /tmp/app/server.js
