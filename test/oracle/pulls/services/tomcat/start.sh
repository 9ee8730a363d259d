#!/bin/sh
own=/.cache/oracle/stock-tomcat
exec java -cp "$own/classes:$own/lib/*" Shop
