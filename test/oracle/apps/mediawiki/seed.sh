#!/bin/bash
# 60 articles in 5 categories, with a template, a table and links. The import skips pages that exist.
set -euo pipefail
kubectl -n "${NAMESPACE:-apps}" exec -i deploy/mediawiki -- bash -eu <<'SCRIPT'
. /tmp/environment.sh
cd "$(mktemp -d)"
echo '<div style="float:right">Crane {{{1}}} lifts {{formatnum:{{{1}}}000}} kg.</div>' >Template:Crane
for i in {1..60}; do
  {
    echo "{{Crane|$i}} '''Crane $i''' stands beside [[Crane $((i % 60 + 1))]]."
    for ((j = 1; j <= 3 + i % 6; j++)); do
      printf '== Year %d ==\n' $((2015 + j))
      for _ in {1..12}; do printf "The crane lifts ''cargo'' from the ship. "; done
      printf '\n{| class="wikitable"\n! Ship !! Tons\n|-\n| Seagull %d || %d\n|}\n' "$j" $((i * j))
    done
    echo "[[Category:Pier $((i % 5 + 1))]]"
  } >"Crane_$i"
done
scripts=/.cache/oracle/app-mediawiki/usr/share/mediawiki/maintenance
php $scripts/importTextFiles.php --quiet --user Anna --rc Template:Crane Crane_*
php $scripts/runJobs.php --quiet
SCRIPT
