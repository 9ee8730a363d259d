#!/bin/sh
# Debian's Tomcat with its examples. Each visitor of a JSP gets a session, which lasts for 30 minutes.
set -eu
export CATALINA_HOME=/usr/share/tomcat10 CATALINA_BASE=/tmp/tomcat CATALINA_OPTS=-XX:MaxRAMPercentage=75
mkdir -p $CATALINA_BASE
cd $CATALINA_BASE
mkdir -p conf/Catalina/localhost logs temp webapps work
cp $CATALINA_HOME/etc/* conf
cp /etc/tomcat10/Catalina/localhost/examples.xml conf/Catalina/localhost
exec $CATALINA_HOME/bin/catalina.sh run
