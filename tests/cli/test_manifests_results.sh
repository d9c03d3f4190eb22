#!/bin/sh
# --manifests in sweeps and their reports, and in explain, shrink and diff.
# usage: test_manifests_results.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"

# sweep NAME ARGUMENT...: sweeps s.lua on NAME.yaml.
sweep()
{
    manifests=$1.yaml
    shift
    run sweep s.lua --manifests "$manifests" --seeds 1..12 --no-verdict --jobs 1 "$@"
}
scenario 'shortcuts = true,' 'c:clients{ rate = "1/s" } c:sleep("40s")'
sed 's/"5000"/"30000"/' arc.yaml >worse.yaml
{ echo '# reviewed' && sed 's/^metadata: {name: arc-writer/&, annotations: {team: a}/' arc.yaml; } >equal.yaml

title='the gate'
for side in arc worse equal; do
    sweep $side --quiet --db $side.db
    expect 0 '' "a sweep on $side.yaml"
done
run report equal.db --against arc.db --gate all
expect 0 '' 'an annotation'
says 'changed nothing'
run report worse.db --against arc.db --gate all
expect 1 '' 'a longer buffer age'
says 'changed arc-writer ingest.max_buffer_age_ms: 5000 -> 30000'
for order in 'arc.db worse.db:worse' 'worse.db arc.db:better'; do
    # shellcheck disable=SC2086
    run report ${order%:*}
    says "From --manifests to --manifests #2, ${order#*:}: "
done
sweep arc --config ingest.max_buffer_age_ms=30000 --db override.db
sweep arc --config ingest.max_buffer_age_ms=5000 --db same.db
run report override.db --against same.db --json
lacks out.txt config.ingest
run report override.db same.db --by ingest.max_buffer_age_ms
says 'From ingest.max_buffer_age_ms=5000 to 30000, worse: '
sed 's/periodSeconds: 5/periodSeconds: 7/' arc.yaml >probe.yaml
sweep probe --db probe.db
run report probe.db --against arc.db
says 'arc-reader readinessProbe.periodSeconds: 5 -> 7'

title='one mistake in place of another'
sed 's/ARC_CLUSTER_SHARED_SECRET/UNUSED/' arc.yaml >secretless.yaml
sed '0,/ARC_CLUSTER_SHARED_SECRET/s//UNUSED/' arc.yaml >writers.yaml
tac arc.yaml | sed '0,/ARC_CLUSTER_SHARED_SECRET/s//UNUSED/' | tac >readers.yaml
for side in secretless writers readers; do
    sweep $side --quiet --db $side.db
done
run report writers.db --against readers.db --gate all
expect 1 '' "$title"
says 'newly failing: s' 'arc-writer no_shared_secret: not set -> a mistake'
run report writers.db --against secretless.db --gate all
expect 0 '' 'one mistake fewer'

title='a mistake is not a failed check'
cp s.lua load.lua
scenario '' 'c:sleep("5s") c:check(#c:controller{ role = "reader" }:pods() >= 2, "two readers serve")'
sed 's/replicas: 2/replicas: 1/' arc.yaml >single.yaml
sed 's/replicas: 2/replicas: 1/' readers.yaml >both.yaml
for side in arc readers single both; do
    sweep $side --set shortcuts=true --quiet --db checked-$side.db
done
cp checked-readers.db version-0.4.db
sqlite3 version-0.4.db "UPDATE document SET result = replace(result, 'manifests/mistake', 'story/check'); PRAGMA user_version = 3"
for baseline in checked-readers.db version-0.4.db; do
    run report checked-arc.db --against $baseline --gate all
    expect 0 '' "$title: the correction of $baseline"
    for side in single both; do
        run report checked-$side.db --against $baseline --gate all
        expect 1 '' "$title: $side against $baseline"
        says 's/checks.checks'
    done
done

title='a mistake hides no failure'
run run s.lua --manifests both.yaml
says 'failed at 5.000 s: two readers serve'
run sweep s.lua --manifests both.yaml --seeds 1..2 --jobs 1 --db hidden.db
says 'failed at 5.000 s: two readers serve'
for side in readers both; do
    sweep $side --release current --seeds 1..2 --db current-$side.db
done
run report current-both.db --against current-readers.db --gate all
expect 1 '' "$title"
says 'newly failing: s'
mv load.lua s.lua

