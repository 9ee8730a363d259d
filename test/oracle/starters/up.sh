#!/bin/bash
# PLIMSOLL_CLUSTER=NAME up.sh: runs services as their frameworks' starters generate them, in the namespace "company" of
# a test cluster, behind Traefik. It skips what is done.
#
# A service is a folder with install.sh, start.sh and image.txt, as in ../apps, where its name must not be taken. It
# listens on port 8080. Its service.json has:
#   health  the path of the readiness probe
#   paths   what visitors ask for; {n} is a number from 1 to 100
#   scheme  the word before the token of token.txt in the header Authorization; none if the service is public
set -euo pipefail
cd "$(dirname "$0")/../../.."
here=test/oracle/starters
# shellcheck source=test/oracle/apps/cluster.sh
. test/oracle/apps/cluster.sh
# shellcheck source=test/oracle/apps/load.sh
. test/oracle/apps/load.sh

load $here/traefik traefik
kubectl apply -f $here/traefik.yaml -f $here/company.yaml
kubectl -n company create secret generic test-user --from-literal "token=$(<$here/token.txt)" --dry-run=client -o yaml |
  kubectl apply -f -
for file in "$here"/*/service.json; do
  folder=${file%/*}
  load "$folder" company
  sed "s|NAME|${folder##*/}|g; s|HEALTH|$(jq -r .health "$file")|" $here/service.yaml | kubectl apply -f -
done
for namespace in traefik company; do kubectl -n $namespace rollout status deploy --timeout=5m; done
kubectl -n company get pods
