#!/bin/sh
# A run counts the effects of each fault and attack, and warns of those that had none.
# usage: test_effects.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# scenario BODY [KEYS]: writes s.lua, whose line 4 is BODY. The reader has the file `path` by then.
scenario()
{
    printf '%s\n' "return { name = 's', closing = 'short', params = { p = 1 }, ${2:-}" \
        '  cluster = { writers = 1, readers = 1 }, run = function(c)' \
        '  local w, r, path = c:node("writer-1"), c:node("reader-1"), c:flush()[1] c:settle()' \
        "  $1" 'end }' >s.lua
}

has()
{
    grep -Eq -- "$1" out.txt || fail "$2: no $1 in: $(grep -Eo '"(effects|warnings)":.{0,500}' out.txt | tail -n 2) $(cat err.txt)"
}

is_quiet()
{
    ! grep -q 'no effect' out.txt || fail "$1: $(grep -Eo '.{0,40}no effect.{0,60}' out.txt)"
}

# pair CALL KIND FAULT USE [IDLE]: the fault has an effect if USE follows it, and none if IDLE precedes it instead.
pair()
{
    record="\"call\":\"$1\",\"kind\":\"$2\",\"nodes\":[^]]*],\"file\":\"s.lua\",\"line\":4,\"count\""
    scenario "$3 $4"
    run run s.lua --json
    has "$record:[1-9]" "$3 $4"
    is_quiet "$3 $4"
    scenario "${5:-} $3"
    run run s.lua --json
    has "$record:0" "$3"
    has "\"warnings\":\[\"s.lua:4: $1 had no effect: [^\"]{10,66}\"" "$3"
}

copy='c:flush() c:sleep(5)'
pair n:hostile corrupt-body 'w:hostile{ kind = "corrupt-body" }' "$copy"
pair net:partition partition 'c.net:partition(w, r)' "$copy"
pair net:isolate isolate 'c.net:isolate(r)' "$copy"
pair net:link link 'c.net:link(w, r, { latency = "50ms" })' "$copy"
pair net:link link 'c.net:link(w, r, { reset = 1 })' "$copy"
pair net:late late 'c.net:late(w, r, "1s")' "$copy"
pair net:segment segment 'c.net:segment(w, r, { sizes = 1000 })' "$copy"
pair net:refuse refuse 'c.net:refuse(w)' "$copy"
pair net:blackhole blackhole 'c.net:blackhole(w)' "$copy"
pair net:reuse_handles reuse_handles 'c.net:reuse_handles(true)' "$copy"
pair net:firewall firewall 'c.net:firewall(w, r, { idle = "10ms" })' "$copy"
pair n:disk disk.write_error 'r:disk{ write_error = 1 }' "$copy"
pair n:disk disk.slow 'r:disk{ slow = "10ms" }' "$copy"
pair n:disk disk.full 'r:disk{ full = true }' "$copy"
pair n:disk disk.lie_about_sync 'r:disk{ lie_about_sync = true }' "$copy r:kill()"
pair n:memory memory 'r:memory{ fail = 1 }' "$copy"
pair n:kill kill 'r:kill()' '' 'r:stop()'
pair n:stop stop 'r:stop()' '' 'r:kill()'
pair n:pause pause 'r:pause(1)' '' 'r:kill()'
pair n:kill_at trigger 'r:kill() r:kill_at{ event = 5 } r:start()' "$copy"
pair n:corrupt_snapshot corrupt_snapshot 'if not is_idle then c:snapshot(r) end r:corrupt_snapshot{ kind = "bad_path" }' \
    '' 'local is_idle = true'
pair m:power_off machine 'c:statefulset{ name = "r", nodes = { r }, machines = { "a", "b" } }'\
' c:machine(is_idle and "b" or "a"):power_off()' '' 'local is_idle = true'
# Rebooting or removing a Node that has had a pod has an effect, however the pod left it.
for leave in 'm:drain{}' 'm:cordon() r:delete_pod()' 'm:cordon() r:delete_pod{ force = true }' 'r:evict()' 'set:scale(0)'; do
    for call in power_off destroy; do
        pair "m:$call" machine "local set = c:statefulset{ name = 'r', nodes = { r }, machines = { 'a', 'b', 'c' } }\
 local m = c:machine(r) $leave c:sleep(40) c:machine(is_idle and 'c' or m.name):$call()" '' 'local is_idle = true'
    done
done
pair c:fault_at trigger 'c:fault_at("download-verified", { node = "reader-1", kind = "pause", for_ = 1 })' "$copy"
pair c:at trigger 'c:at(c:now() + 2, function() r:pause(1) end)' "$copy"
pair c:every trigger 'c:every(2, function() end) c:sleep(1)' "$copy"
pair c:go trigger 'c:go(function() c:sleep(2) r:pause(1) end) c:sleep(1)' "$copy"
attacker='local a = c:attacker{ on_path = "all" }'
pair a:drop drop "$attacker a:drop{ type = 'FetchFile' }" "$copy"
pair a:tamper tamper "$attacker a:tamper{ type = 'FetchFile', fields = { byte_offset = 1 } }" "$copy"
pair a:capture capture "$attacker c:go(function() a:capture{ type = 'FetchFile' } end) c:sleep(1)" "$copy"
pair a:send send "$attacker a:send(r, 'bytes')" '' 'r:kill()'
pair a:flood flood "$attacker a:flood(r, { rate = 5 }) c:sleep(1)" '' 'r:kill()'
pair a:replay replay "$attacker c:go(function() c:flush() end) local seen = a:capture{ type = 'FetchFile' } \
if is_down then w:kill() end a:replay(seen, { after = 1 })" '' 'local is_down = true'

