# yaml-language-server: $schema=../../../../scenarios/schema.json
# PostgreSQL beside BusyBox's web server, both from Debian. It is for make evidence, and runs only as a Pod.
version: 1
workload:
  kind: local
  name: postgres
  containers:
    - name: app
      command: [./start.sh]
  readiness: {http: /}
  startup: 60s
traffic:
  timeout: 5s
  hits:
    - {name: version, path: /, expect: {body_contains: PostgreSQL}}
scenarios:
  - {name: short, kind: ramp, warmup: 3s, from: 5/s, stages: [{to: 5/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 5/s, warmup: 5s, for: 40s}
slos:
  - p90 < 500ms
  - errors < 1%
