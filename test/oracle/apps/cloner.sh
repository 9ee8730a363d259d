#!/bin/bash
# PLIMSOLL_CLUSTER=NAME cloner.sh PID: stands in for a CSI driver that clones, until that process ends. The test cluster
# has none. Like a driver, it serves only PVCs of its own class, and removes a volume whose PVC is gone.
set -euo pipefail
# shellcheck source=test/oracle/apps/cluster.sh
. test/oracle/apps/cluster.sh

# clone NAME UID SOURCE SIZE
clone() {
  local path=/var/lib/apps/clone-$2
  if [ -d "$cluster$path" ]; then return; fi
  cp -a "$cluster/var/lib/apps/$3" "$cluster$path"
  kubectl create -f - <<END
apiVersion: v1
kind: PersistentVolume
metadata: {name: clone-$2}
spec:
  storageClassName: cloning
  capacity: {storage: $4}
  accessModes: [ReadWriteOnce]
  hostPath: {path: $path}
  claimRef: {namespace: apps, name: $1, uid: $2}
END
}

while sleep 2 && kill -0 "$1" 2>/dev/null; do
  ours=$(kubectl -n apps get pvc,pv -o json | jq '.items[] | select(.spec.storageClassName == "cloning")')
  jq -r 'select(.spec.dataSource.kind == "PersistentVolumeClaim" and .status.phase == "Pending") |
    [.metadata.name, .metadata.uid, .spec.dataSource.name, .spec.resources.requests.storage] | @tsv' <<<"$ours" |
    while read -ra claim; do clone "${claim[@]}"; done
  jq -r 'select(.status.phase == "Released") | .metadata.name | select(startswith("clone-"))' <<<"$ours" |
    while read -r name; do kubectl delete pv "$name" && rm -r "$cluster/var/lib/apps/$name"; done
done >/dev/null
