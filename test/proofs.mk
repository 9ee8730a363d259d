# The proofs show that Plimsoll works and that its values hold. `make proofs` lists them.
# The top Makefile includes this file, so run its targets from the root of the repository.

# How long each fuzz target runs, and how many kills `make kill` does.
FUZZTIME ?= 30s
KILLS ?= 200
# Which services a proof runs (a,b,c); all if empty.
SERVICES ?=
# Which seed of `make restore` or e2e-long to go on with.
SEED ?=

# The node image of `make e2e-kind`, by default that of kind itself.
KIND_IMAGE ?= kindest/node:v1.37.0@sha256:a1ed56cfb0e7b93589bdf97c8cd566405a265939e3620fc4f5de89adff580ae5
kind = sigs.k8s.io/kind@v0.33.0

# These tests start the programs of `make build`; without the variables each test builds its own.
kill check-versions restore e2e-v2 e2e-long throwaway hold days evidence history learned compare rollout paused-rollout: export PLIMSOLL_BIN = $(CURDIR)/bin/plimsoll
no-registry: export PLIMSOLL_BIN = $(CURDIR)/bin/plimsoll
kill restore e2e-v2 e2e-long no-registry: export PLIMSOLL_DEMO_BIN = $(CURDIR)/bin/demoservice

# These targets run tests that call tier.Proof.
check-versions e2e-v2 e2e-long throwaway hold days evidence whole-cluster weeks history: export PLIMSOLL_TIER = proof
learned stall compare releases rollout paused-rollout no-registry pull-requests: export PLIMSOLL_TIER = proof
# These targets run tests of earlier tiers, with more cases.
kill restore e2e-engine: export PLIMSOLL_TIER = e2e

# As `make build` compiles, so that nothing is compiled twice.
hold stall history compare releases pull-requests: export CGO_ENABLED = 0
hold stall history compare releases pull-requests: export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath

.PHONY: proofs race test-fresh platforms fuzz kill check-versions restore examples test-v2
.PHONY: e2e e2e-engine e2e-v2 e2e-kind e2e-long throwaway no-registry pull-requests lint-pulls
.PHONY: hold days evidence whole-cluster weeks history learned ordinary visits starters stall compare releases
.PHONY: first-limits rollout paused-rollout full-node

proofs: ## More: list the proofs that Plimsoll works and that its values hold
	@$(call list,Behaviour,Proofs that Plimsoll works)
	@$(call list,Values,Proofs that its values hold (docs/evidence.md))

# Proofs that Plimsoll works

race: ## Behaviour: the unit tests have no data race
	@GO='$(GO)' test/all.sh race $(PACKAGES)

test-fresh: ## Behaviour: make demo and make test work in a clean clone with empty caches
	@test/fresh.sh demo test

platforms: ## Behaviour: the code compiles for macOS, Windows and Linux on arm64
	GOOS=darwin GOARCH=arm64 CGO_ENABLED=0 $(GO) vet ./...
	GOOS=windows CGO_ENABLED=0 $(GO) build -o /dev/null ./cmd/plimsoll
	GOOS=linux GOARCH=arm64 CGO_ENABLED=0 $(GO) build ./...

fuzz: ## Behaviour: no input crashes a parser; FUZZTIME (30s) for each
	@for package in $$(grep -rl --include='*_test.go' '^func Fuzz' . | xargs -r -n1 dirname | sort -u); do \
	  for target in $$(grep -rhoE --include='*_test.go' '^func Fuzz[A-Za-z0-9_]*' $$package | sed 's/func //' | sort -u); do \
	    echo "== $$package $$target for $(FUZZTIME)"; \
	    $(GO) test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) $$package; \
	  done; done

kill: build ## Behaviour: a kill -9 at KILLS (200) random instants leaves nothing behind
	$(GO) test -count=1 -v -timeout 60m ./test/kill -args -kills=$(KILLS)

check-versions: build ## Behaviour: how well the CI stage tells unchanged versions from worse ones; 25 minutes
	$(GO) test -count=1 -v -timeout 6h -parallel $(or $(LANES),11) -run TestStageJudgesVersions ./test/e2e -args -lanes=$(or $(LANES),11)

restore: build ## Behaviour: a workload is restored after a kill or a fault at every API call; table to OUT
	@$(MAKE) cluster-needs
	$(GO) test -count=1 -v -timeout 60m ./test/restore -args -all \
	  -state='$(CURDIR)/.cache/restore' -seed=$(or $(SEED),0) $(if $(OUT),-out='$(abspath $(OUT))') $(if $(ONLY),-only='$(ONLY)')

