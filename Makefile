# SPDX-License-Identifier: GPL-3.0-or-later
# `make help` lists the targets. All can be interrupted and repeated.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
ifndef TOGETHER
.NOTPARALLEL:
endif
ifndef MAKE_STARTED
MAKE_STARTED := $(shell date +%s)
endif
export MAKE_STARTED
export ANSIBLE_FORCE_COLOR ?= $(if $(CI),0,)

# A heading with the seconds since make started; then the step, in the environment that set-up wrote.
heading = printf '\n==== %4d s  %s\n' "$$(( $$(date +%s) - $$MAKE_STARTED ))" "$(1)"
env = . .cache/env; unset PLATFORM_VAULT_PASSWORD_FILE
harness = PYTHONPATH=tests/e2e:tests/standins
# The inventory of the platform that was started last: the demo or the nine hosts.
inventory = "$$(readlink -e .lab/inventory || echo inventories/lab)"
step = $(env); $(harness) python -m harness
ifneq ($(filter-out 3 9,$(HOSTS)),)
$(error HOSTS is '$(HOSTS)'. Accepted is 3 or 9)
endif
unit_tests = pytest -q -o faulthandler_timeout=300 -o faulthandler_exit_on_timeout=true
areas = $(sort $(patsubst tests/e2e/%/,%,$(dir $(wildcard tests/e2e/*/test_*.py))))
parts = $(env); PYTEST_ADDOPTS=--durations=12 tools/test_all.py

.PHONY: help setup setup-test programs lab images converge pipeline show push demo demo-three demo-kubernetes
.PHONY: lint unit integration apps servers molecule molecule-quick e2e
.PHONY: test beside-journey prod-offline stand-ins test-all test-rare test-changed
.PHONY: bench bench-idle bench-kubernetes bench-monitoring clean lock $(areas:%=test-%)

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@printf '  make %-12s %s\n' test-AREA 'Run the end-to-end tests of one area, or with K=WORD some of them: $(areas)'

setup: ## Install what is missing: OS packages, .venv, a Docker engine
	@$(call heading,Set up this machine)
	@tools/setup.sh

setup-test: ## The same, with what only tests need
	@$(call heading,Set up this machine for tests)
	@tools/setup.sh test

programs:
	@$(call heading,Set up this machine for tests on servers)
	@tools/setup.sh servers
	@tools/programs.sh

lab: setup ## Make the nine hosts
	@$(call heading,Make the lab: nine hosts)
	@$(step) nine
	@$(env); tools/images.py host
	@$(env); ANSIBLE_DISPLAY_OK_HOSTS=no ansible-playbook -i localhost, playbooks/lab.yml

images: setup ## Build the platform's images
	@$(call heading,Build the images)
	@$(env); tools/images.py

converge: lab images ## Run site.yml on the nine hosts
	@$(call heading,Converge the platform)
	@$(env); ansible-playbook -i inventories/lab site.yml

pipeline: setup ## Bring the demo's tables from their files to gold
	@$(call heading,Run the pipeline)
	@$(env); ansible-playbook -i $(inventory) playbooks/run_pipeline.yml

show: setup ## Show where the lab's platform answers
	@$(call heading,Where to look)
	@$(step) show

push: setup ## Copy a local image into the lab's registry: IMAGE=NAME:TAG
	@$(env); tools/push_image.py "$$IMAGE"

demo: ## From a fresh machine to inventories/prod on three hosts, and a release under load; HOSTS=9 for nine hosts
	@$(MAKE) --no-print-directory $(if $(filter 9,$(HOSTS)),converge pipeline show,demo-three)

demo-three: setup
	@$(step) demo

demo-kubernetes: setup ## Move the API and the workers of inventories/prod to a real cluster, and scale them; DO=remove
	@$(call heading,Kubernetes)
	@$(env); $(harness) python -m harness.kubernetes_tour $(DO)

# They import each other by short names, as in their container, so mypy checks them in a run of their own.
POSTGRESQL_SCRIPTS := roles/postgresql/templates/release/config

lint: setup-test ## Check the sources: ansible-lint, ruff, mypy, documentation, collection archive
	@$(call heading,Lint)
	@$(env); ruff check . && ruff format --check . && mypy
	@$(env); MYPYPATH=$(POSTGRESQL_SCRIPTS) mypy $(POSTGRESQL_SCRIPTS)
	@$(env); tools/check-docs
	@$(env); ansible-lint --offline --profile production
	@$(env); tools/check-galaxy --quick

unit: setup-test ## Run the unit tests, which start no playbook and no server
	@$(call heading,Unit tests)
	@$(env); $(unit_tests) -n 2 --dist=worksteal $(if $(K),-k '$(K)') tests/unit

integration: setup-test ## Run the tests that start a playbook, or a small server on loopback
	@$(call heading,Integration tests)
	@$(env); $(unit_tests) -n 2 --dist=loadfile -m "not servers and not rare" tests/integration

servers: programs ## Run gates and settings against real servers and stand-ins on this machine; ONLY=PATH for some
	@$(call heading,Servers)
	@$(env); tools/check-servers $(ONLY)

apps: setup-test ## Run the example's own tests
	@$(call heading,Tests of the apps)
	@$(env); tools/images.py minio node:24-trixie-slim
	@$(env); tools/check-apps

molecule: setup ## Run the Molecule scenarios one after another, each on hosts of its own; S="minio tls" for some
	@$(call heading,Molecule)
	@$(env); tools/check-molecule $(S)

molecule-quick: setup ## Run the Molecule scenario of a MongoDB replica set on three hosts
	@$(call heading,Molecule)
	@$(env); tools/check-molecule mongodb

e2e: setup-test ## Check the demo with the end-to-end tests that leave it as it is
	@$(call heading,End to end)
	@$(env); E2E_KEEP=1 pytest -v -rP --durations=12 -m "not long" tests/e2e/three_hosts

$(filter-out test-journey,$(areas:%=test-%)): programs
$(areas:%=test-%): test-%: setup-test
	@$(call heading,End to end: $*)
	@$(env); pytest -v -raP --durations=12 $(if $(K),-k '$(K)') tests/e2e/$*

# The journey waits for gates and canaries much of its time, so the rest runs beside it.
test: setup-test ## What CI runs: the journey, lint, the unit tests, the validation of inventories/prod, and the stand-ins
	@$(MAKE) --no-print-directory -j2 TOGETHER=yes test-journey beside-journey
	@$(call heading,Passed)

# `make unit` also has the simulations' tests of themselves, each fault in a restore that is in trouble already, and
# each fault in a cluster and in the rarer kinds of release.
in_ci = not (_rollout and (finds_a_ or find_a_fault or test_faults_at_every_call or test_other_releases))
in_ci += and not (test_a_fault_at_every_call and (damaged or room or breaks))
beside-journey:
	@nice -n 19 $(MAKE) --no-print-directory TOGETHER= K='$(in_ci)' lint unit prod-offline stand-ins

prod-offline: setup-test
	@$(call heading,inventories/prod without hosts)
	@$(env); $(unit_tests) tests/integration/project/test_first_run.py -k "the_first_run or placeholders"

stand-ins: setup-test
	@$(call heading,The stand-ins and their tags)
	@$(env); $(unit_tests) tests/integration/test_stand_ins.py

test-all: programs ## The parts of tests/parts.yml but the rare ones; it goes on where it was interrupted; PARTS=NAME for some
	@$(parts) $(PARTS)

test-rare: programs ## The rare parts: what is shipped, the newest Ansible, growth, the move, upgrades, and more of Kubernetes
	@$(parts) --rare $(PARTS)

test-changed: programs ## The parts that your changes touch; SINCE=COMMIT for another base than main
	@$(parts) --changed=$(or $(SINCE),main)

bench: programs converge pipeline ## Measure what docs/measurements.md lists, beside the last release, and draw its chart
	@$(call heading,Bench)
	@$(env); python tests/benchmarks/bench_converge.py
	@$(env); $(harness) python tests/benchmarks/bench_release.py
	@$(env); $(harness) python tests/benchmarks/bench_daily.py
	@$(env); tools/check-servers -q tests/integration/roles/edge/test_tls_servers.py
	@$(env); EDGE_IMAGE=novacorrente-lab/edge-servers:latest python tests/benchmarks/bench_path.py
	@$(env); $(harness) python tests/benchmarks/bench_cli.py
	@$(env); python tests/benchmarks/bench_validation.py
	@$(env); python tests/benchmarks/bench_readers.py
	@$(env); python tests/benchmarks/bench_gates.py
	@$(env); python tests/benchmarks/bench_roll.py
	@$(env); python tests/benchmarks/bench_backup.py
	@$(env); $(harness) python tests/benchmarks/bench_restore.py
	@$(env); python tests/benchmarks/bench_pipeline.py
	@$(env); $(harness) python tests/benchmarks/bench_owner.py
	@$(env); tools/docs_charts.py
	@$(env); tools/images.py --json postgresql >/dev/null
	@$(env); POSTGRESQL_TEST_IMAGE=novacorrente-lab/postgresql:latest python tests/benchmarks/bench_postgresql.py

bench-idle: setup-test ## Measure what one idle host uses, beside the last release (as root)
	@$(call heading,Bench: idle)
	@$(env); $(harness) python tests/benchmarks/bench_idle.py

bench-kubernetes: setup ## Measure a release on Kubernetes beside kubectl
	@$(call heading,Bench: Kubernetes)
	@$(env); $(harness) python tests/benchmarks/bench_kubernetes.py

bench-monitoring: setup-test ## Measure the memory and the time that platform_observability takes on the lab
	@$(call heading,Bench: monitoring)
	@$(env); $(harness) python tests/benchmarks/bench_monitoring.py

lock: setup ## Write requirements.txt anew from requirements.in (UPGRADE=--upgrade: to the latest versions)
	@$(call heading,Lock requirements)
	@UV_SYSTEM_CERTS=1 UV_CACHE_DIR=$(CURDIR)/.cache/uv .venv/bin/uv pip compile --quiet --universal --python-version 3.11 $(UPGRADE) requirements.in -o requirements.txt

clean: ## Remove hosts, images, engine and all generated files
	@$(call heading,Clean)
	@tools/clean.sh
