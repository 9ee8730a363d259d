#!/bin/bash
# record.sh cluster|laptop: follows that tutorial in a clean copy of HEAD, and writes the outputs into its page.
# The first needs the cluster of "make cluster" in PLIMSOLL_CLUSTER and KUBECONFIG, which stands in for kind. The second needs the docker command.
set -euo pipefail
top=$PWD work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
go build -o "$work/record" ./test/docs/record
git clone -q . "$work/plimsoll"
cd "$work/plimsoll"
export XDG_CONFIG_HOME=$work/config
follow=("$work/record" "$top/docs/tutorial-$1.md" "$(git rev-parse --short HEAD)")
if [ "$1" = laptop ]; then
  test/engine/engine.sh "${follow[@]}"
  exit
fi
kind() {
  local ctr=("${XDG_CACHE_HOME:-$HOME/.cache}"/plimsoll/cluster/containerd-*/ctr)
  if [ "$1" = load ]; then "${ctr[0]}" -a "/tmp/plimsoll-cluster-$PLIMSOLL_CLUSTER/run/containerd/containerd.sock" -n k8s.io images import "$3"; fi
}
export -f kind
: "${PLIMSOLL_CLUSTER:?name the cluster of make cluster}"
# A reader has kind, and would stumble over the name and the address of the test cluster.
cp "$KUBECONFIG" "$work/kubeconfig"
export KUBECONFIG=$work/kubeconfig
kubectl config rename-context "$PLIMSOLL_CLUSTER" kind-kind
"${follow[@]}"
sed -i -E 's|https://198\.18\.[0-9.]+|https://127.0.0.1|' "$top/docs/tutorial-cluster.md"
