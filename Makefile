# Two commands do everything on a fresh Debian or Ubuntu with Go, git and make: `make demo` and `make test`.
# What a target needs beyond Go it installs itself as root on Debian or Ubuntu; otherwise it names the one command that
# does (test/need.sh). CI calls these same targets.

SHELL := /bin/bash
.SHELLFLAGS := -o pipefail -ec
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

GO ?= go
# How long each fuzz target runs, how many kills `make kill` does and checks `make check-noise`, and what `make test`, `race` and `e2e` test:
# for one package (PACKAGES=./tuner) it does nothing else.
FUZZTIME ?= 30s
KILLS ?= 200
CHECKS ?= 30
PACKAGES ?= ./...
# Where bench-load and bench-tuner save their rows, and which services `make oracle` runs (a,b,c); all if empty.
OUT ?=
SERVICES ?=
# Which limits it sweeps (app/memory,db/cpu, or none); all if empty.
LIMITS ?=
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
kill check-noise check-versions restore e2e-v2 e2e-long oracle-pods hold days evidence learned compare rollout: export PLIMSOLL_BIN = $(CURDIR)/bin/plimsoll
kill check-noise restore e2e-v2 e2e-long: export PLIMSOLL_DEMO_BIN = $(CURDIR)/bin/demoservice

.PHONY: help build demo test race test-fresh lint platforms fuzz golden bench bench-files bench-load bench-tuner loadtest-tools loadtest-compare oracle oracle-pods hold days evidence whole-cluster learned ordinary compare rollout oracle-soak oracle-capacity full-node kill check-noise check-versions screenshots restore test-v2 oracle-v2
.PHONY: site examples cluster cluster-down cluster-needs vm-needs e2e e2e-engine e2e-v2 e2e-kind e2e-long image image-push release release-tools release-dry-run clean

help: ## print this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## /{printf "  make %-15s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

build: ## bin/plimsoll, bin/kubectl-plimsoll (the same, as a kubectl plugin) and bin/demoservice (for tests)
	$(BUILD) -o bin/plimsoll ./cmd/plimsoll
	$(BUILD) -o bin/demoservice ./demo
	ln -sf plimsoll bin/kubectl-plimsoll

demo: build ## find the limits of the bundled demo service, on this machine, in about four minutes
	bin/plimsoll demo

test: ## lint, unit tests and real runs on this machine. CI=true adds those that need a cluster, Helm or Prometheus
	@GO='$(GO)' test/all.sh test $(PACKAGES)

race: ## the unit tests with the race detector
	@GO='$(GO)' test/all.sh race $(PACKAGES)

test-fresh: ## make demo and make test in a clean clone of HEAD with empty caches, as on a new machine
	@test/fresh.sh demo test

# As `make build` compiles, so that nothing is compiled twice.
lint cluster cluster-needs hold compare: export CGO_ENABLED = 0
lint cluster cluster-needs hold compare: export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath
# The scripts in internal/ci are parts of one, without a first line of their own.
SCRIPTS = .ci/run $(shell git ls-files '*.sh' ':!test/oracle/services' ':!test/oracle/envelope' ':!internal/ci')
SCRIPT_PARTS = $(shell git ls-files 'internal/ci/*.sh' ':!internal/ci/check.sh' ':!internal/ci/install_release.sh')

LINT_PAGE = npx --yes --loglevel=error eslint@8.57.1 -c test/grpc/testdata/.eslintrc.json --env browser reports/page/team.js \
  && npx --yes --loglevel=error -p typescript@5.6.3 tsc --allowJs --checkJs --noEmit --strict --target es2022 reports/page/team.js

