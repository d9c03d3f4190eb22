#!/bin/sh
# Summaries, pages, databases and reports show what clients saw: the time until writes were visible, outages, refills and
# the primary writer. Limits on these metrics are refused for results that lack them.
# usage: test_report_clients.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

if ! command -v sqlite3 >/dev/null 2>&1; then
    echo "SKIPPED: no sqlite3"
    exit 77
fi

# says PATTERN NAME [FILE]: checks that the last command, or FILE, has PATTERN.
says()
{
    grep -Eq -- "$1" "${3:-out.txt}" || fail "$2: nothing like '$1' in: $(head -c 3000 "${3:-out.txt}")"
}

# precedes FIRST SECOND NAME [FILE]: checks that both patterns occur, in this order.
precedes()
{
    sed -n "/$1/,\$p" "${4:-out.txt}" | grep -q -- "$2" || fail "$3: '$2' does not follow '$1'"
}

# member PATH: prints a member of the JSON in the last line of the output.
member()
{
    tail -n 1 out.txt >line.json
    sqlite3 :memory: "SELECT json_extract(readfile('line.json'), '\$.$1')"
}

cat >outage.lua <<'END'
return {
  name = "outage",
  params = { cut = "20s" },
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    writer:flush{ files = 2, bytes = "1KiB" }
    c:settle()
    c:window("cut")
    c.net:isolate(writer, { for_ = c.params.cut })
    writer:flush{ files = 3, bytes = "1KiB" }
    c:sleep(c.params.cut)
    c:settle("5m")
    c:window("restarts")
    writer:restart{ down = c.params.cut }
    c:node("reader-1"):restart{ down = "7s" }
    c:settle("5m")
  end,
}
END
cat >refill.lua <<'END'
return {
  name = "refill",
  cluster = { writers = 1, readers = 2, files = { count = 3, bytes = "1MiB" } },
  network = { bandwidth = "1Mbit/s" },
  closing = "short",
  run = function(c)
    c:node("reader-1"):replace{ identity = "stable", volume = "lost" }
    c:settle("5m")
  end,
}
END
cat >failover.lua <<'END'
return {
  name = "failover",
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  run = function(c)
    c:sleep("30s")
    c:node("writer-1"):restart{ down = "90s" }
    c:settle("5m")
  end,
}
END
cat >crash.lua <<'END'
return {
  name = "crash",
  cluster = { writers = 1, readers = 1, release = "arc-26.09" },
  closing = "short",
  run = function(c)
    local clients = c:clients{ rate = "1/s", bytes = "1KiB" }
    c:sleep("2.5s")
    c:node("writer-1"):kill()
    c:sleep("2s")
    clients:stop()
    c:node("writer-1"):start()
    c:settle("5m")
  end,
}
END

# ---- One run ----
run run --verbose outage.lua --out page
expect 0 '' "a run"
says '^  visible  .* max 2[0-9.]* s, 3 not within 10 s' "a run"
says '^  visible in  .*waiting for commit (9[0-9]|100) %' "a run"
precedes '^  visible' '^  lag ' "a run"
says '^  no reader  *no reader answered queries for [0-9.]* s, from ' "a run"
says '^  no writer  *writes were refused for 2[0-9.]* s, from ' "a run"
says 'max 2[0-9.]* s, 3 not within 10 s' "a page" page/index.html
says 'Writes were refused for ' "a page" page/index.html
says '>waiting for commit</th>' "a page" page/index.html
precedes '<dt>visible' '<h2>Replication</h2>' "a page" page/index.html
if command -v gnuplot >/dev/null 2>&1; then
    says '>waiting for commit<' "a plot" page/visible-stages.svg
    says '>Time until visible( \(logarithmic\))?<' "a plot" page/visible.svg
    ! grep -q 'waiting for commit' page/stages.svg || fail "lag has a stage of visible"
fi

# Pages without plots are cheaper.
PATH=/nonexistent "$program" run failover.lua --verbose --out failover >out.txt 2>err.txt
says '^  primary  *writer-1, then writer-[23] from ' "a failover"
! grep -q 'no reader [^0]' out.txt || fail "an outage that did not happen: $(cat out.txt)"
precedes 'Who was the primary' '>writer-[23]</th>' "a failover" failover/index.html

PATH=/nonexistent "$program" run --verbose refill.lua --out refill >out.txt 2>err.txt
says '^  refill  .* max 2[0-9.]* s; 3 copies$' "a refill"
says 'the slowest refill took 2[0-9.]* s' "a refill" refill/index.html
! grep -qi 'no file had to' out.txt refill/index.html || fail "a refill is denied"
run report refill
says '^MEASURED  .*slowest refill.* 2[0-9.]* s$' "the report of a refill"
! grep -Eqi 'no file had to|or replicated' out.txt || fail "a refill is denied by its report"

