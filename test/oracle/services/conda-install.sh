#!/bin/sh
# conda-install.sh FOLDER PACKAGE...: installs packages of conda-forge there, unless that is done.
set -eu
folder=$1
shift
if [ -s "$folder/conda-meta/history" ]; then exit 0; fi
if ! command -v micromamba >/dev/null; then
  echo "micromamba is missing, which installs $*"
  exit 1
fi
micromamba create --yes --quiet --prefix "$PWD/$folder" --channel conda-forge "$@"
