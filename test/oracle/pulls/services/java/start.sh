#!/bin/sh
own=$(echo /.cache/oracle/stock-*)
PATH=$own/bin:$PATH
exec java -cp "$own/classes" Stock
