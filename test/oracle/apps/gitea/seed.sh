#!/bin/bash
# Three repositories, each with 20 files, 60 commits and 20 issues.
set -euo pipefail
login=anna:only-for-tests
address=$(kubectl -n apps get service gitea -o 'jsonpath={.spec.clusterIP}')
api() { curl -fsS --noproxy '*' -o /dev/null -u $login "http://$address/api/v1/$1" "${@:2}"; }
if api repos/anna/tools/issues/20 2>/dev/null; then exit 0; fi
api user 2>/dev/null || kubectl -n apps exec deploy/gitea -- /.cache/oracle/app-gitea/bin/gitea admin user create \
  --username anna --password "${login#*:}" --email anna@example.test --must-change-password=false

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
git init -q -b main
mkdir src
printf '# The harbour\n\nIt plans the work of the **cranes**.\n' >README.md
for i in {1..60}; do
  for j in {1..10}; do
    printf 'def lift_%d_%d(load):\n    return load * %d\n\n' "$i" "$j" "$j"
  done >>"src/crane$((i % 20 + 1)).py"
  git add .
  git -c user.name=Anna -c user.email=anna@example.test commit -qm "Lift load $i"
done
for name in shop docs-site tools; do
  api repos/anna/$name 2>/dev/null || api user/repos --json "{\"name\": \"$name\"}"
  no_proxy='*' git push -qf "http://$login@$address/anna/$name.git" main
  for i in {1..20}; do
    api repos/anna/$name/issues --json "{\"title\": \"Crane $i needs oil\", \"body\": \"It *squeaks*. See #1.\"}"
  done
done
