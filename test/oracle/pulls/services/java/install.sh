#!/bin/sh
# install.sh [25]: compiles the service, and adds the runtime of Java 25 if it is not to be this machine's.
set -eu
own=.cache/oracle/stock-java${1:-}
test/need.sh javac default-jdk-headless
if [ -n "${1:-}" ] && [ ! -d "$own" ]; then
  test/oracle/services/tomcat-g1-25/install.sh
  cp -al .cache/oracle/tomcat-g1-25 "$own"
fi
javac --release 17 -d "$own/classes" test/oracle/pulls/services/java/*.java
