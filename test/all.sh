#!/bin/bash
# all.sh TARGET PACKAGE...: runs the tests of `make test`, `make integration`, `make e2e` or `make race`.
# docs/internals/testing.md says what each target holds. These variables are read:
#   GO       the go command
#   ONLY     a regular expression of the tests to run
#   MINUTES  the time after which no test goes on
#   BESIDE   a command that runs beside the tests, such as "make lint"; `make e2e` does not take it
#   RESUME   if "yes", `make e2e` leaves out the slow tests that have passed at this commit
#   EVENTS   a file in which the events of `go test -json` are kept
set -euo pipefail
target=$1
shift
GO=${GO:-go}
module=github.com/plimsoll/plimsoll

# These packages measure time or memory, so no other test may take their CPU.
quiet='/(loadgen|loadgen/remote|internal/workload/local|test/e2e|test/e2e/kube|test/engine|test/kill)$'
# These packages have concurrent code and do not import Kubernetes, so the race detector is cheap for them.
concurrent='/(loadgen(/.*)?|observer|internal/session/runner|internal/workload/local)$'

# The flags are those of `make build`, so that the build, the linters and the tests share what they compile.
GOFLAGS="$("$GO" env GOFLAGS) -trimpath"
export CGO_ENABLED=0 GOFLAGS
# The compiler, the linker and the simulations are faster with fewer garbage collections. A test that may measure memory
# must not get this setting, so $launcher starts the test without it. Go caches no result of a test with a launcher.
export GOGC=400
launcher='env -u GOGC'
priority='env' # or test/low-priority.sh
export PARENT=$$

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=()

# with_markers prints those of the given packages whose tests can call a marker of a later tier.
with_markers() {
  "$GO" list -test -f '{{.ImportPath}} {{join .Deps " "}} ' "$@" |
    sed -nE "s#^([^ ]+)\.test (.* )?$module/test/support/tier .*#\1#p"
}

export PLIMSOLL_TIER=$target
packages=$("$GO" list "$@")
racing='^$'
minutes=80
package_minutes=40
case $target in
integration)
  racing=$concurrent
  packages=$({ with_markers "$@" && { grep -E "$racing" <<<"$packages" || true; }; } | sort -u)
  ;;
e2e)
  minutes=270
  package_minutes=180
  quiet="$quiet|/test/(docs|restore)\$" # in this tier they run whole searches
  ;;
race)
  PLIMSOLL_TIER='test'
  racing=.
  packages=$(grep -v /test/ <<<"$packages") # the tests below test/ only start programs
  ;;
esac
deadline=$(($(date +%s) + 60 * ${MINUTES:-$minutes}))

# This file lists the tests that have passed. A checkout with changed files has no commit to keep the list for.
passed=$work/passed
if [ "$target" = e2e ] && commit=$(git rev-parse HEAD 2>/dev/null) && [ -z "$(git status --porcelain)" ]; then
  mkdir -p .cache/e2e
  passed=$PWD/.cache/e2e/$commit
fi
if [ "${RESUME:-}" != yes ]; then rm -f "$passed"; fi
touch "$passed"

# matching and others print the lines of their input that match a regular expression, or that do not.
matching() { grep -E "$1" || true; }
others() { grep -vE "$1" || true; }

# prepare installs and builds what the tests start.
prepare() {
  local installer=
  if [ "$PLIMSOLL_TIER" != test ] && [ "$*" = ./... ]; then
    test/install.sh "$target" &
    installer=$!
  fi
  make build
  export PLIMSOLL_BIN=$PWD/bin/plimsoll PLIMSOLL_DEMO_BIN=$PWD/bin/demoservice
  "$GO" build -o "$work/summary" ./test/summary
  gotestsum=$("$GO" tool -n -modfile=test/tools/go.mod gotestsum)
  if [ -n "$installer" ]; then wait "$installer"; fi
  if [ "$racing" != '^$' ]; then test/need.sh gcc gcc libc6-dev; fi
  if wants_cluster; then make cluster-needs || failures+=('make cluster-needs'); fi
}

# wants_cluster succeeds if the tests start a cluster of their own, and if this machine can run one.
wants_cluster() {
  [ "$PLIMSOLL_TIER" != test ] && [ "$(uname) $(id -u)" = 'Linux 0' ] && [ -z "${PLIMSOLL_KUBECONFIG:-}" ] &&
    grep -qE '/(internal/session|test/(docs|e2e/kube|operator|restore|scan))$' <<<"$packages"
}

# progress names each slow test below test/ when it ends, because those packages take minutes.
progress() {
  local event='.*"Action":"pass","Package":"[^"]*/(test/[^"]*)","Test":"([^"/]*)","Elapsed":([0-9]{2,}).*'
  sed -unE "s|$event|     \1 \2 (\3s)|p" >&2
}

# remember adds each test that passes to the file $passed.
remember() {
  sed -unE 's|.*"Action":"pass","Package":"([^"]*)","Test":"([^"/]*)",.*|\1 \2|p' >>"$passed"
}

