# yaml-language-server: $schema=../../../../scenarios/schema.json
# Prometheus, a database for metrics in Go, from Debian: it answers the queries of dashboards.
version: 1
workload:
  kind: local
  name: prometheus
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}}
  readiness: {http: /-/ready}
  startup: 60s
traffic:
  timeout: 5s
  hits:
    - name: overview # an hour of all services
      method: POST
      path: /api/v1/query_range
      headers: {Content-Type: application/x-www-form-urlencoded}
      body: query=sum+by(service)(rate(hits_total[5m]))&start=1767268800&end=1767272400&step=15
      expect: {body_contains: '"service":"s9"'}
    - name: service # an hour of one of them
      weight: 4
      method: POST
      path: /api/v1/query_range
      headers: {Content-Type: application/x-www-form-urlencoded}
      body: query=sum+by(code)(rate(hits_total{service="s{{random 0 9}}"}[5m]))&start=1767268800&end=1767272400&step=15
      expect: {body_contains: '"code":"500"'}
    - name: now # what Prometheus scrapes from itself
      weight: 3
      method: POST
      path: /api/v1/query
      headers: {Content-Type: application/x-www-form-urlencoded}
      body: query=sum+by(handler)(rate(prometheus_http_requests_total[1m]))
      expect: {body_contains: '"status":"success"'}
scenarios:
  - {name: short, kind: ramp, warmup: 3s, from: 60/s, stages: [{to: 60/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 60/s, warmup: 5s, for: 40s}
slos:
  - p99 < 200ms
  - errors < 0.1%
tuning:
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
