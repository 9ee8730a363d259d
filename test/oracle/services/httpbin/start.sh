#!/bin/sh
# Four preforked workers behind uWSGI's own HTTP router. PATH leads to Debian's Python.
PATH=/usr/bin:/bin exec uwsgi_python3 --plugin http --master --processes 4 --http "${ADDRESS:-127.0.0.1}:$PORT" --http-keepalive --http-auto-chunked \
  --module httpbin:app --need-app --die-on-term --disable-logging