# Each language takes about four minutes.
EXAMPLES = java nodejs python go php ruby
examples: build ## Behaviour: tune works on the examples in EXAMPLES; dotnet runs only if you name it
	@test/need.sh javac default-jdk-headless && test/need.sh node nodejs && test/need.sh gunicorn gunicorn && test/need.sh php php-cli && test/need.sh puma puma
	javac examples/runtimes/java/Server.java
	$(GO) build -o examples/runtimes/go/server examples/runtimes/go/main.go
	@case ' $(EXAMPLES) ' in *' dotnet '*) cd examples/runtimes/dotnet && dotnet publish -o out ;; esac
	@for name in $(EXAMPLES); do bin/plimsoll tune -f examples/runtimes/$$name/scenarios.yaml; done

test-v2: ## Behaviour: limits, OOM kills, throttling and clean-up work on cgroup v2, in a VM
	@test/need.sh qemu-system-x86_64 qemu-system-x86
	$(GO) run ./test/vm

e2e: ## Behaviour: all tests pass, also the slow ones on a cluster (test/kube); RESUME=yes goes on
	@GO='$(GO)' test/all.sh e2e $(PACKAGES)

e2e-engine: build ## Behaviour: images and Compose files work on Docker, or ENGINE=podman; as root, or VM=1
	PLIMSOLL_BIN='$(CURDIR)/bin/plimsoll' $(if $(VM),test/engine/vm.sh) $(GO) test -count=1 -v -timeout 60m \
	  -run '$(or $(ONLY),.)' ./test/engine -args -kills=20 -seed=$(or $(SEED),1)

e2e-v2: build ## Behaviour: check, tune and capacity work on a node with systemd and cgroup v2, in a VM
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs vm-needs; fi
	$(GO) test -count=1 -v -timeout 150m -parallel 2 -run '$(or $(ONLY),^TestV2)' ./test/e2e/kube -args -vm

e2e-kind: build .cache/bin/kind ## Behaviour: whether the cluster tests pass on KIND_IMAGE; needs Docker and root
	test/kube/kind.sh '$(KIND_IMAGE)'

no-registry: build .cache/bin/kind ## Behaviour: one command gives a result on kind, and so does the job of init --kind
	$(MAKE) cluster-needs
	PATH='$(CURDIR)/.cache/bin':$$PATH ENGINE=docker-26 test/engine/engine.sh \
	  $(GO) test -count=1 -v -timeout 60m -run '$(or $(ONLY),.)' ./test/kind

e2e-long: build ## Behaviour: whole searches work on a cluster, and 50 killed runs are restored; two hours
	@if [ -z "$$PLIMSOLL_CLUSTER$$PLIMSOLL_KUBECONFIG" ]; then $(MAKE) cluster-needs; fi
	$(GO) test -count=1 -v -timeout 5h -run '$(or $(ONLY),^TestLong)' ./test/e2e/kube -args -seed=$(or $(SEED),0)

throwaway: build ## Behaviour: tests bring real databases, harm no shared one, and leave nothing; 40 minutes
	@if [ -z "$$PLIMSOLL_CLUSTER$$PLIMSOLL_KUBECONFIG" ]; then $(MAKE) cluster-needs; fi
	$(GO) test -count=1 -v -timeout 2h -run '$(or $(ONLY),^TestThrowaway)' ./test/e2e/kube -args -seed=$(or $(SEED),0)

# Cases that have ended are kept in STATE/COMMIT-PROGRAM/CASE: remove a folder to run its case again. LANES (1) run side
# by side. PROGRAM tests another build.
pull-requests: export PLIMSOLL_BIN = $(abspath $(or $(PROGRAM),bin/plimsoll))
pull-requests: $(if $(PROGRAM),,build) ## Behaviour: the job for a cluster is red for harmful pull requests only; CASES=a,b; hours
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	$(GO) test -count=1 -v -timeout 24h -parallel $(or $(LANES),1) -run TestPullRequests ./test/oracle/pulls \
	  -args -state='$(abspath $(or $(STATE),.cache/oracle/pulls))' -cases='$(CASES)'

lint: lint-pulls
lint-pulls:
	@test/oracle/pulls/services/lint.sh

# Proofs that its values hold

