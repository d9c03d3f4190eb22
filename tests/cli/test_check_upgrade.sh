#!/bin/sh
# replisim check --to with another release: the duration, the way back, downgrades, and which release has a defect.
# usage: test_check_upgrade.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS
seeds=1 data=100MiB

# The example, with volume claims for the readers.
"$program" check --example >out.txt
sed '/^      volumes:/,$d' out.txt >old.yaml
sed -n '/^  volumeClaimTemplates:/,/requests/p' out.txt >>old.yaml
sed 's/:26\.09\.4/:27.01.1/' old.yaml >new.yaml
sed 's/:26\.09\.4/:26.06.3/' old.yaml >older.yaml
# The only writer is replaced first, so the readers join under a new leader.
for name in old new; do sed 's/replicas: 3/replicas: 1/' $name.yaml >$name-single.yaml; done

# check CODE ARGUMENT...: expects this exit code. The text is left in one line of text.txt, and the rest in out/.
check()
{
    wanted=$1
    shift
    title="check $*"
    rm -rf out
    run check --seeds "$seeds" --data "$data" --out out --verbose --no-strict "$@"
    expect "$wanted" "" "$title"
    tr '\n' ' ' <out.txt | tr -s ' ' >text.txt
}

# holds EXPRESSION: the Python expression is true for the last check. `op` has its operations by name.
holds()
{
    python3 - "$1" <<'END' || fail "$title: not true: $1"
import json, sys
check = json.load(open("out/check.json"))
names = {"check": check, "upgrade": check.get("upgrade"), "op": {each["name"]: each for each in check["operations"]}}
sys.exit(not eval("(" + sys.argv[1] + ")", names))
END
}

# These limits accept what any restart of the old release does.
lenient="--no-fixes --at-most unregistered=1000 --at-most incomplete=1h --at-most no_reader=1h --at-most no_leader=1h
    --at-most no_writer=1h"

# ---- A one-way upgrade passes, and every view says that it is one-way ----

# shellcheck disable=SC2086 # a list of options
check 0 old-single.yaml --to new-single.yaml --only rollback $lenient --junit junit.xml
holds 'list(op) == ["upgrade", "rollback"] and op["rollback"]["verdict"] == "one_way"'
holds 'op["rollback"]["locked_out_runs"] == 1 and upgrade["release_change"] == "one_way"'
holds 'upgrade["switch"]["last_pod"] == "arc-reader-0" and upgrade["switch_runs"] == 1'
holds '0 < upgrade["last_stop"]["last_stop_s"] < upgrade["switch"]["staging_s"] < upgrade["rollout_s"] + 10'
holds 'upgrade["rollout_s"] <= upgrade["whole_s"] and check["previews"][0]["release"] == "arc-27.01"'
head -n 2 out.txt >head.txt
has head.txt 'the upgrade is one-way' 'Do not count on a roll-back to Arc 26.09.4'
for file in text.txt out/index.html junit.xml; do has $file 'Take a backup first' 'is a preview'; done
run run out/rollback.lua --seed 1
expect 1 "" "the scenario of the roll-back"
# shellcheck disable=SC2086 # a list of options
check 0 old-single.yaml --to new-single.yaml --only upgrade $lenient --markdown
has text.txt '**One-way:**' '**Preview:**' 'Not simulated'
lacks text.txt 'To postpone the switch' # No run has tested that.

# ---- Under an old leader, the switch waits for the next restart; an old pod keeps it off until it leaves ----

# shellcheck disable=SC2086 # a list of options
check 0 old.yaml --to new.yaml --only upgrade-pause,rollback-midway,rollback-late $lenient
holds 'upgrade["switch_runs"] == 0 and upgrade["late_switch_runs"] == 1'
holds 'upgrade["last_stop"]["last_pod"] == "arc-writer-0" and upgrade["pause"]["paused_runs"] == 1'
holds 'op["rollback-midway"]["verdict"] == "pass" and op["rollback-late"]["verdict"] == "one_way"'
holds 'op["rollback-late"]["refused_runs"] == 1 and "pre_vote" in upgrade["cautions"]'
has text.txt 'the cluster can lock old pods out for good' 'partition to 1 in the new StatefulSet arc-writer'

# ---- A downgrade fails, whatever --fail-on says, and has no remedy ----

