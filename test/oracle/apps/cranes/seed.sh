#!/bin/sh
exec test/oracle/apps/stock/seed.sh cranes SSL
