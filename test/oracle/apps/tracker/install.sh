#!/bin/sh
set -eu
CGO_ENABLED=0 go build -trimpath -o .cache/oracle/app-tracker/tracker ./test/oracle/apps/tracker
