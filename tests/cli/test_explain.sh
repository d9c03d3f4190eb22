#!/bin/sh
# An explanation begins with the events that concern the failure, and its page draws them. The page is written
# completely or not at all, and user text in it is escaped.
# usage: test_explain.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# Arc's releases keep sending a file that was deleted while its reader was partitioned.
cat >deleted.lua <<'LUA'
return { name = "deleted", about = "A file is deleted while a reader that fetches it is cut off.",
  closing = "short", params = { release = "arc", readers = 2 },
  cluster = function(params) return { readers = params.readers, release = params.release } end,
  run = function(c)
    c.net:link("writer-1", "reader-2", { bandwidth = "20Mbit/s" })
    local path = c:flush{ path = "db/cpu/a<b>&'c'.parquet", bytes = "4MiB" }[1]
    c:sleep("900ms")
    c.net:isolate("reader-2", { for_ = "2s" })
    c:node("reader-1"):pause("100ms")
    c:sleep("1s")
    c:delete(path)
    c:sleep("30s")
  end }
LUA

run_on_terminal explain deleted.lua --property serve-manifest-only --out cause
expect 0 'Searching for the faults that cause the failure' "an explanation with a page"
grep -Eq 'One run takes [0-9.]+ m?s\. A search typically needs 20 runs' err.txt || fail "no word of how long it takes: $(cat err.txt)"
grep -q 'faults left: ' err.txt || fail "no progress: $(cat err.txt)"
run explain deleted.lua --property serve-manifest-only --out cause --verbose
[ ! -s err.txt ] || fail "progress without a terminal: $(cat err.txt)"
grep -A1 'isolate("reader-2"' out.txt | grep -q 'without it: the run passes' || fail "the cut is not named: $(cat out.txt)"
grep -q '^page: cause/index.html$' out.txt || fail "the page is not named: $(cat out.txt)"
grep -q '^next: replisim shrink deleted.lua --seed 1 --property serve-manifest-only --out small.lua$' out.txt || fail "no next command: $(cat out.txt)"

# The file comes first, and heartbeats do not come at all.
grep -q '^what led to it in that run, without [1-9][0-9]* other events; .*the file is db/cpu/a<b>' out.txt || fail "nothing about the file: $(cat out.txt)"
grep -Eq '^  [0-9.]+ s writer-1 learns that the file is deleted \[on_deleted node_apply.c\]' out.txt || fail "no deletion: $(cat out.txt)"
grep -Eq '^  [0-9.]+ s reader-2 asks for the file -> writer-1 \(arrives at' out.txt || fail "no request: $(cat out.txt)"
if grep -q 'heartbeat' out.txt; then
    fail "heartbeats: $(cat out.txt)"
fi

# The page is self-contained, has the same text, and contains no markup from the scenario.
for part in '<svg' 'cut off from all others' 'network fault' 'sends the file' 'a&lt;b&gt;&amp;&#39;c&#39;.parquet' \
    'necessary faults (' 'reproduce: replisim run deleted.lua'; do
    grep -q "$part" cause/index.html || fail "the page lacks $part"
done
if grep -Eqi '<script|<b>&|(src|href)=|url\(["a-z]|@import' cause/index.html; then
    fail "the page acts, or fetches something"
fi
[ "$(find cause -type f ! -name .replisim-files | wc -l)" -eq 1 ] || fail "more than a page: $(find cause)"

# The same run gives the same page, even if the folder already exists.
cp cause/index.html before.html
run explain deleted.lua --property serve-manifest-only --out cause --verbose -q -j 1
expect 0 '' "once more"
cmp -s before.html cause/index.html || fail "another page: $(diff before.html cause/index.html | head -n 5)"

# In a large cluster, nodes that behave like all the others are omitted.
run explain deleted.lua --property serve-manifest-only --set readers=14 --out many -q
expect 0 '' "fifteen nodes"
grep -q '>reader-2</text>' many/index.html || fail "the reader that is cut off is not drawn"
if grep -q '>reader-9</text>' many/index.html; then
    fail "nodes without a part in it are drawn"
fi
grep -Eq 'and 1[0-9] nodes that are not involved' many/index.html || fail "no word of the nodes left out"

# The initial start of the nodes, before the scenario began, must not appear as a restart.
cat >restart.lua <<'LUA'
return { name = "restart", about = "A node restarts while a file is registered.", closing = "short",
  cluster = { readers = 2, release = "phase2" },
  run = function(c)
    c:node("reader-1"):kill()
    c:flush{ bytes = "1KiB" }
    c:sleep("20ms")
    c:node("reader-1"):start()
    c:sleep("5s")
  end }
