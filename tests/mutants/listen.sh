#!/bin/sh
# Checks that exactly these items of `replisim conform --listen` fail against a node with a planted defect.
# usage: listen.sh HONEST PLANTED [ITEM...]   two builds of the program: the one that checks, and the one of the node
# shellcheck source=tests/mutants/items.sh
. "$(dirname "$0")/items.sh"
# A worker for each item, so that a fetch that hangs delays no other. A fetch may take 10 s longer than the items wait for
# its ack, or they would not notice that this wait has no limit of its own.
begin --role writer --config replication_pull_workers=40 --config replication_fetch_timeout_ms=30000
judge --listen 127.0.0.1:0
