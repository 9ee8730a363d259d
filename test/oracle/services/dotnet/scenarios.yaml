# yaml-language-server: $schema=../../../../scenarios/schema.json
# The ASP.NET service of examples/runtimes/dotnet, on .NET from conda-forge.
version: 1
workload:
  kind: local
  name: dotnet
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}}
  readiness: {http: /healthz}
  startup: 60s
traffic:
  timeout: 5s
  hits:
    - name: cheapest
      path: /cheapest?above={{random 1 400}}
      expect: {body_contains: cup}
scenarios:
  - {name: short, kind: ramp, warmup: 10s, from: 100/s, stages: [{to: 100/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 100/s, warmup: 15s, for: 40s}
slos:
  - p99 < 200ms
  - errors < 0.1%
tuning:
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