comma = ,
# $(call install,a b) installs SERVICES, or else these.
install = for name in $(or $(subst $(comma), ,$(SERVICES)),$(1)); do test/oracle/services/$$name/install.sh || exit 1; done

# LANES (4) run side by side: all nine overload two cores. Steps that have ended are kept in .cache/oracle/hold/SERVICE: remove a folder to run its step again.
HOLD ?= 45m
hold: build ## Values: applied values carry the tested load for HOLD (45m); nine services, or SERVICES=a,b
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,tomcat tomcat-g1-17 tomcat-g1-25 dotnet nodejs radicale httpbin pushgateway caddy)
	$(GO) test -count=1 -v -timeout 12h -parallel $(or $(LANES),4) -run TestHold ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/hold' -services='$(SERVICES)' -hold='$(HOLD)'

days: build ## Values: values hold on a day that tune never sends; 35 minutes. SERVICES=a,b; VM=1: cgroup v2
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs $(if $(VM),vm-needs); fi
	@$(call install,httpbin radicale webdis pushgateway caddy)
	$(GO) test -count=1 -v -timeout 3h -parallel 5 -run TestDays ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/days' -services='$(SERVICES)' -day=11m $(if $(VM),-vm)

# What has passed is kept in .cache/oracle/evidence. DAYS=5,garbage,cache chooses among its days.
evidence: build ## Values: a full heap stays, garbage goes, and page cache raises nothing; 25 minutes
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,tomcat-g1-17 postgres)
	$(GO) test -count=1 -v -timeout 3h -parallel 3 -run TestEvidence ./test/oracle/pods \
	  -args -state='$(CURDIR)/.cache/oracle/evidence' -days='$(DAYS)'

whole-cluster: build ## Values: scan is safe beside KRR's queries; TRACES=FOLDER [SKIP_DAYS=14]; 15 minutes
	@$(MAKE) cluster-needs
	@test/need.sh prometheus prometheus && test/oracle/services/quiet-install.sh victoria-metrics victoria-metrics
	PLIMSOLL_BIN='$(CURDIR)/bin/plimsoll' $(GO) test -count=1 -v -timeout 2h -run 'BesideKRR|TenTimes' ./test/scan \
	  -args -traces='$(abspath $(TRACES))' -skip-days=$(or $(SKIP_DAYS),0)

weeks: build ## Values: eight weekly pull requests beside KRR's formula; TRACES=FOLDER; 25 minutes
	@$(MAKE) cluster-needs && test/need.sh prometheus prometheus
	PLIMSOLL_BIN='$(CURDIR)/bin/plimsoll' $(GO) test -count=1 -v -timeout 2h -run EightWeeks ./test/scan \
	  -args -traces='$(abspath $(TRACES))'

history: build ## Values: scan and tune read a real kubelet right, and real HPAs behave as before; 45 minutes
	@$(MAKE) cluster-needs && test/need.sh prometheus prometheus
	$(GO) test -count=1 -v -timeout 2h -run TestRealHistory ./test/scan

learned: build ## Values: traffic from logs, /metrics and Prometheus gives values that hold; 20 minutes
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,radicale httpbin prometheus)
	@test/oracle/services/httpbin/install.sh metrics
	$(GO) test -count=1 -v -timeout 2h -parallel 3 -run TestLearned ./test/oracle/pods \
	  -args -state='$(CURDIR)/.cache/oracle/learned' -services='$(SERVICES)' -hold=4m

# Stages that have ended are kept in .cache/oracle/ordinary/APP.json: remove a file to tune its application again.
# up.sh gets only those that are not tuned yet, because it would undo what was applied. PROVE has more flags.
ordinary: build ## Values: what twelve applications, or APPS=a,b, get by doing as tune says; needs PLIMSOLL_CLUSTER
	@untuned=$$($(GO) run ./test/oracle/apps/prove $(PROVE) -list untuned $(subst $(comma), ,$(APPS))) || exit; \
	if [ -n "$$untuned" ]; then test/oracle/apps/up.sh $$untuned; fi
	test/oracle/apps/prove.sh -plimsoll bin/plimsoll $(PROVE) $(subst $(comma), ,$(APPS))

visits: build ## Values: tune with visits that log in, create and upload, and k6 beside them; needs PLIMSOLL_CLUSTER
	test/oracle/visits/up.sh
	test/oracle/visits/prove.sh
	test/oracle/visits/k6.sh

# The transcript is kept in .cache/oracle/starters. prove.sh lists its variables.
starters: build ## Values: one tune of services from framework starters, behind Traefik; needs PLIMSOLL_CLUSTER
	test/oracle/starters/up.sh
	test/oracle/starters/prove.sh

