#!/bin/bash
# Types a check and a tune, as somebody who has the built-in role "edit" in one namespace and nothing else.
# After each step every object of the namespace has to be what it was: the same Pods, not restarted; no object changed, none
# left behind.
#
#   stranger.sh prepare   the namespace "shop" with examples/web.yaml, and the role
#   stranger.sh image     plimsoll.tar, the image of plimsoll
#   stranger.sh missing   the image of plimsoll can't be pulled: the check ends, and names it
#   stranger.sh kills     the commands are killed KILLS (3) times at random instants, and nobody runs restore
#   stranger.sh whole     the check and the search, to their ends
#
# KUBECONFIG is the administrator's, and kubectl is in PATH. WEB is an image of plimsoll under another name, for the service; WORK is a
# folder for the stranger. NODE may name the node of the service. That one is emulated, and 100 hits/s take a whole core of it, so the
# check gets a lower rate and looser SLOs there.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
mkdir -p "$WORK"
cd "$WORK"
PATH=$(dirname "${PLIMSOLL_BIN:-$root/bin/plimsoll}"):$PATH

# commands prints the check and the tune, as far as they begin like $1. Both ask before they start.
commands() {
  printf 'plimsoll %s deploy/web -n shop --path /work --rate 100/s\n' check tune | grep "^$1"
}

# objects of the namespace: a change of what the user wrote counts up the generation; objects without one have no status, so
# that any change counts up the resourceVersion.
objects() {
  local kinds
  kinds=$(kubectl api-resources --namespaced --verbs=list,create -o name | grep -v -E '^(events|endpoints|endpointslices|controllerrevisions)' | paste -sd, -)
  kubectl -n shop get "$kinds" --ignore-not-found -o go-template='{{range .items}}{{.kind}}/{{.metadata.name}} {{.metadata.uid}} {{with .metadata.generation}}generation {{.}}{{end}}{{if not .metadata.generation}}version {{.metadata.resourceVersion}}{{end}} {{.metadata.labels}} {{with .status}}{{range .containerStatuses}}restarts {{.restartCount}}{{end}}{{end}}
{{end}}' | sort
}

# unchanged waits $1 seconds at most until all objects are as they were.
unchanged() {
  local began=$SECONDS
  until objects > after && cmp -s before after; do
    if ((SECONDS - began > $1)); then
      echo "NOT AS IT WAS after $1 s (< before, > after):"
      diff before after || true
      exit 1
    fi
    sleep 1
  done
  echo "every object is as it was, after $((SECONDS - began)) s"
}

prepare() {
  kubectl create namespace shop
  local place=
  if [ -n "${NODE:-}" ]; then
    place="      nodeSelector: {kubernetes.io/hostname: $NODE}\n"
  fi
  # A small CPU request leaves room for the other tests on the node.
  sed -e "s|image: .*|image: $WEB|" -e 's|cpu: 500m|cpu: 50m|' -e "s|^      containers:|$place&|" \
    "$root/examples/web.yaml" | kubectl -n shop create -f -
  kubectl -n shop rollout status deploy/web --timeout=10m
  kubectl -n shop create rolebinding stranger --clusterrole=edit --user=stranger
  kubectl config view --raw --flatten | sed 's/^  user:$/&\n    as: stranger/' > stranger.kubeconfig
  if KUBECONFIG=stranger.kubeconfig kubectl auth can-i list nodes 2> /dev/null; then
    echo "the stranger may list nodes"
    exit 1
  fi
  sleep 5 # new rights take a moment
  objects > before
}

# typed runs a command as if it were typed, with "y" as the answer to its question.
typed() {
  echo "\$ $1"
  KUBECONFIG=$PWD/stranger.kubeconfig script -qec "$1" typescript <<< y > /dev/null && code=0 || code=$?
  tr -d '\r' < typescript
}

image() { plimsoll image -o plimsoll.tar; }

missing() {
  typed "$(commands 'plimsoll check')"
  if [ "$code" != 3 ] || ! grep -q -- '--image' typescript; then
    echo "exit code $code, want 3 and the way to give another image"
    exit 1
  fi
  unchanged 60
}

kills() {
  mapfile -t all < <(commands 'plimsoll \(check\|tune\)')
  for ((i = 1; i <= ${KILLS:-3}; i++)); do
    command=${all[i % ${#all[@]}]}
    after=$((RANDOM % 45)).$((RANDOM % 10))
    echo "\$ $command   (killed after $after s)"
    rm -rf plimsoll-report
    KUBECONFIG=$PWD/stranger.kubeconfig $command --yes > killed 2>&1 &
    pid=$!
    sleep "$after"
    if ! kill -9 $pid; then
      echo "it had ended before:"
      cat killed
      exit 1
    fi
    wait $pid 2> /dev/null || true
    tail -n 3 killed
    unchanged 90
  done
}

whole() {
  local began command line
  for command in check tune; do
    began=$SECONDS
    line=$(commands "plimsoll $command")
    if [ -n "${NODE:-}" ]; then
      line=${line/100\/s/"10/s --slo 'p90 < 1s' --slo 'errors < 2%'"}
    fi
    typed "$line"
    echo "$command: exit code $code after $((SECONDS - began)) s"
    if [ "$code" != 0 ]; then
      exit 1
    fi
    unchanged 60
  done
}

"$1"
