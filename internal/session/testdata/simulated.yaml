version: 1
workload:
  kind: simulated
  name: model
  containers:
    - name: app
      resources:
        requests: {cpu: "1", memory: 512Mi}
        limits: {cpu: "1", memory: 512Mi}
  simulated:
    cpu_per_hit: 1.3ms
    memory_base: 40Mi
    memory_per_hit: 256Ki
    seed: 7
traffic:
  timeout: 5s
  hits: [{name: work, path: /work}]
scenarios:
  - {name: ramp, kind: ramp, warmup: 3s, stages: [{to: 200/s, for: 3s}, {to: 200/s, for: 10s}]}
  - {name: soak, kind: soak, rate: 200/s, warmup: 4s, for: 30s}
slos: [p99 < 100ms, errors < 0.1%, throttled < 10%]
tuning:
  budget: {trials: 40, time: 1h}
