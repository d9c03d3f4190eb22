#!/bin/sh
# Tests the tables of a scenario: --set can change every key, and an invalid value gives an error with a line number.
# usage: test_declare.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# scenario FIELDS [BODY]: writes s.lua, with FIELDS on line 3.
scenario()
{
    printf 'return {\n  name = "s", closing = "short",\n  %s,\n  run = function(c) %s end,\n}\n' "$1" "${2:-}" >s.lua
}

# ---- --set ----
# same_run FIELDS OTHER_FIELDS SET...: checks that the --set values turn the run of FIELDS into that of OTHER_FIELDS.
same_run()
{
    body='c:flush{ files = 2 } c:sleep("5s")
        local heard = c:attacker{ on_path = { c:node("writer-1"), c:node("reader-1") } }
        c:go(function() c:sleep("1s") c:flush() end)
        if pcall(heard.capture, heard, { type = "FetchFile" }) then c:flush() end'
    scenario "$2" "$body"
    run run s.lua --json
    wanted=$(grep -o '"fingerprint":"[0-9a-f]*"' out.txt) || fail "$2: $(cat err.txt)"
    scenario "$1" "$body"
    run run s.lua --json
    ! grep -qF "$wanted" out.txt || fail "$2 changes nothing"
    shift 2
    for set; do
        shift
        set -- "$@" --set "$set"
    done
    run run s.lua --json "$@"
    grep -qF "$wanted" out.txt || fail "$*: another run: $(cat err.txt)"
}
same_run 'limit = 60' 'limit = 60, cluster = { tls = true }' cluster.tls=true
same_run 'limit = 60, cluster = { tls = true }' 'limit = 60' cluster.tls=false
same_run 'cluster = {}' 'cluster = { name = "007" }' cluster.name=007
same_run 'cluster = { files = function() return { count = 1, bytes = 9 } end }' \
    'cluster = { files = { count = 3, bytes = 9 } }' cluster.files.count=3
same_run 'cluster = {}' 'cluster = { consensus = { kind = "ideal", delay = "1s" } }' \
    cluster.consensus.delay=1s cluster.consensus=ideal
same_run 'cluster = {}' 'cluster = { zones = { ["reader-1"] = "1" }, releases = { ["reader-2"] = "arc" } }' \
    cluster.zones.reader-1=1 cluster.releases.reader-2=arc
same_run 'cluster = {}' 'cluster = { configs = { ["reader-1"] = { replication_enabled = false } } }' \
    cluster.configs.reader-1.replication_enabled=false

scenario 'cluster = { writers = 2 }' 'c:sleep("1s") c:check(c:leader(), "no leader")'
run run s.lua --set cluster.seeds=writer-1,writer-2
expect 0 '' "a list"
run run s.lua --set cluster.seeds=writer-1,writer-9
expect 2 "no node 'writer-9'" "a wrong item of a list"
run run s.lua --set cluster.license.clustering=false
expect 1 '' "nodes without a license form no cluster"
printf '[cluster]\ntls = true\n' >tls.toml
run run s.lua --set tls.toml --json
grep -q '"cluster.tls":true' out.txt || fail "a boolean of a file: $(cat err.txt)"
run run s.lua --set cluster.tls=maybe
expect 2 "cluster.tls: 'maybe' is not true or false \(of --set\)" "not a boolean"
run run s.lua --set cluster.files.cuont=1
expect 2 "did you mean 'count'" "an unknown inner key"

# ---- Invalid values ----
while IFS='|' read -r fields error; do
    scenario "$fields"
    run run s.lua
    expect 2 "^s\.lua: $error.*\(line 3\)\$" "$fields"
done <<'END'
limit = 0|limit: must be more than 0
limit = "0s"|limit: must be more than 0
cluster = { writers = 0, files = { count = 1 } }|cluster.files: no writer
cluster = { capacities = { ["reader-1"] = 0 } }|cluster.capacities.reader-1: .*consensus log
storage = { capacity = 0 }|storage.capacity: .*consensus log
network = { loss = "100%" }|network.loss: .*cannot form
cluster = { writers = 2, readers = 1, voters = 2, leader = "reader-1" }|cluster.leader: reader-1 has no vote
END
scenario 'cluster = {}' 'c:cluster{ name = "b", readers = 2, voters = 1, leader = "reader-2" } c:sleep("1m")'
run run s.lua
expect 2 '^s\.lua:4: c:cluster: cluster.leader: b/reader-2 has no vote' "the leader of a further cluster"
for release in phase2 phase3 arc arc-26.09 current; do
    for voters in 1 5; do
        scenario "cluster = { readers = 2, voters = $voters, leader = 'reader-2' }" \
            'c:sleep("30s") c:check(c:leader().id == "reader-2", "another leader")'
        run run s.lua --set "release=$release" --json
        case $release/$voters in
        current/1) expect 2 'reader-2 has no vote' "$release with $voters voters" ;;
        *) if [ "$code" -gt 1 ] || grep -q 'another leader' out.txt; then fail "$release with $voters voters: $(cat err.txt)"; fi ;;
        esac
    done
done

# ---- require ----
echo 'return require "_b"' >_a.lua
echo 'return require "_a"' >_b.lua
echo 'require "_a"' >cycle.lua
for command in run sweep; do
    run "$command" cycle.lua
    expect 2 "^_b\.lua:1: require '_a': .* cycle: _a -> _b -> _a\$" "$command of a cycle"
done
echo 'error("broken")' >_c.lua
scenario 'phase = 1' 'for _ = 1, 2 do c:check(select(2, pcall(require, "_c")):find("broken"), "a failed require is taken for a cycle") end'
run run s.lua
expect 0 '' "require after a failed one"

finish
