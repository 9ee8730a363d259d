#!/bin/bash
# An admin adds a user, who pushes a repository of 30 MB, clones it, and downloads it as an archive.
set -euo pipefail
export no_proxy='*'
login=ben:only-for-tests
kubectl -n "$NAMESPACE" exec deploy/gitea -- /.cache/oracle/app-gitea/bin/gitea admin user create \
  --username ben --password "${login#*:}" --email ben@example.test --must-change-password=false
curl -fsS -o /dev/null -u $login "http://$ADDRESS/api/v1/user/repos" --json '{"name": "photos"}'
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git init -q -b main "$work/photos"
cd "$work/photos"
for i in {1..30}; do head -c 1M /dev/urandom >"$i.jpg"; done
git add .
git -c user.name=Ben -c user.email=ben@example.test commit -qm 'Add the photos'
git push -q "http://$login@$ADDRESS/ben/photos.git" main
git clone -q "http://$ADDRESS/ben/photos.git" "$work/clone"
curl -fsS -o /dev/null "http://$ADDRESS/ben/photos/archive/main.zip"