lost='[1-3] acknowledged writes? (was|were) lost from a buffer'
run run --verbose crash.lua
says "^  lost  *$lost" "a crash"
says '^  writes  .*[1-3] never visible' "a crash"
says '^  writes  *[1-3] acknowledged, 2 refused' "a crash"
run sweep --verbose crash.lua --seeds 1 --db crash.db --junit junit.xml
says "^  lost 1 buffer .*; $lost" "the sweep of a crash"
says "^$lost" "JUnit of a crash" junit.xml
run report crash.db --verbose
says '^MEASURED  writes were lost in 1 of 1 run, at worst [1-3]; 1 of 1 run failed' "the report of a crash"
says "^1 buffer was lost in 1 of 1 run \($lost" "the report of a crash"

cat >buffer.lua <<'END'
return {
  name = "buffer",
  params = { after = "20s", full = false, volume = "keep" },
  cluster = { writers = 1, readers = 0, release = "arc-26.09", config = { ["ingest.max_buffer_age_ms"] = 60000 } },
  closing = "short",
  run = function(c)
    local clients, writer = c:clients{ rate = "1/s", bytes = "1KB" }, c:node("writer-1")
    writer:disk{ full = c.params.full }
    c:sleep(c.params.after)
    clients:stop()
    writer:kill()
    if c.params.volume == "lost" then
      writer:replace{ identity = "stable", volume = "lost" }
    else
      writer:start()
    end
  end,
}
END
# Any loss of a buffer breaks `kept`, which would hide the effect of the limits.
run run --verbose buffer.lua --without kept --at-most avoidable_loss=0
expect 1 '' "a buffer that is older than the tolerance"
says '^  reason  *20 acknowledged writes were lost, .* 20 acknowledged writes are lost with' "an avoidable loss"
run run --verbose buffer.lua --without kept --no-loss
says '^  reason  *20 acknowledged writes were lost: writer-1 ' "--no-loss"
says 'the write buffer of db/cpu/ is lost: .*\([0-9]+ writes lost, none allowed\)' "--no-loss"
# The writes are flushed after 15 s, and the file is lost a second later.
run run --verbose buffer.lua --without kept --at-most avoidable_loss=0 --at-most lost=1000 --set after=16s --set volume=lost --config ingest.max_buffer_size=15000
expect 1 '' "a new file with writes that are older than the tolerance"
run run --verbose buffer.lua --without kept --at-most avoidable_loss=0 --at-most lost=1000 --set after=9s
expect 0 '' "a buffer that is younger than the tolerance"
run run --verbose buffer.lua --without kept --at-most avoidable_loss=0 --at-most lost=1000 --set after=5s --set full=true --config ingest.max_buffer_size=2000
expect 1 '' "a buffer that does not fit on the disk"

cat >wrong.lua <<'END'
return {
  name = "wrong",
  params = { wal = false },
  cluster = function(params)
    return { writers = 1, readers = 1, release = "arc-26.09",
      config = { ["wal.enabled"] = params.wal, ["ingest.max_buffer_age_ms"] = 5000 } }
  end,
  closing = "short",
  run = function(c)
    c:clients{ rate = "1/s", bytes = "1KiB" }
    if not c.params.wal then c.net:isolate("reader-1") end
    c:sleep("30s")
  end,
}
END
PATH=/nonexistent "$program" run --verbose wrong.lua --set wal=true --out wrong >out.txt 2>err.txt &&
    fail "rows that stay doubled pass"
says '^  incomplete  *queries on reader-1 had duplicate rows for at least [0-9].*, from ' "duplicate rows"
says 'Queries on reader-1 had duplicate rows for ' "the page of duplicate rows" wrong/index.html
run run --verbose wrong.lua
says '^  incomplete  *queries on reader-1 had missing rows for ' "missing rows"
run sweep --verbose wrong.lua --seeds 1..2 --junit junit.xml --db wrong.db
says 'incomplete answers +at least 1[0-9]' "the sweep of missing rows"
says 'incomplete answers +at least 1[0-9]' "JUnit of missing rows" junit.xml

