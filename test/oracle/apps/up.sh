#!/bin/bash
# PLIMSOLL_CLUSTER=NAME up.sh [APPLICATION...]: runs applications that others wrote, by default all of catalog/apps.go,
# and their database servers in the namespace "apps" of a test cluster. It skips what is done, and sets their requests
# and limits back to the overlay's. It leaves the other applications alone. visit.sh sends visitors.
set -euo pipefail
cd "$(dirname "$0")/../../.."
here=test/oracle/apps
# shellcheck source=test/oracle/apps/cluster.sh
. $here/cluster.sh
test/need.sh curl curl
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# load gives the node an application's image. A second tag tells from which files it was made.
load() {
  local image=localhost/app-$1 sources layer
  sources=$(cat test/oracle/pods/image.sh "$here/$1"/* | sha256sum | cut -c-12)
  if [ -n "$(ctr images list --quiet "name==$image:$sources")" ]; then return; fi
  echo "making $image"
  "$here/$1/install.sh"
  test/oracle/pods/image.sh "app-$1" "$work/layer.tar" "$here/$1"
  layer=$(sha256sum <"$work/layer.tar" | cut -c-64)
  jq -n --arg architecture "$(go env GOARCH)" --arg layer "sha256:$layer" --arg folder "/$here/$1" '{
    os: "linux", $architecture, rootfs: {type: "layers", diff_ids: [$layer]},
    config: {User: "1000:1000", Env: ["PATH=/usr/bin:/bin"], WorkingDir: $folder, Cmd: ["./start.sh"]}
  }' >"$work/config.json"
  jq -n '[{Config: "config.json", Layers: ["layer.tar"], RepoTags: $ARGS.positional}]' \
    --args "$image:1" "$image:$sources" >"$work/manifest.json"
  tar -C "$work" -c manifest.json config.json layer.tar | ctr images import --local - >/dev/null
  kubectl -n apps delete pods -l "app=$1" --ignore-not-found # they run the earlier image
}

# manifests prints the objects of the named workloads. Settings may be shared, and new ones restart nothing.
manifests() {
  kubectl create --dry-run=client -k $here/kustomize/overlays/prod -o json | jq '.items[]? // . | select(
    (.kind | IN("ConfigMap", "Secret")) or (.metadata.name + "-" | startswith($ARGS.positional[] + "-"))
  )' --args "$@"
}

go build -o "$work/prove" ./$here/prove
names=$("$work/prove" -list names "$@")
read -ra apps <<<"$names"
names=$("$work/prove" -list databases "$@")
read -ra databases <<<"$names"

for name in "${databases[@]}" "${apps[@]}"; do load "$name"; done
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
