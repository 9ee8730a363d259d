#!/bin/sh
exec /.cache/oracle/app-traefik/bin/traefik "$@"
