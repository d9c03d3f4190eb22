#!/bin/sh
# Every output about a run names its lost files, and a loss fails the run where losses are not allowed.
# usage: test_loss.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# The reader is down, so only the writer has the file. Its path holds characters that HTML and XML must escape.
# scenario FILE NAME EXPECT GRACE: GRACE is the grace period of the pod that loses its volume, or nil.
scenario()
{
    cat >"$1" <<LUA
return { name = "$2", about = "A volume is lost.", closing = "short", expect = $3,
  cluster = { writers = 1, readers = 1, voters = 1 },
  run = function(c)
    c:node("reader-1"):stop{}
    c:node("writer-1"):flush{ path = "db/cpu/<b>\"it's\"&\27.parquet" }
    c:wait(function() return #c:manifest() == 1 end, "1m", "it is committed")
    c:node("writer-1"):pause("1ms")
    if $4 then c:node("writer-1"):replace{ identity = "stable", volume = "lost", grace = $4 } end
  end }
LUA
}
scenario default.lua default nil 0
scenario lost.lua lost '{ at_most = { lost = "any", never_visible = "any" } }' 0
scenario kept.lua kept '{ lost = 0, at_most = { never_visible = 1 } }' nil
scenario none.lua none '{ lost = 0 }' 0
scenario one.lua one '{ lost = 1 }' 0
why='writer-1 was killed and lost its volume .* after the commit; it was never replicated'

# has FILE PATTERN NAME; lacks FILE PATTERN NAME
has()
{
    grep -Eq -- "$2" "$1" || fail "$3: no '$2' in $(head -c 2000 "$1")"
}
lacks()
{
    ! grep -Eq -- "$2" "$1" || fail "$3: $(grep -E -- "$2" "$1" | head -c 2000)"
}

# ---- A run ----
run run --verbose lost.lua --out out
expect 0 '' "a loss that the scenario allows"
has out.txt 'lost +1 file \(64.0 KiB\) is on no disk any more' summary
has out.txt "$why" summary
has out.txt 'explain: replisim explain lost.lua --seed 1 --no-loss' summary
lacks out.txt 'no recovery +db' "the loss is told once"
has out/result.json '"lost":\{"count":1,"bytes":65536,"files":\[\{"path":"db/cpu/<b>' result.json
has out/result.json '"cause":"volume"' result.json
has out/index.html 'Lost files \(1\)' page
has out/index.html '&lt;b&gt;.*&amp;\\x1b.parquet' page
has out/index.html '<pre>replisim explain .* --no-loss</pre>' "the command that explains it"
lacks out/index.html '<b>.?"?it' "a path is no markup"
run run lost.lua -q
has out.txt "^lost 1 file: .*$why" quiet

run run --verbose kept.lua --out kept
expect 0 '' "nothing is lost"
lacks out.txt '(^|[^0]) lost|no recovery.*copy' "nothing is named where nothing was lost"
has kept/result.json '"lost":\{"count":0,"bytes":0,"files":\[\]\}' "nothing lost"
lacks kept/index.html 'Lost files' "nothing lost"

# ---- shutdown_timeout is named when it was the cause ----
# The writer needs 34 s to send its file. `timeout` is the value of the key, and -1 leaves it unset.
cat >late.lua <<'LUA'
return { name = "late", closing = "short", network = { bandwidth = "1Mbit/s" },
  params = { timeout = -1, grace = "2m", reader = "up", controller = false },
  cluster = function(p)
    return { writers = 1, readers = 1, voters = 1, config = { shutdown_timeout = p.timeout } }
  end,
  run = function(c)
    local p, writer = c.params, c:node("writer-1")
    if p.reader == "down" then c:node("reader-1"):kill{} end
    if p.controller then
      c:statefulset{ name = "writer", role = "writer", emptyDir = {}, terminationGracePeriodSeconds = 120 }
    end
    writer:flush{ bytes = "4MiB" }
    c:sleep("100ms")
    if p.controller then
      writer:delete_pod()
      c:sleep("1m")
    else
      writer:stop{ grace = p.grace, volume = "lost" }
    end
  end }
LUA
run run --verbose late.lua
lacks out.txt 'on no disk' "an unset timeout follows the grace period"
run run --verbose late.lua --set timeout=25 --out late
has out.txt 'never replicated; shutdown_timeout \(25 s\) ended the handover' "a timeout that is set to its default"
has late/result.json '"shutdown_timeout_s":25' "the timeout in result.json"
run run --verbose late.lua --set controller=true
has out.txt 'shutdown_timeout \(25 s\) ended' "under a controller it does not follow the grace period"
run run --verbose late.lua --set grace=15s
has out.txt 'shutdown_timeout \(10 s, derived from .grace.\) ended' "a short grace period"
run run --verbose late.lua --set timeout=0
has out.txt 'shutdown_timeout is 0' "a disabled handover"
for cause in reader=down grace=5s; do
    run run --verbose late.lua --set timeout=25 --set $cause
    has out.txt 'on no disk' "$cause"
    lacks out.txt '; shutdown_timeout' "$cause is the cause"
done

# ---- A loss fails the run ----
run run default.lua
expect 1 '' "a loss without a limit"
has out.txt 'explain: replisim explain default.lua --seed 1$' "a loss without a limit"
run run --verbose lost.lua --no-loss
expect 1 '' "--no-loss"
has out.txt 'violated scenario-check \(data lost\)' "--no-loss"
has out.txt ' at expect/lost-volume' "--no-loss"
has out.txt 'db/cpu/.* is lost: writer-1 .*\(1 write lost, none allowed\)' "--no-loss"
has out.txt 'reproduce: replisim run lost.lua --seed 1 --no-loss' "--no-loss"
has out.txt 'explain: replisim explain lost.lua --seed 1 --no-loss' "--no-loss"
run run --verbose none.lua
expect 1 '' "expect = { lost = 0 }"
run run --verbose one.lua
expect 0 '' "as many as may be"
run run --verbose one.lua --no-loss
expect 1 '' "--no-loss is the stricter"
run run --verbose kept.lua --no-loss
expect 0 '' "nothing to fail by"

# ---- Files that nobody could register ----
cat >cut.lua <<'LUA'
return { name = "cut", about = "A writer without a leader loses its volume.", closing = "short",
  cluster = { writers = 2, readers = 1, leader = "writer-2" },
  expect = { lost = 2, may_have_no_effect = { "net:isolate" } },
  run = function(c)
    local w = c:node("writer-1")
    c.net:isolate(w)
    w:flush{ files = 2 }
    w:kill{ host = true }
    if c.seed == 1 then w:replace{ identity = "stable", volume = "lost" } else w:start() end
    c.net:heal()
    c:settle()
  end }
LUA
run run --verbose cut.lua
expect 0 '' "unregistered files within the limit"
has out.txt 'lost +2 files \(128 KiB\) are on no disk any more' "unregistered files"
has out.txt 'writer-1 was killed and lost its volume before the file was registered' "unregistered files"
has out.txt 'explain: replisim explain cut.lua --seed 1 --no-loss' "unregistered files"
run run cut.lua -q --out cut
has out.txt '^lost 2 files, the first: db/cpu.*registered$' "unregistered files, quiet"
has cut/result.json '"committed_s":null,.*"node":"writer-1","cause":"unregistered"' "unregistered files, result.json"
has cut/index.html 'Lost files \(2\)' "unregistered files, page"
run sweep --verbose cut.lua --seeds 1..2 --db cut.db --junit cut.xml
has out.txt 'lost 2 files \(128 KiB\) in 1 run' "unregistered files, sweep"
has cut.xml 'seed 1: 2 lost, at .*before the file was registered' "unregistered files, JUnit"
if command -v sqlite3 >/dev/null 2>&1; then
    [ "$(sqlite3 cut.db 'SELECT count(*), cause, node FROM lost_file')" = '2|unregistered|writer-1' ] ||
        fail "unregistered files in the view lost_file"
fi
run run --verbose cut.lua --no-loss
expect 1 '' "unregistered files with --no-loss"
has out.txt 'at expect/lost-unregistered' "unregistered files with --no-loss"
run run --verbose cut.lua --no-loss --seed 2
expect 0 '' "the disk stays, and the next life registers them"

for value in -1 1.5 '"many"' '{}' 1e30; do
    scenario bad.lua bad "{ lost = $value }" 0
    run run --verbose bad.lua
    expect 2 '^bad.lua: expect.lost: .*\(line 1\)$' "lost = $value"
    [ "$(wc -l <err.txt)" -eq 1 ] || fail "lost = $value: more than one line: $(cat err.txt)"
done

# ---- The cause of a loss ----
run explain lost.lua -q
expect 2 'allows its loss, which --no-loss forbids' "explain of a run that passes"
run explain lost.lua --no-loss -q --out cause
expect 0 '' explain
has out.txt 'necessary faults \(1 of 3\)' explain
has out.txt 'volume = "lost"' explain
lacks out.txt 'pause' "a fault that was not needed"
has out.txt 'reproduce: replisim run lost.lua --seed 1 --no-loss' explain
has cause/index.html 'fail</span> 1 file is lost</h1>' "the page of explain"
has cause/index.html '^<p class="answer">db/cpu/.*: writer-1 was killed and lost its volume' "the page of explain"
has cause/index.html 'class="violated"[^>]*>db.cpu.*is lost: writer-1' "the page of explain"
# If several files are lost, only the first is explained, although other faults lose another in the same way.
cat >several.lua <<'LUA'
return { name = "several", closing = "short", cluster = { writers = 3, readers = 2 }, run = function(c)
    for _, pair in ipairs{ { "writer-2", "second" }, { "writer-3", "first" } } do
      local w = c:node(pair[1])
      c.net:isolate(w, { for_ = "10s" })
      w:flush{ path = "db/cpu/" .. pair[2] .. ".parquet" }
      c:at(3, function() w:replace{ identity = "stable", volume = "lost", grace = 0 } end)
    end
    c:sleep("15s")
  end }
LUA
run explain several.lua --no-loss -q --out several
expect 0 '' "explain of several lost files"
has several/index.html 'The file is <code>db/cpu/first.parquet' "the diagram of several lost files"
has out.txt 'c.net:isolate."writer-3' "the fault that loses the first file"
lacks several/index.html 'second.parquet' "the page of several lost files"
# The explanation shows only which nodes had the file, and how each copy was lost.
cat >copies.lua <<'LUA'
return { name = "copies", about = "All who have a file lose it, each in another way.", closing = "short",
  cluster = { writers = 1, readers = 3 }, run = function(c)
    c.net:isolate("reader-3")
    local path = c:flush{ files = 3 }[2]
    c:sleep("2s")
    c:node("reader-1"):remove(path)
    c:node("reader-2"):corrupt(path, { kind = "flip" })
    c:node("writer-1"):replace{ identity = "stable", volume = "lost", grace = 0 }
  end }
LUA
run explain copies.lua --no-loss -q --out copies
expect 0 '' "explain of a file with three copies"
for words in 'writer-1 wrote the file' 'reader-1 has the file \[' 'reader-2 has the file \[' \
    'reader-1 has the file deleted externally' 'reader-2 has the file corrupted' \
    'writer-1 loses the file with its volume'; do
    has out.txt "^  [0-9.]+ s ${words%% *} (.*; (at [0-9.]+ s )?)?${words#* }" "how each copy went"
done
for words in 'log entr' 'to join' leader ready 'about the property'; do
    lacks out.txt "^(  [0-9.]+ s .*|)$words" "events of something else"
    lacks copies/index.html "<text[^>]*>[^<]*$words" "events of something else, drawn"
done
sed 's/pause("1ms")/pause("1ms") c:check(false, "another failure")/' lost.lua >both.lua
run run both.lua --no-loss -q
[ "$(grep -c 'write lost' out.txt)" -eq 1 ] || fail "a loss is told once: $(cat out.txt)"
run explain both.lua -q
has out.txt '^scenario-check at story/check' "the first failure"
has out.txt 'the run also lost 1 file, the first at' "a loss beside another failure"
run explain both.lua --no-loss -q
has out.txt '^scenario-check at expect/lost-volume' "a loss that was asked for"
run shrink lost.lua --no-loss -q --out small.lua
expect 0 '' shrink
has small.lua 'expect = \{ at_most = \{ lost = 0, never_visible = "any" \} \}' "the small one says itself what it expects"
lacks small.lua 'pause' "the small one"
run run --verbose small.lua
expect 1 '' "the small one"

# ---- A sweep ----
run sweep --verbose lost.lua kept.lua --seeds 1..3 --db sweep.db --junit junit.xml
expect 0 '' "a sweep"
has out.txt 'lost 3 files \(192 KiB\) in 3 runs' "a sweep"
has out.txt 'lost: 3 files in 3 runs, seeds 1, 2, 3' "a sweep"
has out.txt "$why" "a sweep"
has out.txt 'explain: replisim explain lost.lua --seed 1 --no-loss' "a sweep"
lacks out.txt '    kept: ' "a scenario that lost nothing"
has junit.xml '3 files were lost in 3 runs' JUnit
has junit.xml 'seed 2: 1 lost, at .*&lt;b&gt;&quot;it.*&amp;\\x1b.parquet: writer-1 was killed' JUnit
[ "$(grep -c 'were lost' junit.xml)" -eq 1 ] || fail "JUnit: a loss of a scenario that has none"
if command -v xmllint >/dev/null 2>&1; then
    xmllint --noout --schema "$sources/tests/data/junit.xsd" junit.xml 2>lint.txt || fail "JUnit: $(cat lint.txt)"
fi
if command -v sqlite3 >/dev/null 2>&1; then
    [ "$(sqlite3 sweep.db 'SELECT scenario, sum(lost_files) FROM run GROUP BY 1')" = "kept|0
lost|3" ] || fail "the column lost_files"
    sqlite3 sweep.db "SELECT DISTINCT cause, node, size_bytes, path FROM lost_file" >rows.txt
    has rows.txt '^volume\|writer-1\|65536\|db/cpu/<b>"it.s"&\\x1b.parquet$' "the view lost_file"
fi
run sweep lost.lua kept.lua --seeds 1..3 --no-loss --json
expect 1 '' "a sweep with --no-loss"
has out.txt '"place":"expect/lost-volume"' "a sweep with --no-loss"
has out.txt '"lost":\{"runs":3,"files":3,' "the summary as JSON"
run sweep lost.lua --seeds 1..2 -q
has out.txt 'lost 2 files' "a quiet sweep"
run sweep kept.lua --seeds 1..2 -q
[ ! -s out.txt ] || fail "a quiet sweep that lost nothing: $(cat out.txt)"
GITHUB_ACTIONS=true "$program" sweep lost.lua --seeds 1 -q >out.txt 2>err.txt
has err.txt '^::warning file=lost.lua,line=1,title=1 file lost in 1 run::' annotations

# A lost file counts with its true size, whatever its registration claims.
cat >claimed.lua <<'LUA'
return { name = "claimed", about = "A size is wrong.", closing = "short", expect = { properties = "report" },
  cluster = { writers = 1, readers = 0, release = "arc" }, params = { size = -1 },
  run = function(c)
    local path = c:flush{ bytes = 1000 }[1]
    c:settle()
    c:leader():propose{ type = "UpdateFile", path = path, sha256 = c:manifest()[1].sha256, size_bytes = c.params.size }
    c:leader():remove(path)
  end }
LUA
for size in -1 4611686018427387904; do
    run sweep --verbose claimed.lua --seeds 1..2 --set size=$size
    has out.txt 'lost 2 files \(1.95 KiB\)' "a registered size of $size"
done

sed 's/c:leader():remove(path)/c:flush{ bytes = 1000 } c:leader():remove(c:compact{ inputs = 2 }) c:sleep(5)/' claimed.lua >merged.lua
run run merged.lua --json
has out.txt '"size_bytes":2000,' "a merge of a file with a negative size"

# Sources are not a copy of a merged file once the manifest has forgotten the merge.
run run --verbose "$2/tests/regressions/forgotten_source_is_kept.lua" --no-loss
expect 1 '' "forgotten sources"
has out.txt '1 file with 2 writes was lost' "forgotten sources"

finish
