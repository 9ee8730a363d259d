# yaml-language-server: $schema=../../../../scenarios/schema.json
# Gitweb, a CGI program in Perl, on lighttpd; both from Debian.
version: 1
workload:
  kind: local
  name: gitweb
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}} # what `make oracle-capacity` tests
  readiness: {http: /static/gitweb.css}
  startup: 60s
traffic:
  timeout: 5s
  hits:
    - {name: list, path: "/gitweb.cgi?p=cobra.git&a={{choice summary|tree}}", expect: {body_contains: shortlog}}
    - {name: file, path: "/gitweb.cgi?p=cobra.git&a=blob&f=args.go", expect: {body_contains: PositionalArgs}}
    - {name: asset, weight: 6, path: "/static/{{choice gitweb.css|gitweb.js|git-logo.png}}"}
scenarios:
  - {name: short, kind: ramp, warmup: 3s, from: 16/s, stages: [{to: 16/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 16/s, warmup: 5s, for: 40s}
slos:
  - p95 < 500ms
  - errors < 0.1%
tuning:
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
