# yaml-language-server: $schema=../../../../scenarios/schema.json
# Prometheus' Pushgateway from Debian: 100 jobs push their metrics, and it is scraped.
version: 1
workload:
  kind: local
  name: pushgateway
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}}
  readiness: {http: /-/ready}
  startup: 60s
traffic:
  timeout: 5s
  hits:
    - {name: push, weight: 9, method: PUT, path: "/metrics/job/backup/instance/{{random 1 100}}", body: {file: metrics.txt}}
    - {name: scrape, path: /metrics, expect: {body_contains: pushgateway_build_info}}
scenarios:
  - {name: short, kind: ramp, warmup: 3s, from: 150/s, stages: [{to: 150/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 150/s, warmup: 5s, for: 40s}
slos:
  - p99 < 200ms
  - errors < 0.1%
tuning:
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
