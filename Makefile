# Two commands do everything on a fresh Debian or Ubuntu with Go, git and make: `make demo` and `make test`.
# Neither installs a system package. Other targets install what they need as root on Debian or Ubuntu; otherwise they
# name the command that does (test/need.sh). CI calls these same targets.
#
# This file has the everyday targets. It includes the proofs, the benchmarks and the publishing targets at its end.

SHELL := /bin/bash
.SHELLFLAGS := -o pipefail -ec
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

GO ?= go
# The packages that `make test`, `integration`, `race` and `e2e` test. With PACKAGES=./tuner, they install nothing.
PACKAGES ?= ./...
# A regular expression of the tests to run, or of the cases that a proof plays.
ONLY ?=
# The file in which bench-load, bench-tuner and restore save their rows.
OUT ?=

# -trimpath and no build id: two builds of one commit are the same bytes.
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo unknown)
BUILD = CGO_ENABLED=0 $(GO) build -trimpath -ldflags '-buildid= -s -w -X main.buildVersion=$(VERSION)'

# As `make build` compiles, so that nothing is compiled twice.
lint cluster cluster-needs: export CGO_ENABLED = 0
lint cluster cluster-needs: export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath

.PHONY: help build demo test integration lint golden cluster cluster-down cluster-needs vm-needs clean

# $(call list,GROUP,TITLE) prints the title, and then each target whose "##" comment begins with the group.
list = printf '\n%s\n' '$(2)'; sed -nE 's/^([a-z0-9-]+):.*\#\# $(1): /\1|/p' $(MAKEFILE_LIST) | \
  awk -F '|' '{printf "  make %-16s %s\n", $$1, $$2}'

help:
	@$(call list,Everyday,Everyday work)
	@$(call list,More,More targets)

build: ## Everyday: build bin/plimsoll, the kubectl plugin and the demo service
	$(BUILD) -o bin/plimsoll ./cmd/plimsoll
	$(BUILD) -o bin/demoservice ./demo
	ln -sf plimsoll bin/kubectl-plimsoll

demo: build ## Everyday: find the demo service's limits on this machine, in about five minutes
	bin/plimsoll demo

test: ## Everyday: the tests that need only Go and Git, in about seven minutes with warm caches
	@GO='$(GO)' test/all.sh test $(PACKAGES)

integration: ## Everyday: the tests that need a cluster or other programs; as root it installs them
	@GO='$(GO)' test/all.sh integration $(PACKAGES)

# kind.sh has no first line of its own. The tests of internal/ci check the scripts of its templates.
SCRIPTS = .ci/run $(shell git ls-files '*.sh' ':!test/oracle/services' ':!test/oracle/envelope' ':!internal/ci')
SCRIPT_PARTS = internal/ci/kind.sh

lint: ## Everyday: the linters of each language, and the rules on imports and links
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
	@if test/need.sh npm npm; then test/tools/javascript/lint.sh; else [ "$$CI" != true ]; fi
	$(GO) test -count=1 ./test/lint
	@$(GO) mod tidy -diff >/dev/null || { echo "go.mod is not tidy, run: go mod tidy"; exit 1; }

golden: ## Everyday: rewrite the golden files; read the diff before you commit it
	@for package in $$(grep -rlE --include='*_test.go' 'Bool(Var)?\(.*"update"|test/support/golden"' . | \
	  xargs -r -n1 dirname | sort -u); do \
	  PLIMSOLL_TIER=e2e $(GO) test -count=1 $$package -update; done
	@git --no-pager diff --stat -- '*testdata*'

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

clean: ## Everyday: remove what the targets made
	rm -rf bin dist .cache plimsoll-report

# This rule installs the Go tool whose module is in the variable of the same name, such as kind or vegeta.
# A failure is ignored, so that a load generator that can't be built costs a benchmark only its own rows.
.cache/bin/%:
	GOBIN='$(CURDIR)/.cache/bin' $(GO) install $($*) || true

include test/proofs.mk bench/benchmarks.mk deploy/publishing.mk
