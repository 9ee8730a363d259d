#!/bin/bash
# Does in a cluster what docs/start-kind.md says, word for word, as somebody with the rights that deploy/rbac.yaml grants
# and no others. After each step every object of the namespace has to be what it was: the same Pods, not
# restarted; no object changed, none left behind.
#
#   stranger.sh prepare   the namespace "shop" with a Deployment "web" and its Service, and the rights
#   stranger.sh image     plimsoll.tar, the image of plimsoll
#   stranger.sh missing   the image of plimsoll can't be pulled: the page's check ends, and names it
#   stranger.sh kills     the page's commands are killed KILLS (3) times at random instants, and nobody runs restore
#   stranger.sh whole     the page's check, to its end
#
# KUBECONFIG is the administrator's, and kubectl is in PATH. WEB is the image of the service, WORK a folder for the stranger.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
mkdir -p "$WORK"
cd "$WORK"
ln -sfn "$root/deploy" deploy
export PATH=$root/bin:$PATH

# commands of the page that begin like $1
commands() { sed -n "s/^    \($1.*\)/\1/p" "$root/docs/start-kind.md"; }

# as_stranger runs a command as a user of the group "perf".
as_stranger() { KUBECONFIG=$PWD/stranger.kubeconfig bash -c "$1"; }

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
  kubectl -n shop create -f - <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: $WEB
        ports: [{containerPort: 8080}]
        readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 2}
        resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {cpu: 500m, memory: 128Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
END
  kubectl -n shop rollout status deploy/web --timeout=90s
  # The administrator's part: what deploy/rbac.yaml says about the group "perf", and the page's set-up.
  kubectl apply -f deploy/rbac.yaml
  eval "$(sed -n '/^#   for role in/,/^#$/s/^#   //p' deploy/rbac.yaml | sed -n '/for role/,/plimsoll-nodes-perf/p')"
  commands 'plimsoll preflight' | while read -r command; do echo "\$ $command"; $command --yes; done
  kubectl config view --raw --flatten | sed 's/^  user:$/&\n    as: stranger\n    as-groups: [perf]/' > stranger.kubeconfig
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
  local began=$SECONDS took
  typed "$(commands 'plimsoll check')"
  took=$((SECONDS - began))
  echo "exit code $code after $took s"
  if [ "$code" != 0 ] || ((took > 360)); then
    echo "want exit code 0 within 6 minutes"
    exit 1
  fi
  unchanged 60
}

"$1"
