# yaml-language-server: $schema=../../../scenarios/schema.json
# Webdis with one Redis for all replicas, which run.sh starts.
version: 1
workload:
  kind: local
  name: webdis
  containers:
    - name: app
      command: [./webdis.sh]
      resources: {limits: {cpu: 200m, memory: 512Mi}}
  readiness: {http: /PING}
traffic:
  timeout: 5s
  hits:
    - {name: read, path: "/GET/part:{{random 1 20000}}", expect: {body_contains: '"GET":"'}} # an error is a list
    - {name: players, path: /ZREVRANGE/points/0/999/WITHSCORES, expect: {body_contains: player-}}
scenarios:
  - {name: soak, kind: soak, rate: 200/s, warmup: 5s, for: 60s}
slos:
  - p95 < 2s
  - errors < 0.1%
