#!/bin/sh
# `explain` lists a fault as necessary only if the whole run passes without it, and reports a lost majority first.
# usage: test_explain_necessary.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# explain FIELDS BODY [OPTION...]: explains a scenario with these fields and this `run` function.
explain()
{
    cat >case.lua <<LUA
return { name = "case", closing = "short", cluster = { readers = 2, release = "arc" }, $1
  run = function(c)
    local function starve() -- Arc gives up on a file whose origin refuses connections.
      c:flush{ bytes = "1KiB" }
      c:sleep("20s")
      c.net:heal()
      c:sleep("5s")
    end
    $2
  end }
LUA
    shift 2
    run explain case.lua -q "$@"
    expect 0 '' "$name"
}

# is_unnecessary FAULT OUTCOME: the last explanation shows the fault with this outcome, and not as necessary.
is_unnecessary()
{
    grep -A1 -- "$1" out.txt | grep -q "without it: the run $2" || fail "$name: another outcome: $(cat out.txt)"
    if sed -n '/^necessary faults/,/^[^ ]/p' out.txt | grep -q -- "$1"; then
        fail "$name: listed as necessary: $(cat out.txt)"
    fi
}

name="the only cause"
explain '' 'c.net:refuse("writer-1") starve()'
grep -A2 '^necessary faults (1 of 1):' out.txt | grep -q 'without it: the run passes' || fail "$name: $(cat out.txt)"
! grep -q 'majority of voters' out.txt || fail "$name: the majority was never lost: $(cat out.txt)"

name="two faults that each suffice"
explain '' 'c.net:refuse("writer-1") c.net:refuse(c:writers()[1]) starve()'
is_unnecessary ':refuse(' 'fails in the same way'
run explain case.lua -q --json
grep -q '"necessary":\[\],"contributing":\[{"fault":"c.net:refuse' out.txt || fail "$name: $(cat out.txt)"

name="the steps after a wait that timed out fail too"
explain '' 'c.net:refuse("writer-1") c:flush() c:sleep("20s") c.net:heal() c:sleep("5s") c:settle("1m")
    c.net:refuse("writer-1") starve() c:settle("1m")'
is_unnecessary ':refuse(' 'fails in the same way'

name="a later fault causes the same violation"
explain '' 'c:at(20, function() c.net:isolate("reader-2", { for_ = "15s" }) end)
    c.net:isolate("reader-1", { for_ = "15s" })
    c:sleep("40s")' --property no-vain-election
is_unnecessary 'isolate("reader-1"' 'fails in the same way'

name="a check of the scenario fails anyway"
explain '' 'c:check(false, "always") c.net:refuse("writer-1") starve()' --property converges
is_unnecessary ':refuse(' 'fails in another way: scenario-check'

slow='c:node("reader-1"):pause("3s") c:flush() c:sleep("5s") c.net:refuse("writer-1") starve()'
name="a limit of the scenario is exceeded anyway"
explain 'expect = { at_most = { ["stale.max"] = "1s" } },' "$slow" --property converges
is_unnecessary ':refuse(' 'fails in another way'
name="a limit of the command line is exceeded anyway"
explain '' "$slow" --property converges --at-most stale.max=1s
is_unnecessary ':refuse(' 'fails in another way'

name="the search is cut short"
explain '' 'c:node("reader-1"):pause("1ms") c.net:refuse("writer-1") starve()' --tries 1
is_unnecessary ':pause(' 'fails in the same way'

name="the script needs the result of a fault"
explain '' 'local a = c:attacker{ on_path = { "writer-1", "all" } }
    a:drop{ type = "FetchFile" }
    local path = c:flush()[1]
    c:sleep("5s")
    c:check(c:node("reader-1"):has(path), "the file is missing")'
is_unnecessary ':attacker{' 'is inconclusive'
! grep -q 'no such call' out.txt || fail "$name: an error of the edited scenario: $(cat out.txt)"

name="a module is not a fault"
cat >_faults.lua <<'LUA'
local faults = {}
function faults.isolate(c) c.net:isolate("reader-1") end
function faults.kill(c) return c:node("reader-1"):kill() end
return faults
LUA
arrives='local path = c:flush()[1] c:sleep("5s") c:check(c:node("reader-1"):has(path), "the file is missing")'
explain '' 'local faults = require "_faults" if faults then faults.isolate(c) end '"$arrives"
grep -A1 '^necessary faults' out.txt | grep -qx '  c.net:isolate("reader-1")' || fail "$name: $(cat out.txt)"
name="a fault that cannot be removed is not called unnecessary"
explain '' 'require("_faults").kill(c) '"$arrives"
grep -q 'not separate statements: 1 of 1' out.txt || fail "$name: $(cat out.txt)"

down='c:node("reader-1"):kill() c:node("reader-2"):kill()'
name="the majority is lost before the failure"
explain '' "$down"' c:check(false, "always") c:node("reader-1"):start() c:node("reader-2"):start()'
sed -n 2p out.txt | grep -q '^the majority of voters was lost before this failure: .* 2 of 3 voters' ||
    fail "$name: $(cat out.txt)"
run explain case.lua -q --json
grep -q '"majority_lost":"before this failure: ' out.txt || fail "$name: $(cat out.txt)"
name="the majority is lost after the failure"
explain '' 'c:check(false, "always") '"$down"
sed -n 2p out.txt | grep -q '^the majority of voters was lost by the end of the run: ' || fail "$name: $(cat out.txt)"

name="a pod cannot become ready without DNS"
cat >dns.lua <<'LUA'
return { name = "dns", about = "A reader restarts.", closing = "short",
  cluster = { writers = 1, readers = 2, advertise = "name" },
  run = function(c)
    local set = c:statefulset{ name = "db", role = "reader", readinessProbe = { path = "/readyz" } }
    set:pod(1):delete_pod()
    c:sleep("1s")
    set:wait("2m")
  end }
LUA
run explain dns.lua --jobs 1
grep -q 'DNS does not resolve.*publishNotReadyAddresses' out.txt || fail "$name: $(cat out.txt)"

finish
