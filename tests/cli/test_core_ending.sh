#!/bin/sh
# Tests the core ending of everything.lua: its runs reach it, and each of its two rules fires.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

run sweep "$sources/scenarios/nemesis/everything.lua" --seeds 1..6 --set ordinary=1 --set core=1 --set siege=0 \
    --set busy=0 --set kubernetes=0 --json
expect 0 '' "runs with a core"
[ "$(grep -c '"faults stay outside a healthy core"' out.txt)" -ge 5 ] || fail "few runs end with a core"

# The reader misses a file. With `is_cut_off` it cannot get it, and without catch-up it does not wait for it.
cp "$sources"/scenarios/nemesis/*.lua .
cat >rules.lua <<'END'
local core, driver = require "_core", require "sim.nemesis.driver"
return { name = "rules", closing = "short", cluster = { writers = 2, readers = 1 },
  params = { is_cut_off = false, has_catch_up = true }, expect = { may_have_no_effect = true },
  run = function(c)
    local writers, reader = c:writers(), c:node("reader-1")
    driver.ensure_started(c)
    reader:kill()
    local paths = c:flush{}
    c:sleep("1s")
    if c.params.is_cut_off then c.net:isolate(reader) end
    if not c.params.has_catch_up then reader:disk{ slow = "1s" } end
    reader:start{ config = { replication_catchup_enabled = c.params.has_catch_up } }
    core.watch_readiness(c, writers, paths, reader, c:now() + 30)
    core.demand_files(c, c:nodes(), paths)
  end }
END
run run rules.lua --json
grep -q '"verdict":"pass"' out.txt || fail "a healthy reader breaks a rule: $(head -c 500 out.txt)"
run run rules.lua --set is_cut_off=true --json
expect 1 '' "a node that gets no file"
grep -q 'reader-1 gets [^ ]* from the healthy core' out.txt || fail "rule 1 does not fire"
run run rules.lua --set has_catch_up=false --json
expect 1 '' "a node that is ready too early"
grep -q 'reader-1 is ready without [^ ]*, which the healthy core has' out.txt || fail "rule 2 does not fire"
finish
