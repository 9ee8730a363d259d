workload:
  kind: simulated
  name: model
  containers: [{name: app, resources: {limits: {cpu: "1", memory: 512Mi}}}]
  simulated: {cpu_per_hit: 1.3ms, memory_base: 40Mi, seed: 7}
traffic: {hits: [{name: work, path: /work}]}
scenarios:
  - {name: short, kind: ramp, from: 200/s, warmup: auto, stages: [{to: 200/s, for: auto}]}
  - {name: soak, kind: soak, rate: 200/s, warmup: auto, for: auto}
slos: [p99 < 500ms, throttled < 10%]
tuning: {budget: {time: 2h}}
