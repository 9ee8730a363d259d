# Every key that a local HTTP workload can have.
version: 1
workload:
  kind: local
  name: shop
  replicas: 2
  port: 18080
  containers:
    - name: app
      command: [bin/shop, --port, "${PORT}", --cache, 64]
      directory: app
      env:
        MODE: test
        LIMIT: 8
        GOMEMLIMIT: 100MiB
        GOMAXPROCS: {value: "3", secret: true}
        JAVA_TOOL_OPTIONS: -Xmx96m -Djavax.net.ssl.keyStorePassword=planted-in-an-option
        DATABASE_PASSWORD: planted-in-a-variable
        SHOP_TOKEN: {env: SHOP_TOKEN, secret: true}
      resources:
        requests: {cpu: 500m, memory: 128Mi}
        limits: {cpu: 1.5, memory: 0.5Gi}
      bounds:
        cpu: {min: 100m, max: 2}
        memory: {max: 2Gi}
    - name: proxy
      command: [bin/proxy]
      tune: false
  readiness: {http: "/ready?full=1", interval: 50ms, timeout: 500ms, liveness_failures: 3}
  startup: 1m30s
  stop_grace: 0s
traffic:
  protocol: http/2
  timeout: 2.5s
  max_in_flight: 200
  arrivals: poisson
  seed: 18446744073709551615
  hits_per_connection: 100
  connection_lifetime: 1m
  follow_redirects: true
  users: {count: 200, hits_per_visit: 20}
  tls: {ca_file: certs/ca.pem, cert_file: /etc/shop/client.pem, key_file: /etc/shop/client.key, server_name: shop.example, skip_verify: true}
  hits:
    - name: buy
      weight: 2.5
      method: POST
      path: /buy/{{.id}}?n={{ .hit }}
      headers:
        Authorization: Bearer {{.token}}
        Cookie: {value: session=planted-in-a-cookie, secret: true}
        Content-Type: application/json
        X-Shop: {file: ../token.txt, secret: true}
      body: {file: ../body.json, secret: true}
      data: ../customers.csv
      expect: {status: [200, 201], body_contains: "ok"}
    - name: look
      path: /items/{{.sku}}
      data: ../items.jsonl
      body: 'two braces: {{"{{"}}'
scenarios:
  - name: ramp
    kind: ramp
    from: 10/s
    warmup: 5s
    stages: [{to: 100/s, for: 10s}, {to: 100/s, for: 20s}]
    slos: [p99 < 1s]
  - {name: soak, kind: soak, rate: 50.5, for: 10m, warmup: 30s}
  - {name: stairs, kind: steps, from: 120/s, to: 20/s, steps: 6, each: 10s}
  - {name: peak, kind: spike, base: 10/s, peak: 300/s, at: 10s, for: 5s, total: 40s}
  - {name: late, kind: spike, base: 0, peak: 300/s, at: 10s, for: 5s, total: 15s}
  - {name: tide, kind: sine, mean: 60/m, amplitude: 0.5/s, period: 20s, for: 1m}
slos:
  - p50 < 20ms
  - p99.9<=1s
  - errors < 0.1%
  - throttled <= 5%
  - throughput >= 99%
  - oom_kills <= 1
  - restarts <= 2
  - memory < 90%
  - cpu < 80%
tuning:
  start: current
  limits: [memory, cpu]
  bounds:
    memory: {min: 32Mi}
  qos: guaranteed
  memory_limit: lowest
  pile_up: {requests: 0, stall: 2m, max_in_flight: 150}
  budget: {trials: 40, time: 1h}
  headroom: {cpu: 25%, memory: 30%}
  probe: stairs
  confirm: soak
  prices: {cpu: 20.5, memory: 3, currency: EUR, node: {cpu: 7900m, memory: 28Gi, pods: 58}}