lint: ## gofmt, go vet, staticcheck, ineffassign, errcheck, shellcheck, pyflakes, RuboCop, php -l, ESLint, tsc, apidiff, go.mod, and the rules on imports and links (test/lint)
	@files=$$(gofmt -l $$($(GO) list -f '{{.Dir}}' ./...)); \
	if [ -n "$$files" ]; then echo "not formatted, run gofmt -w on:"; echo "$$files"; exit 1; fi
	$(GO) vet ./...
	$$($(GO) tool -n -modfile=test/tools/go.mod staticcheck) ./...
	$$($(GO) tool -n -modfile=test/tools/go.mod ineffassign) ./...
	$$($(GO) tool -n -modfile=test/tools/go.mod errcheck) -ignoretests -exclude test/tools/errcheck.txt ./...
	@if test/need.sh shellcheck shellcheck; then shellcheck $(SCRIPTS) && shellcheck --shell=sh $(SCRIPT_PARTS); else [ "$$CI" != true ]; fi
	@if test/need.sh pyflakes3 pyflakes3; then pyflakes3 test/grpc/testdata test/workers/apps; else [ "$$CI" != true ]; fi
	@if test/need.sh rubocop rubocop; then rubocop --lint --disable-pending-cops --format quiet test/workers/apps scenarios; else [ "$$CI" != true ]; fi
	@if test/need.sh php php-cli; then git ls-files 'test/oracle/apps/*.php' | xargs -n1 php -l; else [ "$$CI" != true ]; fi
	@if test/need.sh npx npm; then npx --yes --loglevel=error eslint@8.57.1 test/grpc/testdata; else [ "$$CI" != true ]; fi
	@if test/need.sh npx npm; then $(LINT_PAGE); else [ "$$CI" != true ]; fi
	$(GO) -C test/tools run ./apidiff ../..
	$(GO) test -count=1 ./test/lint
	@$(GO) mod tidy -diff >/dev/null || { echo "go.mod is not tidy, run: go mod tidy"; exit 1; }

platforms: ## what other systems compile: go vet for macOS, builds for Windows and for Linux on arm64
	GOOS=darwin GOARCH=arm64 CGO_ENABLED=0 $(GO) vet ./...
	GOOS=windows CGO_ENABLED=0 $(GO) build -o /dev/null ./cmd/plimsoll
	GOOS=linux GOARCH=arm64 CGO_ENABLED=0 $(GO) build ./...

fuzz: ## every fuzz target for FUZZTIME (30s)
	@for package in $$(grep -rl --include='*_test.go' '^func Fuzz' . | xargs -r -n1 dirname | sort -u); do \
	  for target in $$(grep -rhoE --include='*_test.go' '^func Fuzz[A-Za-z0-9_]*' $$package | sed 's/func //' | sort -u); do \
	    echo "== $$package $$target for $(FUZZTIME)"; \
	    $(GO) test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) $$package; \
	  done; done

golden: ## rewrite the golden files (-update); read the diff before you commit it
	@for package in $$(grep -rlE --include='*_test.go' 'Bool(Var)?\(.*"update"' . | xargs -r -n1 dirname | sort -u); do \
	  $(GO) test -count=1 $$package -update; done
	@git --no-pager diff --stat -- '*testdata*'

bench: ## all Go benchmarks
	$(GO) test -run '^$$' -bench . -benchmem ./...

bench-load: build $(PEERS:%=.cache/bin/%) ## the load generator beside wrk, h2load, vegeta, bombardier and ghz; rows to OUT
	@test/need.sh nginx nginx || true
	@test/need.sh wrk wrk || true
	@test/need.sh h2load nghttp2-client || true
	$(GO) run ./bench/load $(if $(OUT),-out '$(OUT)')

# A peer that can't be built costs its own rows only.
.cache/bin/%:
	GOBIN='$(CURDIR)/.cache/bin' $(GO) install $($*) || true

bench-files: build ## how reading grows with the size of a file, and what refusing one costs
	$(GO) run ./bench/files

bench-tuner: ## the tuner on a fleet of simulated services; rows to OUT
	$(GO) run ./bench/tuner $(if $(OUT),-out '$(OUT)')

loadtest-tools: ## JMeter, Locust, Artillery and k6, which the tests of traffic.command run if they are there
	@test/need.sh jmeter jmeter jmeter-http && test/need.sh javac default-jdk-headless && \
	  javac -nowarn -cp /usr/share/java/xstream.jar -d .cache/jmeter loadgen/testdata/jmeter/NoTypePermission.java
	@test/need.sh locust python3-locust
	@if command -v npm >/dev/null; then npm install --prefix .cache/artillery --ignore-scripts --no-audit --no-fund --loglevel=error artillery@2.0.34; \
	  else echo 'no Artillery: npm is missing'; fi
	@test/oracle/services/conda-install.sh .cache/k6 k6=1.2.3 || echo 'no k6: its test will be skipped'

loadtest-compare: ## the shop loaded by each of these programs for COMPARE (1m), and by 200 clients; prints the tables of docs/load.md
	PATH="$$PATH:$(CURDIR)/.cache/artillery/node_modules/.bin" JAVA_CLASSPATH=$(CURDIR)/.cache/jmeter:/usr/share/java/xstream.jar \
	  $(GO) test -count=1 -v -run 'TestSameLoad|TestConnections' ./examples/shop -args -compare $(or $(COMPARE),1m)

