#!/bin/sh
exec /.cache/oracle/stock-gootel*/stock
