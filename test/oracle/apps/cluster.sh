# shellcheck shell=bash
# Leads kubectl and ctr to the test cluster that PLIMSOLL_CLUSTER names.
cluster=${TMPDIR:-/tmp}/plimsoll-cluster-${PLIMSOLL_CLUSTER:?name a cluster that make cluster has started}
test/need.sh jq jq
KUBECONFIG=$(jq -r .kubeconfig "$cluster/cluster.json")
PATH=$(jq -r '[.kubectl, .ctr | sub("/[^/]*$"; "")] | join(":")' "$cluster/cluster.json"):$PATH
export KUBECONFIG CONTAINERD_ADDRESS=$cluster/run/containerd/containerd.sock CONTAINERD_NAMESPACE=k8s.io
export CONTAINERD_SUPPRESS_DEPRECATION_WARNINGS=true
