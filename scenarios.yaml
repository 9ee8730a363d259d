# yaml-language-server: $schema=./scenarios/schema.json
#
# A scenario file says what is under test, what is sent to it, how much of it, what must hold, and what Plimsoll may
# change. This one is the documented example: `plimsoll demo` runs it. docs/scenario-file.md lists every key.
# The file is read strictly: a key or a unit that is not known is an error with its line, and nothing is started.

version: 1

# What is under test: the demo service, as a process on this machine in a cgroup of its own.
workload:
  kind: local # or kubernetes, simulated, external
  name: demo
  replicas: 1
  # A replica finds its port in the environment variable PORT. 0 takes any free one.
  port: 0
  containers:
    - name: app
      # Program and arguments; there is no shell. Paths are relative to this file.
      # At 200 hits/s this needs about 310m of CPU and 78Mi of memory: `plimsoll agent demo -help` tells how to change that.
      command: [plimsoll, agent, demo, -cpu-per-hit, 1.3ms, -cache, 64MiB]
      # What it has today, in the shape of a manifest: the "before" of the table that `plimsoll tune` prints.
      resources:
        requests: {cpu: "1", memory: 512Mi}
        limits: {cpu: "2", memory: 1Gi}
  # A replica gets traffic when this path answers with 200 to 399.
  readiness:
    http: /healthz
  # A replica that is not Ready by then has failed the trial.
  startup: 30s

# What is sent. Hits go out on a schedule, whether or not earlier ones were answered.
traffic:
  protocol: http/1.1
  # How long one hit may take before it counts as an error.
  timeout: 5s
  # Hits over this cap are dropped, and counted as errors.
  max_in_flight: 1000
  # Hits arrive at random instants, as those of real users do. The default is uniform.
  arrivals: poisson
  hits:
    - name: work
      method: GET
      path: /work
      # Headers and bodies can come from the environment or a file, and be kept out of every output:
      # headers:
      #   Authorization: {env: DEMO_TOKEN, secret: true}

# The load shapes. Each begins with a warm-up that is not judged on latency, but on kills and restarts.
scenarios:
  # Short: one for each limit that is tried. It begins with the whole rate, as a new Pod gets its share at once.
  # auto: the first trial shows how long the service warms up, and how many requests the SLOs need. A length such as 30s is kept.
  - name: short
    kind: ramp
    from: 200/s
    warmup: auto
    stages:
      - {to: 200/s, for: auto}
  # Long and steady: confirms the limits that will be printed, and looks for leaks. auto goes on until memory has settled.
  - name: soak
    kind: soak
    rate: 200/s
    warmup: auto
    for: auto

# What must hold in every scenario. A kill for memory or a restart fails a trial even without a line here.
slos:
  - p99 < 300ms
  - errors < 0.1%
  - throttled < 10%

# What Plimsoll may change, and what it may spend on it.
tuning:
  # The first trial has the upper bounds: it shows what the service uses with room.
  start: ample
  limits: [cpu, memory]
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
  # Added to the least limits that passed, and to the CPU that the warm service uses.
  headroom: {cpu: 20%, memory: 20%, cpu_request: 5%}
  # The demo asks for requests that equal the limits, so that both limits are searched, one in each trial.
  # The default is keep: a limit above its request stays, because lowering it saves nothing.
  qos: guaranteed
  budget:
    trials: 24
    time: 20m
