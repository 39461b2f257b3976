# CONTRIBUTING.md lists the daily targets, and "make -n TARGET" shows the commands of one.
GO ?= go

# All targets and CI share these flags, and with them one build cache; other flags are a second full build. With -trimpath, a clone in
# any folder finds the cache warm. The compiler writes no data for debuggers, and collects its garbage only when it holds much memory.
# Each of its processes takes half of the cores, because several run at once.
CORES := $(shell nproc)
TOOL_ENV := GOGC=off GOMEMLIMIT=1200MiB GOMAXPROCS=$(shell expr \( $(CORES) + 1 \) / 2)
export GOFLAGS := -buildvcs=false -trimpath -gcflags=all=-dwarf=false '-toolexec=env $(TOOL_ENV)' $(GOFLAGS)
export CGO_ENABLED := 0

BIN := bin/ferrite
# Time and hash of the commit, which distinguish builds between two releases; empty outside of a checkout.
COMMIT := $(shell TZ=UTC git log -1 --abbrev=7 --date=format-local:%Y%m%d%H%M --format=%cd.%h 2>/dev/null)
LDFLAGS = -X main.commit=$(COMMIT)
# These packages have targets of their own. Compiling their libraries would only delay the other tests.
APART = ferrite/httpapi/web/bundle ferrite/test/browser ferrite/test/openstack ferrite/terraform
# Many unit tests wait for elections and timeouts, so more packages than cores run at once.
PACKAGES_AT_ONCE ?= $(shell expr $(CORES) + 2)

# ipmipower and ipmiping are in /usr/sbin, which a plain user's PATH does not have.
export PATH := $(PATH):/usr/sbin:/sbin

.PHONY: run build test test-all deps check lint race stories golden fuzz bench bench-large soak chaos chaos-short tempest tidy release deb alerts

run: ## the demo: a conductor, a simulated fleet, a URL to open
	@echo "Building Ferrite; the first build takes two to five minutes on two cores."
	@$(GO) build -ldflags "$(LDFLAGS)" -o $(BIN) ./cmd/ferrite
	@$(BIN) demo

build:
	$(GO) build -ldflags "$(LDFLAGS)" -o $(BIN) ./cmd/ferrite

.PHONY: debug env
debug: ## bin/ferrite-debug, for a debugger; this is a second full build
	GOFLAGS= $(GO) build -gcflags='all=-N -l' -ldflags "$(LDFLAGS)" -o $(BIN)-debug ./cmd/ferrite

env: ## eval "$(make -s env)" lets your own go commands use the build cache of these targets
	@echo "export GOFLAGS=\"$$GOFLAGS\" CGO_ENABLED=$$CGO_ENABLED"

deps: ## Debian packages that "make test-all" needs
	@scripts/test-deps

# One commit gets one verdict: property tests and the nemesis draw the same cases in every run. "make explore" and
# "make chaos" draw new ones.
test test-costly race test-processes test-full: export RAPID_SEED ?= 1
test: ## the tests that need only Go and little time, and three real conductors of which one is killed
	@echo "Building and testing Ferrite. On two cores, this takes 5 to 12 minutes the first time, and less after that."
	@$(MAKE) -s build
	@FERRITE_BIN=$(CURDIR)/$(BIN) scripts/test-summary $(GO) test -short -vet=off -p $(PACKAGES_AT_ONCE) $(filter-out $(APART),$(shell $(GO) list ./...))

.PHONY: test-costly
test-costly: ## the packages with tests that "make test" leaves out for their CPU time
	@COSTLY_TESTS=1 scripts/test-summary $(GO) test -short -vet=off -p $(PACKAGES_AT_ONCE) \
		$$(grep -rlF --include='*_test.go' --exclude-dir=bin 'slow.Costly(' . | xargs dirname | sort -u | sed 's/^./ferrite/')

