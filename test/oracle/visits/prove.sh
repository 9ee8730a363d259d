#!/bin/bash
# PLIMSOLL_CLUSTER=NAME prove.sh [APPLICATION...]: tunes what up.sh has started, with the visit in APPLICATION.yaml.
# Then it compares each trial with what the application's database holds. It goes on with an interrupted search, and
# repeats no finished one; remove the folder STATE to start again.
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=test/oracle/apps/cluster.sh
. test/oracle/apps/cluster.sh
here=$PWD/test/oracle/visits
program=$(realpath "${PROGRAM:-bin/plimsoll}")
state=${STATE:-$PWD/.cache/oracle/visits}
if [ $# = 0 ]; then set -- redmine wordpress; fi

# Each query has a row for each load: when it created its first object, how many it created, and how many have a file.
# The titles are "visit RUN HIT", and RUN is another one in each load.
declare -A queries=(
  [redmine]="SELECT UNIX_TIMESTAMP(MIN(i.created_on)), COUNT(DISTINCT i.id), COUNT(a.id) FROM redmine.issues i
    LEFT JOIN redmine.attachments a ON a.container_id = i.id AND a.filesize = $(wc -c <"$here/manual.txt")
    WHERE i.subject LIKE 'visit %' GROUP BY SUBSTRING_INDEX(i.subject, ' ', 2)"
  [wordpress]="SELECT UNIX_TIMESTAMP(MIN(p.post_date_gmt)), COUNT(DISTINCT p.ID), COUNT(a.ID) FROM wordpress.wp_posts p
    LEFT JOIN wordpress.wp_posts a ON a.post_parent = p.ID AND a.post_type = 'attachment'
    WHERE p.post_type = 'post' AND p.post_title LIKE 'visit %' GROUP BY SUBSTRING_INDEX(p.post_title, ' ', 2)"
)

# Without IMAGE, the node gets the image of this program. A configuration of its own remembers the name.
if [ -z "${IMAGE:-}" ]; then
  export XDG_CONFIG_HOME=$state/config
  mkdir -p "$state"
  "$program" image -o "$state/image.tar" >/dev/null
  ctr images import --local "$state/image.tar" >/dev/null
  rm "$state/image.tar"
fi

tune() {
  local flags=(--yes --output json=report.json ${IMAGE:+--image "$IMAGE"})
  if [ -e begun ]; then flags+=(--resume); fi
  touch begun
  local code=0
  "$program" tune -f "$here/$1.yaml" "${flags[@]}" >>tune.txt 2>&1 || code=$?
  echo $code >exit-code
  if [ $code -le 1 ]; then touch finished; fi # after any other exit code, the next run resumes the search
}

# compare prints a row for each trial, and fails if a trial that passed differs from the database.
compare() {
  kubectl -n visits exec mariadb-0 -- mariadb --socket=/tmp/mysqld.sock --user=service --batch --skip-column-names \
    --execute="${queries[$1]}" | jq -R 'split("\t") | map(tonumber)' | jq -s . >database.json
  jq -r --slurpfile database database.json -f "$here/compare.jq" report.json | tee comparison.txt
  grep -q ' equal$' comparison.txt && ! grep -q ' pass .*DIFFERENT$' comparison.txt
}

status=0
for app; do
  mkdir -p "$state/$app"
  cd "$state/$app"
  if [ ! -e finished ]; then tune "$app"; fi
  echo "$app: tune ended with exit code $(cat exit-code), see $PWD/tune.txt; load $(cut -d' ' -f1-3 /proc/loadavg)"
  if ! compare "$app" || [ "$(cat exit-code)" != 0 ]; then status=1; fi
done
exit $status
