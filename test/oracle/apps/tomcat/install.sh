#!/bin/sh
exec test/oracle/services/tomcat/install.sh
