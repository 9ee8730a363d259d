#!/bin/sh
# install.sh: compiles the service, and puts the jars of Tomcat and Gson beside it.
set -eu
own=.cache/oracle/stock-tomcat
jars=/usr/share/java
test/need.sh javac default-jdk-headless
[ -f $jars/tomcat10-embed-core.jar ] || test/need.sh libtomcat10-embed-java libtomcat10-embed-java
[ -f $jars/tomcat10-annotations-api.jar ] || test/need.sh libtomcat10-java libtomcat10-java
[ -f $jars/gson.jar ] || test/need.sh libgoogle-gson-java libgoogle-gson-java
mkdir -p $own/lib
cp -L $jars/tomcat10-embed-core.jar $jars/tomcat10-annotations-api.jar $jars/gson.jar $own/lib
javac --release 17 -cp "$own/lib/*" -d $own/classes test/oracle/pulls/services/tomcat/Shop.java
