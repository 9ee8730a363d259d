# Short trials of a service that can't live with 50Mi, beside a sidecar that is left alone.
version: 1
workload:
  kind: local
  name: pair
  containers:
    - name: web
      command: [./demoservice]
      resources: {limits: {cpu: "2", memory: 512Mi}}
    - name: sidecar
      command: [sleep, "600"]
      tune: false
  readiness: {http: /healthz}
  startup: 20s
traffic:
  timeout: 1s
  hits: [{name: work, path: /work}]
scenarios:
  - {name: ramp, kind: ramp, warmup: 1s, stages: [{to: 200/s, for: 1s}, {to: 200/s, for: 4s}]}
  - {name: soak, kind: soak, rate: 200/s, warmup: 1s, for: 5s}
slos: [p99 < 500ms, errors < 5%]
tuning:
  start: conservative
  limits: [memory]
  memory_limit: lowest
  pile_up: {stall: 0s}
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
