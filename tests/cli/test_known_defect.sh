#!/bin/sh
# A summary names a known defect of Arc only if a rerun without it removes the harm, and further seeds confirm that.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# summarize ARGUMENT...: runs a command that must fail, and joins the wrapped lines of its output in said.txt.
summarize()
{
    title="$*"
    run "$@"
    expect 1 '' "$title"
    tr -s ' \n' '  ' <out.txt >said.txt
}

cat >own_file.lua <<'END'
return { name = "own-file", shortcuts = true, cluster = { writers = 3, readers = 1 }, params = { fails = false },
  run = function(c)
    c:node("writer-2"):flush{ files = 2 }
    c:settle()
    if c.params.fails then return c:check(false, "this check fails on any release") end
    c:node("writer-2"):replace{ identity = "stable", volume = "lost" }
    c:sleep("1m")
  end }
END

# The most common defects are tried first, and are innocent here.
summarize run own_file.lua --release arc
has said.txt 'reason The guarantee' 'broken readable' 'defect own-files-not-pulled (fixed in'
lacks said.txt registration-not-retried
summarize sweep own_file.lua --seeds 1 --vary release=current,arc
has said.txt 'defect own-files-not-pulled (fixed in'

# No defect is blamed for what stays without all of them, or for a failure of `current`.
summarize run own_file.lua --release arc --set fails=true
has said.txt 'defect (no named defect explains this failure)'
summarize run own_file.lua --release current --set fails=true
lacks said.txt ' defect '

# Removing unregistered-after-restart also adds deletion records. It is not blamed for harm that these alone end.
summarize run compaction-deletion-slept-through --release arc-26.09 --set shortcuts=true
has said.txt 'broken nothing-else' 'defect missed-deletion-stays'
lacks said.txt unregistered-after-restart compaction-not-atomic
# Arc 27.01 would lose its record of a file that arrives just before a crash. The removal of the defect does not.
cat >crash.lua <<'END'
return { name = "crash", shortcuts = true, cluster = { writers = 1, readers = 1 }, closing = "short",
  run = function(c)
    local paths, reader = c:flush{ files = 2 }, c:node("reader-1")
    c:settle()
    reader:kill{ host = false }
    c:delete(paths[1])
    c:sleep("30s")
    c:truncate_log()
    reader:start()
    c:sleep("1m")
  end }
END
summarize run crash.lua --release 26.09.4
has said.txt 'broken nothing-else' 'defect missed-deletion-stays'
# The card of the defect says that 27.01 can keep this file. The reason tells the scenario's limit from a failed wait.
sed 's/"1m"/"1h"/' crash.lua >overtime.lua
summarize run overtime.lua --release 27.01.1
has said.txt 'broken nothing-else' 'Also, the scenario did not finish within its'
lacks said.txt 'failed wait'
summarize run reference-killed-before-it-registered --release arc-26.09 --set shortcuts=true
has said.txt 'defect unregistered-after-restart (no fix is released)'

cat >hostile.lua <<'END'
return { name = "hostile", shortcuts = true, cluster = { writers = 3, readers = 2 }, run = function(c)
  c:flush{ files = 5 }
  c:settle()
  c:node("writer-1"):hostile{ kind = "corrupt-body" }
  c:node("reader-2"):replace{ identity = "stable", volume = "lost" }
  c:sleep("30s")
end }
END

# This release survives the hostile peer, and fails only through known violations. `accept` tolerates them.
summarize run hostile.lua --release arc-26.09
has said.txt 'reason The property mac-binds-all' '0 lost, 0 never visible'
lacks said.txt --without broken
sed 's/run = /expect = { accept = { "arc-26.09" } }, &/' hostile.lua >accepted.lua
run run accepted.lua --release arc-26.09
expect 0 '' "expect.accept"
has out.txt 'accepts the known defects'

# This one does not survive it, so the harm comes before the known violations.
summarize run hostile.lua --release arc
has said.txt 'reason The guarantee' 'broken readable'
lacks said.txt mac-binds-all

# A removal that only keeps the reader unready does not help it to its files. The named one does.
summarize run model-hostile-peer --release arc
has said.txt 'defect corrupt-peer-asked-again (fixed in 26.09.3)'
run run model-hostile-peer --release arc --set cluster.without=corrupt-peer-asked-again --json
jq -e '.lag_seconds.missing + .lag_seconds.after_story == 0' out.txt >/dev/null || fail "the harm remains without the named defect"

