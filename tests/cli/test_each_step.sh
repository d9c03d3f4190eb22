#!/bin/sh
# sweep --each-step: the closing statement claims only what the runs have shown.
# usage: test_each_step.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# scenario NAME KEYS BODY: writes NAME.lua, in which a writer and a reader run BODY.
scenario()
{
    cat >"$1.lua" <<LUA
return { name = "$1", cluster = { writers = 1, readers = 1 }, closing = "short", $2
  run = function(c)
    $3
  end }
LUA
}

# says PATTERN NAME: standard output has such a line, and the claim appears only if it is the pattern.
says()
{
    grep -Eq -- "$1" out.txt || fail "$2: no line with $1: $(cat out.txt)"
    case $1 in
    *'No single fault'*) ;;
    *) ! grep -q 'No single fault' out.txt || fail "$2: the claim is made" ;;
    esac
}

sweep()
{
    run sweep "$@" --each-step --fault-for 2s --jobs 1
}

# Every step gets every fault, and each fault changes the run. Partitions in one instant are alike.
scenario tiny '' 'c:flush{ bytes = "1KiB" } c:settle()'
sweep tiny.lua --json --db all.db --junit all.xml
expect 0 '^[0-9]+ steps, each with a crash, .* of 2s: [0-9]+ runs, about ' "a tiny scenario"
steps=$(sed 's/ .*//' err.txt)
runs=$((5 * steps + 1))
says "\"each_step\":\{\"is_proven\":true,\"steps\":$steps,\"runs\":$runs," "JSON"
distinct=$(grep -v =partition: out.txt | grep -o '"fingerprint":"[0-9a-f]*"' | sort -u | wc -l)
[ "$distinct" -eq $((runs - steps)) ] || fail "only $distinct runs differ"
[ "$(grep -c '<testcase' all.xml)" -eq 1 ] || fail "JUnit: $(cat all.xml)"

# The printed command reproduces a run. Listing the steps does not change the run without a fault.
for line in "$(head -n 1 out.txt)" "$(grep -m 1 'fault_at=pause:reader-1:download-verified:1:2s' out.txt)"; do
    # shellcheck disable=SC2046
    run $(echo "$line" | sed 's/.*"repeat":"replisim \([^"]*\)".*/\1/') --json
    says "$(echo "$line" | grep -o '"fingerprint":"[0-9a-f]*"')" "repeat"
done

# A part of the runs proves nothing. Shards add up, and --resume runs only what is missing.
sweep tiny.lua --shard 1/2 --db one.db
says "^  $((runs - runs / 2)) runs did not run in this shard" "a shard"
sweep tiny.lua --budget 0 --db none.db
expect 3 '' "no time"
says "^  $runs runs did not run" "no time"
sweep tiny.lua --shard 0/2 --db two.db
run merge both.db one.db two.db
expect 0 '' "merge"
sweep tiny.lua --db both.db --force
says "^No single fault at any of $steps steps violates a property\.$" "merged shards"
grep -q "$runs runs were already in the database" out.txt || fail "merged shards ran again"
sqlite3 all.db "UPDATE run SET path = id WHERE path LIKE '%=stop:%'" 2>/dev/null && {
    sweep tiny.lua --db all.db --resume --budget 0
    says '^INCOMPLETE' "missing runs"
    sweep tiny.lua --db all.db --resume --json
    says "\"is_proven\":true.*\"ran\":$steps," "--resume"
}

# After a crash, Arc reports ready before it has replayed its log.
sweep tiny.lua --set release=arc --fail-fast --verbose
expect 1 '' "a violation"
says '^  1 run violated a property' "a violation"
says '^  reason .*seed 1, fault_at=' "the reason names the fault"
says 'shrink: replisim shrink tiny.lua --seed 1 --set release=arc --set fault_at=crash:writer-1:file-registered:1:2s' "a violation"
run shrink tiny.lua --set release=arc --set fault_at=crash:writer-1:file-registered:1:2s --jobs 1 --out small.lua
grep -q 'c:fault_at("file-registered"' small.lua || fail "shrink: $(cat err.txt small.lua)"
scenario accepting 'expect = { properties = "report" },' 'c:flush{ bytes = "1KiB" } c:sleep(1)'
sweep accepting.lua --set release=arc
says 'runs? passed with violations that the scenario accepts' "accepted violations"

