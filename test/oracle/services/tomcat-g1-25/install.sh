#!/bin/sh
# The image gets a runtime without the JDK's tools, as most images have.
set -eu
test/oracle/services/tomcat/install.sh
jdk=.cache/oracle/jdk25 runtime=.cache/oracle/tomcat-g1-25
if [ -d "$runtime" ]; then exit 0; fi
test/oracle/services/conda-install.sh "$jdk" openjdk=25
rm -rf "$runtime.new"
mkdir -p "$runtime.new/bin"
cp -L "$jdk/lib/jvm/bin/java" "$runtime.new/bin"
cp -RL "$jdk/lib/jvm/conf" "$jdk/lib/jvm/lib" "$jdk/lib/jvm/release" "$runtime.new"
rm -f "$runtime.new/lib/src.zip" "$runtime.new/lib/ct.sym"
mv "$runtime.new" "$runtime"
