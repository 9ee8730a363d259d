# Who runs Plimsoll: users, groups or ServiceAccounts, as in a RoleBinding.
subjects: []
# - {kind: Group, name: perf}

# The namespaces whose workloads they may tune. These must exist.
namespaces: []

# What they may do there; rbac.yaml says what each role is for.
roles: [read, tune, copy, vpa, load, reader]

# The operator runs LoadTests: docs/operator.md. Each of the namespaces above gets the ServiceAccount of runs.
operator:
  # Turning it off keeps the tests, their runs and their baselines.
  enabled: false
  # true: it serves every namespace that has that account. false: only those above, and it has no right elsewhere.
  allNamespaces: false
  # The image of this version. Empty: that of the release.
  image: ""
  # The most runs at once.
  maxRuns: 3
  # The most runs at once in one namespace. 0: one less than maxRuns, if the operator serves several namespaces.
  maxRunsPerNamespace: 0
  # What tests may use that is refused otherwise, such as files or addresses.
  allow: []
  # A Pod that is merged into the Pods of runs. The operator's own takes imagePullSecrets, nodeSelector and tolerations from it.
  podTemplate: {}
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 512Mi}