seeds=5
check 1 new.yaml --to old.yaml --only upgrade,rollback --fail-on manifests
holds '[(each["kind"], each["part"], "fix" in each) for each in check["findings"]] == [("locked_out", "manifests", False)]'
holds 'check["findings"][0]["cause"]["file"] == "old.yaml" and op["rollback"]["verdict"] == "skipped"'
has text.txt 'refuses its request to join' 'Do not apply these manifests'
# These runs end early, so the table omits what they measured.
has text.txt 'upgrade FAIL - - -'
seeds=1

# ---- A defect of the old release is not blamed on the new one ----

check 1 old.yaml --to new.yaml --only upgrade-fault --at-most incomplete=1h --at-most no_reader=1h \
    --at-most no_leader=1h --at-most no_writer=1h
holds '{release["title"] for each in check["findings"] if each["kind"] == "unregistered"
    for defect in each["defects"] for release in defect["releases"]} == {"Arc 26.09.4"}'
lacks text.txt 'Arc 26.09.4 or Arc 27.01.1'

# Nor the reverse: only the new release hashes all files, which takes a minute on this disk.
data=600MiB
for name in old new; do sed 's/replicas: [0-9]*/replicas: 1/' $name.yaml >$name-alone.yaml; done
check 1 old-alone.yaml --to new-alone.yaml --only upgrade --disk 10MB/s --file-size 2MiB --at-most no_reader=0s
holds 'upgrade["whole_s"] > upgrade["rollout_s"] + 30'
has text.txt 'has caught up only after' 'first-start-hashes-all (Arc 27.01.1)' '--set release=arc-27.01' \
    'hashes all its files, which takes 6'
# The manifests can keep the query gates of two readers from closing together. No command patches the old pods.
check 1 old-single.yaml --to new-single.yaml --only upgrade --disk 10MB/s --file-size 2MiB --ingest 1/min
has text.txt 'Set minReadySeconds: 108 in arc-reader' 'Add them there instead of patching the live cluster'
lacks text.txt 'kubectl patch'
# A query gate is the remedy for missing files, and comes with a caution about that.
for name in old new; do sed '/QUERY_GATE/d' $name-single.yaml >$name-ungated.yaml; done
check 1 old-ungated.yaml --to new-ungated.yaml --only upgrade --disk 10MB/s --file-size 2MiB --ingest 1/min
has text.txt 'QUERY_GATE_ON_CATCHUP=true' 'refuses queries for up to 78 s while it hashes'
# The experiments keep the two releases apart if only --to-release names the new one.
check 1 old-single.yaml --to old-single.yaml --to-release 27.01.1 --only upgrade --disk 10MB/s --file-size 2MiB --ingest 1/min
has text.txt 'Set minReadySeconds: 108 in arc-reader'
data=100MiB

# ---- An upgrade in two steps ----

sed '0,/:27\.01\.1/s//:26.09.4/' new.yaml >half.yaml
# shellcheck disable=SC2086 # a list of options
check 0 old.yaml --to half.yaml --only upgrade $lenient
has text.txt 'Upgrading them will be one-way'
sed 's/^  replicas: 3/&\n  updateStrategy: {rollingUpdate: {partition: 1}}/' new.yaml >held.yaml
# shellcheck disable=SC2086
check 0 half.yaml --to held.yaml --only upgrade $lenient
has text.txt 'a roll-back to Arc 26.09.4 once' 'a partition or OnDelete holds back in arc-writer'

# ---- Without a change of the release, and with a baseline that did not run the operation ----

check 2 old.yaml --only rollback
has err.txt '--only rollback needs the new manifests'
# shellcheck disable=SC2086 # a list of options
check 3 old.yaml --to old.yaml --only rollback $lenient
has text.txt INCOMPLETE
holds 'upgrade["release_change"] == "none" and op["rollback"]["verdict"] == "skipped"'

check 1 older.yaml --to old.yaml --only upgrade --no-fixes
holds 'upgrade["release_change"] == "reversible" and not upgrade["cautions"]'
cp out/check.json baseline.json
check 1 older.yaml --to old.yaml --only rollback --no-fixes --baseline baseline.json
holds 'op["upgrade"]["verdict"] == "accepted" and op["rollback"]["verdict"] == "fail"'

# Between older releases, the further operations run only on request.
check 1 older.yaml --to old.yaml --no-fixes
holds '"upgrade" in op and not {"upgrade-fault", "rollback-midway", "rollback"} & set(op)'

# What the upgrade does in any case is one finding, although upgrade-fault shows it too.
check 1 older.yaml --to old.yaml --only upgrade-fault --no-fixes
holds 'any("upgrade-fault/unregistered/arc-writer" in each["symptoms"] and each["operation"] == "upgrade"
    for each in check["findings"])'

finish
