#!/bin/sh
set -eu
own=/.cache/oracle/app-tiddlywiki
if [ ! -d /wiki/tiddlers ]; then cp -r $own/data/. /wiki; fi
exec $own/bin/node $own/bin/tiddlywiki /wiki --listen host=0.0.0.0 port=8080 username=anna "password=$PASSWORD"