# reported DATABASE METRIC ROW LIMIT: every form of the report has this metric, which is above LIMIT.
reported()
{
    for form in '' --markdown; do
        run report "$1" $form
        tr -d '|*' <out.txt >text.txt
        says "$3" "$2 in report $form" text.txt
    done
    PATH=/nonexistent "$program" report "$1" --out "pages-$1" --csv >out.txt 2>err.txt
    says ",,$2\.max,[1-9]" "$2 in --csv"
    sed 's/<[^>]*>/ /g' "pages-$1/index.html" >text.txt
    says "$3" "$2 on the page" text.txt
    run report "$1" --openmetrics
    says "^replisim_$2_[a-z]*\{.*\} [1-9]" "$2 in --openmetrics"
    run report "$1" --json --at-most "$2=$4"
    expect 1 '' "report --at-most $2"
    [ "$(member "scenarios[0].$2.runs")" = 2 ] || fail "$2 in --json: $(cat out.txt)"
}
reported wrong.db incomplete 'incomplete answers +at least 1[0-9]' 1s
cp wrong.db better.db
sqlite3 better.db 'UPDATE service SET seconds = 0; DELETE FROM lower_bound'
run report wrong.db --against better.db --gate incomplete=1s
expect 3 '' "a gate on incomplete"
says '^incomplete answers +0 s +at least 14[0-9.]* s' "a gate on incomplete"
sqlite3 better.db 'DROP TABLE service; DROP TABLE outcome; PRAGMA user_version = 3'
run report better.db
says 'incomplete answers +at least 1[0-9]' "a database that has only the documents"

# Arc drops the registrations of an isolated writer.
cat >unregistered.lua <<'END'
return {
  name = "unregistered",
  cluster = { writers = 2, readers = 1, release = "arc-26.09" },
  closing = "short",
  expect = { properties = "report", at_most = { never_visible = "any" } },
  run = function(c)
    c:clients{ rate = "1/h" }:stop()
    c.net:isolate("writer-2", { for_ = "60s" })
    c:node("writer-2"):flush{ files = 3, bytes = "1KiB" }
    c:sleep("70s")
  end,
}
END
PATH=/nonexistent "$program" run --verbose unregistered.lua --out unregistered >out.txt 2>err.txt
says '^  unregistered 3 acknowledged files were never registered' "unregistered files"
says '3 acknowledged files were never registered' "their page" unregistered/index.html
says '>files never registered<' "their page" unregistered/index.html
run sweep --verbose unregistered.lua --seeds 1..2 --junit junit.xml --db unregistered.db
says 'never visible +3 ' "their sweep"
says 'never visible +3 ' "their JUnit" junit.xml
reported unregistered.db unregistered 'never visible +3 ' 2

# The disk takes 100 s for one write, so the first one is overdue after 10 to 11 s.
cat >stall.lua <<'END'
return {
  name = "stall",
  params = { bytes = "100KB" },
  cluster = { writers = 1, readers = 0 },
  storage = { write = "1KB/s" },
  closing = "short",
  run = function(c)
    local clients = c:clients{ rate = "1/s", bytes = c.params.bytes }
    c:sleep("2s")
    clients:stop()
    c:sleep("28s")
  end,
}
END
PATH=/nonexistent "$program" run --verbose stall.lua --at-most refused=2 --out stall >out.txt 2>err.txt
says '^  warning  *Writes waited for an answer' "hanging writes"
says '^  no writer  .* for at least (19|20)[0-9.]* s, .* had not ended' "hanging writes"
says '^  writes  .* 2 unanswered' "hanging writes"
says '2 unanswered' "the page of hanging writes" stall/index.html
run run --verbose stall.lua --set bytes=8KB --at-most no_writer=1s
expect 1 '' "a write that is answered late"
says '^  no writer  .* for [4-7][0-9.]* s, from [0-9.]* s$' "a write that is answered late"
run run --verbose stall.lua --set bytes=2KB --at-most no_writer=0
expect 0 '' "writes that are answered in time"
! grep -Eq '^  warning|unanswered' out.txt || fail "writes that are answered in time: $(cat out.txt)"

cat >leaderless.lua <<'END'
return {
  name = "leaderless",
  params = { after = 0 },
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c)
    c:sleep(20)
    c:node("reader-1"):kill()
    c:sleep(c.params.after)
  end,
}
END
run run --verbose leaderless.lua --set after=30
says '^  reason  *The cluster has had no leader since 2[0-9.]* s ' "no leader"
run run --verbose leaderless.lua
says '^  reason  *The cluster has no leader in the final checks ' "no leader after the scenario"

# ---- A sweep ----
run sweep --verbose outage.lua refill.lua --seeds 1..2 --junit junit.xml
precedes '^  visible ' '^  lag ' "a sweep"
says '^    refill  .* max 2[0-9.]* s \(seed [12]\)$' "a sweep"
says '^no writer +2[0-9]' "a sweep"
says '^ +max +2[0-9.]* s' "JUnit" junit.xml
says 'no writer +2[0-9]' "JUnit" junit.xml
run sweep outage.lua --seeds 1..9 --db a.db --json
slowest=$(sqlite3 a.db "SELECT max(json_extract(result, '\$.visible_seconds.max')) FROM document")
outage=$(sqlite3 a.db "SELECT max(json_extract(result, '\$.availability.no_writer.seconds')) FROM document")
[ "$(member 'visible[0].max') $(member 'no_writer[0].max')" = "$slowest $outage" ] || fail "sweep --json: $(cat line.json)"
[ "$(sqlite3 a.db "SELECT max(max) FROM visible; SELECT sum(acknowledged) FROM writes; SELECT count(*) FROM outage" | xargs)" = \
    "$slowest 45 36" ] || fail "the tables disagree with the results"

