#!/bin/sh
# `run --at` shows what each node believes and holds, and leaves the run as it is.
# usage: test_states.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

has() { grep -Eq -- "$1" out.txt || fail "$2: no line matches $1: $(cat out.txt err.txt)"; }

cat >split.lua <<'LUA'
return { name = "split", cluster = { writers = 3, readers = 3 }, closing = "short",
  run = function(c)
    local writer, cut, down, paused = c:node("writer-1"), table.unpack(c:readers())
    cut:stop()
    down:kill()
    c.net:isolate(cut)
    cut:start()
    c:sleep(10 - c:now())
    paused:pause("1m")
    c.net:link(writer, c:node("writer-3"), { bandwidth = "1MiB/s" })
    c.net:link(c:node("writer-2"), c:node("writer-3"), { bandwidth = "1MiB/s" })
    writer:flush{ path = "db/cpu/\27big.parquet", bytes = "8MiB" }
    c:sleep("2.500000123s")
    c:check(false, "look here")
  end }
LUA
run run split.lua --verbose
command=$(sed -n 's/^  state: replisim //p' out.txt)
eval "run $command"
expect 1 '' "the suggested command"
has '^state at 12\.[0-9]+ s$' "the time of the violation belongs to the scenario"
has '^  writer-1 +writer +up +yes +itself +[0-9]+ +yes +([0-9]+)/\1 +1 +0 ' "the leader"
has '^  reader-1 +reader +up +no +none ' "a node that is cut off"
has '^  reader-2 +reader +down +no +- ' "a node that is down"
has '^  reader-3 +reader +paused ' "a paused node"
has '^  leader: the nodes DISAGREE' "a disagreement"
has '^    none, according to reader-1' "who disagrees"
has '^    not ready: it has not passed its read barrier' "the reason"
has '^    lacks db/cpu/.x1bbig.parquet \(fetching from writer-[12], attempt 1\)' "a pull"
has '^    lacks .* \(its manifest lacks this version\)' "a file that the node has not heard of"

run run split.lua --json --at 1h --at 0 --at 14s
python3 - <<'PYTHON' || fail "--json: $(cat out.txt)"
import json
states = json.load(open("out.txt"))["states"]
assert [(s["time_s"], s["phase"], len(s["nodes"])) for s in states] == [
    (0, "scenario", 6), (14, "final_checks", 6), (3600, "over", 0)]
assert 14 < states[2]["end_s"] < 3600
assert [n["process"] for n in states[1]["nodes"]][-2:] == ["down", "up"]
PYTHON
run run split.lua --at 1h
has '^state at 3600 s: after the end of the run at [0-9.]+ s$' "a late time"

run run split.lua --at -1s
expect 2 '--at -1s: expected a virtual time' "a negative time"
run run split.lua --at 1s --live replisim
expect 2 '--at cannot be combined with --live' "a live run"

cat >large.lua <<'LUA'
return { name = "large", cluster = { writers = 1, readers = 60, consensus = "ideal" }, closing = "short",
  run = function(c) c:node("reader-47"):kill() c:flush{ files = 20, every = "5ms" } end }
LUA
run run large.lua -q --at 0.05
has '^  reader-47 +reader +down ' "the unusual node of a large cluster"
[ "$(wc -l <out.txt)" -le 60 ] || fail "a large cluster: $(cat out.txt)"

# A starting node names the running member that keeps it from giving up a file.
cat >waits.lua <<'LUA'
return { name = "waits", params = { fault = "" }, cluster = { writers = 3, readers = 0 }, closing = "short",
  expect = { may_have_no_effect = true, at_most = { never_visible = "any" } },
  run = function(c)
    local holder = c:node("writer-2")
    c:attacker{ on_path = "all" }:drop{ type = "FetchFile", to = holder }
    holder:flush{}
    c:sleep("1s")
    if c.params.fault == "clock" then holder:clock{ skew = "20m" } end
    if c.params.fault == "port" then c.net:refuse(holder) end
    c:add{ role = "reader" }
    c:sleep("7m")
  end }
LUA
for fault in clock port fetches; do
    run run waits.lua -q --set "fault=$fault" --at 400
    has 'it lacks files, and cannot ask writer-2, which runs' "a holder's $fault"
done

# The shortcuts skip events, and coarse pieces move between events.
cat >short.lua <<'LUA'
return { name = "short", shortcuts = true, cluster = { writers = 3, readers = 2, files = { count = 50 } },
  run = function(c)
    c:flush{ files = 2, bytes = "200MiB" }
    c:node("reader-1"):restart()
    c:sleep("20s")
  end }
LUA
times=$(seq -f '--at %.3f' 0 0.171 20; seq -f '--at %.0f' 20 7 200)
for arguments in short.lua "short.lua --set release=arc-26.09" "$sources/scenarios/nemesis/everything.lua"; do
    # shellcheck disable=SC2086
    run run --verbose $arguments
    before=$(grep '^  fingerprint' out.txt)
    # shellcheck disable=SC2086
    run run --verbose $arguments $times
    has "^$before$" "the fingerprint of $arguments"
done
finish
