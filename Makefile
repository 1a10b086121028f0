# `make lab` and `make test` run on a fresh Debian 12 or 13 machine as root, with git, make and python3; `make unit`, `make lint` and `make docs` on
# any Linux.
# LAB=name chooses the lab (default "lab"); FAST=1 uses mitogen instead of plain ssh; LAYOUT=split takes the inventory of
# tests/layouts/split instead of the lab's; SHARES=0 lets nodes take processors from each other (lab/vars.yml).
# LAYOUT=two-sites builds site_a alone and then adds site_b: QUICK=1 builds site_a as half of a pair at once, SITES=1
# leaves it single, WITNESS=1 adds the witness, MONITORING=0 leaves monitoring out, and LAB_SITE=site_b chooses that
# site's inventory. Give SITES, WITNESS and MONITORING to every later command too.
# LAYOUT=two-clusters builds two sites of three machines each, with Internet mail and without monitoring.
# ARCHIVE=1 adds the archive to the default lab; give it to every later command too.
# lab/site-link cuts the link between the sites.
export LAB ?= $(or $(LAYOUT),lab)
export LAYOUT
# `make lab` and `make test` use mitogen unless FAST=0.
# NEWEST_ANSIBLE=1 uses the newest tested ansible-core, as is the default where python3.15 is installed; 0 the oldest.
# A site of your own: make health SITE=inventories/mysite
SITE ?=
# Options for its ansible-playbook: make health SITE=inventories/mysite ARGS='--ask-vault-pass -K'
ARGS ?=

.PHONY: help lab lab-down lab-save lab-restore lab-shell test test-changed test-all lint format unit coverage health bench scale drill drills torture game-day docs dist requirements

help:           ## show this help
	@sed -n 's/^\([a-z-]*\): *## /make \1\t/p' Makefile | expand -t 20
lab:            ## build nodes, cluster and accounts, and send a test message
	@FAST=$(or $(FAST),1) lab/make-lab
lab-down:       ## remove the lab; a snapshot stays in .cache/snapshots
	@lab/down
lab-save:       ## save a snapshot of the lab's disks
	@lab/snapshot save
lab-restore:    ## replace the lab with its snapshot, which is quicker than building it
	@lab/snapshot restore
lab-shell:      ## a shell on a node: make lab-shell HOST=mail1
	@lab/shell $(HOST)
test:           ## the core: lint, unit tests and a new site of three machines; PART="drift role-base" only these, LIST=1 lists all
	@tests/run $(if $(LIST),--list) $(PART)
test-changed:   ## every part that your change touches: make test-changed [BASE=commit] [LIMIT=seconds]
	@tests/run $(if $(LIST),--list,--changed) $(PART)
test-all:       ## every part that is not up to date, in any number of calls
	@tests/run --all
lint:           ## playbooks, Python, shell
	@NEWEST_ANSIBLE=0 tools/run tests/run-lint
format:         ## format the Python files that are not exempt
	@NEWEST_ANSIBLE=0 tools/run tests/run-lint --format
unit:           ## tests that need no node
	@NEWEST_ANSIBLE=0 tools/run tests/run-unit node/tests tests/awx tests/playbooks/test_awx_run.py
	@tools/run tests/run-unit tests/unit tests/playbooks --ignore=tests/playbooks/test_awx_run.py
coverage:       ## line and branch coverage of plugins/ and node/ by the unit tests
	@NEWEST_ANSIBLE=0 tools/run tests/run-coverage
health:         ## is the cluster fully redundant? make health SITE=inventories/mysite [ARGS='--ask-vault-pass -K']
	@tools/run ansible-playbook $(if $(SITE),-i $(SITE)) playbooks/check-health.yml $(ARGS)
bench:          ## CPU time of the running lab against one plain node: make bench [WORKLOADS="delivery login"] [ROUNDS=3]
	@lab/bootstrap && lab/enter python -m tests.bench.cost --rounds $(or $(ROUNDS),3) $(WORKLOADS)
scale:          ## failover, overload, pauses and the playbooks on a large site: make scale [ACCOUNTS=10000] [STEPS="fill failover"]
	@lab/bootstrap && lab/enter python -m tests.bench.scale --accounts $(or $(ACCOUNTS),10000) $(STEPS)
drill:          ## inject one fault and check the recovery: make drill FAULT=mailserver-cut [TARGET=mail2] [RUNS=5]
	@lab/bootstrap && lab/enter ansible-playbook playbooks/drill.yml -e drill_fault=$(FAULT) $(if $(TARGET),-e drill_target=$(TARGET)) -e drill_runs=$(or $(RUNS),1) $(ARGS)
drills:         ## all drills, resumed where they stopped: make drills [FAULTS="haproxy-frozen mailserver-cut"] [RUNS=5]
	@lab/bootstrap && lab/enter tests/drills
torture:        ## users and random faults against a model: make torture [SEED=1] [MINUTES=5] [FAULTS="power-cut link-cut"] [KEEP_DISKS=1] [RESTORE=1]
	@lab/bootstrap && lab/enter python -m tests.torture --seed $(or $(SEED),1) --minutes $(or $(MINUTES),5) --faults "$(FAULTS)" $(if $(KEEP_DISKS),--keep-disks) $(if $(RESTORE),--restore)
game-day:       ## practise on a hidden fault of the lab: make game-day [SCENARIO=3] [SEED=1]
	@lab/bootstrap && lab/enter python -m lab.game_day
docs:           ## fill in what is generated from argument specs
	@tools/run python docs/generate.py
dist:           ## build the release of the last commit: dist/mail-ha-VERSION.tar.gz
	@tools/run tools/dist
requirements:   ## regenerate the pinned versions from .config/requirements.in
	@tools/run tools/pin-requirements
