#!/bin/sh
# replisim check --scenarios gives one answer about the operations and the user's scenarios. It adds seeds where the
# answer is open, and repeats no run that it has cached.
# usage: test_check_scenarios.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"

sed 's/"5000"/"30000"/' arc.yaml >slow.yaml
sed 's/Seconds: 45/Seconds: 50/' arc.yaml >grace.yaml
sed 's/replicas: 2/replicas: 3/' arc.yaml >three.yaml
sed 's/^    metadata:$/&\n      annotations: {team: a}/' arc.yaml >noted.yaml

# write FOLDER/NAME BODY: writes a short scenario with clients.
write()
{
    mkdir -p "${1%/*}"
    printf 'return { name = "%s", run = function(c)\nc:clients{ rate = "1/s" } c:sleep("5s..6s")\n%s\nend }\n' \
        "${1##*/}" "$2" >"$1.lua"
}

# gate NEW FOLDER OPTION...
gate()
{
    title="gate $*"
    new=$1 folder=$2
    shift 2
    run check "$new" --from arc.yaml --scenarios "$folder" --data 20MiB --writes 1/s --only pod-crash --seeds 1 \
        --fail-on manifests --light --jobs 1 --out out "$@"
}

# fits_screen CODE LINES: both streams together have at most this many lines.
fits_screen()
{
    expect "$1" '' "$title"
    [ "$(cat out.txt err.txt | grep -cv ' runs$')" -le "$2" ] || fail "$title: over $2 lines: $(cat out.txt err.txt)"
}

result() { holds out/check.json "$title" "$@"; }
runs() { result "[each['runs'] for each in r['scenarios']['each']] == [$1]"; }
accept_option() { sed -n 's/^accept  *--accept //p' out.txt; }

# ---- One answer ----

write own/steady ''
gate slow.yaml own --scenario-seeds 10 --cache-dir cache --junit junit.xml
fits_screen 1 20
has out.txt 'FAIL  Scenario steady is worse: ' '1 scenario worse' 'steady has its own'
has junit.xml '<testcase name="steady" classname="replisim.check.scenarios" time="0.000"><failure ' '<testcase name="upgrade"'
has out/index.html 'Scenario steady is worse' 'visible p90' ' steady/late@'
result 'r["verdict"] == "fail" == r["scenarios"]["verdict"]' '"steady/visible.p90" in r["scenarios"]["failing"]'
runs 20
names=$(accept_option)
run report out/new.db --against out/old.db --gate all
expect 1 '' "the databases of $title"
has out.txt "--accept $(echo "$names" | sed 's/@[0-9a-f]*//g')"

gate slow.yaml own --scenario-seeds 10 --cache-dir cache --accept "$names"
fits_screen 0 8
has out.txt 'accepted: steady/'
lacks out/check.json 'matches nothing'
gate slow.yaml own --scenario-seeds 10 --cache-dir cache --accept steady/visible.p90
expect 1 '' "$title"
gate slow.yaml own --scenario-seeds 10 --cache-dir cache --markdown
[ "$(sed '/^<details>/,$d' out.txt | grep -c .)" -le 20 ] || fail "$title: $(cat out.txt)"
has out.txt '### replisim check: FAIL' "--accept $names" '| visible p90 |'

# The scenarios run only after a certain failure is accepted.
sed 's/storage: 30Gi/storage: 60Gi/' slow.yaml >both.yaml
gate both.yaml own --scenario-seeds 10 --cache-dir cache
says '--accept upgrade/' '1 scenario not judged'
certain=$(accept_option)
gate both.yaml own --scenario-seeds 10 --cache-dir cache --accept "$certain"
expect 1 '' "$title"
gate both.yaml own --scenario-seeds 10 --cache-dir cache --accept "$certain,$(accept_option)"
fits_screen 0 8

gate slow.yaml own --scenario-seeds 10 --cache-dir cache --gate visible.p99=1% --gate no_writer=5s --accept "$names"
expect 1 '' "$title"
[ "$(accept_option)" = "steady/visible.p99@${names##*@}" ] || fail "$title: $(cat out.txt)"

# ---- The cache ----

# The runs follow their manifests to another name, and the commands that reproduce them are updated.
cp slow.yaml renamed.yaml
gate renamed.yaml own --scenario-seeds 10 --cache-dir cache
runs 0
has out.txt '--manifests renamed.yaml'
gate slow.yaml own --scenario-seeds 12 --cache-dir cache
runs 4
gate slow.yaml own --scenario-seeds 10 --cache-dir cache
result 'r["scenarios"]["each"][0]["seeds"] == 10'

write own/other 'c:sleep(1)'
gate grace.yaml own --scenario-seeds 10 --cache-dir cache
fits_screen 0 8
runs '20, 10'
rm own/other.lua
for option in --full-scenarios --config=ingest.max_buffer_size=9; do
    gate grace.yaml own --scenario-seeds 10 --cache-dir cache $option
    runs 20
done

# A run without a result is not kept.
write slow/steady 'c:sleep("1h")'
gate grace.yaml slow --cache-dir timed --scenario-seeds 1 --timeout 0.01s
expect 3 '' "$title"
gate noted.yaml slow --cache-dir timed --timeout 0.01s
expect 3 '' "$title"
gate noted.yaml slow --cache-dir timed
expect 0 '' "$title"
runs 1

gate noted.yaml slow --cache-dir timed
fits_screen 0 8
has out.txt '1 scenario not compared'
runs 0

# ---- Seeds ----

rare='c:check(c.seed % 10 ~= 0 or #c:controller{ role = "reader" }:pods() ~= 3, "no rare harm")'
write rare/rare "$rare"
write rare/sound ''
gate three.yaml rare --cache-dir cache
expect 1 '' "$title"
result '[each["seeds"] for each in r["scenarios"]["each"]] == [60, 30]' 'r["scenarios"]["failing"] == ["rare/checks.checks"]'

