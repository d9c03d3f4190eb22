#!/bin/sh
# Tests simulated nodes whose data folder cannot be trusted (docs/internals/behaviour.md, 15.6 and 17.3).
# usage: test_data_folder.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# simulate NAME CLUSTER [OPTION...]: runs the body of a `run` function, which is on standard input.
simulate()
{
    printf 'return { name = "%s", cluster = { %s }, run = function(c)\n%s\nend }\n' "$1" "$2" "$(cat)" >"$1.lua"
    file=$1.lua
    shift 2
    run run "$file" --seed 1 --verbose "$@"
}

passes()
{
    simulate "$@"
    [ "$code" -eq 0 ] || fail "$1: $(cat out.txt err.txt)"
}

passes copy-takes-no-file 'writers = 2, readers = 1' --at-most refused=1 <<'LUA'
local original, copy = c:node("writer-2"), c:add{ role = "writer" }
copy:kill()
copy:restore_volume(original:snapshot_volume(), { from = original })
copy:start()
local paths
c:go(function() paths = copy:flush{} end)
c:sleep("20s")
c:check(not copy:up() and #(paths or {}) == 0, "the copy has confirmed a file")
LUA
! grep -q stranded out.txt || fail "a warning without stranded files: $(cat out.txt)"

passes writer-without-peers 'writers = 1, readers = 2' <<'LUA'
for _, n in ipairs(c:nodes()) do n:kill() end
c:node("writer-1"):start()
c:check(#c:node("writer-1"):flush{} == 1, "the writer takes no file")
for _, n in ipairs(c:readers()) do n:start() end
c:settle("1m")
LUA

passes replaced-original 'writers = 2, readers = 2' --at-most lost=1 <<'LUA'
local original, copy = c:node("writer-2"), c:node("reader-1")
copy:stop()
copy:restore_volume(original:snapshot_volume(), { from = original })
c.net:isolate(original, { for_ = "20s" })
original:flush{}
copy:start()
c:wait(function() return not original:up() end, "2m", "the original ends")
LUA
grep -q 'the disk of writer-2 has the file, but no query' out.txt || fail "no loss: $(cat out.txt)"

passes copy-without-catch-up 'writers = 2, readers = 1, config = { replication_catchup_enabled = false }' <<'LUA'
local original, copy = c:node("reader-1"), c:add()
copy:kill()
copy:restore_volume(original:snapshot_volume(), { from = original })
copy:start()
c:sleep("20s")
original:restart{ down = 0 }
c:wait(function() return original:ready() end, "2s", "a node on its own volume is ready")
LUA

# The only seed knows nothing, so only the original can refuse the copy.
passes copy-asks-the-original 'writers = 1, readers = 2, voters = 1, seeds = { "reader-1" }' <<'LUA'
local original, copy, seed = c:node("writer-1"), c:node("reader-2"), c:node("reader-1")
seed:kill()
copy:kill()
copy:restore_volume(original:snapshot_volume(), { from = original })
copy:start()
c:sleep("20s")
c:check(not copy:up() and original:ready(), "the copy was not refused")
seed:start()
LUA

passes copy-is-gone-before-the-verdict 'writers = 2, readers = 2' <<'LUA'
local original, copy = c:node("writer-2"), c:node("reader-1")
copy:stop()
copy:restore_volume(original:snapshot_volume(), { from = original })
c.net:isolate(original, { for_ = "20s" })
copy:start()
c:sleep("15s")
copy:replace{ volume = "lost", grace = 0 }
c:wait(function() return not original:up() end, "2m", "the original ends")
LUA

passes foreign-beside-one-node 'writers = 1, readers = 0' <<'LUA'
local source, node = c:cluster{ name = "former", readers = 0 }:node("writer-1"), c:add{ role = "writer" }
node:kill()
node:restore_volume(source:snapshot_volume(), { from = source })
node:start()
c:wait(function() return node:ready() end, "1m", "the node goes on as its own cluster")
for _ = 1, 3 do c:add() end -- Each joins either cluster.
c:sleep("10s")
LUA
grep -q 'warning .*ready on a volume of another cluster' out.txt || fail "no warning: $(cat out.txt)"

# A restored majority loses committed entries, so the run fails. A forced cluster ends the contradiction.
simulate contradicted 'writers = 1, readers = 4' <<'LUA'
local kept = { c:node("reader-3"), c:node("reader-4") }
local restored = { c:node("writer-1"), c:node("reader-1"), c:node("reader-2") }
for _, n in ipairs(restored) do n:snapshot_volume("before") end
c:flush{ files = 3 }
c:settle("1m")
for _, n in ipairs(kept) do c.net:isolate(n, { for_ = "20s" }) end
for _, n in ipairs(restored) do n:kill() end
for _, n in ipairs(restored) do
  n:restore_volume("before")
  n:start()
end
c:sleep("40s")
print("contradicted", kept[2]:up(), kept[2]:ready())
kept[1]:restart{ force_new_cluster = true }
c:sleep("1m")
print("forced", kept[2]:ready())
LUA
grep -Eq 'contradicted.true.false' err.txt || fail "a contradicted node is ready: $(cat err.txt)"
grep -Eq 'forced.true' err.txt || fail "the node does not recover: $(cat err.txt)"
finish