comma = ,
# Four services are for make hold and make evidence, and run here only if they are named.
SWEPT = $(filter-out dotnet postgres tomcat-g1-%,$(notdir $(patsubst %/,%,$(wildcard test/oracle/services/*/))))
# One service takes about ten minutes. What an earlier run has done is kept in .cache/oracle.
oracle: build ## sixteen real services, or SERVICES=a,b: plimsoll tune, then a sweep for the least limits that pass; prints a table of all
	@for name in $(or $(subst $(comma), ,$(SERVICES)),$(SWEPT)); do \
	  test/oracle/services/$$name/install.sh || exit 1; done
	$(GO) run ./test/oracle $(ORACLE) -services '$(or $(SERVICES),$(subst $() ,$(comma),$(SWEPT)))' -limits '$(LIMITS)'

oracle-soak: ORACLE = -soak
oracle-soak: oracle ## one later soak of every service at the limits that plimsoll tune printed

# $(call install,a b) installs SERVICES, or else these.
install = for name in $(or $(subst $(comma), ,$(SERVICES)),$(1)); do test/oracle/services/$$name/install.sh || exit 1; done

# What an earlier run has done is kept in .cache/oracle/pods. Three services run side by side.
oracle-pods: build ## six of the services as Pods, or SERVICES=a,b: how long check and tune take in a cluster, and how good the values are
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,tomcat pushgateway webdis httpbin prometheus caddy)
	$(GO) test -count=1 -v -timeout 5h -parallel 3 -run TestServicesAsPods ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/pods' -services='$(SERVICES)'

# LANES (4) run side by side: all nine overload two cores. Steps that have ended are kept in .cache/oracle/hold/SERVICE: remove a folder to run its step again.
HOLD ?= 45m
hold: build ## tune and apply nine services in a cluster, or SERVICES=a,b; then each live Pod carries the tested load for HOLD (45m)
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,tomcat tomcat-g1-17 tomcat-g1-25 dotnet nodejs radicale httpbin pushgateway caddy)
	$(GO) test -count=1 -v -timeout 12h -parallel $(or $(LANES),4) -run TestHold ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/hold' -services='$(SERVICES)' -hold='$(HOLD)'

days: build ## five services, or SERVICES=a,b, live through a day that tune never sends, before and after apply; 35 minutes. VM=1: on cgroup v2
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs $(if $(VM),vm-needs); fi
	@$(call install,httpbin radicale webdis pushgateway caddy)
	$(GO) test -count=1 -v -timeout 3h -parallel 5 -run TestDays ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/days' -services='$(SERVICES)' -day=11m $(if $(VM),-vm)

# What has passed is kept in .cache/oracle/evidence.
evidence: build ## a full heap keeps its size, one with garbage shrinks, and page cache raises nothing; DAYS=5,garbage,cache. 25 minutes
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,tomcat-g1-17 postgres)
	$(GO) test -count=1 -v -timeout 3h -parallel 3 -run TestEvidence ./test/oracle/pods \
	  -args -state='$(CURDIR)/.cache/oracle/evidence' -evidence -days='$(DAYS)'

whole-cluster: build ## scan sizes 150 recorded workloads beside KRR's queries, then 1,500; TRACES=FOLDER [SKIP_DAYS=14]. 15 minutes
	@$(MAKE) cluster-needs
	@test/need.sh prometheus prometheus && test/oracle/services/quiet-install.sh victoria-metrics victoria-metrics
	PLIMSOLL_BIN='$(CURDIR)/bin/plimsoll' $(GO) test -count=1 -v -timeout 2h -run 'BesideKRR|TenTimes' ./test/scan \
	  -args -traces='$(abspath $(TRACES))' -skip-days=$(or $(SKIP_DAYS),0)

learned: build ## three services under a mixed load are tuned without --path: from logs, from /metrics and from a Prometheus; 20 minutes
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,radicale httpbin prometheus)
	@test/oracle/services/httpbin/install.sh metrics
	$(GO) test -count=1 -v -timeout 2h -parallel 3 -run TestLearned ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/learned' -services='$(SERVICES)' -learn -hold=4m

# Stages that have ended are kept in .cache/oracle/ordinary/APP.json: remove a file to tune its application again.
# up.sh gets only those that are not tuned yet, because it would undo what was applied. PROVE has more flags.
ordinary: build ## tune and apply ordinary applications, or APPS=a,b, as a new user; prints a table. Needs PLIMSOLL_CLUSTER
	@untuned=$$($(GO) run ./test/oracle/apps/prove $(PROVE) -list untuned $(subst $(comma), ,$(APPS))) || exit; \
	if [ -n "$$untuned" ]; then test/oracle/apps/up.sh $$untuned; fi
	test/oracle/apps/prove.sh -plimsoll bin/plimsoll $(PROVE) $(subst $(comma), ,$(APPS))

# Steps that have ended are kept in .cache/oracle/compare/SERVICE: remove a folder to run its step again.
compare: build ## our values, KRR's and the VPA's live through eight hard days, or DAYS=2,5, twice; then the least CPU headroom is found. Two hours
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@$(call install,nodejs httpbin caddy radicale tomcat-g1-17 webdis prometheus)
	$(GO) test -count=1 -v -timeout 12h -parallel 25 -run TestCompare ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/compare' -compare -days='$(DAYS)' -hold=3m

rollout: build ## tune Tomcat with its HPA, and replace its Pods under load: the HPA must add none; 30 minutes
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs; fi
	@test/oracle/services/tomcat/install.sh
	$(GO) test -count=1 -v -timeout 3h -run TestRolloutUnderHPA ./test/oracle/pods -args -state='$(CURDIR)/.cache/oracle/rollout'

oracle-capacity: ORACLE = -capacity
oracle-capacity: oracle ## plimsoll capacity, then a sweep for the highest rate that passes

full-node: build ## is a CPU quota a fair stand-in for a node whose neighbours take everything? Needs root; 8 minutes
	$(GO) run ./test/fullnode

kill: build ## kill -9 plimsoll at KILLS (200) random instants; nothing may be left behind
	$(GO) test -count=1 -v -timeout 60m ./test/kill -args -kills=$(KILLS)

check-noise: build ## CHECKS (30) checks of an unchanged service, and ten pull requests that change nothing; none may be red (30 minutes)
	$(GO) test -count=1 -v -timeout 60m -run 'TestCheckNoise|TestStageOfARealService' ./test/e2e -args -checks=$(CHECKS) -unchanged=10

check-versions: build ## the CI stage with default settings on ten unchanged versions and twelve worse ones, in LANES (11) repositories at once (25 minutes)
	$(GO) test -count=1 -v -timeout 6h -parallel $(or $(LANES),11) -run TestStageJudgesVersions ./test/e2e -args -lanes=$(or $(LANES),11)

restore: build ## restoring proven in a real API server: killed at every call, every fault; table to OUT
	@$(MAKE) cluster-needs
	$(GO) test -count=1 -v -timeout 60m ./test/restore -args -all \
	  -state='$(CURDIR)/.cache/restore' -seed=$(or $(SEED),0) $(if $(OUT),-out='$(abspath $(OUT))') $(if $(ONLY),-only='$(ONLY)')

screenshots: build ## run the demo, and photograph a failed trial for docs/troubleshooting.md; needs Chromium and a cgroup
	@test/need.sh chromium chromium
	@report=$$(mktemp -d); trap 'rm -rf "$$report"' EXIT; \
	bin/plimsoll demo --report-dir "$$report"; \
	REPORT_PAGE="$$report/latest/report.html" REPORT_SCREENSHOTS="$$report" $(GO) test -count=1 -run TestScreenshots ./reports; \
	cp "$$report/trial.png" docs/images

site: ## the documentation as a static site with a search, in dist/site; needs MkDocs
	@test/need.sh mkdocs mkdocs-material
	mkdocs build --quiet --strict --config-file deploy/site/mkdocs.yml

# Each language takes about four minutes.
EXAMPLES = java nodejs python go php ruby
examples: build ## find the limits of the examples in EXAMPLES (java nodejs python go php ruby; also dotnet)
	@test/need.sh javac default-jdk-headless && test/need.sh node nodejs && test/need.sh gunicorn gunicorn && test/need.sh php php-cli && test/need.sh puma puma
	javac examples/runtimes/java/Server.java
	$(GO) build -o examples/runtimes/go/server examples/runtimes/go/main.go
	@case ' $(EXAMPLES) ' in *' dotnet '*) cd examples/runtimes/dotnet && dotnet publish -o out ;; esac
	@for name in $(EXAMPLES); do bin/plimsoll tune -f examples/runtimes/$$name/scenarios.yaml; done

test-v2: ## prove limits, OOM, throttling, delegation and clean-up on cgroup v2, in a small VM
	@test/need.sh qemu-system-x86_64 qemu-system-x86
	$(GO) run ./test/vm

oracle-v2: SERVICES = leak,webdis
oracle-v2: build ## two of the oracle's services on cgroup v2, in the same VM
	@test/need.sh qemu-system-x86_64 qemu-system-x86
	@for name in $(subst $(comma), ,$(SERVICES)); do test/oracle/services/$$name/install.sh || exit 1; done
	$(GO) run ./test/vm -services '$(SERVICES)' -- -limits '$(LIMITS)'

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

cluster: cluster-needs $(if $(VM),vm-needs) ## a real Kubernetes on this machine, as root; prints how to use it. VM=1 adds the node of e2e-v2
	$(GO) run ./test/kube/cluster up $(if $(VM),-vm)

cluster-down: ## end it and remove every trace, also after a kill -9
	$(GO) run ./test/kube/cluster down

e2e: ## all tests, also the slow ones (RESUME=yes goes on); on a cluster of its own, PLIMSOLL_CLUSTER=NAME or PLIMSOLL_KUBECONFIG=FILE (test/kube)
	@GO='$(GO)' test/all.sh e2e $(PACKAGES)

e2e-engine: build ## images and Compose files on a Docker engine that it starts and removes, with 20 killed runs; needs root. VM=1: in a VM; ENGINE=podman: on Podman
	PLIMSOLL_BIN='$(CURDIR)/bin/plimsoll' $(if $(VM),test/engine/vm.sh) $(GO) test -count=1 -v -timeout 60m -run '$(ONLY)' ./test/engine -args -kills=20 -seed=$(or $(SEED),1)

e2e-v2: build ## check, tune and capacity on a second node with systemd and cgroup v2, in a VM that ends with them
	@if [ -z "$$PLIMSOLL_CLUSTER" ]; then $(MAKE) cluster-needs vm-needs; fi
	$(GO) test -count=1 -v -timeout 150m -parallel 2 -run '$(or $(ONLY),^TestV2)' ./test/e2e/kube -args -vm

e2e-kind: build .cache/bin/kind ## the tests of test/e2e/kube on a cluster of kind, with the Kubernetes of KIND_IMAGE; needs Docker and root
	test/kube/kind.sh '$(KIND_IMAGE)'

e2e-long: build ## whole searches on a real cluster, and 50 runs killed and restored: two hours on a quiet machine
	@if [ -z "$$PLIMSOLL_CLUSTER$$PLIMSOLL_KUBECONFIG" ]; then $(MAKE) cluster-needs; fi
	$(GO) test -count=1 -v -timeout 5h -run '$(or $(ONLY),^TestLong)' ./test/e2e/kube -args -long -seed=$(or $(SEED),0)

image: ## bin/plimsoll-image.tar: the image that a load in the cluster runs, made without a container engine
	@mkdir -p bin
	GOOS=linux $(BUILD) -o .cache/image/plimsoll ./cmd/plimsoll
	$(GO) run ./deploy/image -name '$(IMAGE)' -out bin/plimsoll-image.tar .cache/image/plimsoll

image-push: ## the same image for amd64 and arm64, pushed to the registry in IMAGE; it prints the name with the digest
	@for arch in amd64 arm64; do GOOS=linux GOARCH=$$arch $(BUILD) -o .cache/image/$$arch/plimsoll ./cmd/plimsoll; done
	@$(GO) run ./deploy/image -name '$(IMAGE)' -push .cache/image/amd64/plimsoll .cache/image/arm64/plimsoll

# The version is the tag. Both targets run GoReleaser, whose settings are in .goreleaser.yaml.
release release-dry-run: export PATH := $(CURDIR)/.cache/bin:$(PATH)
release: export VERSION := $(VERSION)
release-dry-run: export VERSION := v0.0.0-dryrun

release-tools:
	GOBIN='$(CURDIR)/.cache/bin' $(GO) -C deploy/release install tool

release-dry-run: release-tools ## all that a release holds, in dist/, and each Linux package installed and used in an empty root
	goreleaser release --snapshot --clean --skip=sign
	@test/need.sh rpm rpm || true
	PLIMSOLL_DIST='$(CURDIR)/dist' $(GO) test -count=1 -v ./test/release

release: release-tools ## publish: for .github/workflows/release.yml, which has the rights
	@grep -m1 '^## ' CHANGELOG.md | grep -qxF '## $(VERSION:v%=%)' || { echo 'CHANGELOG.md does not begin with $(VERSION)'; exit 1; }
	@mkdir -p .cache/image
	$(MAKE) image-push | tee .cache/image/pushed
	cosign sign --yes "$$(tail -n 1 .cache/image/pushed)"
	awk '/^## /{n++; next} n==1' CHANGELOG.md >.cache/notes.md
	goreleaser release --clean --release-notes .cache/notes.md

clean: ## remove what the targets made
	rm -rf bin dist .cache plimsoll-report
