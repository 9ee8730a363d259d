# Two commands do everything on a fresh Debian or Ubuntu with Go, git and make: `make demo` and `make test`.
# What a target needs beyond Go it installs itself as root on Debian or Ubuntu; otherwise it names the one command that
# does (test/need.sh). CI calls these same targets.

SHELL := /bin/bash
.SHELLFLAGS := -o pipefail -ec
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

GO ?= go
# How long each fuzz target runs, how many kills `make kill` does, and what `make test`, `race` and `e2e` test:
# for one package (PACKAGES=./tuner) it does nothing else.
FUZZTIME ?= 30s
KILLS ?= 200
PACKAGES ?= ./...
# Where bench-load and bench-tuner save their rows, and which services a proof runs (a,b,c); all if empty.
OUT ?=
SERVICES ?=
# Which seed of `make restore` or e2e-long to go on with, and a regular expression of the cases they play, or of the tests to run.
SEED ?=
ONLY ?=

# The node image of `make e2e-kind`, by default that of kind itself.
KIND_IMAGE ?= kindest/node:v1.37.0@sha256:a1ed56cfb0e7b93589bdf97c8cd566405a265939e3620fc4f5de89adff580ae5

# The Go tools that `make bench-load` measures beside Plimsoll, and kind.
PEERS = vegeta bombardier ghz
vegeta = github.com/tsenart/vegeta/v12@v12.13.0
bombardier = github.com/codesenberg/bombardier@v1.2.6
ghz = github.com/bojand/ghz/cmd/ghz@v0.93.0
kind = sigs.k8s.io/kind@v0.33.0

# -trimpath and no build id: two builds of one commit are the same bytes.
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo unknown)
# A tag may not hold the + that a version of a changed module has.
IMAGE ?= ghcr.io/plimsoll/plimsoll:$(subst +,-,$(VERSION))
BUILD = CGO_ENABLED=0 $(GO) build -trimpath -ldflags '-buildid= -s -w -X main.buildVersion=$(VERSION)'

# These tests start the programs of `make build`; without the variables each test builds its own.
kill check-versions restore e2e-v2 e2e-long hold days evidence history learned compare rollout paused-rollout: export PLIMSOLL_BIN = $(CURDIR)/bin/plimsoll
kill restore e2e-v2 e2e-long: export PLIMSOLL_DEMO_BIN = $(CURDIR)/bin/demoservice

.PHONY: help build demo test race test-fresh lint platforms fuzz golden bench bench-files bench-load bench-tuner loadtest-tools loadtest-compare hold days evidence whole-cluster learned ordinary compare rollout full-node kill check-versions screenshots restore test-v2
.PHONY: unit stall paused-rollout history weeks visits starters tutorial
.PHONY: site examples cluster cluster-down cluster-needs vm-needs e2e e2e-engine e2e-v2 e2e-kind e2e-long image image-push release release-tools release-dry-run clean

# A target is listed under the group that its "##" comment begins with.
help: ## Everyday: print this list
	@list() { printf '\n%s\n' "$$2"; sed -nE "s/^([a-z0-9-]+):.*## $$1: /\1|/p" $(MAKEFILE_LIST) | \
		awk -F '|' '{printf "  make %-16s %s\n", $$1, $$2}'; }; \
	list Everyday 'Everyday work'; \
	list Behaviour 'Proofs that Plimsoll works'; \
	list Values 'Proofs that its values hold (docs/evidence.md)'; \
	list Speed 'Benchmarks'; \
	list Publishing 'Publishing'

build: ## Everyday: build bin/plimsoll, the kubectl plugin and the demo service
	$(BUILD) -o bin/plimsoll ./cmd/plimsoll
	$(BUILD) -o bin/demoservice ./demo
	ln -sf plimsoll bin/kubectl-plimsoll

demo: build ## Everyday: find the demo service's limits on this machine, in about five minutes
	bin/plimsoll demo