# go_test PACKAGES FLAG...: tests the packages, and saves their events for the summary, which judges them.
go_test() {
  local names=$1 left
  shift
  if [ -z "$names" ]; then return; fi
  left=$(((deadline - $(date +%s)) / 60))
  if ((left < 1)); then
    echo "no time is left for $names"
    return
  fi
  if ((left > package_minutes)); then left=$package_minutes; fi
  # shellcheck disable=SC2086 # each word of $names is a package
  "$priority" "$GO" test -json -vet=off "-exec=$launcher" "-timeout=${left}m" "-run=${ONLY:-}" "$@" $names \
    </dev/null |
    tee "$(mktemp "$work/events-$phase-XXXXXX")" >(progress) >(remember) |
    "$gotestsum" --format=pkgname --format-icons=text --format-hide-empty-pkg --hide-summary=skipped \
      --raw-command -- cat | sed -u '/^DONE /d; /^$/d' || true
}

# run PACKAGES FLAG...: tests the packages, and uses the race detector for those that $racing matches.
run() {
  local names=$1
  shift
  go_test "$(others "$racing" <<<"$names")" "$@"
  CGO_ENABLED=1 go_test "$(matching "$racing" <<<"$names")" "$@" -race
}

# run_together tests the packages that need no quiet machine. The packages below test/ mostly wait for other programs,
# so they begin first, and the other tests fill their pauses.
run_together() {
  local together
  together=$(others "$quiet" <<<"$packages")
  run "$(matching /test/ <<<"$together" && others /test/ <<<"$together")" "$@"
}

# run_in_turn tests the packages on its input one after another. Go's cache of results knows nothing of cgroups and
# clusters, so these packages always run.
run_in_turn() {
  local package ended
  while read -r package; do
    ended=$(awk -v package="$package" '$1 == package { print $2 }' "$passed" | paste -sd '|' -)
    run "$package" -count=1 -parallel=4 "-skip=^($ended)\$"
  done
}

# compile FLAG...: compiles the tests of the packages on its input. go test reports the errors later.
compile() {
  local names
  names=$(cat)
  # shellcheck disable=SC2086 # each word of $names is a package
  if [ -n "$names" ]; then "$GO" list -export -deps -test "$@" $names >/dev/null 2>&1 || true; fi
}

# run_side_by_side tests the quiet packages, which mostly wait, and gives all other work the CPU that is left. Plimsoll
# takes a node of a cluster for busy whatever the priority of its work, so the cluster's tests come last.
run_side_by_side() {
  local beside='' rest load cluster='/test/e2e/kube$'
  # With an empty cache, a compiler of normal priority would starve the tests of low priority for minutes.
  matching "$quiet" <<<"$packages" | others "$racing" | compile
  matching "$quiet" <<<"$packages" | matching "$racing" | CGO_ENABLED=1 compile -race
  if [ -n "${BESIDE:-}" ]; then
    test/low-priority.sh bash -c "$BESIDE" >"$work/beside" 2>&1 &
    beside=$!
  fi
  if [ "$PLIMSOLL_TIER" = test ]; then
    cluster='^$'
    priority=test/low-priority.sh launcher='' run_together -p=3 &
  else
    priority=test/low-priority.sh run_together -p=4 -count=1 &
  fi
  rest=$!
  matching "$quiet" <<<"$packages" | matching /loadgen | run_in_turn &
  load=$!
  matching "$quiet" <<<"$packages" | others "/loadgen|$cluster" | run_in_turn
  wait "$rest" "$load"
  if [ -n "$beside" ]; then
    wait "$beside" || failures+=("$BESIDE")
    echo "=== $BESIDE"
    cat "$work/beside"
  fi
  matching "$cluster" <<<"$packages" | run_in_turn
}

# try_again gives a second try to the failed tests that measure time.
try_again() {
  local package name
  "$work/summary" -second-tries "$work"/events-* >"$work/again"
  phase=2
  while read -r package name; do ONLY="^$name\$" run "$package" -count=1 -parallel=4; done <"$work/again"
}

prepare "$@"
echo "The tests begin after $((SECONDS / 60)) min $((SECONDS % 60)) s."
phase=1 # the files of events are read in the order of their names
touch "$work/events-0"
if [ "$target" = e2e ]; then
  run_together -p=4 -count=1
  matching "$quiet" <<<"$packages" | run_in_turn
else
  run_side_by_side
fi
if [ "${CI:-}" = true ]; then try_again; fi

if [ -n "${EVENTS:-}" ]; then cat "$work"/events-* >"$EVENTS"; fi
for failure in ${failures[@]+"${failures[@]}"}; do echo "FAILED: $failure, see above"; done
echo "make $target took $((SECONDS / 60)) min $((SECONDS % 60)) s."
"$work/summary" -packages "$packages" "$work"/events-*
[ ${#failures[@]} = 0 ]
