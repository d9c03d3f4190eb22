#!/bin/sh
# A failing `replisim check NEW --from OLD` names the edit that does the harm, and its comment uses a reviewer's words.
# usage: test_check_culprit.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
cp "$sources/tests/data/check/arc-no-query-gate.yaml" old.yaml

# with NAME VALUE: copies standard input, and adds this variable to each workload.
with()
{
    sed "s/.*name: ARC_CLUSTER_ENABLED.*/&\n            - {name: ARC_CLUSTER_$1, value: \"$2\"}/"
}

# gate CODE NEW OPERATIONS: also writes the visible part of the comment to visible.md.
gate()
{
    run check "$2" --from old.yaml --only "$3" --data 20MiB --file-size 1MiB --writes 1/s --ingest 1GB/day --seeds 2 \
        --jobs 1 --cache-dir cache --out out --markdown
    expect "$1" '' "$title"
    sed '/<details/,$d' out.txt >visible.md
    lacks visible.md "$2" .lua
    lacks out.txt "$2:" maybe
    ! head -n 1 out.txt | grep -E '(^| )0 ' || fail "$title: the first line has a count of zero"
}

culprit() { holds out/check.json "$title" "$@"; }
with REPLICATION_PULL_WORKERS 6 <old.yaml | with REPLICATION_QUEUE_SIZE 2048 |
    sed 's/^      labels: {app: arc-writer}/&\n      annotations: {team: storage}/' >harmless.yaml

title='a passing change'
gate 0 harmless.yaml steady
culprit '"culprit" not in r["change"]'
has visible.md 'PASS, no ' 'No effect:' annotations.team

title='one of several edits makes a scenario worse'
sed 's/"5000"/"9000"/' harmless.yaml >late.yaml
gate 1 late.yaml steady
culprit 'r["change"]["culprit"]["result"] == "found"' 'r["change"]["culprit"]["seed_count"] >= 6' \
    '[(e["before"], e["after"]) for e in r["change"]["culprit"]["edits"]] == [("5000", "9000")]'
grep -q 'Undo:.*BUFFER_AGE_MS.* from 5000 to 9000' visible.md || fail "$title: $(cat visible.md)"
has visible.md 'on average' 'in the worst run'

title='one of several edits fails an operation, and is made in two workloads'
sed 's/periodSeconds: 5/&\n            initialDelaySeconds: 90/' harmless.yaml >slow.yaml
gate 1 slow.yaml delete-all
culprit 'r["change"]["culprit"]["result"] == "found"' \
    '[e["path"].split(".")[-1] for e in r["change"]["culprit"]["edits"]] == 2 * ["initialDelaySeconds"]'

# Without the election timeout, the pods would not work, which ends the harm for the wrong reason.
title='no single edit ends the harm'
with RAFT_HEARTBEAT_TIMEOUT 20000 <harmless.yaml | with RAFT_ELECTION_TIMEOUT 20000 >timeouts.yaml
gate 1 timeouts.yaml rolling-restart
culprit 'r["change"]["culprit"]["result"] == "no_single_edit"'
has visible.md 'in the worst run (rollout)' 'Undoing any single edit does not end this'
lacks visible.md 'Undo:' price

title='a workload that cannot work on either side'
sed -i '/RAFT_ADVERTISE_ADDR.*arc-reader/d' old.yaml
sed 's/^      labels: {app: arc-writer}/&\n      annotations: {team: storage}/' old.yaml >annotated.yaml
gate 0 annotated.yaml steady
has visible.md 'As before:** The pods of arc-reader would not work'
lacks out.txt ccepted
finish
