#!/bin/sh
export JAVA_HOME="$PWD/../../../../.cache/oracle/tomcat-g1-25"
exec ../tomcat-g1-17/start.sh