# The detector would sleep for a second at the end of each package.
race: deps ## the packages with concurrency or with slow tests, under the race detector
	packages=$$($(GO) run ./test/internal/racelist) && CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(GO) test -race -vet=off -p $(PACKAGES_AT_ONCE) -timeout 60m \
		$$(echo "$$packages" | grep -v -x $(addprefix -e ,$(APART) 'ferrite/terraform/.*' ferrite/test))

.PHONY: test-processes
test-processes: deps build ## real conductors with real clients, except for the smoke test, which "make test" has
	FERRITE_BIN=$(CURDIR)/$(BIN) SOAK_FOR=2m $(GO) test -vet=off -timeout 45m -skip '^TestSmoke$$' ./test

test-all: test ## the Go tests of .ci/run, one after the other
	$(GO) test ./httpapi/web/bundle
	$(MAKE) test-costly
	$(MAKE) race
	$(MAKE) test-processes
	$(MAKE) chaos-short NEMESIS_SEED=$(or $(NEMESIS_SEED),1)

.PHONY: test-full
test-full: deps ## the packages with tests that are smaller under the race detector, without it and at full size
	$(GO) test -vet=off -p $(PACKAGES_AT_ONCE) -timeout 60m -count 1 \
		$$(grep -rlE --include='*_test.go' --exclude-dir=bin 'slow\.(Size|Sample|UnderDetector)' . | xargs dirname | sort -u)

.PHONY: release-check
release-check: ## what cannot repeat its result, or needs an emulator or a cloud: hours, and root. PARTS="qemu manual" runs some
	@scripts/release-check $(PARTS)

check: test test-costly ## before every commit
	@test -z "$$(gofmt -l . | tee /dev/stderr)"
	$(GO) vet ./...

# Built from its Go module, so that everybody has the same one. GOLANGCI_LINT=golangci-lint takes an installed one.
GOLANGCI_LINT ?= $(GO) run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.15.0

lint: ## all code, tests too; it yields the CPU to tests that run beside it
	nice -n 19 $(GOLANGCI_LINT) run ./...
	cd terraform && nice -n 19 $(GOLANGCI_LINT) run ./...

stories: ## rewrite the expected answers of the stories; read the diff
	$(GO) test ./node/rules -run 'Stories|Answers' -rewrite

golden: ## rewrite the documents that are made from tables; read the diff
	$(GO) test ./internal/config ./internal/errcode ./persistence/fact ./node/rules ./node/gate ./httpapi/policy ./node/inventory/wire -update
	$(GO) test ./httpapi -run EndpointsPage -update
	$(GO) test ./cmd/ferrite -run CommandsPage -update
	$(GO) test ./test/repository -run AlertsPage -update

.PHONY: recordings
recordings: ## record the simulated BMCs again, after a change to what the drivers read; read the diff
	$(GO) test ./cmd/ferrite/internal/try/bmccheck -run '^TestRecordings$$' -update

.PHONY: explore
explore: ## the property tests with a new seed and twenty times the cases; a failure prints its seed
	RAPID_CHECKS=2000 $(GO) test -count 1 -timeout 60m $$(git grep -l pgregory.net/rapid -- '*.go' | xargs dirname | sort -u | sed 's|^|./|') ./persistence/memory

FUZZTIME ?= 1m

fuzz: ## every fuzz target in turn, FUZZTIME each (1m); failing inputs are saved in its testdata/fuzz
	@for p in $$($(GO) list ./...); do \
		fs=$$($(GO) test $$p -list '^Fuzz') || exit 1; \
		for f in $$(echo "$$fs" | grep ^Fuzz); do \
			echo "$$p $$f"; $(GO) test $$p -run '^$$' -fuzz "^$$f$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 10x || exit 1; \
		done; \
	done

bench: build ## all benches with the sizes of the saved results: up to an hour on a quiet machine; fails on a regression (bench/results/README.md says what is judged)
	$(BIN) bench all --compare bench/results --out bench/results

bench-large: build ## lists and PATCH over 500,000 nodes against 50,000: five minutes and 6 GB of memory
	$(BIN) bench api --bmcs 500000 --clients 64 --rounds 1 --for 5s --only 'GET,list,all nodes,PATCH'

