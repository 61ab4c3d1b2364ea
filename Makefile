# `make` lists the targets. Most of them run a script in scripts/.
.DEFAULT_GOAL := help
.PHONY: help run test test-system test-release test-all test-changed test-ffmpeg7 fault check check-deps fmt bench package image cluster stop compose-up compose-down compose-test openapi pictures clean

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "make %-13s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

run: ## Install what is missing, build, and run the all-in-one server on http://127.0.0.1:8080 (PROFILE=release optimises)
	@scripts/run.sh

test: ## Install what is missing; run the unit tests, the API tests and one journey in the browser
	@scripts/test.sh test

test-system: ## Test with real processes, etcd, S3, speech, the browser, other people's clients and earlier releases
	@scripts/test.sh test-system

test-release: ## Test the package, the images, compose, the Helm chart and the containers' ffmpeg, and run long fault tests (needs Docker)
	@scripts/test.sh test-release

test-all: ## Run the checks and all three tiers of tests
	@scripts/test.sh check test test-system test-release

test-changed: ## Run only the checks and tests that your changes affect (BASE=COMMIT compares with that commit)
	@scripts/test-changed.sh

test-ffmpeg7: ## Run the media tests with the ffmpeg 7.1 of the containers, in a container
	@scripts/ffmpeg7.sh

fault: ## Run the fault suite on the storage nodes with a hundred seeds, about 50 minutes on two processors (SEEDS=1..=10 for fewer)
	@scripts/fault.sh

check: ## Install what is missing; check the format and the types, and run the linters and clippy
	@scripts/test.sh check

check-deps: ## Licences, duplicates and sources of the dependencies (compiles cargo-deny the first time)
	@cargo deny --version >/dev/null 2>&1 || cargo install cargo-deny --locked
	cargo deny check bans licenses sources

fmt: ## Format the code, except the files in scripts/linters/ignored.txt
	cargo fmt --all
	@scripts/lint.sh format

bench: ## Measure the services against nginx and plain loops; writes bench/RESULTS.md (BENCH="--only get" for a part)
	@scripts/bench.sh $(BENCH)

package: ## Write a Debian package and a tarball of the optimised programs into dist/ (PROGRAMS=FOLDER uses built ones)
	@scripts/package.sh

image: ## Build the image tritontube/all-in-one:local, a server in one container (PROGRAMS=FOLDER uses built programs)
	@scripts/all-in-one.sh

cluster: ## Install what is missing, and run one web-svc and four storage-svc in the background (PROFILE=release optimises)
	@scripts/cluster.sh start

stop: ## Stop the cluster
	@scripts/cluster.sh stop

compose-up: ## Run the replicated cluster of compose.yaml in containers (installs a Docker engine if there is none)
	@scripts/compose.sh up

compose-down: ## Stop the containers; their data stays
	@scripts/compose.sh down

compose-test: ## Build the images, start the cluster, play a video through it, and run the long chaos test against it
	@scripts/compose.sh test

openapi: ## Regenerate openapi/*.json from the code, and lint them
	TRITON_PAGE_IS_BUILT=1 cargo xtask openapi
	@scripts/lint-openapi.sh

pictures: ## Make the pictures of the manual from the real product, with generated lessons
	@scripts/pictures.sh

clean: stop ## Remove all build output, and keep data/
	cargo clean
	rm -rf dist web-svc/ui/dist web-svc/ui/node_modules openapi/node_modules scripts/linters/node_modules test-output .run
