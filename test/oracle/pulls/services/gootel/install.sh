#!/bin/sh
# install.sh VERSION: builds the service with that version of otelhttp.
set -eu
own=$PWD/.cache/oracle/stock-gootel$1
module=$(mktemp -d)
trap 'rm -rf "$module"' EXIT
sed 1,2d test/oracle/pulls/services/gootel/main.go >"$module/main.go"
cd "$module"
go mod init stock
go get "go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp@v$1"
CGO_ENABLED=0 go build -mod=mod -trimpath -o "$own/stock" .
