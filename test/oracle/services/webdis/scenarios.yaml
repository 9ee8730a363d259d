# yaml-language-server: $schema=../../../../scenarios/schema.json
# Webdis, an HTTP server for Redis, with Redis beside it as the cache of a shop; both from Debian.
version: 1
workload:
  kind: local
  name: webdis
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}}
    - name: redis
      command: [./redis.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}}
  readiness: {http: /PING}
  startup: 60s
traffic:
  timeout: 5s
  hits:
    - {name: read, weight: 7, path: "/GET/part:{{random 1 20000}}", expect: {body_contains: '"GET":"'}} # an error is a list
    - {name: best, weight: 2, path: /ZREVRANGE/points/0/99/WITHSCORES, expect: {body_contains: player-}}
    - {name: write, weight: 1, method: PUT, path: "/SET/part:{{random 1 20000}}", body: {file: part.html}, expect: {body_contains: OK}}
scenarios:
  - {name: short, kind: ramp, warmup: 3s, from: 1500/s, stages: [{to: 1500/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 1500/s, warmup: 5s, for: 40s}
slos:
  - p99 < 50ms
  - errors < 0.1%
tuning:
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
