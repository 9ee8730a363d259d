#!/bin/bash
# PLIMSOLL_CLUSTER=NAME prove.sh [FLAG...] [APPLICATION...]: tunes what up.sh has started, as a user who may only edit
# the namespace "apps". -help lists the flags.
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=test/oracle/apps/cluster.sh
. test/oracle/apps/cluster.sh
test/need.sh script bsdutils
kubectl apply -f test/oracle/apps/user.yaml >/dev/null
user=$cluster/apps-user.conf
token=$(kubectl -n apps create token new-user --duration=48h)
new=$(mktemp "$user.XXXXXX")
kubectl config view --minify --flatten -o json | token=$token jq '{
  apiVersion, kind, clusters, "current-context": "apps",
  users: [{name: "new-user", user: {token: env.token}}],
  contexts: [{name: "apps", context: {cluster: .clusters[0].name, user: "new-user", namespace: "apps"}}]
}' >"$new"
mv "$new" "$user"
go build -o .cache/oracle/prove ./test/oracle/apps/prove
test/oracle/apps/cloner.sh $$ &
exec .cache/oracle/prove -kubeconfig "$user" "$@"
