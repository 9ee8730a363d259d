#!/bin/bash
# events.sh [-test.run=PATTERN PACKAGE]: prints the JSON events of go test for the gotestsum of all.sh, which gives the arguments to try
# a test again. all.sh sets GO, PLIMSOLL_TIER, PACKAGES, ONLY, RACE, DEADLINE and PASSED, and opens descriptor 3 for messages.
set -uo pipefail
exec 2>&3 </dev/null # gotestsum would count every line on standard error as an error

# These measure time or memory, or start plimsoll, which does. They run one after another, so that none is the other's noise.
alone='/(loadgen|loadgen/remote|internal/session/runner|internal/workload/local|test/e2e|test/e2e/kube|test/engine)$'
# In the first tier, these measure nothing and mostly wait. They begin first, and the unit tests fill their pauses.
waiting='/test/(docs|kill|restore)$'
if [ "$PLIMSOLL_TIER" = e2e ]; then alone="$alone|$waiting"; fi

# run tests the packages in $1, with the flags that follow.
run() {
  local names flags left limit=25
  if [ -z "$1" ]; then return 0; fi
  mapfile -t names <<<"$1"
  shift
  flags=(-json -vet=off "$@") # vet is part of lint
  if [ "$PLIMSOLL_TIER" = e2e ]; then limit=180; else flags+=(-short); fi
  # At its timeout go test names the tests that still run. No package gets more than the whole run has left.
  left=$(((DEADLINE - $(date +%s)) / 60))
  if ((left < 1)); then
    echo "no time is left for: ${names[*]}" >&2
    exit 2
  fi
  flags+=("-timeout=$((left < limit ? left : limit))m")
  if [ -n "$ONLY" ]; then flags+=("-run=$ONLY"); fi
  case " $* " in *' -race '*) local -x CGO_ENABLED=1 ;; esac
  "$GO" test "${flags[@]}" "${names[@]}"
}

# run_group runs those packages of $1 with the race detector that RACE matches, and the others without.
run_group() {
  local group=$1 code=0
  shift
  run "$(grep -vE "$RACE" <<<"$group")" "$@" || code=1
  run "$(grep -E "$RACE" <<<"$group")" "$@" -race || code=1
  return $code
}

# progress tells of each test below test/ as it ends, as these packages take minutes.
progress() {
  sed -unE 's|.*"Action":"pass","Package":"[^"]*/(test/[^"]*)","Test":"([^"/]*)","Elapsed":([0-9]{2,}).*|     \1 \2 (\3s)|p' >&2
}

# remember notes each test that passes.
remember() {
  sed -unE 's|.*"Action":"pass","Package":"([^"]*)","Test":"([^"/]*)",.*|\1 \2|p' >>"$PASSED"
}

# passed is a pattern of the tests of the package $1 that need not run again.
passed() {
  echo "^($(awk -v package="$1" '$1 == package { print $2 }' "$PASSED" | paste -sd '|'))\$"
}

if [ $# -gt 0 ]; then
  ONLY=${1#-test.run=}
  run_group "$2" -count=1 -parallel=4
  exit
fi

{
  code=0
  together=$(grep -vE "$alone" <<<"$PACKAGES")
  run_group "$(grep -E "$waiting" <<<"$together"; grep -vE "$waiting" <<<"$together")" -p=4 || code=1
  while read -r package; do
    case $package in
    */test/* | */workload/local) run_group "$package" -count=1 -parallel=4 "-skip=$(passed "$package")" ;; # a cached result knows nothing of cgroups and clusters
    *) run_group "$package" ;;
    esac || code=1
  done < <(grep -E "$alone" <<<"$PACKAGES")
  exit $code
} | tee >(progress) >(remember)
