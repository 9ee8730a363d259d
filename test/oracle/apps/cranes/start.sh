#!/bin/sh
jars=/usr/share/java
exec java -XX:MaxRAMPercentage=70 -Dsun.net.httpserver.nodelay=true \
  -cp $jars/HikariCP.jar:$jars/mariadb-java-client.jar:$jars/slf4j-api.jar:/.cache/oracle/app-cranes Cranes
