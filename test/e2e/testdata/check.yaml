# Short trials of the demo service with room to spare: what a check finds is a difference, not a limit that is too low.
version: 1
workload:
  kind: local
  name: demo
  containers:
    - name: app
      command: [./demoservice, -cpu-per-hit, 2.6ms, -cache, 32MiB]
      resources:
        requests: {cpu: 500m, memory: 80Mi}
        limits: {cpu: 600m, memory: 80Mi}
  readiness: {http: /healthz}
  startup: 20s
traffic:
  timeout: 2s
  arrivals: uniform
  hits: [{name: work, path: /work}]
scenarios:
  - {name: ramp, kind: ramp, warmup: 2s, stages: [{to: 100/s, for: 2s}, {to: 100/s, for: 6s}]}
  - {name: soak, kind: soak, rate: 100/s, warmup: 3s, for: 9s}
slos: [p99 < 500ms, errors < 1%]