# ---- Which line gets the count ----
scenario 'w:hostile{ kind = "corrupt-body", for_ = 1 } c:sleep(2)
  w:hostile{ kind = "corrupt-body" } c:flush() c:sleep(1)'
run run s.lua --json
has '"warnings":\["s.lua:4: n:hostile[^"]*"\]' "a later fault does not count for an earlier line"
scenario 'for _, n in ipairs{ w, r } do n:hostile{ kind = "corrupt-body" } end c:flush() c:sleep(1)'
run run s.lua --json
has '"effects":\[\{[^}]*"nodes":\["writer-1","reader-1"\][^}]*\}\]' "the calls of one line share a record"
is_quiet "a loop"
scenario 'r:replace{ identity = "new", volume = "keep" }:disk{ slow = "1ms" } c:sleep(60)'
run run s.lua --json
is_quiet "a fault that was set before the volume arrived"
scenario 'c:warn("other") w:hostile{ kind = "corrupt-body" }'
run_without_plots run s.lua --json --out page
has '"warnings":\["s.lua:4: n:hostile[^"]*","other"\]' "the order of warnings"
sed -n '/Effects of faults/,/<\/section>/p' page/index.html | grep -q 's.lua:4' || fail "the page has no effects"

# ---- Faults that no line asked for, and faults that need no effect ----
scenario 'c:nemesis{ faults = { "crash", "drop" }, swarm = false, every = 2, heal = 1 } c:sleep(20)'
run run s.lua --json
has '"call":null,"kind":"kill","nodes":\[\],"file":null,"line":null,"count":[1-9]' "the nemesis"
is_quiet "the nemesis"
for excuse in '{ "n:hostile" }' '{ "corrupt-body" }' true; do
    scenario 'w:hostile{ kind = "corrupt-body" }' "expect = { may_have_no_effect = $excuse },"
    run run s.lua --json
    has '"count":0' "$excuse"
    is_quiet "$excuse"
done
scenario 'w:hostile{ kind = "corrupt-body" }' 'expect = { may_have_no_effect = { "n:disk" } },'
run run s.lua --json
has 'n:hostile had no effect' "the excuse of another call"
scenario '' 'expect = { may_have_no_effect = { "hostil" } },'
run run s.lua
expect 2 "'hostil' is neither a call nor a kind" "a misspelt excuse"

# ---- Sweeps ----
scenario 'w:hostile{ kind = "corrupt-body" } if c.seed > 1 and c.params.p == 1 then c:flush() c:sleep(1) end'
run sweep s.lua --seeds 1..3 -j 1 --json
tail -n 1 out.txt >last.txt && mv last.txt out.txt
is_quiet "an effect in most seeds"
run sweep s.lua --seeds 1..3 -j 1 --vary p=1,5 --json
has '"warnings":\[\{"text":"s.lua:4: n:hostile had no effect[^}]*"runs":3,"scenario":"s [^"]*p=5"\}\]' "one combination"
run sweep s.lua --seeds 1..2 -j 1 --shard 0/2 --db one.db
has 's.lua:4: n:hostile had no effect' "the shard without an effect"
run sweep s.lua --seeds 1..2 -j 1 --shard 1/2 --db two.db
run merge both.db one.db two.db
expect 0 '' "merge"
is_quiet "merged shards"

# ---- Rollouts and drains ----
# ends CODE BODY
ends()
{
    scenario "local set = c:statefulset{ name = 'r', role = 'reader', machines = { 'a', 'b' }, volumeClaimTemplates = {} } $2"
    run run s.lua
    expect "$1" '' "$2: $(head -n 2 out.txt)"
}
ends 3 'set:rollout{ updateStrategy = { type = "OnDelete" } }'
has 'replisim describe may_have_no_effect' "a rollout without an effect"
ends 3 'c:rotate{ nodes = c:nodes{ role = "compactor" } }'
ends 0 'set:patch{ config = { replication_pull_workers = 8 } } set:rollout{}'
ends 0 'c:machine(r):drain{ timeout = "2m" } set:wait()'
ends 3 'set:patch{ podDisruptionBudget = { maxUnavailable = 0 } } c:machine(r):drain{ timeout = "20s" }'
has 'm:drain had no effect: no pod was evicted' "a drain that a budget blocks"
drained='local m = c:machine(r) m:drain{}
'
ends 0 "$drained m:power_off{ for_ = 30 } c:sleep(40) m:uncordon() set:wait()"
ends 0 "$drained m:power_off()
m:destroy() set:wait()"
ends 3 "$drained m:disconnect{ for_ = 30 } set:wait()"
ends 3 "$drained m:destroy()
m:destroy() set:wait()"

# A rollout that starts a pod on a disconnected Node is not the call that isolates it.
scenario 'local set = c:deployment{ name = "r", role = "reader", machines = { "a" } }
  c:machine("a"):disconnect{ peers = false, for_ = "10s" } set:rollout{}'
run run s.lua
expect 0 '' "a rollout on a disconnected Node"

finish