# ---- Reports ----
run report a.db --verbose
precedes '^visible p50  ' '  lag p50  ' "a report"
says '^no writer +2[0-9]' "a report"
run report a.db --json
[ "$(member 'scenarios[0].visible.samples') $(member 'scenarios[0].no_writer.runs')" = '45 9' ] || fail "--json: $(cat out.txt)"
says '"visible":\{.*"stages":\{"buffered":' "--json"
run report a.db --csv
says "^outage,,visible.max,$(printf %.9g "$slowest")," "--csv"
says "^outage,,no_writer.max,$(printf %.9g "$outage")," "--csv"
run report a.db --openmetrics
says '^replisim_visible_seconds_bucket\{scenario="outage",le="10.0"\} 18$' "--openmetrics"
says "^replisim_no_writer_seconds\\{scenario=\"outage\"\\} $(printf %.9g "$outage")\$" "--openmetrics"
run report a.db --markdown
precedes '^| visible p50 |' '| lag p50 |' "--markdown"
PATH=/nonexistent "$program" report a.db --out pages >out.txt 2>err.txt
precedes '<h1>.*visible p50' '<summary>Replication alone' "a scenario's page" pages/scenario-outage.html
says '>no writer<' "the index" pages/index.html
run report a.db --window cut --at-most visible.p50=10s
expect 1 '' "the writes of a window"
run report a.db --window cut --at-most no_writer=1h
expect 2 'no_writer: .* lack this metric' "an outage in a window"

# ---- Gates see a delay before the commit, which lag does not ----
run sweep outage.lua --seeds 1..9 --set cut=40s --db b.db -q
for row in visible.p50=5%:1 visible.p90=5s:1 visible.p99=5%:1 visible.max=60s:0 no_writer=5%:1 no_reader=5s:0 lag.max=5s:0; do
    run report b.db --against a.db --gate "${row%:*}"
    expect "${row#*:}" '' "--gate ${row%:*}"
done
run report b.db --against a.db
says '^slowest visible write .* worse in 9 of 9 seeds$' "a comparison without gates"
run report a.db b.db --by cut
says '^slowest visible write +2[0-9.]* s +4[0-9.]* s \(worse in 9\)$' "--by"

# One run that loses a buffer does not change the median run.
cp a.db lost.db
sqlite3 lost.db 'UPDATE visible_part SET missing = 1, max = NULL WHERE run = 3;
    UPDATE outcome SET never_visible = 1, max_s = NULL WHERE run = 3'
run report lost.db --against a.db --gate visible.p50=5%
expect 1 '' "a write that never became visible"
says '^visible.missing +0 in all +1 in all .* worse in 1 of 9 seeds$' "a write that never became visible"
run report lost.db --against a.db --gate visible.p50=5% --gate missing=1
expect 0 '' "a write that need not become visible"
run report lost.db --at-most visible.max=1h
expect 1 '' "never is above any limit"

# ---- Older results: limits are refused, also if only some runs lack the metric ----
cp "$sources/tests/data/stored/trouble.lua" "$sources/tests/data/stored/"sweep*.db .
chmod u+w sweep*.db
tar -xzf "$sources/tests/data/stored/traces.tar.gz"
run sweep trouble.lua --seeds 1..4 --db new.db -q
for old in sweep.db sweep-3.db traces; do
    run report $old
    says '^These results do not record visible' "$old"
    for limit in visible.max=1h no_writer=1h; do
        run report $old --at-most $limit
        expect 2 'lack this metric' "$old: --at-most $limit"
        run report new.db --against $old --gate $limit
        expect 2 "in $old lack this metric" "--against $old --gate $limit"
    done
done
run report new.db --against sweep-3.db
expect 0 '' "an older baseline without gates"
! grep -q 'visible\.p' out.txt || fail "visible is compared with nothing: $(cat out.txt)"
run sweep trouble.lua --seeds 5..5 --db more.db -q
run merge merged.db sweep-3.db more.db --force
run sweep trouble.lua --seeds 1..5 --db sweep.db --resume --force -q
for mixed in merged.db sweep.db; do
    run report $mixed
    says '^visible p50 \(measured in 1 of 5 runs\)' "$mixed"
    run report $mixed --at-most visible.max=1h
    expect 2 'lack this metric' "$mixed"
done
finish
