#!/bin/sh
# The summary and the result name the nodes that cannot talk to the others, and why, whichever nodes they are.
set -eu
. "$2/tests/cli/lib.sh"

says() { # PATTERN WHAT
    grep -Eq "^  cut off      $1\$" out.txt || fail "the summary does not name $2: $(cat out.txt)"
}

count=': [1-9][0-9]* requests? (was|were) refused'

run run --verbose "$sources/scenarios/mixed/cut_off.lua"
expect 0 '' "the cluster that is cut in two"
says "reader-2 ran phase3, which signs requests differently from arc on writer-1$count" "the releases"

run run "$sources/scenarios/mixed/cut_off.lua" --json
grep -Eq '"cut_off":\[\{"nodes":\["reader-2","writer-1"\],"releases":\["phase3","arc"\],"refused":[1-9]' out.txt ||
    fail "the result does not tell who is cut off: $(grep -o '"cut_off".*' out.txt)"
grep -Eq '"cause":"release","odd":\["reader-2"\]' out.txt || fail "the result does not tell why: $(cat out.txt)"

run run --verbose "$sources/scenarios/rotation/to_arc_26_09_rolling.lua"
expect 0 '' "a rolling upgrade that gets stuck"
says "reader-1 ran arc-26.09, which signs requests differently from arc on .*$count" "the releases of the upgrade"

# Nobody is cut off where all sign alike, whatever else they do not have in common.
run run "$sources/scenarios/mixed/upgrade.lua" --json
expect 0 '' "an upgrade"
grep -q '"cut_off":\[\]' out.txt || fail "arc and current are told to be cut off: $(cat out.txt)"

# One node differs in its configuration: the first or the last of them, for good.
cat >differs.lua <<'LUA'
return { name = "differs", about = "x", params = { who = "writer-1", key = "shared_secret" },
  cluster = { writers = 1, readers = 2 }, closing = "short",
  run = function(c) c:node(c.params.who):restart{ config = { [c.params.key] = "other" } } end }
LUA
for key in shared_secret cluster_name; do
    run run --verbose differs.lua --set "key=$key"
    expect 0 '' "writer-1 with another $key"
    says "writer-1 had a different $key from reader-1 and reader-2$count" "writer-1 and its $key"
    run run --verbose differs.lua --set "key=$key" --set who=reader-2
    expect 0 '' "reader-2 with another $key"
    says "reader-2 had a different $key from writer-1 and reader-1$count" "reader-2 and its $key"
done

# What a writer that is cut off takes in cannot be registered, and that is no defect of it.
sed 's/end }$/c:sleep("20s") c:node(c.params.who):flush{} c:sleep("20s") end }/;s/"differs"/"flushes"/' differs.lua >flushes.lua
for who in writer-1 writer-2; do
    sed -i 's/writers = 1/writers = 2/' flushes.lua
    run run --verbose flushes.lua --set "who=$who" --at-most lost=1 --at-most never_visible=1
    expect 0 '' "$who flushes while it is cut off"
    says "$who had a different shared_secret from .*$count" "$who, which flushed"
done

# Two halves with two secrets: neither can elect a leader, and no half is to blame.
cat >halves.lua <<'LUA'
return { name = "halves", about = "x", cluster = { writers = 2, readers = 2 }, closing = "short",
  run = function(c)
    for _, reader in ipairs(c:readers()) do reader:kill{} end
    for _, reader in ipairs(c:readers()) do reader:start{ config = { shared_secret = "other" } } end
    c:sleep("20s")
  end }
LUA
run run --verbose halves.lua
expect 0 '' "two halves"
says "reader-1 had a different shared_secret from writer-1 and writer-2$count" "reader-1"
says "reader-2 had a different shared_secret from writer-1 and writer-2$count" "reader-2"
grep -q 'needs 3 of 4 voters, but has 2; 2 voters had a different shared_secret' out.txt ||
    fail "the summary does not say why nobody leads: $(cat out.txt)"

