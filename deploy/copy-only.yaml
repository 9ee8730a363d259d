# A Role that tests a copy of one workload, and may change or delete no other workload, Pod or autoscaler. It is enough alone for
# check, tune, capacity and restore. For deploy/web in namespace shop, and the group perf:
#
#   sed s/WORKLOAD/web/g deploy/copy-only.yaml | kubectl -n shop apply -f -
#   kubectl -n shop create rolebinding plimsoll-copy-of-web --role=plimsoll-copy-of-web --group=perf
#
# The copy of a workload whose name has more than 48 characters has a shorter one, which the plan shows.
#
# Whoever may create Pods can run them as any ServiceAccount of the namespace. A copy needs no guard, so do not bind the ServiceAccount
# plimsoll-guard there to the ClusterRole of that name, which may change workloads.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: plimsoll-copy-of-WORKLOAD
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
# What it changes.
- {apiGroups: [apps], resources: [deployments], resourceNames: [WORKLOAD-plimsoll], verbs: [patch, delete]}
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [plimsoll-deploy-WORKLOAD-plimsoll, plimsoll-deploy-WORKLOAD, plimsoll-sts-WORKLOAD, plimsoll-ds-WORKLOAD, plimsoll-rollout-WORKLOAD]
  verbs: [update, delete]
# What it creates. RBAC can't limit that by name, nor the deletion of Jobs, whose names differ from run to run.
- {apiGroups: [apps], resources: [deployments], verbs: [create]}
- {apiGroups: [""], resources: [pods, secrets, services], verbs: [create]}
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, create]}
- {apiGroups: [batch], resources: [jobs], verbs: [create, list, delete]}
# What it reads.
- {apiGroups: [apps], resources: [deployments, statefulsets, daemonsets, replicasets], verbs: [get, list, watch]}
- {apiGroups: [argoproj.io], resources: [rollouts], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [pods, events], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [pods/log, serviceaccounts], verbs: [get]}
- {apiGroups: [""], resources: [services, limitranges, resourcequotas], verbs: [get, list]}
- {apiGroups: [""], resources: [namespaces], verbs: [get]} # the annotations of its owners
- {apiGroups: [networking.k8s.io], resources: [networkpolicies, ingresses], verbs: [list]}
- {apiGroups: [gateway.networking.k8s.io], resources: [httproutes], verbs: [list]}
- {apiGroups: [gateway.networking.k8s.io], resources: [gateways], verbs: [get]}
- {apiGroups: [route.openshift.io], resources: [routes], verbs: [list]}
- {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, list]}
- {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [get, list]}
- {apiGroups: [autoscaling.k8s.io], resources: [verticalpodautoscalers], verbs: [get, list]}
- {apiGroups: [keda.sh], resources: [scaledobjects], verbs: [get, list]}
- {apiGroups: [metrics.k8s.io], resources: [pods], verbs: [get, list]}
