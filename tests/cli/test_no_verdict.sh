#!/bin/sh
# A fault never ends a run without a verdict, and an error of the scenario keeps what happened until then.
# usage: test_no_verdict.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

has() { grep -Eq -- "$2" "$1" || fail "$3: nothing in $1 matches $2: $(head -c 3000 "$1")"; }
lacks() { ! grep -Eq -- "$2" "$1" || fail "$3: $1 matches $2"; }

# scenario BODY [CLUSTER [EXPECTATIONS]]: writes s.lua. The body begins in line 3, when all nodes have `path`.
scenario()
{
    cat >s.lua <<LUA
return { name = "s", closing = "short", cluster = { ${2:-writers = 3, readers = 1} }, expect = { ${3:-} }, run = function(c)
  local writer, reader, path = c:node("writer-1"), c:node("reader-1"), c:flush{ files = 2 }[1] c:settle()
  $1
end }
LUA
}

# prevented FAULT CALL REASON [CLUSTER [LIMIT]]: the call returns nil and the reason, the run warns, and pcall sees an error.
prevented()
{
    scenario "$1
  local is_ok, message = pcall(function() return $2 end)
  c:check(not is_ok and message:find('$3'), message)
  local result, reason = $2
  c:check(reason:find('$3') and (result == nil or next(result) == nil), reason)" "${4:-}" \
        'at_most = { lost = "any", never_visible = "any" }, may_have_no_effect = true'
    run run s.lua ${5:+--at-most "$5"}
    expect 0 '' "$2"
    has out.txt "^  warning +s.lua:6: [cn]:[a-z_]+ had no effect: .*$3" "$2"
}

# mistake BODY MESSAGE
mistake()
{
    scenario "$1"
    run run s.lua
    expect 2 "^s.lua:3: .*$2" "$1"
}

emptied='reader:stop{ volume = "lost" } c:sleep(1)'
prevented "$emptied" 'reader:corrupt(path)' 'no such file on its disk'
sed -i 's/, may_have_no_effect = true//' s.lua
run run s.lua
expect 3 '' "a fault that was prevented leaves the run undecided"
prevented "$emptied" 'reader:remove(path)' 'no such file on its disk'
prevented "$emptied c:nemesis{ every = '1h' }" 'reader:start{ force_new_cluster = true }' 'no log'
prevented "$emptied" 'c:snapshot(reader)' 'the node is down'
prevented "$emptied" 'c:transfer_leader(reader)' 'the node is down'
prevented 'for _, n in ipairs(c:nodes()) do n:remove(path) end' 'c:compact()' 'does not have 2 files'
prevented 'c.net:isolate(writer, { for_ = "3m" }) path = writer:flush()[1] writer:stop{ volume = "lost", grace = 0 }' \
    'c:node("writer-2"):rewrite(path)' 'no such file in the manifest'
prevented 'c:transfer_leader(reader) c:transfer_leader(writer)' 'reader:flush()' 'is a reader'
prevented 'reader:resize("1KiB")' 'reader:put("db/x", "1MiB")' 'no space'
replaced='local old = c:node("writer-3") c:go(function() old:replace() end) c:sleep("40s")'
for call in 'old:start()' 'old:restart()' 'old:replace()' 'old:flush()' 'old:rewrite(path)' 'old:snapshot_volume()' \
    'old:corrupt_snapshot()' 'c:rotate{ nodes = { old } }'; do
    prevented "$replaced" "$call" 'was replaced by a pod'
done
adopted='c:statefulset{ name = "r", nodes = { reader }, machines = { "a" } }'
prevented "$adopted c:machine('a'):power_off()" 'reader:evict()' 'has no power' '' unready=1
prevented "$adopted c:machine('a'):cordon() reader:delete_pod() c:sleep('1m')" 'c:machine(reader)' 'not scheduled' '' unready=1

mistake 'reader:remove(path) reader:remove("db/misspelt")' 'n:remove: no such file'
mistake 'reader:remove(c:flush()[1])' 'n:remove: no such file'
mistake 'reader:kill() c:compact{ inputs = 3 }' 'does not have 3 files'
mistake 'writer:pause(1) reader:flush()' 'is a reader'
mistake 'reader:replace() c:sleep("40s") reader:start()' 'was replaced'
mistake 'reader:restore_volume(reader:snapshot_volume())' 'is running'
mistake 'assert(reader:remove(path)) assert(reader:remove(path))' 'no such file'
has err.txt '^warning: s.lua:3: n:remove had no effect' "the warnings accompany an error"

# ---- What an error leaves ----
scenario 'c:sleep("3s") error("oops")'
run run s.lua --out o --trace t.jsonl
expect 2 's.lua:3: oops' "an error"
has o/index.html '>error</span>' "the verdict on the page"
has o/index.html 'This run is partial' "the page"
has o/result.json '"verdict":"error"' "the result"
has t.jsonl '"published"' "the trace"
run report t.jsonl
expect 2 'the trace is partial' "a report on the trace"
run report o --at-most lag.max=1h
[ "$code" -ne 0 ] || fail "a report on the folder passes: $(cat out.txt)"
run run s.lua --trace t.json
python3 -c 'import json; assert "oops" in str(json.load(open("t.json")))' || fail "the trace for Perfetto"

# ---- Warnings that differ in a name ----
scenario 'for id = 1, c.seed do c:node("reader-" .. id):resize("1KiB") end' \
    'writers = 1, readers = 5'
run sweep --verbose s.lua --seeds 1..5 --jobs 1 --db s.db
folded='not judged on reader-1, reader-2, reader-3 or 2 others, for lack of room for the data.$'
has out.txt "$folded" "a sweep"
[ "$(grep -c 'were not judged on' out.txt)" -eq 1 ] || fail "a sweep: $(cat out.txt)"
run report s.db
has out.txt "reader-3 or 2" "a report"

# ---- --without ----
scenario 'c:check(false, "never") c:always("no", function() return false end) c:sleep(1)'
run run s.lua --without scenario-check
expect 0 '' "--without scenario-check"
run run s.lua --without scenario-check --at-most lag.max=1us
expect 1 '' "a limit still applies"
scenario 'c:wait(function() return false end, "1s", "the impossible")'
run run --verbose s.lua --without liveness
expect 0 '' "--without liveness"
has out.txt 'warning .*cut the scenario short: the impossible' "--without liveness"

# ---- A page does not report both lost data and no lost file ----
scenario 'c.net:isolate(writer) writer:flush() c:sleep("1m")'
run run s.lua --set release=arc-26.09 --out o
has o/index.html 'registers-all \(data lost\)' "a file that was never registered"
has o/index.html 'No accepted file has vanished from all disks' "the explanation"
lacks o/index.html 'files lost' "the number"
finish