# Any kind of reason can have a named defect.
summarize run model-replay --release arc-27.01
has said.txt 'defect replay-accepted (no fix is released)'
summarize run reference-body-without-deadline --release 26.09.1
has said.txt 'defect fetch-without-timeout'

# A new reader becomes ready without its files in some seeds. No writer restarts, but most removals change the timing.
cat >race.lua <<'END'
return { name = "race", cluster = { writers = 3, readers = 2 }, closing = "short", run = function(c)
  c:flush{ files = 50, bytes = "8MiB" }
  c:settle()
  local new = c:add{ role = "reader" }
  c:wait(function() return new:ready() end, "5m", "the new reader is ready")
  c:sleep("1m")
end }
END
failure_count=0
for seed in 1 2 3 4 5 6; do
    run run race.lua --release arc --seed "$seed" --json
    [ "$code" = 1 ] || continue
    failure_count=$((failure_count + 1))
    jq -e '.outcome.defects == ["catch-up-without-leader"]' out.txt >/dev/null ||
        fail "seed $seed of a reader's race: $(jq -c .outcome.defects out.txt)"
done
case $failure_count in 0 | 6) fail "$failure_count of 6 seeds fail, so race.lua has no race" ;; esac

# A run as long as a rollout gets enough reruns to confirm a defect that spares some seeds.
cat >last_write.lua <<'END'
return { name = "last-write", closing = "short",
  cluster = { writers = 3, readers = 2, files = { count = 100 }, config = { ["ingest.max_buffer_age_ms"] = "100" } },
  expect = { judge = "clients", at_most = { incomplete = "10s" } },
  run = function(c)
    local clients = c:clients{ rate = "15/s", arrivals = "poisson" }
    for _, id in ipairs{ "writer-3", "writer-2" } do
      c:sleep("15s..20s")
      c:node(id):stop{ grace = "60s" }
      c:sleep("5s")
      c:node(id):start{}
    end
    clients:stop() -- The budget counts events, and those of an idle cluster are the cheapest.
    c:sleep("14m")
  end }
END
if ! is_sanitized; then
    summarize run last_write.lua --release 26.09.4 --seed 9
    has said.txt 'defect last-flush-stays-behind'
fi

# Without last-flush-stays-behind nothing is lost, but another file then stays unregistered, which also violates `kept`.
cat >two_ways.lua <<'END'
return { name = "two-ways", shortcuts = true, cluster = { writers = 3, readers = 1 }, closing = "short",
  run = function(c)
    c:clients{ rate = "2/s" }
    c:sleep("7s")
    c:node("writer-1"):replace{ identity = "stable", volume = "lost" }
    c:sleep("30s")
  end }
END
summarize run two_ways.lua --release 26.09.4 --config ingest.max_buffer_age_ms=5000
has said.txt 'was lost' 'defect last-flush-stays-behind (' 'explains the reason, but not all'
lacks said.txt registration-not-retried

