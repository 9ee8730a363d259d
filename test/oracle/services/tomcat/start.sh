#!/bin/sh
# Debian's own configuration in a CATALINA_BASE of this run. The heap follows the memory limit.
set -eu
. ../fresh-dir.sh
export CATALINA_HOME=/usr/share/tomcat10 CATALINA_BASE="$dir"
case ${JAVA_TOOL_OPTIONS:-} in
*MaxRAMPercentage*) ;; # the command line would win over it
*) export CATALINA_OPTS=-XX:MaxRAMPercentage=60 ;;
esac
mkdir -p "$dir/conf/Catalina/localhost" "$dir/logs" "$dir/temp" "$dir/webapps" "$dir/work"
cp "$CATALINA_HOME"/etc/* "$dir/conf"
sed -i "s/port=\"8080\"/address=\"${ADDRESS:-127.0.0.1}\" port=\"$PORT\"/" "$dir/conf/server.xml"
sed -i "s/<session-timeout>30</<session-timeout>${SESSION_MINUTES:-30}</" "$dir/conf/web.xml"
cp /etc/tomcat10/Catalina/localhost/examples.xml "$dir/conf/Catalina/localhost"
exec "$CATALINA_HOME/bin/catalina.sh" run