# These packages run whole commands, start programs, or run in real time.
NOT_UNIT = /(test|bench|examples|cmd)/|/(gitops|loadgen|loadgen/remote|process|session/runner|workload/local)$$
unit: ## Everyday: the unit tests, in about two minutes at most with warm caches; it installs nothing
	@CI= GOGC=400 PLIMSOLL_TIER=unit $(GO) test -short -vet=off -p=3 \
	  $$($(GO) list ./... | grep -vE '$(NOT_UNIT)') | grep -v 'no test files'

test: ## Everyday: lint and real runs too; as root it installs packages. CI=true adds a cluster
	@GO='$(GO)' test/all.sh test $(PACKAGES)

race: ## Behaviour: the unit tests have no data race
	@GO='$(GO)' test/all.sh race $(PACKAGES)

test-fresh: ## Behaviour: make demo and make test work in a clean clone with empty caches
	@test/fresh.sh demo test

# As `make build` compiles, so that nothing is compiled twice.
unit lint cluster cluster-needs hold stall history compare releases: export CGO_ENABLED = 0
unit lint cluster cluster-needs hold stall history compare releases: export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath
# The scripts in internal/ci are parts of one, without a first line of their own.
SCRIPTS = .ci/run $(shell git ls-files '*.sh' ':!test/oracle/services' ':!test/oracle/envelope' ':!internal/ci')
SCRIPT_PARTS = $(shell git ls-files 'internal/ci/*.sh' ':!internal/ci/check.sh' ':!internal/ci/install_release.sh')

LINT_PAGE = npx --yes --loglevel=error eslint@8.57.1 -c test/grpc/testdata/.eslintrc.json --env browser reports/page/team.js \
  && npx --yes --loglevel=error -p typescript@5.6.3 tsc --allowJs --checkJs --noEmit --strict --target es2022 reports/page/team.js

lint: ## Everyday: the linters of each language, apidiff, and the rules on imports and links
	@files=$$(gofmt -l $$($(GO) list -f '{{.Dir}}' ./...)); \
	if [ -n "$$files" ]; then echo "not formatted, run gofmt -w on:"; echo "$$files"; exit 1; fi
	$(GO) vet ./...
	$$($(GO) tool -n -modfile=test/tools/go.mod staticcheck) ./...
	$$($(GO) tool -n -modfile=test/tools/go.mod ineffassign) ./...
	$$($(GO) tool -n -modfile=test/tools/go.mod errcheck) -ignoretests -exclude test/tools/errcheck.txt ./...
	@if test/need.sh shellcheck shellcheck; then shellcheck $(SCRIPTS) && shellcheck --shell=sh $(SCRIPT_PARTS); else [ "$$CI" != true ]; fi
	@if test/need.sh pyflakes3 pyflakes3; then pyflakes3 test/grpc/testdata test/workers/apps test/oracle; \
	  else [ "$$CI" != true ]; fi
	@if test/need.sh rubocop rubocop; then rubocop --lint --disable-pending-cops --format quiet test/workers/apps scenarios; else [ "$$CI" != true ]; fi
	@if test/need.sh php php-cli; then git ls-files 'test/oracle/apps/*.php' | xargs -n1 php -l; else [ "$$CI" != true ]; fi
	@if test/need.sh npx npm; then npx --yes --loglevel=error eslint@8.57.1 test/grpc/testdata; else [ "$$CI" != true ]; fi
	@if test/need.sh npx npm; then npx --yes --loglevel=error eslint@8.57.1 test/oracle/starters test/oracle/visits; else [ "$$CI" != true ]; fi
	@if test/need.sh npx npm; then $(LINT_PAGE); else [ "$$CI" != true ]; fi
	$(GO) -C test/tools run ./apidiff ../..
	$(GO) test -count=1 ./test/lint
	@$(GO) mod tidy -diff >/dev/null || { echo "go.mod is not tidy, run: go mod tidy"; exit 1; }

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

golden: ## Everyday: rewrite the golden files; read the diff before you commit it
	@for package in $$(grep -rlE --include='*_test.go' 'Bool(Var)?\(.*"update"|test/golden"' . | \
	  xargs -r -n1 dirname | sort -u); do \
	  $(GO) test -count=1 $$package -update; done
	@git --no-pager diff --stat -- '*testdata*'

bench: ## Speed: all Go benchmarks
	$(GO) test -run '^$$' -bench . -benchmem ./...