.PHONY: bench-ironic
bench-ironic: build ## Ferrite beside Debian's Ironic, which it installs with MariaDB: about half an hour on a quiet machine
	@scripts/test-deps ironic
	$(BIN) bench ironic --bmcs 200 --wait 75s --out bench/results

.PHONY: bench-weight
bench-weight: build ## real nodes against bare ones, then 50,000 real ones: 15 minutes and 15 GB of disk in TMPDIR
	$(BIN) bench weight --out bench/results
	$(BIN) bench weight --sizes 50000 --drive-kb 20 --real-only --only fleets --out bench/results

SOAK ?= 1h

soak: build ## an hour of sweep with faults; memory, goroutines and descriptors must stay flat
	FERRITE_BIN=$(CURDIR)/$(BIN) SOAK_FOR=$(SOAK) $(GO) test -timeout 0 -count 1 -v -run '^TestSoak$$' ./test

chaos: deps build ## conductors killed, paused, upgraded, partitioned and hit by disk and power failures under load, up to an hour; some faults need root. NEMESIS_SEED=n repeats a run, NEMESIS_SWITCH=1 partitions without root
	FERRITE_LONG=1 FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 90m -count 1 -v -run '^TestCluster|^TestJob' ./test

chaos-short: build ## each fault of the long chaos runs once, a minute and a half
	NEMESIS=1 FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 20m -count 1 -v -run '^TestClusterNemesis$$' ./test

# The binary under test, and the release that is upgraded to it; LATEST_BIN= leaves the upgrade out, and so does a FERRITE_BIN of your own.
safety: SUBJECT = $(abspath $(or $(FERRITE_BIN),$(BIN)))
safety: LATEST_BIN ?= $(if $(FERRITE_BIN),,$(shell scripts/released-bin 0.10.0))
.PHONY: safety
safety: $(if $(FERRITE_BIN),,build) ## random users and faults, judged by the machines (docs/development/SEARCHES.md): SEED=n FOR=10m MACHINES=200
	SAFETY=1 FERRITE_BIN="$(SUBJECT)" LATEST_BIN="$(abspath $(LATEST_BIN))" $(GO) test -timeout 0 -count 1 -v -run '^TestSearch$$' ./test/safety

.PHONY: safety-rules
safety-rules: ## the same laws against the rules alone, on one thread; a seed repeats exactly (docs/development/SEARCHES.md): SEED=n FOR=1m
	SAFETY_RULES=1 $(GO) test -timeout 0 -count 1 -v -run '^TestSearch$$' ./test/safety/rules

.PHONY: safety-totals
safety-totals: ## that search over 10,000 fixed stories, whose totals bound the harm and the stops that it lets pass: about a minute
	SAFETY_TOTALS=1 $(GO) test -timeout 0 -count 1 -v -run '^TestTotals$$' ./test/safety/rules

.PHONY: safety-faults
safety-faults: ## the same with each of 13 known faults built in, which it must catch: a few minutes
	SAFETY_FAULTS=1 $(GO) test -timeout 0 -count 1 -v -run '^TestFaults$$' ./test/safety/rules

.PHONY: safety-mutants
safety-mutants: ## that search without each refusal of the gate in turn: a few minutes
	SAFETY_MUTANTS=1 $(GO) test -timeout 0 -count 1 -v -run '^TestMutants$$' ./test/safety/rules

.PHONY: manual
manual: export PROVIDER_HOME = $(CURDIR)/bin/provider
manual: release provider ## the commands of the manual, against the packages on throwaway hosts and against the full demo; needs root
	@scripts/test-deps manual && scripts/test-deps opentofu && scripts/released-deb
	MANUAL=1 $(GO) test -timeout 60m -count 1 ./test/manual
	PATH="$$PATH:$(CURDIR)/bin/opentofu/bin" MANUAL=1 FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -count 1 -run '^TestManual' ./test

.PHONY: browser
browser: build ## the dashboard in Chromium against real conductors; SCREENSHOTS=/a/folder keeps pictures of the pages
	@scripts/test-deps browser
	FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 30m -count 1 -v ./test/browser

