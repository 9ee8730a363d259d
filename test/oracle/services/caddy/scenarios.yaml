# yaml-language-server: $schema=../../../../scenarios/schema.json
# Caddy from Debian with the documentation of a library: each page is rendered from Markdown, and compressed.
version: 1
workload:
  kind: local
  name: caddy
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}}
  readiness: {http: /healthz}
  startup: 60s
traffic:
  timeout: 5s
  hits:
    - {name: guide, path: /docs/user_guide, headers: {Accept-Encoding: gzip}} # long, with much code to colour
    - {name: active-help, weight: 2, path: /docs/active_help, headers: {Accept-Encoding: gzip}}
    - {name: projects, weight: 4, path: /docs/projects_using_cobra, headers: {Accept-Encoding: gzip}}
    - {name: fish, weight: 4, path: /docs/fish, headers: {Accept-Encoding: gzip}}
    - {name: zsh, weight: 3, path: /docs/zsh, headers: {Accept-Encoding: gzip}}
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
