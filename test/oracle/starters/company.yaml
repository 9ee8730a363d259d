apiVersion: v1
kind: Namespace
metadata: {name: company}
---
# Who runs plimsoll in prove.sh: a developer with the usual rights in one namespace, who may also read Traefik's log.
apiVersion: v1
kind: ServiceAccount
metadata: {name: new-user, namespace: company}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: new-user, namespace: company}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
subjects: [{kind: ServiceAccount, name: new-user, namespace: company}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: read-logs, namespace: traefik}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: new-user, namespace: traefik}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: read-logs}
subjects: [{kind: ServiceAccount, name: new-user, namespace: company}]