.PHONY: pictures
pictures: build ## take the manual's pictures of the dashboard again; look at them before you commit
	@scripts/test-deps browser
	PICTURES=1 SCREENSHOTS=$(CURDIR)/docs/pictures FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 30m -count 1 -v ./test/browser -run '^TestPictures'

.PHONY: bench-browser
bench-browser: build ## load time and frame rates of the dashboard with 50,000 nodes; needs a quiet machine
	@scripts/test-deps browser
	FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 30m -count 1 -v ./test/browser -run 'FiftyThousand|SevenTabs|PowerOffChanges'

.PHONY: upgrade
upgrade: deb ## upgrades of three conductors under load from the package of each release, and the way back to the latest
	scripts/test-upgrade bin/ferrite_*.deb

.PHONY: apidiff
apidiff: ## package client is compatible with that of the latest release
	@scripts/test-apidiff 0.10.0

tempest: build ## Ironic's own API tests against a conductor with Keystone tokens; installs Debian's tempest and ironic-tempest-plugin
	@scripts/test-deps tempest
	TEMPEST=1 FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 30m -count 1 -v -run '^TestTempest$$' ./test

.PHONY: rabbitmq
rabbitmq: build ## notifications reach oslo.messaging's listener through Debian's RabbitMQ, while the broker and the leader are killed
	scripts/test-deps rabbitmq
	RABBITMQ=1 FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 30m -count 1 -v -run '^TestRabbit' ./test

.PHONY: qemu
qemu: build ## real firmware and a real kernel under emulation boot from a conductor in each way, a few minutes
	scripts/test-deps qemu && scripts/qemu-guest
	QEMU_GUEST=$(CURDIR)/bin/qemu FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 60m -count 1 -v -run '^TestQemu' ./test

.PHONY: qemu-installer
qemu-installer: build ## Debian's network installer under emulation fetches its answer file and makes its call, a few minutes
	scripts/test-deps qemu && scripts/qemu-installer
	QEMU_INSTALLER=$(CURDIR)/bin/qemu-installer FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 60m -count 1 -v -run '^TestDebiansInstaller' ./test

.PHONY: agent
agent: build ## the real ironic-python-agent inspects, cleans and installs an emulated machine while conductors are killed; 35 minutes on two cores, needs root
	scripts/test-deps agent && scripts/agent-ramdisk
	AGENT_RAMDISK=$(CURDIR)/bin/agent FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 90m -count 1 -v -run '^TestRealAgent' ./test

.PHONY: openstack
openstack: build ## servers go through their life in a real cloud from Debian's packages, while conductors are killed
	scripts/test-deps openstack
	OPENSTACK=1 FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -timeout 60m -count 1 -v ./test/openstack

.PHONY: kubernetes
kubernetes: static ## a real kube-apiserver validates the manifests, and their conductors are replaced while they work; five minutes, needs root and micromamba
	scripts/test-deps kubernetes
	PATH="$$PATH:$(CURDIR)/bin/kubernetes/bin" KUBERNETES=1 FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -exec 'unshare -n -m' -timeout 30m -count 1 -v ./test/kubernetes

PROVIDER_HOME ?= $(HOME)
PROVIDER_VERSION = $(shell sed -n 's/^const next = "\(.*\)"/\1/p' cmd/ferrite/version.go)
PROVIDER_DIR = $(PROVIDER_HOME)/.terraform.d/plugins/localhost/ferrite/ferrite/$(PROVIDER_VERSION)/$(shell $(GO) env GOOS)_$(ARCH)

.PHONY: provider opentofu
provider: ## install the provider for Terraform and OpenTofu where "tofu init" finds it without a network
	$(GO) build -C terraform -ldflags "-s -w" -o "$(PROVIDER_DIR)/terraform-provider-ferrite" .

