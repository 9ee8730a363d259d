#!/bin/sh
exec /.cache/oracle/stock-gohtml/stock
