#!/bin/sh
set -eu
CGO_ENABLED=0 go build -trimpath -buildvcs=false -o .cache/oracle/stock-go/stock ./test/oracle/pulls/services/go
