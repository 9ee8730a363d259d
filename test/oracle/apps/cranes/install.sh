#!/bin/sh
set -eu
jars=/usr/share/java
test/oracle/services/quiet-install.sh javac default-jdk-headless
if [ ! -e $jars/HikariCP.jar ] || [ ! -e $jars/mariadb-java-client.jar ]; then
  test/oracle/services/quiet-install.sh HikariCP libhikaricp-java libmariadb-java
fi
javac -cp $jars/HikariCP.jar -d .cache/oracle/app-cranes test/oracle/apps/cranes/Cranes.java
