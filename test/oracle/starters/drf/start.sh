#!/bin/sh
set -eu
own=/.cache/oracle/app-drf
export PYTHONTZPATH=$own/share/zoneinfo # Python would look where it was installed, outside the image
exec $own/bin/python -m gunicorn --chdir $own/app --bind 0.0.0.0:8080 --workers 2 --access-logfile - people.wsgi