# $(call install_apps,a b) installs these of test/oracle/apps.
install_apps = for name in $(1); do test/oracle/apps/$$name/install.sh || exit 1; done
STALLED = $(or $(SERVICES),$(if $(VM),wordpress,wordpress,tracker,redis-commander,mediawiki,redmine,django,php-fpm,lighttpd,uwsgi))

# Steps that have ended are kept in STATE/SERVICE: remove a folder to run its step again. LANES (1) run side by side: two
# overload two cores.
# PROGRAM tests another build, LOWEST=false one without --memory-limit. STALL has more flags.
stall: export PLIMSOLL_BIN = $(abspath $(or $(PROGRAM),bin/plimsoll))
stall: $(if $(PROGRAM),,build) ## Values: memory limits survive a stalled database; SERVICES=a,b; VM=1: cgroup v2
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs $(if $(VM),vm-needs); fi
	@$(call install_apps,mariadb postgresql redis $(subst $(comma), ,$(STALLED)))
	$(GO) test -count=1 -v -timeout 8h -run TestStall ./test/oracle/pods -args -stall=30s -services='$(STALLED)' \
	  -state='$(abspath $(or $(STATE),.cache/oracle/stall))' -lanes=$(or $(LANES),1) -lowest=$(or $(LOWEST),true) \
	  $(if $(VM),-vm) $(STALL)

# Steps that have ended are kept in STATE/SERVICE: remove a folder to run its step again.
TEN_SERVICES = stock,cranes,wordpress,tracker,django,php-fpm,redmine,mediawiki,redis-commander,uwsgi
NEW = $(or $(SERVICES),$(TEN_SERVICES))
first-limits: export PLIMSOLL_BIN = $(abspath $(or $(PROGRAM),bin/plimsoll))
first-limits: $(if $(PROGRAM),,build) ## Values: a new service's memory limit survives locked tables; SERVICES=a,b; 90 minutes
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install_apps,mariadb postgresql redis $(subst $(comma), ,$(NEW)))
	$(GO) test -count=1 -v -timeout 8h -run TestFirstLimits ./test/oracle/pods -args -stall=30s -services='$(NEW)' \
	  -state='$(abspath $(or $(STATE),.cache/oracle/first-limits))' -lanes=$(or $(LANES),1) $(STALL)

# Steps that have ended are kept in .cache/oracle/compare/SERVICE: remove a folder to run its step again.
compare: build ## Values: whose values survive five test cases, or DAYS=3,6: ours, KRR's or the VPA's; 2 hours
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,$(if $(filter 9,$(DAYS)),,nodejs httpbin caddy radicale webdis))
	@test/oracle/services/quiet-install.sh prometheus prometheus && $(call install_apps,mariadb wordpress)
	$(GO) test -count=1 -v -timeout 12h -parallel 25 -run TestCompare ./test/oracle/pods \
	  -args -state='$(CURDIR)/.cache/oracle/compare' -days='$(DAYS)' -hold=3m

# Steps that have ended are kept in .cache/oracle/releases/SERVICE: remove a folder to run its step again.
releases: build ## Values: new services, releases and launches are tested before a deploy, or CASES=N1,R2; hours
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,radicale httpbin caddy tomcat-g1-17 tomcat-g1-25 webdis nodejs)
	@test/oracle/services/quiet-install.sh prometheus prometheus
	$(GO) test -count=1 -v -timeout 24h -run TestReleases ./test/oracle/pods -args -hold=3m -lanes=$(or $(LANES),2) \
	  -state='$(CURDIR)/.cache/oracle/releases' -days='$(CASES)'

rollout: build ## Values: a rollout at Tomcat's new values makes its HPA add no Pod; 30 minutes
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@test/oracle/services/tomcat/install.sh
	$(GO) test -count=1 -v -timeout 3h -run TestRolloutUnderHPA ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/rollout'

paused-rollout: build ## Values: an HPA keeps its Pods while the rollout of new values is paused; 20 minutes
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@test/oracle/services/caddy/install.sh
	$(GO) test -count=1 -v -timeout 2h -run TestPausedRollout ./test/oracle/pods \
	  -args -state='$(CURDIR)/.cache/oracle/paused' -paused=10m

full-node: build ## Values: when a CPU quota is a fair stand-in for a full node; as root, 5 minutes
	$(GO) run ./test/fullnode
