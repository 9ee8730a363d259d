# A check of deploy/web, each night and for each new image: docs/operator.md.
apiVersion: v1
kind: ConfigMap
metadata: {name: web-scenarios}
data:
  scenarios.yaml: |
    workload:
      kind: kubernetes
      object: deploy/web
      port: 8080
      containers: [{name: app}]
    traffic:
      hits: [{name: work, path: /work}]
    scenarios:
      - {name: short, kind: ramp, warmup: 5s, stages: [{to: 20/s, for: 5s}, {to: 20/s, for: 30s}]}
      - {name: soak, kind: soak, rate: 20/s, warmup: 5s, for: 45s}
    slos: [p99 < 500ms, errors < 1%]
---
apiVersion: plimsoll.dev/v1alpha1
kind: LoadTest
metadata: {name: web}
spec:
  workload: deploy/web
  configMap: web-scenarios
  mode: check
  schedule: "0 4 * * *"
  timeZone: Europe/Berlin
  onNewImage: true
  allow: [host=orders-db] # the hosts that the copy of a new image may use and migrate
  groups: [orders-db]
