version: 1
workload:
  kind: kubernetes
  object: deploy/stock
  port: 8080
  containers:
    - name: app
traffic:
  timeout: 5s
  headers: {X-Customer: {value: marked-as-private, secret: true}}
  hits:
    - {name: list, weight: 4, path: "/products?page={{random 0 9}}"}
    - {name: product, path: "/products/{{random 1 500}}"}
scenarios:
  - {name: short, kind: ramp, from: 50/s, warmup: auto, stages: [{to: 50/s, for: auto}]}
  - {name: soak, kind: soak, rate: 50/s, warmup: auto, for: auto}
slos:
  - p99 < 500ms
  - errors < 0.1%
