#!/bin/bash
# record.sh: follows the Compose example of docs/docker.md in a clean copy of HEAD, and writes the outputs there.
# It starts a Docker engine of its own, so it needs root and the docker command.
set -euo pipefail
top=$PWD work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
go build -o "$work/record" ./test/docs/record
git clone -q . "$work/plimsoll"
cd "$work/plimsoll"
export XDG_CONFIG_HOME=$work/config
test/engine/engine.sh "$work/record" "$top/docs/docker.md#Tune a Compose service"
