#!/bin/sh
# The answer about a change tells harm from a question, says each thing once, and names causes.
# With "all", the fixes of every sample are judged as a change.
# usage: test_check_review.sh PROGRAM SOURCES BUILD [all]
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"

# review NEW OPTION...: leaves the comment in all.txt, and its visible part in out.txt.
review()
{
    title="review $*"
    run check --from "${old:-arc.yaml}" --data "${data:-20MiB}" --only pod-crash --seeds 1 --fail-on manifests --strict \
        --jobs 1 --markdown --out out "$@"
    cp out.txt all.txt
    sed -i '/^<details>/,$d' out.txt
}

accept_option() { sed -n 's/^--accept //p' out.txt; }

# accepts NEW NAMES: the printed option has these names, each with a digest for #, and makes the change pass.
accepts()
{
    [ "$(accept_option | sed 's/@[0-9a-f]\{8\}/#/g')" = "$2" ] || fail "$title: not the option $2: $(cat out.txt)"
    review "$1" --accept "$(accept_option)"
    expect 0 '' "$title"
    lacks out/check.json 'matches nothing'
}

# ---- Harm and questions ----

sed 's/^      containers:/      runtimeClassName: other\n&/' arc.yaml >class.yaml
review class.yaml
expect 1 '' "$title"
has out.txt 'REVIEW, no harm was found, but 1 edit needs a review' 'The same applies to arc-reader'
[ "$(grep -c 'Not judged' out.txt)" -eq 1 ] || fail "$title: $(cat out.txt)"
accepts class.yaml field/_all/runtimeClassName#
review class.yaml --accept field/arc-writer/runtimeClassName
expect 1 '' "$title"
review class.yaml --accept field/arc-writer/runtimeClassName,field/arc-reader/runtimeClassName
expect 0 '' "$title"

sed '0,/runtimeClassName: other/s//runtimeClassName: third/' class.yaml >classes.yaml
review classes.yaml
has out.txt '2 edits need a review'
lacks out.txt _all

sed 's/^      containers:/      hostNetwork: true\n&/' class.yaml >host.yaml
mkdir own
echo 'return { name = "idle", run = function(c) c:sleep("1s..2s") end }' >own/idle.lua
review host.yaml --scenarios own --scenario-seeds 8
has out.txt 'FAIL, '
lacks out.txt 'no harm'
[ "$(grep -c '^- ' out.txt)" -eq 1 ] || fail "$title: one mistake is not one entry: $(cat out.txt)"
accepts host.yaml start/cannot_start/_all/no-cluster-dns#,field/_all/runtimeClassName#

sed 's/replicas: 2/replicas: 1/' arc.yaml >one.yaml
tac one.yaml | sed '0,/value: .*:9200"/s//value: "localhost:9200"/' | tac >loopback.yaml
old=one.yaml
review loopback.yaml
old=arc.yaml
has out.txt 'FAIL, ' 'is a loopback address' 'arc-reader/address-loopback'

sed 's/periodSeconds: 5/periodSeconds: 60/' arc.yaml >slow.yaml
title='an improvement has the label of its metric'
run check class.yaml --from slow.yaml --data 20MiB --ingest 1/min --only delete-all --seeds 6 --strict --jobs 1
has out.txt 'lower "no reader" in delete all pods' 'runtimeClassName added in StatefulSet arc-writer, arc-reader'

# ---- What merging does ----

sed '0,/^    metadata:$/s//&\n      annotations: {team: a}/' arc.yaml >writers.yaml
review writers.yaml
expect 0 '' "$title"
has out.txt 'Restarts the pods of arc-writer.' 'stay on one writer' 'Pause writes'
tac arc.yaml | sed '0,/^    metadata:$/s//      annotations: {team: a}\n&/' | tac >readers.yaml
review readers.yaml
has out.txt 'Restarts the pods of arc-reader.' 'no reader'
lacks out.txt 'Pause writes'
review arc.yaml
lacks out.txt Restarts

# ---- The cause of a worse row ----

"$program" new refill/refill --like model-k8s-lost-volume >/dev/null
sed '/QUERY_GATE/d' arc.yaml >ungated.yaml
data=2GiB
review ungated.yaml --scenarios refill --scenario-seeds 10
has out.txt '1 scenario not judged'
review ungated.yaml --scenarios refill --scenario-seeds 10 --accept "$(accept_option)"
data=20MiB
has out.txt 'Scenario refill is worse' '**Defect:** query-gate-off: ' '**Improves:** ' 'dead endpoint from'
lacks out.txt Explain

# The scenario fails on both sides by another limit, which the command must not explain instead.
echo 'return { name = "slow", expect = { judge = "clients", at_most = { ["lag.max"] = "1ms" } },
  run = function(c) c:clients{ rate = "1/s" } c:sleep("5s..6s") end }' >own/idle.lua
sed 's/"5000"/"9000"/' arc.yaml >slow.yaml
review slow.yaml --scenarios own --scenario-seeds 10
eval "run explain $(sed -n 's/^replisim explain //p' all.txt)"
expect 0 '' "the explanation of $title"
sed -n 2p out.txt | grep -q 'at-most-visible' || fail "the explanation of $title: $(cat out.txt)"

# ---- Our own fixes ----

# judge_fixes OLD OPTION...: the change that applies the advised fixes is not told to undo them, and can be accepted.
judge_fixes()
{
    title="the fixes of $1"
    before=$1
    shift
    rm -rf fixes
    run check "$before" --out fixes "$@"
    [ -e fixes/try-fixes.sh ] || return 0
    KUBECONFIG=/dev/null sh fixes/try-fixes.sh "$before" >fixed.yaml
    set -- check fixed.yaml --from "$before" --fail-on manifests --strict --out out "$@"
    run "$@" --verbose
    ! grep -i 'price of' out.txt || fail "$title: the answer guesses at a cause"
    echo "$title: $(head -n 1 out.txt)"
    [ "$code" -ne 0 ] || return 0
    run "$@" --accept "$(sed -n 's/^accept  *--accept //p' out.txt)"
    expect 0 '' "$title with the printed option"
}

if command -v kubectl >/dev/null; then
    judge_fixes arc.yaml --data 10GiB --only rolling-restart --seeds 2
    [ "${4:-}" != all ] || for sample in "$sources"/tests/data/check/*.yaml; do
        judge_fixes "$sample" --data 2GiB --seeds 4
    done
fi
finish
