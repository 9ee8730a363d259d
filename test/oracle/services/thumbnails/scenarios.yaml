# yaml-language-server: $schema=../../../../scenarios/schema.json
# nginx from Debian scales a photo for each hit.
version: 1
workload:
  kind: local
  name: thumbnails
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}} # what `make oracle-capacity` tests
  readiness: {http: /healthz}
  startup: 60s
traffic:
  timeout: 5s
  hits:
    - {name: thumbnail, path: "/photos/{{choice blue-purple-pink-large|yellow_rose|tux}}.png?width={{random 100 200}}", expect: {body_contains: PNG}}
scenarios:
  - {name: short, kind: ramp, warmup: 3s, from: 30/s, stages: [{to: 30/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 30/s, warmup: 5s, for: 40s}
slos:
  - p95 < 200ms
  - errors < 0.1%
tuning:
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
