#!/bin/bash
# all.sh TIER PACKAGE...: what `make test`, `make race` and `make e2e` do; docs/internals/testing.md says what each
# holds. For ./... it installs what the tests need. GO is the go command, ONLY a regular expression of tests, and
# MINUTES the time after which no test goes on.
# With RESUME=yes, `make e2e` leaves out the slow tests that have passed at this commit.
set -euo pipefail
export GO=${GO:-go} ONLY=${ONLY:-} PLIMSOLL_TIER=$1
shift
whole=; if [ "$*" = ./... ]; then whole=yes; fi
ci=; if [ "${CI:-}" = true ]; then ci=yes; fi
most_busy=2 # skips for a busy machine; a run with more has measured too little

# As make build compiles, so that lint, the tests and the cluster's programs share what they compile.
GOFLAGS="$("$GO" env GOFLAGS) -trimpath"
PACKAGES=$("$GO" list "$@")
export CGO_ENABLED=0 GOFLAGS PACKAGES

# The race detector needs everything compiled once more. CI affords that for the concurrent code that does not import Kubernetes.
export RACE='^$'
minutes=80
case $PLIMSOLL_TIER in
test) if [ -n "$ci" ]; then RACE='/(loadgen(/.*)?|observer|internal/session/runner|internal/workload/local)$'; fi ;;
race) RACE=. PACKAGES=$(grep -v /test/ <<<"$PACKAGES") ;; # those below test/ only start programs
e2e) minutes=270 ;;
esac
export DEADLINE=$(($(date +%s) + 60 * ${MINUTES:-$minutes}))

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=()

# PASSED lists the tests that have passed at this commit. With changed files there is no commit to keep them for.
export PASSED=$work/passed
if [ "$PLIMSOLL_TIER" = e2e ] && commit=$(git rev-parse HEAD 2>/dev/null) && [ -z "$(git status --porcelain)" ]; then
  mkdir -p .cache/e2e
  PASSED=$PWD/.cache/e2e/$commit
fi
if [ "${RESUME:-}" != yes ]; then rm -f "$PASSED"; fi
touch "$PASSED"

# install_needs may fail for any of them: the tests that need it skip, and say why.
install_needs() {
  test/need.sh chromium chromium || true
  test/need.sh tmux tmux || true
  test/workers/install.sh || true
  if [ -n "$ci" ] || [ "$PLIMSOLL_TIER" = e2e ]; then test/need.sh prometheus prometheus || true; fi
  if [ "$PLIMSOLL_TIER" = e2e ]; then
    PATH=$PATH:/usr/sbin test/oracle/services/quiet-install.sh nginx nginx || true
    PATH=$PATH:/usr/sbin test/need.sh nghttpd nghttp2-server || true
    test/need.sh mkdocs mkdocs-material || true
    make loadtest-tools || true
  fi
}

wants_cluster() {
  [ -z "${PLIMSOLL_CLUSTER:-}${PLIMSOLL_KUBECONFIG:-}" ] && grep -qE '/test/(docs|e2e/kube|operator|restore)$' <<<"$PACKAGES" &&
    { [ "$PLIMSOLL_TIER" = e2e ] || { [ -n "$ci" ] && [ "$(uname) $(id -u)" = 'Linux 0' ]; }; }
}

announce() {
  cat <<'TEXT'
make test takes about 50 minutes on two cores with CI=true, and less without. make unit gives a quick answer.
As root on Debian or Ubuntu, it installs what is missing of these:
  for the tests    Chromium, tmux, Redis, RabbitMQ, Celery, Sidekiq and Active Job
  for the linters  ShellCheck, Pyflakes, RuboCop, PHP and npm
  with CI=true     Prometheus, gcc, iptables, iproute2, the CNI plugins, pkg-config and libseccomp
Your caches get Go tools, ESLint and TypeScript, and with CI=true Helm and the programs of a cluster.
TEXT
}

if [ -n "$whole" ] && [ "$PLIMSOLL_TIER" = test ]; then announce; fi
if [ -n "$whole" ]; then install_needs & fi
if [ -n "$whole" ] || grep -qE '/test/(docs|e2e|e2e/kube|engine|kill|operator|restore|workers)$' <<<"$PACKAGES"; then
  make build # once for all tests that start them
  export PLIMSOLL_BIN=$PWD/bin/plimsoll PLIMSOLL_DEMO_BIN=$PWD/bin/demoservice
fi
wait
if [ "$RACE" != '^$' ] && ! test/need.sh gcc gcc libc6-dev; then
  if [ "$PLIMSOLL_TIER" = race ]; then exit 1; fi
  echo 'WARNING: no C compiler, so the tests run without the race detector'
  RACE='^$'
fi
if wants_cluster; then make cluster-needs || failures+=('make cluster-needs, see above'); fi
if [ -n "$whole" ] && [ "$PLIMSOLL_TIER" = test ]; then make lint || failures+=('make lint, see above'); fi
echo "The tests begin after $((SECONDS / 60)) min $((SECONDS % 60)) s."

gotestsum() { "$GO" tool -modfile=test/tools/go.mod gotestsum "$@"; }
flags=(--format=pkgname-and-test-fails --format-icons=text --format-hide-empty-pkg "--jsonfile=$work/events")
if [ -n "$ci" ]; then # it shares its machine
  flags+=(--rerun-fails=1 --rerun-fails-run-root-test --rerun-fails-abort-on-data-race "--rerun-fails-report=$work/again")
fi
# Its closing line is held back, to be the last of the run.
exec 3>&2
gotestsum "${flags[@]}" --raw-command -- test/events.sh | tee "$work/log" | sed -u '/^DONE /d' || failures+=('tests, see above')

echo '=== The ten slowest tests'
gotestsum tool slowest --jsonfile "$work/events" --threshold 1ns | sed -E 's|^[^ ]*/plimsoll/plimsoll/||' | awk '$2 !~ "/" && ++n <= 10'
if [ -s "$work/again" ]; then
  echo '=== Failed, and tried again'
  cat "$work/again"
fi
if [ -n "$whole" ] && [ "$PLIMSOLL_TIER" = test ]; then
  echo '=== Not run here'
  if [ -z "$ci" ]; then echo 'CI=true make test  as root, it also builds a cluster for the tests that need one, and installs Helm and Prometheus'; fi
  echo 'make e2e           every test on a cluster, and the runs that take minutes'
  echo 'make race          all unit tests with the race detector'
  echo 'make proofs        lists the long proofs: e2e-long, e2e-v2, restore, kill, fuzz, compare and others'
fi
busy=$(grep -cE '"Output":" *[a-z0-9_]+\.go:[0-9]+: the machine was too busy to measure:' "$work/events") || true
if ((busy > most_busy)); then failures+=("$busy tests skipped because the machine was too busy; $most_busy may"); fi
for failure in ${failures[@]+"${failures[@]}"}; do echo "FAIL: $failure"; done
echo
grep '^DONE ' "$work/log" | tail -n 1
[ ${#failures[@]} = 0 ]
