# yaml-language-server: $schema=../../../../scenarios/schema.json
# httpbin, a Flask application, on uWSGI; both from Debian.
version: 1
workload:
  kind: local
  name: httpbin
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}}
  readiness: {http: /get}
  startup: 60s
traffic:
  timeout: 5s
  hits:
    - {name: json, weight: 2, path: "/get?id={{random 1 1000}}", expect: {body_contains: origin}}
    - {name: page, path: /html, expect: {body_contains: Melville}}
    - {name: compressed, path: /gzip}
scenarios:
  - {name: short, kind: ramp, warmup: 3s, from: 400/s, stages: [{to: 400/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 400/s, warmup: 5s, for: 40s}
slos:
  - p99 < 100ms
  - errors < 0.1%
tuning:
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
