# A scenario file for Plimsoll: what is under test, what is sent to it, how much of it, and what must hold.
# Every key is explained in docs/scenario-file.md; "plimsoll validate -f FILE" checks the file without starting anything.

version: 1

# What is under test: a process of this machine, in a cgroup of its own.
workload:
  kind: local
  name: my-service
  # Replicas to run side by side; the load is spread over all of them, limits hold for each.
  replicas: 1
  # Each replica finds its port in the environment variable PORT (${PORT} in the command). 0: any free port.
  port: 0
  containers:
    - name: my-service
      # Program and arguments, without a shell. It runs in the folder of this file, or in "directory".
      command: ["bin/my_Service", "--listen", ":${PORT}"]
      # Variables it needs. Values can come from the environment or a file and be kept out of every output:
      # env:
      #   DATABASE_PASSWORD: {env: DATABASE_PASSWORD, secret: true}
      # What it has in production: the "before" of every table.
      # resources:
      #   requests: {cpu: 500m, memory: 256Mi}
      #   limits: {cpu: 2, memory: 512Mi}
  # When a replica may get traffic: a path that answers 200 to 399. Without it: when its port accepts connections.
  # readiness:
  #   http: /healthz
  # A replica that is not Ready by then has failed the trial.
  startup: 30s

# What is sent. Requests go out on a schedule, whether or not earlier ones were answered.
traffic:
  # http/1.1, http/2 or grpc.
  protocol: http/1.1
  # How long one request may take before it counts as an error.
  timeout: 10s
  hits:
    - name: main
      method: GET
      path: /
      # weight: 1
      # headers:
      #   Authorization: {env: API_TOKEN}
      # body: '{"user": "{{.user}}"}'
      # data: users.csv
      # expect: {status: [200]}

# How much is sent. Set the rates to what one run of your service has to carry, over all replicas.
scenarios:
  # Short: one for each limit that is tried. It begins with the whole rate, as a new Pod gets its share at once. The warm-up is
  # not judged on latency. auto: the first trial shows how long the service warms up, and how many requests the SLOs need. A length
  # such as 30s is kept.
  - name: short
    kind: ramp
    from: 50/s
    warmup: auto
    stages:
      - {to: 50/s, for: auto}
  # Long and steady: confirms, and looks for leaks. auto is two minutes or more after the warm-up: tune goes on until memory has
  # settled, and check only if memory is about to run out.
  - name: soak
    kind: soak
    rate: 50/s
    warmup: auto
    for: auto

# What must hold. Kills for memory and restarts fail a trial even without a line here.
slos:
  - p99 < 200ms
  - errors < 0.1%
  - throttled < 10%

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
    time: 30m