bench-load: build $(PEERS:%=.cache/bin/%) ## Speed: our load generator beside five others, and the program EARLIER; rows to OUT
	@test/need.sh nginx nginx || true
	@test/need.sh wrk wrk || true
	@test/need.sh h2load nghttp2-client || true
	$(GO) run ./bench/load $(if $(OUT),-out '$(OUT)') $(if $(EARLIER),-earlier '$(EARLIER)')

# A peer that can't be built costs its own rows only.
.cache/bin/%:
	GOBIN='$(CURDIR)/.cache/bin' $(GO) install $($*) || true

bench-files: build ## Speed: how reading grows with the size of a file, and what a refusal costs
	$(GO) run ./bench/files

bench-tuner: ## Speed: the trials and errors of the tuner on simulated services; rows to OUT
	$(GO) run ./bench/tuner $(if $(OUT),-out '$(OUT)')

loadtest-tools: ## Speed: install JMeter, Locust, Artillery and k6, for the tests of traffic.command
	@test/need.sh jmeter jmeter jmeter-http && test/need.sh javac default-jdk-headless && \
	  javac -nowarn -cp /usr/share/java/xstream.jar -d .cache/jmeter loadgen/testdata/jmeter/NoTypePermission.java
	@test/need.sh locust python3-locust
	@if command -v npm >/dev/null; then npm install --prefix .cache/artillery --ignore-scripts --no-audit --no-fund --loglevel=error artillery@2.0.34; \
	  else echo 'no Artillery: npm is missing'; fi
	@test/oracle/services/conda-install.sh .cache/k6 k6=1.2.3 || echo 'no k6: its test will be skipped'

loadtest-compare: ## Speed: the same load from each of them; prints the tables of docs/load.md
	PATH="$$PATH:$(CURDIR)/.cache/artillery/node_modules/.bin" JAVA_CLASSPATH=$(CURDIR)/.cache/jmeter:/usr/share/java/xstream.jar \
	  $(GO) test -count=1 -v -run 'TestSameLoad|TestConnections' ./examples/shop -args -compare $(or $(COMPARE),1m)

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
	  -args -state='$(CURDIR)/.cache/oracle/evidence' -evidence -days='$(DAYS)'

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
	$(GO) test -count=1 -v -timeout 2h -run TestRealHistory ./test/scan -args -real

learned: build ## Values: traffic from logs, /metrics and Prometheus gives values that hold; 20 minutes
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,radicale httpbin prometheus)
	@test/oracle/services/httpbin/install.sh metrics
	$(GO) test -count=1 -v -timeout 2h -parallel 3 -run TestLearned ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/learned' -services='$(SERVICES)' -learn -hold=4m

# Stages that have ended are kept in .cache/oracle/ordinary/APP.json: remove a file to tune its application again.
# up.sh gets only those that are not tuned yet, because it would undo what was applied. PROVE has more flags.
ordinary: build ## Values: what twelve applications, or APPS=a,b, get by doing as tune says; needs PLIMSOLL_CLUSTER
	@untuned=$$($(GO) run ./test/oracle/apps/prove $(PROVE) -list untuned $(subst $(comma), ,$(APPS))) || exit; \
	if [ -n "$$untuned" ]; then test/oracle/apps/up.sh $$untuned; fi
	test/oracle/apps/prove.sh -plimsoll bin/plimsoll $(PROVE) $(subst $(comma), ,$(APPS))

# The transcript is kept in .cache/oracle/starters. prove.sh lists its variables.
visits: build ## Values: tune with visits that log in, create and upload, and k6 beside them; needs PLIMSOLL_CLUSTER
	test/oracle/visits/up.sh
	test/oracle/visits/prove.sh
	test/oracle/visits/k6.sh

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

# Steps that have ended are kept in .cache/oracle/compare/SERVICE: remove a folder to run its step again.
compare: build ## Values: whose values survive five test cases, or DAYS=3,6: ours, KRR's or the VPA's; 2 hours
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,$(if $(filter 9,$(DAYS)),,nodejs httpbin caddy radicale webdis))
	@test/oracle/services/quiet-install.sh prometheus prometheus && $(call install_apps,mariadb wordpress)
	$(GO) test -count=1 -v -timeout 12h -parallel 25 -run TestCompare ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/compare' -compare -days='$(DAYS)' -hold=3m

