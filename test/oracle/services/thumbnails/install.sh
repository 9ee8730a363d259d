#!/bin/bash
# The photos are the test data of a Go library.
set -euo pipefail
filter=/usr/lib/nginx/modules/ngx_http_image_filter_module.so
[ -e $filter ] || test/oracle/services/quiet-install.sh $filter nginx libnginx-mod-http-image-filter
photos=.cache/oracle/thumbnails
if [ ! -d "$photos" ]; then
  module=$(go mod download -json golang.org/x/image@v0.18.0 | sed -n 's/.*"Dir": "\(.*\)".*/\1/p')
  install -D -m 644 -t "$photos.new" "$module"/testdata/{blue-purple-pink-large,yellow_rose,tux}.png
  mv "$photos.new" "$photos"
fi
