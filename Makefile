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
env = . .cache/env
harness = PYTHONPATH=tests/e2e:tests/standins
inventory = inventories/lab
unit_tests = pytest -q -o faulthandler_timeout=300 -o faulthandler_exit_on_timeout=true
areas = $(filter-out vm,$(sort $(patsubst tests/e2e/%/,%,$(dir $(wildcard tests/e2e/*/test_*.py)))))

.PHONY: help setup setup-test programs lab images converge pipeline show push demo demo-kubernetes host-image lint unit unit-roles unit-plugins unit-long apps servers molecule molecule-quick e2e machines test test-vm test-all bench bench-kubernetes bench-monitoring clean lock $(areas:%=test-%)

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@printf '  make %-12s %s\n' test-AREA 'Run the long end-to-end tests of one area, or with K=WORD some of them: $(areas)'

setup: ## Install what is missing: OS packages, .venv, a Docker engine
	@$(call heading,Set up this machine)
	@tools/setup.sh

setup-test: ## The same, with what only tests need
	@$(call heading,Set up this machine for tests)
	@tools/setup.sh test

programs: setup-test
	@tools/programs.sh

lab: setup ## Make the nine hosts; EXAMPLE=roles or EXAMPLE=apps replaces them to run the example the other way
	@$(call heading,Make the lab: nine hosts)
	@tools/lab-example.sh $(EXAMPLE)
	@$(env); tools/images.py host
	@$(env); ANSIBLE_DISPLAY_OK_HOSTS=no ansible-playbook -i localhost, playbooks/lab.yml

images: setup ## Build the platform's images
	@$(call heading,Build the images)
	@$(env); tools/images.py

converge: lab images ## Run site.yml on the lab
	@$(call heading,Converge the platform)
	@$(env); ansible-playbook -i $(inventory) site.yml

pipeline: setup ## Bring the demo's tables from their files to gold
	@$(call heading,Run the pipeline)
	@$(env); ansible-playbook -i $(inventory) playbooks/run_pipeline.yml

show: ## Show where the lab's platform answers
	@$(call heading,Where to look)
	@$(env); tools/demo.sh

push: setup ## Copy a local image into the lab's registry: IMAGE=NAME:TAG
	@$(env); tools/push_image.py "$$IMAGE"

demo: converge pipeline show ## From a fresh machine to a running platform on nine hosts
	@$(call heading,Done)

demo-kubernetes: host-image images ## Run an application on a real Kubernetes cluster, on five hosts of their own
	@$(call heading,Kubernetes)
	@$(env); $(harness) python -m harness.kubernetes_lab $(DO)

# These tests make their own hosts, and need only the images.
test-kubernetes: host-image images

host-image: setup
	@$(env); tools/images.py host

lint: setup-test ## Check the sources: ansible-lint, ruff, mypy, documentation, collection archive
	@$(call heading,Lint)
	@$(env); ruff check . && ruff format --check . && mypy
	@$(env); tools/check-docs
	@$(env); ansible-lint --offline --profile production
	@$(env); tools/check-galaxy --quick

unit: unit-roles unit-plugins ## Run the collection's quick unit tests

unit-roles: setup-test
	@$(call heading,Unit tests of the roles)
	@$(env); $(unit_tests) -m "not servers and not long" tests/unit/roles

unit-plugins: setup-test
	@$(call heading,Unit tests of the plugins)
	@$(env); $(unit_tests) -m "not servers and not long" --ignore=tests/unit/roles tests/unit

unit-long: setup-test ## Run the slow unit tests, most of which run whole playbooks
	@$(call heading,Slow unit tests)
	@$(env); $(unit_tests) -m "long and not servers" tests/unit

servers: programs host-image images ## Run gates and settings against real servers and stand-ins on this machine
	@$(call heading,Servers)
	@tools/setup.sh servers
	@$(env); tools/check-servers

apps: setup-test images ## Run the apps' own tests
	@$(call heading,Tests of the apps)
	@$(env); tools/check-apps

molecule: setup-test lab images ## Run the Molecule scenario of the whole platform: check, converge, verify
	@$(call heading,Molecule)
	@$(env); tools/check-molecule default

molecule-quick: setup-test lab images
	@$(call heading,Molecule)
	@$(env); tools/check-molecule --quick

e2e: setup-test pipeline ## Run the end-to-end tests on the converged lab (make demo)
	@$(call heading,End to end)
	@$(env); pytest -v -rP --durations=12 -m "not long" tests/e2e

$(areas:%=test-%): test-%: programs
	@$(call heading,End to end: $*)
	@$(env); pytest -v -rP --durations=12 -m "$(if $(shell grep -l 'mark\.long' tests/e2e/$*/test_*.py),long)" $(if $(K),-k '$(K)') tests/e2e/$*

test-vm: setup-test lab images ## Run a platform on a virtual machine with 1 processor and 2 GiB (as root; hours without KVM)
	@$(call heading,End to end: a virtual machine)
	@tools/setup.sh vm
	@$(env); pytest -v -x -rP --durations=12 tests/e2e/vm

machines:
	@$(MAKE) --no-print-directory TOGETHER= EXAMPLE=apps lab images apps

# Two processors share the first parts, the longest first. Tests on the lab have the machine to themselves.
# Building the servers for logs and traces takes minutes, so they are left to make demo and make test-monitoring.
test: export LAB_STORES = no
test: setup-test ## A representative set: lint, unit, apps, Molecule, end to end
	@$(MAKE) --no-print-directory -j2 TOGETHER=yes machines lint unit
	@$(MAKE) --no-print-directory molecule-quick e2e

# Hours: each part that has passed is left out when the same sources are tested again.
test-all: programs ## test, the slow unit tests, servers, every role's own Molecule scenario, the long end-to-end tests, other versions of Python and ansible-core, sanity, bench
	@tools/once test $(MAKE) --no-print-directory test
	@tools/once unit-long $(MAKE) --no-print-directory unit-long
	@tools/once bench $(MAKE) --no-print-directory EXAMPLE=apps demo bench
	@tools/once platform $(MAKE) --no-print-directory EXAMPLE=roles molecule
	@$(MAKE) --no-print-directory EXAMPLE=roles demo
	@tools/once roles $(MAKE) --no-print-directory e2e
	@for file in $$(grep -l 'mark\.long' $(areas:%=tests/e2e/%/test_*.py)); do tools/once "$$(basename $$file .py)" pytest -v -rP --durations=12 -m long $$file; done
	@tools/once servers $(MAKE) --no-print-directory servers
	@tools/once properties pytest -q -m "hypothesis and not servers" --hypothesis-profile=search tests/unit
	@tools/once versions tools/check-matrix
	@tools/once sanity tools/check-sanity
	@tools/once molecule tools/check-molecule

bench: programs ## Measure a converge that has nothing to do, how soon gates return, ten rollouts under load, and backups
	@$(call heading,Bench)
	@$(env); python tests/benchmarks/bench_converge.py
	@$(env); $(harness) python tests/benchmarks/bench_release.py
	@$(env); $(harness) python tests/benchmarks/bench_cli.py
	@$(env); python tests/benchmarks/bench_validation.py
	@$(env); python tests/benchmarks/bench_gates.py
	@$(env); python tests/benchmarks/bench_roll.py
	@$(env); python tests/benchmarks/bench_backup.py
	@$(env); python tests/benchmarks/bench_pipeline.py
	@$(env); tools/images.py postgresql && tools/images.py
	@$(env); POSTGRESQL_TEST_IMAGE=novacorrente-lab/postgresql:latest python tests/benchmarks/bench_postgresql.py

bench-kubernetes: host-image images ## Measure a release on Kubernetes beside kubectl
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
