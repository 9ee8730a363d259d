#!/bin/sh
if [ "$RELEASE" = memlimit ]; then export GOGC="${GOGC:-off}" GOMEMLIMIT=400MiB; fi
exec /.cache/oracle/stock-go/stock
