# The demo service under a JMeter test: plimsoll tune examples/loadtests/jmeter.yaml
version: 1
workload:
  kind: local
  name: demo
  containers:
    - {name: app, command: [plimsoll, agent, demo, -cpu-per-hit, 1.3ms, -cache, 64MiB]}
  readiness: {http: /healthz}
traffic:
  command:
    - jmeter
    - -n
    - -t
    - jmeter.jmx
    - -l
    - ${HITS}
    - -Jhost=${HOST}
    - -Jport=${PORT}
    - -Jper_minute=${RATE_PER_MINUTE}
    - -Jduration=${DURATION}
    # Rows as JMeter 3 and later writes them by itself, and at once.
    - -Jjmeter.save.saveservice.output_format=csv
    - -Jjmeter.save.saveservice.autoflush=true
    # One row for a hit, and none for its redirects and embedded resources.
    - -Jjmeter.save.saveservice.subresults=false
scenarios:
  - {name: short, kind: soak, rate: 100/s, warmup: 3s, for: 13s}
  - {name: soak, kind: soak, rate: 100/s, warmup: 4s, for: 34s}
slos:
  - p99 < 100ms
  - errors < 0.1%
tuning:
  probe: short
  confirm: soak
