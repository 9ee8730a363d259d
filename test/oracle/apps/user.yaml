# Who runs plimsoll in prove.sh: a developer with the usual rights in one namespace.
apiVersion: v1
kind: ServiceAccount
metadata: {name: new-user, namespace: apps}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: new-user, namespace: apps}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
subjects:
  - {kind: ServiceAccount, name: new-user, namespace: apps}