# Steps that have ended are kept in .cache/oracle/releases/SERVICE: remove a folder to run its step again.
releases: build ## Values: new services, releases and launches are tested before a deploy, or CASES=N1,R2; hours
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,radicale httpbin caddy tomcat-g1-17 tomcat-g1-25 webdis nodejs)
	@test/oracle/services/quiet-install.sh prometheus prometheus
	$(GO) test -count=1 -v -timeout 24h -run TestReleases ./test/oracle/pods -args -releases -hold=3m -lanes=$(or $(LANES),2) \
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

full-node: build ## Values: when a CPU quota is a fair stand-in for a full node; as root, 8 minutes
	$(GO) run ./test/fullnode

kill: build ## Behaviour: a kill -9 at KILLS (200) random instants leaves nothing behind
	$(GO) test -count=1 -v -timeout 60m ./test/kill -args -kills=$(KILLS)

check-versions: build ## Behaviour: how well the CI stage tells unchanged versions from worse ones; 25 minutes
	$(GO) test -count=1 -v -timeout 6h -parallel $(or $(LANES),11) -run TestStageJudgesVersions ./test/e2e -args -lanes=$(or $(LANES),11)

restore: build ## Behaviour: a workload is restored after a kill or a fault at every API call; table to OUT
	@$(MAKE) cluster-needs
	$(GO) test -count=1 -v -timeout 60m ./test/restore -args -all \
	  -state='$(CURDIR)/.cache/restore' -seed=$(or $(SEED),0) $(if $(OUT),-out='$(abspath $(OUT))') $(if $(ONLY),-only='$(ONLY)')

# Without room for a stall, the demo also searches its memory limit.
screenshots: build ## Publishing: photograph a failed trial of the demo; needs Chromium and a cgroup
	@test/need.sh chromium chromium
	@report=$$(mktemp -d); trap 'rm -rf "$$report"' EXIT; \
	PATH='$(CURDIR)/bin':$$PATH plimsoll tune -f scenarios.yaml --stall 0s --report-dir "$$report"; \
	REPORT_PAGE="$$report/latest/report.html" REPORT_SCREENSHOTS="$$report" $(GO) test -count=1 -run TestScreenshots ./reports; \
	cp "$$report/trial.png" docs/images

# The reader's folder is kept in .cache/tutorial.
tutorial: build ## Publishing: follow the cluster tutorial, and write its outputs into it; needs PLIMSOLL_CLUSTER
	@test/need.sh prometheus prometheus && test/need.sh script bsdutils
	rm -rf .cache/tutorial && mkdir -p .cache
	PLIMSOLL_BIN='$(CURDIR)/bin/plimsoll' $(GO) test -count=1 -v -timeout 1h -run TestTutorialInACluster ./test/docs \
	  -args -tutorial='$(CURDIR)/.cache/tutorial'

site: ## Publishing: build the manual as a site in dist/site; needs MkDocs
	@test/need.sh mkdocs mkdocs-material
	mkdocs build --quiet --strict --config-file deploy/site/mkdocs.yml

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

# What a cluster needs of the machine. Its programs are built once, into the user's cache directory: minutes, not seconds.
cluster-needs:
	@if [ "$$(uname)" != Linux ] || [ "$$(id -u)" != 0 ]; then echo "no cluster for the tests: it needs Linux and root"; exit 1; fi; \
	test/need.sh /usr/lib/cni/bridge containernetworking-plugins && test/need.sh iptables iptables && \
	test/need.sh ip iproute2 && test/need.sh nsenter util-linux && test/need.sh gcc gcc libc6-dev && \
	{ pkg-config --exists libseccomp 2>/dev/null || test/need.sh libseccomp pkg-config libseccomp-dev; } && $(GO) run ./test/kube/cluster build

# What the second node needs: a virtual machine with systemd and cgroup v2.
vm-needs:
	@test/need.sh qemu-system-x86_64 qemu-system-x86 && test/need.sh mke2fs e2fsprogs && \
	test/need.sh mmdebstrap mmdebstrap debian-archive-keyring

