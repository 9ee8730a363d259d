#!/bin/bash
# record.sh cluster|laptop: follows that tutorial in a clean copy of HEAD, and writes the outputs into its page.
# Both start a Docker engine of their own, so they need root and the docker command. The first runs kind in it.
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
make .cache/bin/kind
kubernetes=$(go run ./test/kube/cluster build kubernetes)
export PATH=$PWD/.cache/bin:$kubernetes:$PATH KUBECONFIG=$work/kubeconfig
# The engine reaches no registry, so kind gets another node image than its default.
kind() {
  if [ "$1" = create ]; then set -- "$@" --image localhost/kind-node; fi
  command kind "$@"
}
export -f kind
# shellcheck disable=SC2016 # the inner shell expands them
ENGINE=docker-26 test/engine/engine.sh bash -ec 'test/kube/kind_image.sh localhost/kind-node >/dev/null
  nsenter --net="$PLIMSOLL_ENGINE_NETWORK" "$@"' bash "${follow[@]}"
