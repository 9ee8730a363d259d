#!/bin/bash
# The repository has the source of a Go library, with one commit for each file.
set -euo pipefail
need=test/oracle/services/quiet-install.sh
$need lighttpd lighttpd
perl -MCGI -e 1 2>/dev/null || $need gitweb gitweb
repo=$PWD/.cache/oracle/gitweb/cobra.git
if [ -d "$repo" ]; then exit 0; fi
module=$(go mod download -json github.com/spf13/cobra@v1.8.1 | sed -n 's/.*"Dir": "\(.*\)".*/\1/p')
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 # no signing, no hooks
rm -rf "$repo.new"
git init -q --bare "$repo.new"
export GIT_DIR=$repo.new GIT_WORK_TREE=$module
cd "$module"
for file in *; do
  git add -f "$file"
  git -c user.name=Test -c user.email=test@example.com commit -qm "Add $file"
done
mv "$repo.new" "$repo"
