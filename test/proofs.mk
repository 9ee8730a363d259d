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

# These proofs need the test cluster, which they build unless PLIMSOLL_CLUSTER or PLIMSOLL_KUBECONFIG names one.
CLUSTER_PROOFS = e2e-v2 e2e-long throwaway pull-requests same-versions hold days evidence learned stall first-limits \
  compare releases replicas rollout paused-rollout kept-job
# Each of these proofs runs Go tests by the recipe $(prove), which fails if a test is skipped. They test the program of
# `make build`, or the build in PROGRAM, and compile as `make build` does, so that nothing is compiled twice.
GO_PROOFS = $(CLUSTER_PROOFS) kill check-versions restore e2e-engine no-registry whole-cluster weeks history
prove = env GO='$(GO)' test/prove.sh
$(GO_PROOFS): export PLIMSOLL_BIN = $(abspath $(or $(PROGRAM),bin/plimsoll))
$(GO_PROOFS): export PLIMSOLL_DEMO_BIN = $(CURDIR)/bin/demoservice
$(GO_PROOFS): export CGO_ENABLED = 0
$(GO_PROOFS): export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath
$(GO_PROOFS): build
$(CLUSTER_PROOFS): proof-cluster
e2e-v2: VM = 1

.PHONY: $(GO_PROOFS) proofs proof-cluster race test-fresh platforms fuzz examples test-v2 e2e e2e-kind lint-pulls
.PHONY: ordinary visits starters full-node

proof-cluster:
	@if [ -z "$$PLIMSOLL_CLUSTER$$PLIMSOLL_KUBECONFIG" ]; then $(MAKE) cluster-needs $(if $(VM),vm-needs); fi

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

kill: ## Behaviour: a kill -9 at KILLS (200) random instants leaves nothing behind
	$(prove) -timeout 60m ./test/kill -args -kills=$(KILLS)

check-versions: ## Behaviour: how well the CI stage tells unchanged versions from worse ones; 25 minutes
	$(prove) -timeout 6h -parallel $(or $(LANES),11) -run TestStageJudgesVersions ./test/e2e -args -lanes=$(or $(LANES),11)

restore: ## Behaviour: a workload is restored after a kill or a fault at every API call; table to OUT
	@$(MAKE) cluster-needs
	$(prove) -timeout 60m ./test/restore -args -all \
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

e2e-engine: ## Behaviour: images and Compose files work on Docker, or ENGINE=podman; as root, or VM=1
	$(if $(VM),test/engine/vm.sh) $(prove) -timeout 60m \
	  -run '$(or $(ONLY),.)' ./test/engine -args -kills=20 -seed=$(or $(SEED),1)

e2e-v2: ## Behaviour: check, tune and capacity work on a node with systemd and cgroup v2, in a VM
	$(prove) -timeout 150m -parallel 2 -run '$(or $(ONLY),^TestV2)' ./test/e2e/kube -args -vm

e2e-kind: build .cache/bin/kind ## Behaviour: whether the cluster tests pass on KIND_IMAGE; needs Docker and root
	test/kube/kind.sh '$(KIND_IMAGE)'

no-registry: .cache/bin/kind ## Behaviour: one command gives a result on kind, and so does the job of init --kind
	$(MAKE) cluster-needs
	PATH='$(CURDIR)/.cache/bin':$$PATH ENGINE=docker-26 test/engine/engine.sh \
	  $(prove) -timeout 60m -run '$(or $(ONLY),.)' ./test/kind

e2e-long: ## Behaviour: whole searches work on a cluster, and 50 killed runs are restored; two hours
	$(prove) -timeout 5h -run '$(or $(ONLY),^TestLong)' ./test/e2e/kube -args -seed=$(or $(SEED),0)

throwaway: ## Behaviour: tests bring real databases, harm no shared one, and leave nothing; 40 minutes
	$(prove) -timeout 2h -run '$(or $(ONLY),^TestThrowaway)' ./test/e2e/kube -args -seed=$(or $(SEED),0)

