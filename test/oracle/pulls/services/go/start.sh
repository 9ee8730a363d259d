#!/bin/sh
exec /.cache/oracle/stock-go/stock