LUA
run explain restart.lua --out restart -q --verbose
expect 0 '' "a restart"
grep -Eq '^  0\.[0-9]+ s reader-1 .*reports ready \[is_rule_met readiness.c' out.txt || fail "the early readiness is not told: $(cat out.txt)"
if grep -Eq '^  -[0-9.]+ s ' out.txt; then
    fail "events of the set-up: $(cat out.txt)"
fi
grep -q 'and 1 node that is not involved' restart/index.html || fail "no word of the node left out"

# A file is lost while the leader restarts. Its own events come first, whether the scenario's check names it or not,
# and the diagram is about it.
cat >drain.lua <<'LUA'
return { name = "drain", about = "The leader restarts while another node registers files.", closing = "short",
  params = { names = true }, cluster = { writers = 3, readers = 0, release = "arc" }, expect = { accept = { "arc" } },
  run = function(c)
    local mine
    c:go(function() mine = c:node("writer-2"):flush{ files = 40, bytes = "1KiB", every = "20ms" } end)
    c:sleep("400ms")
    c:rotate{ nodes = { "writer-1" }, grace = 0, volume = "keep" }
    c:wait(function() return mine end, "1m", "the load ends")
    c:sleep("5s")
    local there = {}
    for _, file in ipairs(c:manifest()) do there[file.path] = true end
    for _, path in ipairs(mine) do c:check(there[path], c.params.names and "lost: " .. path or "files were lost") end
  end }
LUA
for names in true false; do
    run explain drain.lua --set names=$names --out drain -q
    expect 0 '' "a lost file"
    sed -n '/^what led/,$p' out.txt | grep writer-2 | sed -n '2,$p' >first.txt
    for words in 'writer-2 wrote the file' 'asks the leader to register the file -> writer-1 (lost)' \
        'gives up registering the file'; do
        grep -q "$words" first.txt || fail "names=$names: not first: $words: $(cat out.txt)"
    done
    grep -q 'The file is <code>[^<]*writer-2-0000' drain/index.html || fail "names=$names: the diagram has no file"
    grep -q 'asks the leader to register' drain/index.html || fail "names=$names: the lost message is not drawn"
done

# A lost message is not listed as a cause if it was resent and its file arrived.
sed 's/c:check(there.*/c:check(c:node("writer-1"):up(), "it is down") break end/; s/c:rotate.*/c:node("writer-1"):kill()/' drain.lua >mended.lua
run explain mended.lua --set release=current --out mended -q
expect 0 '' "a file that arrived after all"
grep -q 'at [0-9.]* s: it is down$' out.txt || fail "another failure: $(cat out.txt)"
if grep -q 'The file is' mended/index.html; then
    fail "the diagram is about a file that arrived: $(grep -o 'The file is [^.]*' mended/index.html)"
fi

# The story follows one of the files that a wait lacks. "version 2" is said only of one file.
cat >several.lua <<'LUA'
return { name = "several", about = "x", cluster = { writers = 1, readers = 2 }, run = function(c)
  c:node("writer-1"):flush{ files = 3, bytes = "10MiB" }
  c:wait(function() return #c:manifest() == 3 end, "1m", "all are committed")
  c:node("writer-1"):kill()
  c:settle("5m")
end }
LUA
run explain several.lua -q
expect 0 '' "three files on a disk that is down"
grep -q 'gives up pulling the file' out.txt || fail "no story of a missing file: $(cat out.txt)"
! grep -q 'version [0-9]' out.txt || fail "files are taken for versions: $(cat out.txt)"

# A path with line breaks stays on the line of its event, and cannot pose as a heading.
cat >breaks.lua <<'LUA'
return { name = "breaks", about = "x", closing = "short", cluster = { readers = 1 }, run = function(c)
  c:flush{ path = "db/cpu/a\n# b.parquet", bytes = "1KiB" }
  c:sleep("1s")
  c:check(#c:manifest() == 0, "reader-1 has a file")
end }
LUA
run explain breaks.lua -q
expect 0 '' "a path with a line break"
grep -Fq 'has a\x0a# b.parquet' out.txt || fail "the path is split: $(cat out.txt)"

# Without a page, the suggested next command creates one.
run explain deleted.lua -q
grep -q '^next: replisim explain deleted.lua --seed 1 --out cause$' out.txt || fail "no next command: $(cat out.txt)"

# The page is written completely or not at all.
: >file
run explain deleted.lua --property serve-manifest-only --out file
expect 2 'file' "a page where a file is"
run explain deleted.lua --property serve-manifest-only --set release=current --out none -q
expect 2 'does not fail with seed 1' "a run that holds"
[ ! -e none ] || fail "a folder for a run that holds"

finish
