#!/bin/bash
# PLIMSOLL_CLUSTER=NAME prove.sh [FLAG...]: tunes all that up.sh has started with one command, which gets the flags,
# while visitors browse. It replaces .cache/oracle/starters, and ends with the exit code of plimsoll.
set -euo pipefail
cd "$(dirname "$0")/../../.."
: "${PROGRAM:=bin/plimsoll}"
: "${WAIT:=180}"    # seconds of visits before the command, so that the logs have something to learn from
: "${LIMIT:=14400}" # seconds until the command gets Ctrl-C
: "${ANSWER:=y}"    # with n, it only shows the plan
grace=180           # seconds to clean up after Ctrl-C
here=test/oracle/starters out=$PWD/.cache/oracle/starters
agent='Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0'
token=$(<$here/token.txt)
# shellcheck source=test/oracle/apps/cluster.sh
. test/oracle/apps/cluster.sh
test/need.sh script bsdutils
tools=$(mktemp -d)
trap 'jobs -p | xargs -r kill 2>/dev/null || true; wait; rm -rf "$tools"' EXIT
rm -rf "$out"
mkdir -p "$out"/{work,home,tmp}

install "$PROGRAM" "$tools/plimsoll" # a copy, which a build during the run can't replace
XDG_CONFIG_HOME=$out/config "$tools/plimsoll" image -o "$tools/image.tar" >/dev/null
ctr images import --local "$tools/image.tar" >/dev/null
go build -o "$tools" ./$here/visitors
login=$(kubectl -n company create token new-user --duration=48h)
kubectl config view --minify --flatten -o json | login=$login jq '{
  apiVersion, kind, clusters, "current-context": "company",
  users: [{name: "new-user", user: {token: env.login}}],
  contexts: [{name: "company", context: {cluster: .clusters[0].name, user: "new-user", namespace: "company"}}]
}' >"$tools/user.conf"
command=(plimsoll tune -n company "$@")
for file in "$here"/*/service.json; do
  name=$(basename "${file%/*}") scheme=$(jq -r '.scheme // ""' "$file")
  if [ -n "$scheme" ]; then command+=(--header-from "$name/Authorization=$scheme secret:test-user/token"); fi
done

# At the end it would be too late to read the log, because the kubelet rotates it.
kubectl -n traefik logs deploy/traefik --follow --since-time "$(date -u +%FT%TZ)" >"$out/traefik.log" &
follower=$!
address=$(kubectl -n traefik get service traefik -o 'jsonpath={.spec.clusterIP}')
"$tools/visitors" -for $((WAIT + LIMIT + grace))s -traefik "$address" -agent "$agent" -token "$token" \
  "$here"/*/service.json >"$out/visitors.txt" 2>"$out/visitors.log" &
visitors=$!
echo "visitors browse for $WAIT seconds"
sleep "$WAIT"
if grep -m 5 . "$out/visitors.log"; then exit 1; fi # hours with a broken service would prove nothing

# keys prints what the user types, and notes the load meanwhile. Any question but the plan's gets Ctrl-C.
keys() {
  local asked answered='' ending='' interrupted=''
  trap 'interrupted=yes' INT
  while [ ! -e "$tools/exit" ] && [ -d "$tools" ]; do
    cut -d' ' -f1 /proc/loadavg >>"$out/load.txt"
    asked=$(grep -aciF '[y/n] ' "$out/tune.log" || true)
    if grep -aq 'Which paths' "$out/tune.log"; then answered=yes interrupted=yes; fi
    if [[ $asked -gt 0 && -z $answered ]]; then
      answered=yes
      echo "$ANSWER"
    elif [[ -z $ending && ($asked -gt 1 || $SECONDS -gt $LIMIT || -n $interrupted) ]]; then
      ending=yes
      printf '\3'
    fi
    sleep 2 || true
  done
}

# terminal runs the command outside our checkout, as far as Git can tell. TERM asks for lines, not the full screen.
terminal() {
  local code=0
  trap : INT # our own Ctrl-C reaches plimsoll through keys, and we wait until it has cleaned up
  env -i -C "$out/work" PATH="$tools:$PATH" HOME="$out/home" XDG_CONFIG_HOME="$out/config" TMPDIR="$out/tmp" \
    KUBECONFIG="$tools/user.conf" GIT_CEILING_DIRECTORIES="$out" TERM=dumb SHELL=/bin/bash timeout $((LIMIT + grace)) \
    script -qefc "stty cols 120 rows 40 noflsh; exec ${command[*]@Q}" "$out/tune.log" || code=$?
  echo $code >"$tools/exit"
}

touch "$out/tune.log"
SECONDS=0
keys | terminal
code=$(<"$tools/exit")
printf '\nexit code: %d\nminutes: %d.%d\n' "$code" $((SECONDS / 60)) $((SECONDS % 60 / 6))
echo "highest 1-minute load average: $(LC_ALL=C sort -n "$out/load.txt" | tail -1)"
fleet=$out/work/plimsoll-report/fleet/latest/fleet.json
if [ -e "$fleet" ]; then jq -r '.workloads[] | "\(.name): \(.state) \(.why)"' "$fleet"; else echo 'no fleet.json'; fi

kill $visitors 2>/dev/null || true
wait $visitors || echo 'the visitors have failed: see visitors.log'
sleep 3 # for the last lines of the log
kill $follower 2>/dev/null || echo "Traefik's log broke off, so its counts are too low"
# The log is whole if it has as many of the visitors' requests as they have sent.
awk '{print "visitors of " $0; sent += $2} END {print "visitors sent in all: " sent}' "$out/visitors.txt"
jq -Rnr --arg agent "$agent" '[inputs | fromjson? | .["request_User-Agent"] == $agent] |
  "requests in the log of Traefik: \(map(select(.)) | length) of visitors, \(map(select(not)) | length) of others"
' "$out/traefik.log"
# A copy of the Secret would have it in Base64.
leaks=$(grep -rlF -e "$token" -e "$(printf %s "$token" | base64 -w0)" "$out" || true)
echo "the token is in: ${leaks:-no file, nor the transcript}"
exit "$code"
