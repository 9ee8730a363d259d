{{- if .Values.operator.enabled }}
# The operator. It has no rule for Secrets and changes no workload. But whoever may create Jobs in a namespace can run any image there,
# as any of its ServiceAccounts and with any of its Secrets: docs/operator.md says what follows from that.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-operator
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
- {apiGroups: [plimsoll.dev], resources: [loadtests], verbs: [get, list, watch]}
- {apiGroups: [plimsoll.dev], resources: [loadtestruns], verbs: [get, list, watch, create, patch, delete]}
- {apiGroups: [plimsoll.dev], resources: [loadtests/status, loadtestruns/status], verbs: [update]}
- {apiGroups: [batch], resources: [jobs], verbs: [list, watch, create, patch, delete]}
- {apiGroups: [events.k8s.io], resources: [events], verbs: [create, patch]}
- {apiGroups: [""], resources: [configmaps], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [serviceaccounts], resourceNames: [plimsoll-run], verbs: [get, list, watch]}
- {apiGroups: [apps], resources: [deployments, statefulsets, daemonsets], verbs: [get, list, watch]}
- {apiGroups: [argoproj.io], resources: [rollouts], verbs: [get, list, watch]}
---
# A run, as the ServiceAccount plimsoll-run of its namespace. RBAC can't keep it to copies; the operator's program does.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-run
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
# The copy, the load, and the Lease.
- {apiGroups: [apps], resources: [deployments], verbs: [create, patch, delete]}
- {apiGroups: [""], resources: [services], verbs: [create]}
- {apiGroups: [""], resources: [pods, secrets], verbs: [create, patch]}
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, create, update, delete]}
- {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, patch, delete]}
# The fence around a revision that nobody has approved. RBAC can't limit this to Plimsoll's own policies.
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create, delete]}
# Its Job owns them. OpenShift asks for these rights.
- {apiGroups: [batch], resources: [jobs/finalizers], verbs: [update]}
- {apiGroups: [coordination.k8s.io], resources: [leases/finalizers], verbs: [update]}
# The scenario file, and the reports.
- {apiGroups: [""], resources: [configmaps], verbs: [get, create]}
# What it reads.
- {apiGroups: [apps], resources: [deployments, statefulsets, daemonsets, replicasets], verbs: [get, list, watch]}
- {apiGroups: [argoproj.io], resources: [rollouts], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [pods, events], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [pods/log, serviceaccounts], verbs: [get]}
- {apiGroups: [""], resources: [services, limitranges, resourcequotas], verbs: [get, list]}
- {apiGroups: [""], resources: [namespaces], verbs: [get]} # the annotations of its owners
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list]}
- {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, list]}
- {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [get, list]}
- {apiGroups: [autoscaling.k8s.io], resources: [verticalpodautoscalers], verbs: [get, list]}
- {apiGroups: [keda.sh], resources: [scaledobjects], verbs: [get, list]}
- {apiGroups: [metrics.k8s.io], resources: [pods], verbs: [get, list]}
---
# Whoever may edit a namespace may declare and start tests there. Only the operator writes a status.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-loadtests-edit
  labels: {app.kubernetes.io/part-of: plimsoll, rbac.authorization.k8s.io/aggregate-to-edit: "true"}
rules:
- {apiGroups: [plimsoll.dev], resources: [loadtests, loadtestruns], verbs: [get, list, watch, create, update, patch, delete, deletecollection]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-loadtests-view
  labels: {app.kubernetes.io/part-of: plimsoll, rbac.authorization.k8s.io/aggregate-to-view: "true"}
rules:
- {apiGroups: [plimsoll.dev], resources: [loadtests, loadtestruns], verbs: [get, list, watch]}
{{- end }}
