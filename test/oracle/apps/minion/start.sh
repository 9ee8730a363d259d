#!/bin/bash
# Mojolicious starts four workers. Each accepts many connections, and blocks while it asks the database.
set -eu
until (: </dev/tcp/postgresql/5432) 2>/dev/null; do sleep 2; done # or its first start would be a crash
exec perl admin.pl prefork --mode production --listen 'http://*:8080'