# Clocks: ahead, behind, both a little, drifting, set by a jump. Within the tolerance nothing is said.
cat >clocks.lua <<'LUA'
return { name = "clocks", about = "x", params = { one = "0s", two = "0s", jump = "0s", drift = 0, wait = "1m" },
  cluster = { writers = 1, readers = 2 }, closing = "short", limit = "3h",
  run = function(c)
    c:node("reader-1"):clock{ skew = c.params.one, jump = c.params.jump, drift_ppm = c.params.drift }
    c:node("reader-2"):clock{ skew = c.params.two }
    c:sleep(c.params.wait)
  end }
LUA
limit='and current accepts a difference of 5 min'
run run --verbose clocks.lua --set one=6m
says "the clock of reader-1 was 6 min ahead, $limit$count" "a clock that is ahead"
run run --verbose clocks.lua --set one=-6m
says "the clock of reader-1 was 6 min behind, $limit$count" "a clock that is behind"
run run --verbose clocks.lua --set jump=3h
says "the clock of reader-1 was 3 h ahead, $limit$count" "a clock that jumped"
run run --verbose clocks.lua --set one=3m --set two=-4m
says "the clock of reader-2 was 4 min behind and that of reader-1 3 min ahead, $limit$count" "two clocks"
run run --verbose clocks.lua --set drift=100000 --set wait=1h
says "the clock of reader-1 was 5[.0-9]* min ahead, $limit$count|the clock of reader-1 was 6[.0-9]* min ahead, $limit$count" \
    "a clock that drifts"
run run clocks.lua --set one=4m --json
grep -q '"cut_off":\[\]' out.txt || fail "a clock within the tolerance is named: $(cat out.txt)"
run run clocks.lua --set one=6m --json
grep -Eq '"cause":"clock","odd":\["reader-1"\],"clock_off_s":\[[-.0-9]*,[-.0-9]*\],"tolerance_s":300' out.txt ||
    fail "the result does not tell of the clock: $(cat out.txt)"

# A wait that times out names the cause too.
cat >waits.lua <<'LUA'
return { name = "waits", about = "x", cluster = { writers = 1, readers = 2 }, closing = "short",
  run = function(c) c:node("reader-2"):clock{ skew = "6m" } c:flush() c:settle("10s") end }
LUA
run run --verbose waits.lua
expect 1 '' "a file that cannot come"
grep -q 'settle timed out: reader-2: .*; the clock of reader-2 was 6 min ahead' out.txt ||
    fail "the violation does not name the clock: $(cat out.txt)"

# Nodes that are removed from the cluster's list, and such whose configuration lets them take part in none.
cat >left.lua <<'LUA'
return { name = "left", about = "x", cluster = { writers = 2, readers = 1 }, closing = "short",
  run = function(c)
    c:leader():propose{ type = "RemoveNode", node_id = "writer-2" }
    c:node("writer-2"):flush()
    c:settle("1m")
  end }
LUA
run run --verbose left.lua
says "writer-2 was missing from the member list of writer-1$count" "a node that was removed"

cat >alone.lua <<'LUA'
return { name = "alone", about = "x", params = { license = true, secret = "" }, closing = "short",
  cluster = function(params)
    return { writers = 1, readers = 2, license = { clustering = params.license },
      configs = { ["reader-2"] = { shared_secret = params.secret } } }
  end,
  run = function(c) c:sleep("1s") end }
LUA
run run --verbose alone.lua
says 'reader-2: shared_secret is empty or blank: refusing to start' "a node without a secret"
run run alone.lua --json
grep -q '"cut_off":\[\],"alone":\[{"node":"reader-2","release":"[a-z]*","cause":"not-started","note":"shared_secret' out.txt ||
    fail "a node alone is no pair: $(grep -o '"cut_off".*' out.txt | head -c 300)"
run run --verbose alone.lua --set license=false
says 'writer-1, reader-1 and reader-2: no license for clustering: running standalone' "nodes without a license"

# Who could be let in and was not still keeps a scenario from starting.
cat >slow.lua <<'LUA'
return { name = "slow", about = "x", cluster = { writers = 1, readers = 1 },
  network = { latency = "30s" }, run = function(c) end }
LUA
run run --verbose slow.lua
expect 2 'reader-1 was not ready when set-up ended \(1 of 2 were\): it has not joined the cluster' "a network that lets nobody in"

finish