cluster: cluster-needs $(if $(VM),vm-needs) ## Everyday: start Kubernetes, as root. VM=1 adds a node
	$(GO) run ./test/kube/cluster up $(if $(VM),-vm)

cluster-down: ## Everyday: remove that cluster, also after a kill -9
	$(GO) run ./test/kube/cluster down

e2e: ## Behaviour: all tests pass, also the slow ones on a cluster (test/kube); RESUME=yes goes on
	@GO='$(GO)' test/all.sh e2e $(PACKAGES)

e2e-engine: build ## Behaviour: images and Compose files work on Docker, or ENGINE=podman; as root, or VM=1
	PLIMSOLL_BIN='$(CURDIR)/bin/plimsoll' $(if $(VM),test/engine/vm.sh) $(GO) test -count=1 -v -timeout 60m -run '$(ONLY)' ./test/engine -args -kills=20 -seed=$(or $(SEED),1)

e2e-v2: build ## Behaviour: check, tune and capacity work on a node with systemd and cgroup v2, in a VM
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs vm-needs; fi
	$(GO) test -count=1 -v -timeout 150m -parallel 2 -run '$(or $(ONLY),^TestV2)' ./test/e2e/kube -args -vm

e2e-kind: build .cache/bin/kind ## Behaviour: whether the cluster tests pass on KIND_IMAGE; needs Docker and root
	test/kube/kind.sh '$(KIND_IMAGE)'

e2e-long: build ## Behaviour: whole searches work on a cluster, and 50 killed runs are restored; two hours
	@if [ -z "$$PLIMSOLL_CLUSTER$$PLIMSOLL_KUBECONFIG" ]; then $(MAKE) cluster-needs; fi
	$(GO) test -count=1 -v -timeout 5h -run '$(or $(ONLY),^TestLong)' ./test/e2e/kube -args -long -seed=$(or $(SEED),0)

image: ## Publishing: build bin/plimsoll-image.tar, without a container engine
	@mkdir -p bin
	GOOS=linux $(BUILD) -o .cache/image/plimsoll ./cmd/plimsoll
	$(GO) run ./deploy/image -name '$(IMAGE)' -out bin/plimsoll-image.tar .cache/image/plimsoll

image-push: ## Publishing: push that image for amd64 and arm64 to the registry in IMAGE
	@for arch in amd64 arm64; do GOOS=linux GOARCH=$$arch $(BUILD) -o .cache/image/$$arch/plimsoll ./cmd/plimsoll; done
	@$(GO) run ./deploy/image -name '$(IMAGE)' -push .cache/image/amd64/plimsoll .cache/image/arm64/plimsoll

# The version is the tag. Both targets run GoReleaser, whose settings are in .goreleaser.yaml.
release release-dry-run: export PATH := $(CURDIR)/.cache/bin:$(PATH)
release: export VERSION := $(VERSION)
release-dry-run: export VERSION := v0.0.0-dryrun

release-tools:
	GOBIN='$(CURDIR)/.cache/bin' $(GO) -C deploy/release install tool

release-dry-run: release-tools ## Publishing: build a release in dist/, and try each Linux package
	goreleaser release --snapshot --clean --skip=sign
	@test/need.sh rpm rpm || true
	PLIMSOLL_DIST='$(CURDIR)/dist' $(GO) test -count=1 -v ./test/release

release: release-tools ## Publishing: publish; only .github/workflows/release.yml has the rights
	@grep -m1 '^## ' CHANGELOG.md | grep -qxF '## $(VERSION:v%=%)' || { echo 'CHANGELOG.md does not begin with $(VERSION)'; exit 1; }
	@mkdir -p .cache/image
	$(MAKE) image-push | tee .cache/image/pushed
	cosign sign --yes "$$(tail -n 1 .cache/image/pushed)"
	awk '/^## /{n++; next} n==1' CHANGELOG.md >.cache/notes.md
	goreleaser release --clean --release-notes .cache/notes.md

clean: ## Everyday: remove what the targets made
	rm -rf bin dist .cache plimsoll-report
