#!/bin/sh
set -eu
own=.cache/oracle/stock-gohtml
CGO_ENABLED=0 go build -trimpath -buildvcs=false -o $own/stock ./test/oracle/pulls/services/gohtml
