# What clusters commonly enforce. Kyverno extends a policy on Pods to the templates of Deployments and Jobs.
apiVersion: kyverno.io/v1
kind: Policy
metadata: {name: pods}
spec:
  background: false
  rules:
  - name: restricted
    match: {any: [{resources: {kinds: [Pod]}}]}
    validate:
      failureAction: Enforce
      podSecurity: {level: restricted, version: latest}
  - name: resources
    match: {any: [{resources: {kinds: [Pod]}}]}
    validate:
      failureAction: Enforce
      message: Each container needs requests and limits.
      pattern:
        spec:
          containers:
          - resources: {requests: {cpu: "?*", memory: "?*"}, limits: {cpu: "?*", memory: "?*"}}
          =(initContainers):
          - resources: {requests: {cpu: "?*", memory: "?*"}, limits: {cpu: "?*", memory: "?*"}}
  - name: probes
    match: {any: [{resources: {kinds: [Pod]}}]}
    validate:
      failureAction: Enforce
      message: Each container needs a liveness and a readiness probe.
      pattern:
        spec:
          containers:
          - {livenessProbe: {periodSeconds: ">0"}, readinessProbe: {periodSeconds: ">0"}}
  - name: labels
    match: {any: [{resources: {kinds: [Pod]}}]}
    validate:
      failureAction: Enforce
      message: A Pod needs a name and a team.
      pattern:
        metadata: {labels: {app.kubernetes.io/name: "?*", team: "?*"}}
  - name: registries
    match: {any: [{resources: {kinds: [Pod]}}]}
    validate:
      failureAction: Enforce
      message: Images must come from localhost.
      pattern:
        spec:
          containers: [{image: "localhost/*"}]
          =(initContainers): [{image: "localhost/*"}]
  - name: tags
    match: {any: [{resources: {kinds: [Pod]}}]}
    validate:
      failureAction: Enforce
      message: An image needs a tag other than latest.
      pattern:
        spec:
          containers: [{image: "*:* & !*:latest"}]
          =(initContainers): [{image: "*:* & !*:latest"}]
---
apiVersion: kyverno.io/v1
kind: Policy
metadata: {name: owners}
spec:
  background: false
  rules:
  - name: cost-center
    match: {any: [{resources: {kinds: [Deployment, Job]}}]}
    validate:
      failureAction: Enforce
      message: A workload needs a cost center.
      pattern:
        metadata: {labels: {cost-center: "?*"}}