# This check depends only on the exact time, so any removal that changes the timing can end its failure.
cat >coin.lua <<'END'
return { name = "coin", shortcuts = true, cluster = { writers = 3, readers = 2 }, closing = "short", run = function(c)
  c:flush{ files = 5 }
  c:settle()
  c:node("writer-2"):stop{}
  c:node("writer-2"):start{}
  c:wait(function() return c:node("writer-2"):ready() end, "5m", "the writer is ready")
  c:check(math.floor(c:now() * 1e9) // 7 % 3 ~= 0, "the coin shows tails")
end }
END
unconfirmed_count=0
for seed in 1 2 3 4 5 6 7 8 9; do
    run run coin.lua --release arc-26.09 --seed "$seed" --json
    jq -e '.outcome.defects == null' out.txt >/dev/null || fail "seed $seed blames $(jq -c .outcome.defects out.txt) for a coin"
    unconfirmed_count=$((unconfirmed_count + $(jq 'if .outcome.is_unfinished then 1 else 0 end' out.txt)))
done
[ "$unconfirmed_count" -gt 0 ] || fail "no seed of coin.lua had a suspect"

# A replay at another pod has the same defect as one at the addressee.
for scenario in security-replay-other-node security-forward-at-new-leader; do
    summarize run "$scenario" --release arc-26.09 --set shortcuts=true
    has said.txt 'defect replay-accepted'
done

# A restart does not change the defect of a replay, even if the pod loses all that it has stored.
for restart in 'writer:kill{ host = false } writer:start()' 'writer:restart()' \
    'writer:replace{ identity = "stable", volume = "lost" }'; do
    cat >restart.lua <<END
return { name = "restart", shortcuts = true, cluster = { writers = 3, readers = 1 }, closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-2"), c:node("reader-1")
    local attacker = c:attacker{ on_path = { writer, reader } }
    c:go(function() writer:flush{} end)
    local request = attacker:capture{ type = "FetchFile", from = reader, to = writer }
    c:settle("1m")
    $restart
    c:sleep("30s")
    c:check(attacker:replay(request).code == "auth", "the replay was served")
  end }
END
    summarize run restart.lua --release 26.09.4
    has said.txt 'defect replay-accepted'
done

# A defect is named if it ends the reason, but not if it ends only a later failure of the same check or changes its text.
cat >replays.lua <<'END'
return { name = "replays", shortcuts = true, cluster = { writers = 1, readers = 1 }, closing = "short",
  params = { order = "replay-first" },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local attacker = c:attacker{ on_path = { writer, reader } }
    c:go(function() writer:flush{} end)
    local request = attacker:capture{ type = "FetchFile", from = reader, to = writer }
    c:settle("1m")
    local is_served = attacker:replay(request, { after = "1s" }).code ~= "auth"
    local function fail(message) c:check(false, message) end
    if c.params.order == "other-first" then fail("any release fails") end
    if is_served or c.params.order == "reworded" then fail(is_served and "served" or "refused") end
    fail("any release fails")
  end }
END
summarize run replays.lua --release 26.09.4
has said.txt 'defect replay-accepted' 'explains the reason, but not all'
summarize sweep replays.lua --release 26.09.4 --seeds 1
has said.txt 'defect replay-accepted'
for order in other-first reworded; do
    summarize run replays.lua --release 26.09.4 --set order=$order
    has said.txt 'no named defect explains'
done

# A lost deletion of rows has its own defect. Neither retries nor atomic merges bring a reader the rewritten file.
for release in 26.06.3 26.09.4; do
    summarize run reference-update-not-forwarded --release $release
    has said.txt 'defect rewrite-not-forwarded ('
    lacks said.txt registration-not-retried compaction-not-atomic
done
cat >rewrite.lua <<'END'
return { name = "rewrite", shortcuts = true, closing = "short", params = { leader = "writer-1" },
  cluster = function(p) return { writers = 2, readers = 1, leader = p.leader, files = { count = 3 } } end,
  expect = { judge = "clients", at_most = { wrong_rows = "0s" } },
  run = function(c)
    assert(c:node("writer-1"):rewrite(c:manifest()[1].path))
    c:sleep("1m")
  end }
END
summarize run rewrite.lua --release 26.09.4
has said.txt 'wrong_rows is' 'no named defect explains'
sed -i 's/path))/path, { bytes = 100 }))/' rewrite.lua
summarize run rewrite.lua --release 26.09.4 --set leader=writer-2
has said.txt '1 write was lost' 'defect rewrite-not-forwarded'
lacks said.txt registration-not-retried
# The rows of a lost deletion are wrong rows, and stay so.
summarize run rewrite.lua --release 26.09.4 --set leader=writer-2 --at-most lost=1 --verbose
has said.txt 'wrong_rows is at least' 'is returned with rows that were deleted'

# Harmful settings are named with the key that ends the harm.
summarize run reference-query-gate-off --release arc-26.09
has said.txt 'defect query-gate-off' query_gate_on_catchup
summarize run reference-wal-off --release arc-27.01
has said.txt 'defect wal-off' wal.enabled
summarize run reference-reader-wal-doubles-rows --release arc-26.09
has said.txt 'defect reader-wal-doubles-rows' wal.enabled
# In this version the log alone would save nothing.
summarize run reference-wal-off --release 26.06.3
has said.txt 'defect wal-deleted-at-start, wal-off'
# The query gate would also hide this harm, but is not its cause.
summarize run reference-dead-origin-first --release arc-26.09 --set shortcuts=true
has said.txt 'defect dead-writer-asked-first'
lacks said.txt query-gate-off
finish
