# A scenario file for Plimsoll: what is under test, what is sent to it, how much of it, and what must hold.
# Every key is explained in docs/scenario-file.md; "plimsoll validate -f FILE" checks the file without starting anything.

version: 1

# What is under test: an object in a cluster. A copy of one Pod is tested, which gets its share of the load; with --live the
# object itself.
workload:
  kind: kubernetes
  object: deploy/web
  namespace: shop
  # Replicas that share the rates below.
  replicas: 3
  # Port of the Pods that serves the traffic.
  port: 8080
  # The containers whose limits are searched; their current requests and limits are read from the object.
  # "tune: false" leaves those of a container alone.
  containers:
    - name: app
    - name: side-car
  # A replica that is not Ready by then has failed the trial.
  startup: 2m

# What is sent. Requests go out on a schedule, whether or not earlier ones were answered.
traffic:
  # Plimsoll guessed this, and your real traffic may cost much more. Set it below, then delete it here.
  assumed: [path, rate]
  # http/1.1, http/2 or grpc.
  protocol: http/1.1
  # How long one request may take before it counts as an error.
  timeout: 10s
  # Headers for every request.
  # headers: {Host: shop.example, Authorization: {env: API_TOKEN}}
  hits:
    # From the readiness probe.
    - name: main
      method: GET
      path: "/healthz"
      # weight: 1
      # headers:
      #   Authorization: {env: API_TOKEN}
      # body: '{"user": "{{.user}}"}'
      # data: users.csv
      # expect: {status: [200]}

# How much is sent. Set the rates to what your service has to carry at its peak, over all replicas.
scenarios:
  # Short: one for each limit that is tried. It begins with the whole rate, as a new Pod gets its share at once. The warm-up is
  # not judged on latency. auto: the first trial shows how long the service warms up, and how many requests the SLOs need. A length
  # such as 30s is kept.
  - name: short
    kind: ramp
    from: 150/s
    warmup: auto
    stages:
      - {to: 150/s, for: auto}
  # Long and steady: confirms, and looks for leaks. auto is two minutes or more after the warm-up: tune goes on until memory has
  # settled, and check only if memory is about to run out.
  - name: soak
    kind: soak
    rate: 150/s
    warmup: auto
    for: auto

# What must hold. Kills for memory and restarts fail a trial even without a line here.
slos:
  - "p99 < 200ms"
  - "errors < 0.1%"
  - "throttled < 10%"

# What Plimsoll may change, and what it may spend on it.
tuning:
  # The first trial shows what the service uses with generous limits: the upper bounds below, or less if there is no room for them.
  # "current" begins with the limits it has, "conservative" with 100m and 50Mi.
  start: ample
  limits: [cpu, memory]
  bounds:
    cpu: {min: 50m, max: 4}
    memory: {min: 16Mi, max: 4Gi}
  # Added to the lowest limits that passed. A CPU request below its limit needs less, because the Pod may exceed it.
  headroom: {cpu: 20%, memory: 20%, cpu_request: 5%}
  # keep: a CPU request that equals its limit stays equal, and any other CPU request follows the usage.
  # Or one for all containers: guaranteed, burstable, no-cpu-limit.
  qos: keep
  # Where the CPU limit is above the request or not set. warm: the request is what the warm service uses, plus headroom.
  # If your nodes never have CPU to spare, write full-node: the request is then tested as a limit, and is often twice as large.
  cpu_request: warm
  budget:
    trials: 24
    time: 90m
