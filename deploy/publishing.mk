# These targets make the manual, the image and a release. `make publishing` lists them.
# The top Makefile includes this file, so run its targets from the root of the repository.

# A tag may not hold the + that a version of a changed module has.
IMAGE ?= ghcr.io/plimsoll/plimsoll:$(subst +,-,$(VERSION))

.PHONY: publishing screenshots recipes site image image-push release-tools release-dry-run release

# These targets run tests that call tier.Proof.
screenshots recipes release-dry-run: export PLIMSOLL_TIER = proof

publishing: ## More: list the targets that make the manual, the image and a release
	@$(call list,Publishing,Publishing)

# Without room for a stall, the demo also searches its memory limit.
screenshots: build ## Publishing: photograph a failed trial of the demo; needs Chromium and a cgroup
	@test/need.sh chromium chromium
	@report=$$(mktemp -d); trap 'rm -rf "$$report"' EXIT; \
	PATH='$(CURDIR)/bin':$$PATH plimsoll tune -f scenarios.yaml --stall 0s --report-dir "$$report"; \
	REPORT_PAGE="$$report/latest/report.html" REPORT_SCREENSHOTS="$$report" $(GO) test -count=1 -run TestScreenshots ./reports; \
	cp "$$report/trial.png" docs/images

# It needs PLIMSOLL_CLUSTER. The readers' folders are kept in .cache/recipes.
recipes: build ## Publishing: follow the recipes of the manual, or ONLY=launch, and record their outputs
	@test/need.sh prometheus prometheus && test/need.sh script bsdutils
	PLIMSOLL_BIN='$(CURDIR)/bin/plimsoll' $(GO) test -count=1 -v -timeout 4h -run 'TestRecipes/$(ONLY)' ./test/docs \
	  -args -recipes='$(CURDIR)/.cache/recipes'

site: ## Publishing: build the manual as a site in dist/site; needs MkDocs
	@test/need.sh mkdocs mkdocs-material
	mkdocs build --quiet --strict --config-file deploy/site/mkdocs.yml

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
