#!/bin/sh
# The options are a part of the image, so the Pod's spec does not show them.
export JAVA_TOOL_OPTIONS='-XX:+UseG1GC -XX:MaxRAMPercentage=75'
exec ../tomcat/start.sh