# Cases that have ended are kept in STATE/COMMIT-PROGRAM/CASE: remove a folder to run its case again. LANES (1) run side
# by side. PROGRAM tests another build.
pull-requests: ## Behaviour: the job for a cluster is red for harmful pull requests only; CASES=a,b; hours
	$(prove) -timeout 24h -parallel $(or $(LANES),1) -run TestPullRequests ./test/oracle/pulls \
	  -args -state='$(abspath $(or $(STATE),.cache/oracle/pulls))' -cases='$(CASES)'

kept-job: ## Behaviour: two commands give a job that passes, skips and accepts; 25 minutes
	$(prove) -timeout 1h -run '^TestATeam' ./test/oracle/pulls

same-versions: ## Behaviour: a service that is compared with itself shows no clear change; 25 minutes
	$(prove) -timeout 3h -parallel $(or $(LANES),4) -run 'TestSameVersions/$(ONLY)' ./test/oracle/pulls

lint: lint-pulls
lint-pulls:
	@test/oracle/pulls/services/lint.sh

# Proofs that its values hold

comma = ,
# $(call install,a b) installs SERVICES, or else these.
install = for name in $(or $(subst $(comma), ,$(SERVICES)),$(1)); do test/oracle/services/$$name/install.sh || exit 1; done

# LANES (4) run side by side: all nine overload two cores. Steps that have ended are kept in .cache/oracle/hold/SERVICE: remove a folder to run its step again.
hold: ## Values: applied values carry the tested load for HOLD (45m); nine services, or SERVICES=a,b
	@$(call install,tomcat tomcat-g1-17 tomcat-g1-25 dotnet nodejs radicale httpbin pushgateway caddy)
	$(prove) -timeout 12h -parallel $(or $(LANES),4) -run TestHold ./test/oracle/pods \
	  -args -state='$(CURDIR)/.cache/oracle/hold' -services='$(SERVICES)' -hold='$(or $(HOLD),45m)'

days: ## Values: values hold on a day that tune never sends; 35 minutes. SERVICES=a,b; VM=1: cgroup v2
	@$(call install,httpbin radicale webdis pushgateway caddy)
	$(prove) -timeout 3h -parallel 5 -run TestDays ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/days' -services='$(SERVICES)' -day=11m $(if $(VM),-vm)

# What has passed is kept in .cache/oracle/evidence. DAYS=5,garbage,cache chooses among its days.
evidence: ## Values: a full heap stays, garbage goes, and page cache raises nothing; 25 minutes
	@$(call install,tomcat-g1-17 postgres)
	$(prove) -timeout 3h -parallel 3 -run TestEvidence ./test/oracle/pods \
	  -args -state='$(CURDIR)/.cache/oracle/evidence' -days='$(DAYS)'

whole-cluster: ## Values: scan is safe beside KRR's queries; TRACES=FOLDER [SKIP_DAYS=14]; 15 minutes
	@$(MAKE) cluster-needs
	@test/need.sh prometheus prometheus && test/oracle/services/quiet-install.sh victoria-metrics victoria-metrics
	$(prove) -timeout 2h -run 'BesideKRR|TenTimes' ./test/scan \
	  -args -traces='$(abspath $(TRACES))' -skip-days=$(or $(SKIP_DAYS),0)

weeks: ## Values: eight weekly pull requests beside KRR's formula; TRACES=FOLDER; 25 minutes
	@$(MAKE) cluster-needs && test/need.sh prometheus prometheus
	$(prove) -timeout 2h -run EightWeeks ./test/scan \
	  -args -traces='$(abspath $(TRACES))'

history: ## Values: scan and tune read a real kubelet right, and real HPAs behave as before; 45 minutes
	@$(MAKE) cluster-needs && test/need.sh prometheus prometheus
	$(prove) -timeout 2h -run TestRealHistory ./test/scan

