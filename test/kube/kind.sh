#!/bin/bash
# kind.sh IMAGE: what `make e2e-kind` does, as root: starts a cluster of kind, whose node runs IMAGE, gives it what the tests need
# (routes to Pods and Services, metrics-server, CRDs), runs `make e2e` on it, and ends it. Tests that need more skip and say so.
set -euo pipefail
name=plimsoll-e2e
PATH=$PWD/.cache/bin:$PATH
KUBECONFIG=$(mktemp)
export KUBECONFIG
trap 'kind delete cluster --name "$name"; rm -f "$KUBECONFIG"' EXIT
kind create cluster --name "$name" --image "$1" --wait 3m

# The addresses are kind's defaults. The routes end with the network of the node.
node=$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$name-control-plane")
ip route replace 10.244.0.0/16 via "$node"
ip route replace 10.96.0.0/16 via "$node"

# module SET PATH FORMAT: a module at the version that our own cluster uses.
module() { (cd "test/kube/binaries/$1" && go mod download "$2" && go list -m -f "{{.$3}}" "$2"); }
kubectl apply --server-side \
  -f "$(module vpa k8s.io/autoscaler/vertical-pod-autoscaler Dir)/deploy/vpa-v1-crd-gen.yaml" \
  -f "$(module crds github.com/kedacore/keda/v2 Dir)/config/crd/bases" \
  -f "$(module crds github.com/argoproj/argo-rollouts Dir)/manifests/crds/rollout-crd.yaml"
version=$(module metrics-server sigs.k8s.io/metrics-server Version)
kubectl apply -f "https://github.com/kubernetes-sigs/metrics-server/releases/download/$version/components.yaml"
kubectl -n kube-system patch deployment metrics-server --type json \
  -p '[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "--kubelet-insecure-tls"}]'
kubectl -n kube-system rollout status deployment metrics-server --timeout 3m

PLIMSOLL_KUBECONFIG=$KUBECONFIG PLIMSOLL_LOAD="kind load image-archive --name $name" make e2e PACKAGES=./test/e2e/kube
