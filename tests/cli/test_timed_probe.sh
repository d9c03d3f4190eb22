#!/bin/sh
# Tests the timed probe of everything.lua: ordinary runs complete it, and each of its bounds fires.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

run sweep "$sources/scenarios/nemesis/everything.lua" --seeds 1..6 --set ordinary=1 --json
expect 0 '' "runs with a probe"
[ "$(grep -c '"probe.stop"' out.txt)" -ge 5 ] || fail "few runs complete the probe"

run sweep "$sources/scenarios/nemesis/everything.lua" --seeds 1..3 --set ordinary=1 --set tiny=1 --release arc-26.09 --json
! grep -q '"probe.pod"' out.txt || fail "the probe runs on Arc"

# The disks hang during each step in turn, which its ideal does not allow for.
cp "$sources"/scenarios/nemesis/*.lua .
cat >slowed.lua <<'END'
local probe = require "_probe"
return { name = "slowed", closing = "short", cluster = { writers = 1, readers = 2 }, params = { step = "none" },
  draw = function() return { cluster = { limits = {} }, network = {}, storage = {} } end,
  expect = { may_have_no_effect = true },
  run = function(c)
    local time_step = probe.time_step
    probe.time_step = function(_, step, ...)
      for _, node in ipairs(step == c.params.step and c:nodes() or {}) do node:disk{ stuck = "25s" } end
      return time_step(c, step, ...)
    end
    c:flush{ files = 2 }
    probe.run(c)
  end }
END
run run slowed.lua --json
grep -q '"verdict":"pass"' out.txt || fail "a healthy cluster fails the probe: $(head -c 500 out.txt)"
for step in pod file burst large stop; do
    run run slowed.lua --set step=$step --json
    expect 1 '' "a slow step $step"
    grep -q "step .$step. took [a-z 0-9.]* s on [a-z]*-[0-9] in a healed cluster; the ideal is [0-9.]* s" out.txt ||
        fail "the bound of $step does not fire: $(head -c 300 out.txt)"
done
finish
