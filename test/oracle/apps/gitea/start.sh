#!/bin/sh
# Gitea adds its secrets to app.ini, so that file is on the claim, as in the official image.
set -eu
mkdir -p "$GITEA_WORK_DIR/custom/conf"
cp -n app.ini "$GITEA_WORK_DIR/custom/conf"
exec /.cache/oracle/app-gitea/bin/gitea web
