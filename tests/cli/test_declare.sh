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

# ---- draw ----
drawn='draw = function(_, rng) return { readers = rng:int(1, 9) } end,
  cluster = function() return { readers = 2, zones = function(_, drawn) return { ["reader-1"] = "z" .. drawn.readers } end } end'
for seed in 1 2 3 4; do
    scenario "$drawn" 'c:check(c:node("reader-1").zone == "z" .. c.drawn.readers) print("drawn", c.drawn.readers, "next", c.rng:int(1, 1000))'
    run run s.lua --seed $seed
    expect 0 'drawn' "sections and run see what was drawn"
    grep -o 'drawn.[0-9]' err.txt >>drawn.txt
    next=$(grep -o 'next.*' err.txt)
    scenario 'phase = 1' 'print("next", c.rng:int(1, 1000))'
    run run s.lua --seed $seed
    expect 0 "$next\$" "draw does not move c.rng"
done
[ "$(sort -u drawn.txt | wc -l)" -gt 1 ] || fail "all seeds draw the same"
scenario 'draw = function() end'
run run s.lua
expect 2 '^s\.lua: draw: expected a table, got nil \(line 3\)$' "draw without a result"
scenario 'draw = function(_, rng) return { n = rng:int(5, 9) } end, about = require("replisim.tables").releases[1]' \
    'c:sleep(1) c:check(c.drawn.n < 5, "drawn")'
run shrink s.lua --jobs 1 --out small.lua
run run small.lua
expect 1 '' "a shrunk scenario keeps draw and the tables"

# ---- Limits ----
limits=$2/tests/sim/stories/limits.lua
run run "$limits" --set only=none --json
usual=$(grep -o '"fingerprint":"[0-9a-f]*"' out.txt)
for limit in all page_size registrar_queue registrar_window merge_batch forward_queue handover_files; do
    run run "$limits" --set only=$limit --json
    expect 0 '' "$limit at its minimum"
    ! grep -qF "$usual" out.txt || fail "the limit $limit changes nothing"
done
run run "$limits" --set cluster.limits.registrar_queue=1
expect 2 'cluster.limits.registrar_queue: must be at least 2' "a limit below its minimum"
run run "$limits" --set cluster.limits.page_size=1001
expect 2 'cluster.limits.page_size: ' "a limit above its default"

# ---- replisim.tables ----
scenario 'cluster = { readers = 1 }' 'local tables, n = require "replisim.tables", c:node("reader-1")
    for _, key in ipairs(tables.config) do
      c:check(#key.edges > 1 or key.type == "string", key.name .. " has no edges")
      for _, value in ipairs(key.settable and { key.default, table.unpack(key.edges) } or {}) do
        local _, why = pcall(c.cluster, c, { name = "x", config = { [key.name] = value }, tls = 7 })
        c:check(why:find("cluster.tls"), why)
      end
      print(key.name, key.default, table.concat(key.releases, ","))
    end
    for _, call in ipairs(tables.calls) do
      if call.method == "disk" then print(call.options[1].key, call.options[1].type) end
    end
    c:check(n and #tables.faults > 40 and #tables.nemesis > 20)'
run run s.lua
expect 0 'scrub_interval.86400.current$' "each key accepts its edge values"
expect 0 'full.boolean$' "options of calls"
"$program" list config | while read -r key _; do grep -q "$key" err.txt || echo "$key"; done >missing.txt
[ ! -s missing.txt ] || fail "keys that the tables lack: $(cat missing.txt)"

finish