title='a scenario that runs on only one side'
cp arc.db unrun.db
sqlite3 unrun.db "UPDATE run SET end = 'error'"
for gate in all lost=0; do
    run report arc.db --against unrun.db --gate $gate
    expect 1 '' "$title"
    says 'not compared: s' 'it runs only on the new manifests' 'accept s/not-compared'
    run report arc.db --against unrun.db --gate $gate --accept s/not-compared
    expect 0 '' "$title"
done

title='--resume and merge'
sweep equal --db arc.db --resume
expect 0 '' 'resuming after an annotation'
sweep worse --db arc.db --resume
expect 2 'manifests' 'resuming after a change'
sweep arc --shard 0/2 --db first.db
sweep equal --shard 1/2 --db second.db
sweep worse --shard 1/2 --db other.db
run merge all.db first.db second.db
expect 0 '' 'merging shards that differ in an annotation'
run merge mixed.db first.db other.db
expect 2 'manifests' 'merging shards of different manifests'

title='warnings'
with_variable ARC_CLUSTER_REPLICATION_PULL_WORKERS 10m <arc.yaml >warned.yaml
sweep warned --verbose --db warned.db
[ "$(cat out.txt err.txt | grep -c '10m')" -eq 1 ] || fail "not one warning for the sweep: $(cat out.txt err.txt)"

title='--vary'
run sweep s.lua --manifests - --vary ingest.max_buffer_age_ms=5000,30000 --seeds 1..12 --jobs 1 --db vary.db <arc.yaml
expect 0 '' "$title"
says 'arc-writer: --config overrides ingest.max_buffer_age_ms: 5000 -> 30000'
run report vary.db
says 'to 30000, worse: not visible in time from 0 to '

title='secrets'
{
    sed 's/valueFrom: {secretKeyRef: {name: arc, key: secret}}/value: literal-4711/
        s/\(MAX_BUFFER_AGE_MS\), value: "5000"/\1, valueFrom: {secretKeyRef: {name: tuning, key: age}}/' arc.yaml
    printf -- '---\napiVersion: v1\nkind: Secret\nmetadata: {name: tuning}\nstringData: {age: "471207", unused: unused-4711}\n'
} >secret.yaml
mkdir results
sweep secret --seeds 1..2 --verbose --out results/sweep --junit results/junit.xml
expect 0 '' "$title"
cp out.txt err.txt results
"$program" run s.lua --manifests secret.yaml --config ingest.max_buffer_age_ms=1 >results/overridden.txt
has results/overridden.txt '(hidden) -> 1'
run_without_plots run s.lua --manifests secret.yaml --json --out results/run --trace results/trace.jsonl
cp out.txt results/result.json
has out.txt '"arc-writer ingest.max_buffer_age_ms":"(secret)"'
! grep -rlaE -- '-4711|\b471207\b|secretKeyRef' results || fail "these files have a secret, or a part of the manifests"
has results/run/index.html 'assumes no backlog of unmerged files'

title='explain, shrink and diff'
scenario '' 'c:node("arc-writer-2"):pause("1s") c.net:isolate("reader-1", { for_ = "20s" })
  local path = c:flush()[1]
  c:sleep("2s")
  c:check(#c:nodes() < 6 or c:node("reader-1"):has(path), "a copy is missing")'
set -- s.lua --manifests - --set cluster.readers=3
run explain "$@" <arc.yaml
expect 0 '' explain
has out.txt 'necessary faults (1 of 2)' 'reproduce: replisim run s.lua --seed 1 --manifests - --set cluster.readers=3'
run shrink "$@" --out small.lua <arc.yaml
expect 0 '' shrink
has small.lua 'reproduce: replisim run small.lua --seed 1 --manifests - --set cluster.readers=3'
lacks small.lua ':pause(' 'statefulset'
run run small.lua --manifests arc.yaml --set cluster.readers=3
expect 1 '' 'the small scenario'
mkdir folder
cp arc.yaml folder
run shrink s.lua --manifests folder --set cluster.readers=3 --out folder/arc.yaml
expect 2 'overwrite' 'shrinking into a manifest of the folder'
# shellcheck disable=SC2094 # That is the mistake under test.
run shrink "$@" --out folder/arc.yaml <folder/arc.yaml
expect 2 'overwrite' 'shrinking into standard input'
cmp arc.yaml folder/arc.yaml || fail 'shrink has overwritten its input'
run diff "$@" --against "$program" <arc.yaml
expect 0 '' diff
finish
