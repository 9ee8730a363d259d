# What a cluster's admin provides. The test cluster makes no volumes by itself; its /var/lib ends with it.
apiVersion: v1
kind: Namespace
metadata: {name: apps}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: apps-mariadb}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: /var/lib/apps/mariadb}
  claimRef: {namespace: apps, name: data-mariadb-0}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: apps-gitea}
spec:
  storageClassName: cloning
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: /var/lib/apps/gitea}
  claimRef: {namespace: apps, name: gitea}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: apps-postgresql}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: /var/lib/apps/postgresql}
  claimRef: {namespace: apps, name: data-postgresql-0}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: apps-meilisearch}
spec:
  storageClassName: cloning
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: /var/lib/apps/meilisearch}
  claimRef: {namespace: apps, name: meilisearch}
