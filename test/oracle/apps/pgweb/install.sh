#!/bin/sh
set -eu
own=$PWD/.cache/oracle/app-pgweb
if [ -e "$own/pgweb" ]; then exit 0; fi
CGO_ENABLED=0 GOBIN=$own go install -trimpath github.com/sosedoff/pgweb@v0.17.0
