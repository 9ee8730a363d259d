# Least privilege for each way in which Plimsoll works on a cluster. `plimsoll preflight` says which of it is granted.
# Who has the built-in role "edit" in a namespace needs none of this to test a copy there.
# No role here grants pods/exec. Without it, tune lowers a memory limit only if Prometheus knows the last day (docs/values.md).
#
#   plimsoll-read     compat, scan and verify: look, change nothing
#   plimsoll-nodes    what plimsoll-read cannot see from within a namespace: nodes, webhooks, and what Argo CD and Flux do
#   plimsoll-tune     tune by rollouts; it includes what restore needs
#   plimsoll-copy     test a copy of a workload, beside plimsoll-tune
#   plimsoll-vpa      beside plimsoll-tune: make a VPA that changes nothing, for compat --with-vpa, and delete it
#   plimsoll-load     run the load in a Job (in the workload's namespace, or that of --load-namespace)
#   plimsoll-reader   read the kubelets' metrics in a Job; for the user who starts it
#   plimsoll-kubelets what that Job's ServiceAccount may do: read metrics of nodes, and nothing else
#   plimsoll-guard    what the ServiceAccount of the guard may do: restore a workload whose run with --live died
#
# Apply it as a cluster administrator:
#
#   kubectl apply -f deploy/rbac.yaml
#
# and then grant the roles in the namespace of the workload (here "shop") to whoever runs Plimsoll (here the group "perf"):
#
#   for role in read tune copy vpa load reader; do
#     kubectl -n shop create rolebinding plimsoll-$role --clusterrole=plimsoll-$role --group=perf
#   done
#   kubectl create clusterrolebinding plimsoll-nodes-perf --clusterrole=plimsoll-nodes --group=perf
#   kubectl -n shop create serviceaccount plimsoll-reader
#   kubectl create clusterrolebinding plimsoll-kubelets-shop --clusterrole=plimsoll-kubelets --serviceaccount=shop:plimsoll-reader
#   kubectl -n shop create serviceaccount plimsoll-guard
#   kubectl -n shop create rolebinding plimsoll-guard --clusterrole=plimsoll-guard --serviceaccount=shop:plimsoll-guard
#
# "plimsoll tune --setup" does the last four by itself, after asking. They are for --live, and for Pods that the sidecar can't read.
#
# Whoever may patch workloads or create Jobs in a namespace can run any image there, as any of its ServiceAccounts, and so reach
# all that these and the namespace's Secrets open. Grant plimsoll-tune, -load and -reader to people who have that trust anyway;
# --load-namespace keeps the load's Job in a namespace of its own.
#
# plimsoll-tune can be narrowed to one workload: put NAME and NAME-plimsoll, its copy, into resourceNames of a rule that patches
# Deployments. copy-only.yaml has a role that tests a copy and can't change the workload.
# Nothing here grants nodes/proxy, which lets its holder run commands in every container of a node.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-read
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
- {apiGroups: [apps], resources: [deployments, statefulsets, daemonsets, replicasets], verbs: [get, list]}
- {apiGroups: [argoproj.io], resources: [rollouts], verbs: [get, list]}
- {apiGroups: [""], resources: [pods], verbs: [get, list]}
- {apiGroups: [""], resources: [limitranges, resourcequotas], verbs: [get, list]}
- {apiGroups: [""], resources: [namespaces], verbs: [get]} # the annotations of its owners
- {apiGroups: [""], resources: [configmaps], verbs: [get]} # the sizes of heaps and caches; may be left out
- {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [get, list]}
- {apiGroups: [autoscaling.k8s.io], resources: [verticalpodautoscalers], verbs: [get, list]}
- {apiGroups: [keda.sh], resources: [scaledobjects], verbs: [get, list]}
- {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, list]}
- {apiGroups: [metrics.k8s.io], resources: [pods], verbs: [get, list]} # what scan compares requests with
- {apiGroups: [batch], resources: [jobs, cronjobs], verbs: [list]} # for scan
- {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]} # for verify
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-nodes
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
# watch: a node that runs short of memory during a trial makes it doubtful.
- {apiGroups: [""], resources: [nodes], verbs: [get, list, watch]}
- {apiGroups: [admissionregistration.k8s.io], resources: [mutatingwebhookconfigurations], verbs: [get, list]}
# Whether a policy of another namespace, such as a database's, treats a copy like its original; may be left out.
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list]}
# Whether a policy of the network plugin opens the fence of a test. Only the kinds that the cluster has are needed.
- {apiGroups: [cilium.io], resources: [ciliumnetworkpolicies, ciliumclusterwidenetworkpolicies], verbs: [list]}
- {apiGroups: [crd.antrea.io], resources: [networkpolicies, clusternetworkpolicies], verbs: [list]}
- {apiGroups: [crd.projectcalico.org, projectcalico.org], resources: [networkpolicies, globalnetworkpolicies], verbs: [list]}
- {apiGroups: [networking.gke.io], resources: [fqdnnetworkpolicies], verbs: [list]}
- {apiGroups: [networking.k8s.aws], resources: [applicationnetworkpolicies, clusternetworkpolicies], verbs: [list]}
- {apiGroups: [policy.networking.k8s.io], resources: [adminnetworkpolicies, clusternetworkpolicies], verbs: [list]}
# Whether Argo CD or Flux would revert a change of the workload itself, or is paused; may be left out.
- {apiGroups: [argoproj.io], resources: [applications], verbs: [list]}
- {apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations], verbs: [get]}
- {apiGroups: [helm.toolkit.fluxcd.io], resources: [helmreleases], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-tune
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
- {apiGroups: [apps], resources: [deployments, statefulsets, daemonsets], verbs: [get, list, watch, patch]}
- {apiGroups: [argoproj.io], resources: [rollouts], verbs: [get, list, watch, patch]}
# Revisions that Plimsoll's own trials made are deleted, so that the rollout history is the user's again; from the others
# its annotation is taken, which the controller of Deployments copies there. Where the workload's own Pods do not get
# Ready, the ReplicaSets of trials are scaled down, which nobody else would do.
- {apiGroups: [apps], resources: [replicasets, controllerrevisions], verbs: [get, list, patch, delete]}
- {apiGroups: [""], resources: [pods], verbs: [get, list, watch]}
# Pods are created with dryRun only, to learn of refusals before anything is changed; may be left out.
- {apiGroups: [""], resources: [pods], verbs: [create]}
# For Pods of a StatefulSet that never become Ready and hold up its rollout; may be left out.
- {apiGroups: [""], resources: [pods], verbs: [delete]}
- {apiGroups: [""], resources: [events], verbs: [list, watch]}
- {apiGroups: [""], resources: [services], verbs: [list]}
- {apiGroups: [""], resources: [limitranges, resourcequotas], verbs: [list]}
- {apiGroups: [""], resources: [namespaces], verbs: [get]} # the annotations of its owners
# For the reason if the load does not reach the Pods; may be left out.
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list]}
# Autoscalers are pinned for the search, and restored.
- {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [get, list, patch]}
- {apiGroups: [autoscaling.k8s.io], resources: [verticalpodautoscalers], verbs: [get, list, patch]}
- {apiGroups: [keda.sh], resources: [scaledobjects], verbs: [get, list, patch]}
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, create, update, delete]}
- {apiGroups: [metrics.k8s.io], resources: [pods], verbs: [get, list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-copy
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
- {apiGroups: [apps], resources: [deployments], verbs: [create, delete]}
# A Job without Pods, at whose deadline the cluster removes the copy of a killed run; may be left out.
- {apiGroups: [batch], resources: [jobs], verbs: [create, list, delete]}
# The copy's own Service, by which a service mesh routes to it. The copy owns it, so the cluster deletes both together.
# May be left out; then the load goes to the address of the copy's Pod.
- {apiGroups: [""], resources: [services], verbs: [create]}
# The requests to the copy carry the host name by which users reach the workload; may be left out.
- {apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [list]}
- {apiGroups: [gateway.networking.k8s.io], resources: [httproutes], verbs: [list]}
- {apiGroups: [gateway.networking.k8s.io], resources: [gateways], verbs: [get]}
- {apiGroups: [route.openshift.io], resources: [routes], verbs: [list]}
# The paths in a gateway's log are followed through Traefik's rewrites; may be left out.
- {apiGroups: [traefik.io], resources: [ingressroutes, middlewares], verbs: [list]}
# The fence around a changed copy that shares no host, which selects only Pods of that test; may be left out. RBAC can't
# limit this to Plimsoll's own policies.
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create, delete]}
# For --clone-volumes; may be left out.
- {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get]}
# The copy's Pod keeps the labels by which no budget selects it.
- {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
# An annotation on the copy's Pod begins a stall of its dependencies; may be left out.
- {apiGroups: [""], resources: [pods], verbs: [patch]}
# If no limit explains why the copy fails, a container of Plimsoll's in its Pod sees for whom it waits; may be left out.
- {apiGroups: [""], resources: [pods/ephemeralcontainers], verbs: [patch]}
- {apiGroups: [""], resources: [pods/log], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-vpa
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
- {apiGroups: [autoscaling.k8s.io], resources: [verticalpodautoscalers], verbs: [create, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-load
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
- {apiGroups: [batch], resources: [jobs], verbs: [create, list, delete]}
- {apiGroups: [""], resources: [pods], verbs: [get, list]}
- {apiGroups: [""], resources: [pods/log], verbs: [get]}
- {apiGroups: [""], resources: [events], verbs: [list]}
# The plan goes to the load's Pod in a Secret that the Job owns: it may hold the tokens of the scenario file. These roles
# let Plimsoll read no Secret, and the cluster deletes this one with its Job.
- {apiGroups: [""], resources: [secrets], verbs: [create]}
# So that its Pod keeps them, also in the namespace of --load-namespace; may be left out.
- {apiGroups: [""], resources: [limitranges], verbs: [list]}
# One Pod runs all loads: it gets each plan by the same Secret. May be left out; then each load has a Pod of its own.
- {apiGroups: [""], resources: [pods, secrets], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-reader
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
- {apiGroups: [batch], resources: [jobs], verbs: [create, list, delete]}
- {apiGroups: [""], resources: [pods], verbs: [get, list]}
- {apiGroups: [""], resources: [pods/log], verbs: [get]}
- {apiGroups: [""], resources: [events], verbs: [list]}
- {apiGroups: [""], resources: [serviceaccounts], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-kubelets
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
- {apiGroups: [""], resources: [nodes/metrics], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: plimsoll-guard
  labels: {app.kubernetes.io/part-of: plimsoll}
rules:
- {apiGroups: [apps], resources: [deployments], verbs: [get, list, watch, patch, delete]} # delete: copies
- {apiGroups: [apps], resources: [statefulsets, daemonsets], verbs: [get, list, watch, patch]}
- {apiGroups: [argoproj.io], resources: [rollouts], verbs: [get, list, watch, patch]}
- {apiGroups: [apps], resources: [replicasets, controllerrevisions], verbs: [get, list, patch, delete]}
- {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]} # delete: stuck Pods of a StatefulSet
- {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [get, list, patch]}
- {apiGroups: [autoscaling.k8s.io], resources: [verticalpodautoscalers], verbs: [get, list, patch]}
- {apiGroups: [keda.sh], resources: [scaledobjects], verbs: [get, list, patch]}
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update, delete]}
- {apiGroups: [batch], resources: [jobs], verbs: [list, delete]}