opentofu: export PROVIDER_HOME = $(CURDIR)/bin/provider
opentofu: build ## OpenTofu uses the provider against a demo, while answers are lost and processes are killed; needs tofu or micromamba
	scripts/test-deps opentofu
	$(MAKE) provider
	PATH="$$PATH:$(CURDIR)/bin/opentofu/bin" FERRITE_BIN=$(CURDIR)/$(BIN) $(GO) test -C terraform -vet=off -timeout 20m -count 1 -v ./...

tidy:
	$(GO) mod tidy
	$(GO) mod tidy -C terraform

NFPM ?= $(GO) run github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.43.0

ARCH = $(shell $(GO) env GOARCH)
VERSION_OF_BIN = $$($(BIN) version | sed -n '1s/^ferrite \([^ ]*\).*/\1/p')
PACKAGES = bin
# Packaged files carry the time of the commit, so that two builds of a commit are identical.
SOURCE_DATE_EPOCH ?= $(or $(shell git log -1 --format=%ct 2>/dev/null),315532800)
export SOURCE_DATE_EPOCH
PREFIX ?= /usr/local

.PHONY: static rpm install
static: ## the binary of packages and images, its shell completion and its manual pages, in bin/
	$(GO) build -ldflags "-s -w $(LDFLAGS)" -o $(BIN) ./cmd/ferrite
	rm -rf bin/man && mkdir -p bin/completion bin/man
	$(BIN) completion bash > bin/completion/ferrite.bash
	$(BIN) completion zsh > bin/completion/_ferrite
	$(BIN) completion fish > bin/completion/ferrite.fish
	env -i TZ=UTC SOURCE_DATE_EPOCH=$(SOURCE_DATE_EPOCH) $(BIN) man bin/man && gzip -9nr bin/man
	rm -rf bin/docs && scripts/package-docs bin/docs

deb rpm: static ## one package in bin/
	mkdir -p $(PACKAGES) && rm -f $(PACKAGES)/ferrite*.$@
	VERSION=$(VERSION_OF_BIN) && test -n "$$VERSION" && \
		VERSION="$$VERSION" ARCH=$(ARCH) $(NFPM) package --config packaging/nfpm.yaml --packager $@ --target $(PACKAGES)/

release: PACKAGES = dist
release: deb rpm ## both packages, an archive that is also the container's build context, and checksums, in dist/
	rm -f dist/ferrite*.tar.gz
	tar --create --use-compress-program 'gzip -n' --file dist/ferrite_$(VERSION_OF_BIN)_linux_$(ARCH).tar.gz --transform 's,^,ferrite/,' \
		--exclude 'packaging/kubernetes/*/site' --format gnu --sort name --mtime @$(SOURCE_DATE_EPOCH) --owner 0 --group 0 --numeric-owner --mode u=rwX,go=rX,a-s \
		$(BIN) bin/completion bin/man docs packaging README.md CHANGELOG.md LICENSE NOTICE $$(find httpapi/web/third_party -name 'LICENSE*' | LC_ALL=C sort)
	cd dist && LC_ALL=C sha256sum *.deb *.rpm *.tar.gz > SHA256SUMS

install: static ## binary, manual pages, bash completion and docs below PREFIX, without a service
	install -D -t "$(DESTDIR)$(PREFIX)/bin" $(BIN)
	install -D -t "$(DESTDIR)$(PREFIX)/share/ferrite/drivers" packaging/drivers/fence
	install -D -m 0644 -t "$(DESTDIR)$(PREFIX)/share/man/man1" bin/man/*
	install -D -m 0644 -t "$(DESTDIR)$(PREFIX)/share/doc/ferrite" LICENSE NOTICE
	for f in $$(find bin/docs -type f -printf '%P\n'); do install -D -m 0644 bin/docs/$$f "$(DESTDIR)$(PREFIX)/share/doc/ferrite/$$f" || exit; done
	install -D -m 0644 bin/completion/ferrite.bash "$(DESTDIR)$(PREFIX)/share/bash-completion/completions/ferrite"

alerts: ## check the alert rules (promtool: apt-get install prometheus)
	promtool check config packaging/prometheus/prometheus.yml
	promtool test rules packaging/prometheus/alerts_test.yaml
