# The benchmarks measure speed and memory. `make benchmarks` lists them.
# The top Makefile includes this file, so run its targets from the root of the repository.

# The Go tools that `make bench-load` measures beside Plimsoll.
PEERS = vegeta bombardier ghz
vegeta = github.com/tsenart/vegeta/v12@v12.13.0
bombardier = github.com/codesenberg/bombardier@v1.2.6
ghz = github.com/bojand/ghz/cmd/ghz@v0.93.0

.PHONY: benchmarks bench bench-load bench-files bench-tuner loadtest-tools loadtest-compare

benchmarks: ## More: list the benchmarks
	@$(call list,Speed,Benchmarks)

bench: ## Speed: all Go benchmarks
	$(GO) test -run '^$$' -bench . -benchmem ./...

bench-load: build $(PEERS:%=.cache/bin/%) ## Speed: our load generator beside five others, and the program EARLIER; rows to OUT
	@test/need.sh nginx nginx || true
	@test/need.sh wrk wrk || true
	@test/need.sh h2load nghttp2-client || true
	$(GO) run ./bench/load $(if $(OUT),-out '$(OUT)') $(if $(EARLIER),-earlier '$(EARLIER)')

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
	  PLIMSOLL_TIER=proof $(GO) test -count=1 -v -run 'TestSameLoad|TestConnections' ./examples/shop \
	  -args -compare $(or $(COMPARE),1m)
