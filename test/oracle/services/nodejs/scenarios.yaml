# yaml-language-server: $schema=../../../../scenarios/schema.json
# Raneto, a knowledge base that renders Markdown, on a cluster of Node.js processes, from npm.
version: 1
workload:
  kind: local
  name: nodejs
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}}
  readiness: {http: /}
  startup: 60s
traffic:
  timeout: 5s
  connections: 12 # reach all processes
  hits:
    - name: page
      weight: 6
      path: /{{choice usage/creating-pages|usage/page-meta|install/installing-raneto|install/production-notes}}
      expect: {body_contains: "Last updated on"}
    - name: home
      weight: 2
      path: /
      expect: {body_contains: "Installing Raneto"}
    - name: search
      path: /?search={{choice page|install|markdown}}
      expect: {body_contains: page-excerpt}
scenarios:
  - {name: short, kind: ramp, warmup: 3s, from: 60/s, stages: [{to: 60/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 60/s, warmup: 5s, for: 40s}
slos: # a search keeps the one thread of its process busy for 50 ms
  - p99 < 500ms
  - errors < 0.1%
tuning:
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
