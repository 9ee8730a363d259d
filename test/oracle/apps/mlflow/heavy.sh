#!/bin/sh
# A training run uploads a model of 100 MB, and a colleague downloads it.
set -eu
model=$(mktemp)
trap 'rm -f "$model"' EXIT
head -c 100M /dev/urandom >"$model"
url=http://$ADDRESS/api/2.0/mlflow-artifacts/artifacts/1/model.bin
curl -fsS --noproxy '*' -o /dev/null --upload-file "$model" "$url"
curl -fsS --noproxy '*' "$url" | cmp - "$model"
