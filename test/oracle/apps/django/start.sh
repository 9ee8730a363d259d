#!/bin/bash
# Four workers that each serve one request at a time. They wait as long as the gateway does.
set -eu
until (: </dev/tcp/postgresql/5432) 2>/dev/null; do sleep 2; done # or its first start would be a crash
exec /.cache/oracle/app-django/bin/python -m gunicorn --bind 0.0.0.0:8080 --workers 4 --timeout 60 \
  --access-logfile - 'django.core.wsgi:get_wsgi_application()'
