# Starts the kind cluster $1 with the namespace $2, and writes its kubeconfig to $KUBECONFIG. The other arguments are
# images to load. Plimsoll runs this script itself, so no pipeline has a copy of it.
cluster=$1 namespace=$2
shift 2
if ! command -v kind >/dev/null; then
  program=kind-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
  release=https://github.com/kubernetes-sigs/kind/releases/download/v0.33.0
  curl -fsSL --retry 3 --output-dir .plimsoll -O "$release/$program" -O "$release/$program.sha256sum"
  (cd .plimsoll && sha256sum -c "$program.sha256sum" && install -D "$program" tools/kind)
fi
case ${DOCKER_HOST:-} in
  tcp://docker:*) # The engine runs in the service container "docker", so the API server has to listen there.
    printf '%s\n' 'kind: Cluster' 'apiVersion: kind.x-k8s.io/v1alpha4' 'networking: {apiServerAddress: 0.0.0.0}' |
      kind create cluster --name "$cluster" --wait 5m --config -
    sed -i 's|^\( *\)server: https://.*:|\1tls-server-name: localhost\n\1server: https://docker:|' "$KUBECONFIG"
    ;;
  *) kind create cluster --name "$cluster" --wait 5m ;;
esac
if [ "$namespace" != default ]; then
  docker exec "$cluster-control-plane" kubectl --kubeconfig /etc/kubernetes/admin.conf create namespace "$namespace"
fi
for image; do # the nodes pull an image that the runner does not have
  if docker image inspect "$image" >/dev/null 2>&1; then kind load docker-image "$image" --name "$cluster"; fi
done
