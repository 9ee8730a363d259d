#!/bin/sh
set -eu
own=$PWD/.cache/oracle/app-miniflux
if [ -e "$own/miniflux.app" ]; then exit 0; fi
CGO_ENABLED=0 GOBIN=$own go install -trimpath miniflux.app/v2@v2.3.5