# Harm in 8 of every 30 seeds instead of 3 is not nearly proven by the first round.
write more/more 'local is_new = #c:controller{ role = "reader" }:pods() == 3
c:check(not (is_new and c.seed % 30 < 8 or not is_new and c.seed % 30 > 26), "no harm")'
gate three.yaml more
expect 1 '' "$title"

write once/once "$(echo "$rare" | sed 's/c.seed % 10 ~= 0/c.seed ~= 1/')"
gate three.yaml once --scenario-seeds 100
fits_screen 0 20
has out.txt 'PASS  no harm was found; 1 scenario passed' '120 seeds; unproven: failed checks'

gate noted.yaml slow --budget 0.001s
expect 3 '' "$title"
has out.txt INCOMPLETE

# ---- Errors ----

write wrong/typo 'c:nap()'
for new in noted.yaml grace.yaml; do
    gate $new wrong --junit junit.xml
    fits_screen 2 20
    has out.txt ERROR 'wrong/typo.lua:3: ' 'replisim run wrong/typo.lua --seed 1'
    has junit.xml 'classname="replisim.check.scenarios" time="0.000"><error '
done
write wrong/typo 'c:'
gate grace.yaml wrong
expect 2 'wrong/typo.lua:4: ' "$title"
cp own/steady.lua slow/again.lua
gate grace.yaml slow
expect 2 'two scenarios are named steady' "$title"
set -- check noted.yaml --from arc.yaml --scenarios once --data 20MiB --out
for time in first second; do
    run "$@" once/out
    expect 0 '' "--out among the scenarios, the $time time"
done
echo 'error("read")' >once/out/stray.lua
run "$@" once/out
expect 2 'holds the scenario once/out/stray.lua' "a scenario of the user's in --out"
rm once/out/stray.lua
run "$@" once
expect 2 'holds the scenario' "--out as the folder of the scenarios"
gate grace.yaml models
expect 2 'is not a directory' "$title"
for options in '--gate lost=1' '--scenario-seeds 3' --full-scenarios \
    --fill-cache '--scenarios own --fill-cache' '--scenarios own --gate lost=1' '--scenarios own --to slow.yaml'; do
    # shellcheck disable=SC2086 # a list of words
    run check arc.yaml $options
    expect 2 'need|cannot be combined' "$options"
done

# Only --fill-cache turns judging off, and a later check uses its runs.
write harmful/harm 'c:check(false, "harm")'
alone()
{
    title="check $*"
    run check arc.yaml --scenarios harmful --scenario-seeds 1 --data 20MiB --writes 1/s --only pod-crash --seeds 1 \
        --fail-on manifests --no-fixes --no-strict --jobs 1 --cache-dir filled --out out "$@"
}
alone --fill-cache
expect 0 '' "$title"
has out.txt '1 scenario not compared'
result 'r["scenarios"]["mode"] == "cached"' '[(each["verdict"], each["runs"]) for each in r["scenarios"]["each"]] == [("skipped", 1)]'
export REPLISIM_FILL_CACHE=true
alone
unset REPLISIM_FILL_CACHE
expect 1 '' "$title"
result '[(each["verdict"], each["runs"]) for each in r["scenarios"]["each"]] == [("fail", 0)]'

# A scenario that only the old manifests can run must not pass.
write named/named 'c:controller("arc-reader"):wait()'
sed 's/arc-reader/arc-query/' arc.yaml >query.yaml
gate query.yaml named --scenario-seeds 2
gate query.yaml named --scenario-seeds 2 --accept "$(accept_option)"
expect 1 '' "$title"
has out.txt named/not-compared

# ---- Without --from ----

write alone/fails 'c:check(false, "marmalade")'
set -- check arc.yaml --scenarios alone --data 20MiB --only pod-crash --seeds 1 --scenario-seeds 2 --jobs 1 \
    --fail-on manifests --no-strict
run "$@" --out out
title='without --from'
expect 1 '' "$title"
says 'FAIL 1 scenario failed' marmalade '--accept fails/failed' 'replisim run alone/fails.lua'
[ ! -e out/old.db ] || fail "$title: the database of an earlier check remains"
run "$@" --accept fails/failed
expect 0 '' "$title"

title='a failure stays if a later scenario has an error'
write alone/later 'c:nap()'
run "$@" --out out
expect 1 '' "$title"
result '[each["verdict"] for each in r["scenarios"]["each"]] == ["fail", "error"]'

# ---- The same runs as those of `run` ----

"$program" new templates/rollout --like model-k8s-rollout >/dev/null
sed 's/arc:26.09.4/arc:latest/' arc.yaml >latest.yaml
# shellcheck disable=SC2002 # The manifests must come from a pipe.
cat latest.yaml | "$program" check - --release 26.09.3 --config ingest.max_buffer_age_ms=2000 --scenarios templates \
    --data 200MiB --writes 2/s --measurements 2 --disk 50MB/s --only pod-crash --seeds 1 --scenario-seeds 1 --no-fixes \
    --out out >out.txt 2>err.txt || true
title='a template'
says '200 MiB, 2 writes/s to 2 measurements'
python3 -S -c 'import sqlite3
print(*sqlite3.connect("out/new.db").execute("SELECT fingerprint, repeat FROM run").fetchone(), sep="\n")' >run.txt
eval "\"\$program\" $(sed -n '2s/^replisim //p' run.txt) --json" <latest.yaml >run.json || true
holds run.json "$title" "r['fingerprint'] == '$(head -n 1 run.txt)'" 'r["params"]["measurements"] == 2'
finish
