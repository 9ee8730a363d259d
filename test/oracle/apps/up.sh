#!/bin/bash
# PLIMSOLL_CLUSTER=NAME up.sh [APPLICATION...]: runs applications that others wrote, by default all of catalog/apps.go,
# and their database servers in the namespace "apps" of a test cluster. It skips what is done, and sets their requests
# and limits back to the overlay's. It leaves the other applications alone. visit.sh sends visitors.
set -euo pipefail
cd "$(dirname "$0")/../../.."
here=test/oracle/apps
overlay=${OVERLAY:-$here/kustomize/overlays/prod}
# shellcheck source=test/oracle/apps/cluster.sh
. $here/cluster.sh
# shellcheck source=test/oracle/apps/load.sh
. $here/load.sh
test/need.sh curl curl
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# manifests prints the objects of the named workloads. Settings may be shared, and new ones restart nothing.
manifests() {
  kubectl create --dry-run=client -k "$overlay" -o json | jq '.items[]? // . | select(
    (.kind | IN("ConfigMap", "Secret")) or (.metadata.name + "-" | startswith($ARGS.positional[] + "-"))
  )' --args "$@"
}

go build -o "$work/prove" ./$here/prove
names=$("$work/prove" -list names "$@")
read -ra apps <<<"$names"
names=$("$work/prove" -list databases "$@")
read -ra databases <<<"$names"

for name in "${databases[@]}" "${apps[@]}"; do load "$here/$name" apps; done
# The kubelet would make these folders root's.
install -d -o 1000 -g 1000 "$cluster"/var/lib/apps/{mariadb,gitea,postgresql,meilisearch}
kubectl apply -f $here/cluster.yaml
manifests "${databases[@]}" "${apps[@]}" | kubectl apply -f -
for name in "${databases[@]}"; do kubectl -n apps rollout status "statefulset/$name" --timeout=5m; done
for app in "${apps[@]}"; do
  kubectl -n apps rollout status "deploy/$app" --timeout=10m
  if [ -e "$here/$app/seed.sh" ]; then "$here/$app/seed.sh"; fi
done
kubectl -n apps get pods
