#!/bin/sh
exec prometheus-pushgateway --web.listen-address "${ADDRESS:-127.0.0.1}:$PORT" --persistence.file "" --log.level error