learned: ## Values: traffic from logs, /metrics and Prometheus gives values that hold; 20 minutes
	@$(call install,radicale httpbin prometheus)
	@test/oracle/services/httpbin/install.sh metrics
	$(prove) -timeout 2h -parallel 3 -run TestLearned ./test/oracle/pods \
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
stall: ## Values: memory limits survive a stalled database; SERVICES=a,b; VM=1: cgroup v2
	@$(call install_apps,mariadb postgresql redis $(subst $(comma), ,$(STALLED)))
	$(prove) -timeout 8h -run TestStall ./test/oracle/pods -args -stall=30s -services='$(STALLED)' \
	  -state='$(abspath $(or $(STATE),.cache/oracle/stall))' -lanes=$(or $(LANES),1) -lowest=$(or $(LOWEST),true) \
	  $(if $(VM),-vm) $(STALL)

# Steps that have ended are kept in STATE/SERVICE: remove a folder to run its step again. All tunes run first,
# LANES (1) at a time. Then HELD_LANES (6) deployed services at a time get visitors for HOLD (45m), a lock and a heavy
# action. AllNew in test/oracle/apps/catalog has further services.
NEW_SERVICES = datasette,gitea,nextjs,tomcat,mlflow,pgweb
NEW = $(or $(SERVICES),$(NEW_SERVICES))
first-limits: ## Values: a new service's requests fit, and it survives a lock and a heavy action; 100 minutes
	@$(call install_apps,mariadb postgresql redis $(subst $(comma), ,$(NEW)))
	$(prove) -timeout 12h -run TestFirstLimits ./test/oracle/pods -args -stall=30s -services='$(NEW)' \
	  -state='$(abspath $(or $(STATE),.cache/oracle/first-limits))' -lanes=$(or $(LANES),1) \
	  -held-lanes=$(or $(HELD_LANES),6) -hold='$(or $(HOLD),45m)' $(STALL)

# Steps that have ended are kept in .cache/oracle/compare/SERVICE: remove a folder to run its step again.
compare: ## Values: whose values survive five test cases, or DAYS=3,6: ours, KRR's or the VPA's; 2 hours
	@$(call install,$(if $(filter 9,$(DAYS)),,nodejs httpbin caddy radicale webdis))
	@test/oracle/services/quiet-install.sh prometheus prometheus && $(call install_apps,mariadb wordpress)
	$(prove) -timeout 12h -parallel 25 -run TestCompare ./test/oracle/pods \
	  -args -state='$(CURDIR)/.cache/oracle/compare' -days='$(DAYS)' -hold=3m

# Steps that have ended are kept in .cache/oracle/releases/SERVICE: remove a folder to run its step again.
releases: ## Values: new services, releases and launches are tested before a deploy, or CASES=N1,R2; hours
	@$(call install,radicale httpbin caddy tomcat-g1-17 tomcat-g1-25 webdis nodejs)
	@test/oracle/services/quiet-install.sh prometheus prometheus
	$(prove) -timeout 24h -run TestReleases ./test/oracle/pods -args -hold=3m -lanes=$(or $(LANES),2) \
	  -state='$(CURDIR)/.cache/oracle/releases' -days='$(CASES)'

# Steps that have ended are kept in STATE/SERVICE: remove a folder to run its step again. The tunes run one at a time.
# Then LANES (4) deployed services at a time get the rising load, for 17 minutes.
replicas: ## Values: a new chart's HPA carries a rise to the peak and the loss of a Pod; SERVICES=a,b; 50 minutes
	@$(call install,httpbin tomcat-g1-17 alertmanager pushgateway)
	$(prove) -timeout 4h -run TestReplicas ./test/oracle/pods -args -services='$(SERVICES)' \
	  -state='$(abspath $(or $(STATE),.cache/oracle/replicas))' -lanes=$(or $(LANES),4)

rollout: ## Values: a rollout at Tomcat's new values makes its HPA add no Pod; 30 minutes
	@test/oracle/services/tomcat/install.sh
	$(prove) -timeout 3h -run TestRolloutUnderHPA ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/rollout'

paused-rollout: ## Values: an HPA keeps its Pods while the rollout of new values is paused; 20 minutes
	@test/oracle/services/caddy/install.sh
	$(prove) -timeout 2h -run TestPausedRollout ./test/oracle/pods \
	  -args -state='$(CURDIR)/.cache/oracle/paused' -paused=10m

full-node: build ## Values: when a CPU quota is a fair stand-in for a full node; as root, 5 minutes
	$(GO) run ./test/fullnode