# An error of the scenario is neither a violation nor a pass, and it does not hide a violation.
scenario fragile '' 'c:flush{ bytes = "1KiB" } c:sleep(1) assert(c:node("writer-1"):up())'
sweep fragile.lua --fail-fast
expect 2 '' "an error"
says '^  1 run ended with an error in the scenario' "an error"
run run fragile.lua --set release=arc --set fault_at=crash:writer-1:file-registered:1:2s
expect 1 '' "an error and a violation"
says 'warning .*fragile.lua:3: assertion failed' "an error and a violation"

# The scenario's own checks stay in force, and their failures can be explained.
scenario strict '' 'c:flush{ bytes = "1KiB" } c:sleep(1) c:check(c:node("writer-1"):up())'
sweep strict.lua --fail-fast
expect 1 '' "a check"
says "^  1 run failed only the scenario's own checks" "a check"
run explain strict.lua --set fault_at=crash:writer-1:file-stored:1:2s --jobs 1
says '^  c:fault_at\("file-stored"' "explain"

scenario failing '' 'c:flush{} c:check(false)'
sweep failing.lua
expect 1 '' "a failure without a fault"
says '^No fault was tried' "a failure without a fault"

# The final checks wait until the fault has healed, and a fault that never strikes is reported.
run run tiny.lua --set fault_at=partition:reader-1:download-published:1:50s --verbose
says '^  ran +50(\.[0-9]+)? s of virtual time' "a fault that outlasts the scenario"
scenario names '' 'c:fault_at("file-stored", { node = "writer-1", kind = "kill", for_ = 1 }) c:flush{}
    c:nemesis{ faults = { "crash" }, every = 1, until_ = 3 } c:sleep(10) c:flush{} c:settle()'
run run names.lua
expect 0 '' "kill and crash name the same fault"
scenario unused '' 'c:fault_at("stop-begin", { node = "reader-1", kind = "crash" })'
run run unused.lua
expect 3 '' "an unused fault"
says "reason +unused.lua:[0-9]+: c:fault_at had no effect: reader-1 .* 'stop-begin'" "an unused fault"
scenario misspelt '' 'c:fault_at("ready", { node = "reader1", kind = "crash" })'
run run misspelt.lua
expect 2 "misspelt.lua:[0-9]*: c:fault_at: the run had no node 'reader1'" "a misspelt node"
scenario pod '' 'c:statefulset{ name = "db", role = "writer" }
    c:fault_at("file-stored", { node = "db-0", kind = "pause", for_ = "50s" }) c:go(function() c:flush{} end) c:sleep(1)'
run run pod.lua --verbose
says '^  ran +5[0-9](\.[0-9]+)? s of virtual time' "the name of a pod"
scenario bare '' 'c:nemesis{ faults = { "drain", "snapshot" } } c:sleep(1)'
run run bare.lua
says "warning +c:nemesis left out the action 'drain', which needs a Kubernetes controller" "an action that does not fit"
run describe leader-elected
says '^leader-elected \(protocol event\)' "describe"

# Bad input.
run run tiny.lua --set fault_at=crash:reader-1:stop-begin:1:2s
expect 2 'the fault was not injected' "a step that never comes"
run run tiny.lua --set fault_at=crash:reader-1
expect 2 'expected KIND:NODE:EVENT:COUNT:DURATION' "half a fault"
scenario idle '' 'c:sleep(1)'
sweep idle.lua
expect 2 'no node takes a step' "no steps"
scenario large '' 'c:flush{ files = 100000, bytes = 1 } c:settle()'
sweep large.lua
expect 2 'large.lua: has more than 5000 steps' "too many steps"
sweep tiny.lua --seeds 1..2
expect 2 'takes one scenario and one seed' "two seeds"
sweep tiny.lua --set fault_at=crash:reader-1:ready:1:2s
expect 2 'sets fault_at itself' "a second fault"
run sweep tiny.lua --fault-for 2s
expect 2 'needs --each-step' "--fault-for alone"
finish
