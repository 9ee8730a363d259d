# A scenario file for Plimsoll: what is under test, what is sent to it, how much of it, and what must hold.
# Every key is explained in docs/scenario-file.md; "plimsoll validate -f FILE" checks the file without starting anything.

version: 1

# A service that is already running. "plimsoll load" sends load to it; its limits can't be changed.
# To find its limits, let Plimsoll start it: "plimsoll init -- COMMAND".
workload:
  kind: external
  name: service

# What is sent. Requests go out on a schedule, whether or not earlier ones were answered.
traffic:
  # Where to send to; the paths of requests are added to it.
  url: "http://shop.example:8080"
  # http/1.1, http/2 or grpc.
  protocol: http/1.1
  # How long one request may take before it counts as an error.
  timeout: 10s
  hits:
    - name: main
      method: GET
      path: "/"
      # weight: 1
      # headers:
      #   Authorization: {env: API_TOKEN}
      # body: '{"user": "{{.user}}"}'
      # data: users.csv
      # expect: {status: [200]}

# How much is sent. Set the rates to what one run of your service has to carry, over all replicas.
scenarios:
  # Short: one for each limit that is tried. It begins with the whole rate, as a new Pod gets its share at once. The warm-up is
  # not judged on latency.
  - name: short
    kind: ramp
    from: 50/s
    warmup: 5s
    stages:
      - {to: 50/s, for: 20s}
  # Long and steady: confirms, and looks for leaks. Half an hour or more finds slow ones.
  - name: soak
    kind: soak
    rate: 50/s
    warmup: 10s
    for: 2m

# What must hold. Kills for memory and restarts fail a trial even without a line here.
slos:
  - p99 < 200ms
  - errors < 0.1%
