#!/bin/sh
# Visitors open twelve further pages at once, each of which Tomcat has to compile.
set -eu
pages=el/basic-comparisons,el/implicit-objects,el/functions,el/composite,simpletag/hello,simpletag/repeat,simpletag/book
pages=$pages,tagfiles/hello,tagfiles/panel,tagfiles/products,jspattribute/shuffle,misc/config
curl -fsS --noproxy '*' --parallel --parallel-immediate "http://$ADDRESS/examples/jsp/jsp2/{$pages}.jsp" >/dev/null
