#!/bin/sh
# Tests `replisim report`: the replication lag of runs in each output format, and whether it changed.
# usage: test_report.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

if ! command -v sqlite3 >/dev/null 2>&1; then
    echo "SKIPPED: no sqlite3"
    exit 77
fi

cat >one.lua <<'END'
return {
  name = "one",
  about = "A reader restarts while files are written.",
  params = { down = "1s" },
  cluster = { writers = 1, readers = 2 },
  run = function(c)
    c:flush{ files = 50, bytes = "4KiB" }
    c:go(function()
      c:sleep(c.rng:int(1, 900) .. "ms")
      c:flush{ files = 50, bytes = "4KiB" }
    end)
    c:node("reader-1"):restart{ down = c.params.down }
    c:sleep("1s")
    c:settle("2m")
  end,
}
END
run sweep one.lua --seeds 1..12 --db a.db -q
expect 0 '' "the sweep"
run sweep one.lua --seeds 13..24 --db b.db -q
expect 0 '' "another sweep"

# says PATTERN NAME: checks that the last command printed PATTERN.
says()
{
    grep -Eq -- "$1" out.txt || fail "$2: nothing like '$1' in: $(cat out.txt)"
}

# ---- The lags of a sweep stay aligned in columns, however long the names are ----
sed 's/"one"/"a-scenario-with-quite-a-long-name"/' one.lua >long.lua
run sweep one.lua long.lua --seeds 1 --verbose
[ "$(sed -n 's/ p50 [0-9].*/|/p' out.txt | awk '{ print length }' | uniq | wc -l)" -eq 1 ] ||
    fail "lags of a sweep are no columns: $(cat out.txt)"

# ---- The summary; its command reproduces the worst run ----
run report a.db --verbose
expect 0 '' "the summary"
says '^12 runs +median run +worst run +seed$' "the summary"
says '^one +0 +0 of 12 runs .* 2,400$' "the missing copies, and all copies"
slowest=$(sqlite3 a.db 'SELECT seed FROM run JOIN outcome ON run = id ORDER BY max_s DESC LIMIT 1')
says "^visible max .* $slowest$" "the summary"
sed -n 's/^reproduce: replisim \(run .*\)/\1/p' out.txt >command.txt
# shellcheck disable=SC2046 # the words of a command
run $(cat command.txt) --json
expect 0 '' "the worst run again"
[ "$(sqlite3 :memory: "SELECT json_extract(readfile('out.txt'), '\$.outcome.max_s')")" = \
    "$(sqlite3 a.db 'SELECT max(max_s) FROM outcome')" ] || fail "$(cat command.txt) is not the worst run"

# ---- Pages work offline, are deterministic, and have no broken links ----
run report a.db b.db --out pages
expect 0 '' "pages"
run report b.db a.db --out again
diff -r pages again >/dev/null || fail "other bytes from the same results"
run merge all.db a.db b.db --force
run report all.db --out merged
cmp -s pages/index.html merged/index.html || fail "merged results are told otherwise"
for page in pages/*.html; do
    ! grep -Eiq '(src|href|data|action)="?[a-z]*:?//|url\([^#]|@import|<script |<link|<iframe' "$page" || fail "$page loads something"
    grep -o 'href="[^"]*"' "$page" | sed 's/.*="//; s/"$//' >links.txt
    while read -r link; do
        [ -f "pages/$link" ] || fail "$page leads to $link, which is not there"
    done <links.txt
done
sed 's/<[^>]*>//g' pages/scenario-one.html | grep -q 'replisim run one.lua --seed' || fail "the page does not tell how to repeat the worst run"
if command -v gnuplot >/dev/null 2>&1; then
    sed '/<details/q' pages/index.html | grep -q '<svg.* aria-label="The .* during the scenario' || fail "no chart at the top: $(cat err.txt)"
    grep -q '<svg.* aria-label="Staleness of nodes' pages/scenario-one.html || fail "the worst run has no curves: $(cat err.txt)"
fi


# ---- Comparison with --against ----
run report a.db --against a.db --gate lag.p99=5%
expect 0 '' "against itself"
says '^PASS  no change$' "against itself"
says '^mean of 12 seeds +before +after ' "the two kinds of quantiles"
run sweep one.lua --seeds 1..2 --db few.db
run report few.db --against few.db --gate lag.p99=5%
expect 3 '' "too few seeds for a gate"
says '^UNDECIDED  .*too few seeds; try 30 seeds' "too few seeds for a gate"
run report b.db --against a.db --gate lag.p99=5%
expect 2 'no seed in common.*--unpaired' "other seeds"
run report b.db --against a.db --unpaired --gate lag.p99=5%
expect 0 '' "other seeds on purpose"
! grep -q 'worse' out.txt || fail "other seeds are slower: $(cat out.txt)"
cp a.db slow.db
sqlite3 slow.db 'UPDATE run SET lag_p99 = lag_p99 * 1.2; UPDATE lag SET p99 = p99 * 1.2'
sqlite3 slow.db "UPDATE run SET lag_max = lag_max * 1.2; UPDATE lag_part SET buckets = (SELECT json_group_array(
    json_array(json_extract(value, '\$[0]') * 1.2, json_extract(value, '\$[1]'))) FROM json_each(buckets))"
run report slow.db --against a.db --gate lag.p99=5%
expect 1 '' "20 % slower"
says '^lag p99 +1.13 s +1.36 s +\+56.7 ms +worse in 12 of 12 seeds$' "20 % slower"
run report slow.db --against a.db --gate lag.p99=30
expect 0 'warning: --gate lag.p99=30 allows a regression of 30 s; for 30 % write lag.p99=30%' "a limit without a unit"
run report slow.db --against a.db --gate lag.p99=30s --gate missing=3
! grep -q warning err.txt || fail "a limit with its unit: $(cat err.txt)"
run report slow.db --against a.db --gate lag.p99=30%
expect 0 '' "20 % slower, and it may be"
run report slow.db --against a.db
expect 0 '' "20 % slower, without a gate"
run report a.db --against slow.db --gate lag.p99=5%
expect 0 '' "faster"
says '^lag p99 .* better$' "faster"
cp a.db missing.db
sqlite3 missing.db 'UPDATE run SET lag_unbounded = 1, lag_max = NULL WHERE seed = 3'
run report missing.db --against a.db --gate lag.p50=50%
expect 1 '' "a missing copy"
says '^missing copies +0 in all +1 in all .* worse in 1 of 12 seeds$' "a missing copy"
run report missing.db
says '^MEASURED  1 of 2,400 copies are missing$' "a missing copy"
run report missing.db --at-most lag.max=1h
says '^lag max .* never +3 ' "a missing copy is infinitely late"
run report missing.db --out missing
! grep -q 'took never' missing/scenario-one.html || fail "a copy that took never"

# ---- Grouping by a parameter that only some results set ----
run sweep one.lua --seeds 1..12 --set down=5s --db down.db -q
run report a.db down.db --by down
expect 0 '' "by a parameter"
says '^down  *1s  *5s$' "by a parameter"
run sweep one.lua --seeds 1..12 --config replication_pull_workers=1 --db workers.db -q
run report a.db workers.db --by replication_pull_workers
says '^replication_pull_workers  *1  *4$' "by a key of the configuration, whose default is 4"
run sweep one.lua --seeds 1..12 --label "the next one" --db next.db -q
run report next.db a.db --by label
says '^label  *0\.[0-9.]+ .* the next one$|^label  *the next one  *0\.' "by the sweeps' labels"
run report a.db --by dwon
expect 2 '--by dwon: no parameter of that name; there are: down' "no such parameter"

# ---- A comment stays within GitHub's limit, however many scenarios --by has ----
cp a.db wide.db
sqlite3 wide.db "CREATE TEMP TABLE first AS SELECT * FROM run ORDER BY id LIMIT 1;
    INSERT INTO run (sweep, path, scenario, seed, end, wall_seconds)
    SELECT sweep, 'copy' || value || '.lua', hex(zeroblob(50)) || value, 1, 'pass', 0
    FROM first, generate_series(1, 400)"
run report wide.db --by down --markdown
expect 0 '' "400 scenarios"
says '^The first [1-9][0-9]* of [0-9]+ rows' "400 scenarios"
says '^201 more are in the details' "400 scenarios"
[ "$("$program" report wide.db --by down --markdown | wc -c)" -le 65536 ] || fail "400 scenarios: too long"

# ---- Comparisons name the settings that differ ----
run report a.db down.db workers.db --by down
says '^scenario .* one down=5s +one down=1s --config replication_pull_workers=1$' "by a parameter, with others set"
run report down.db --against a.db --gate lag.max=50%
expect 1 '' "another parameter"
says '^changed +down: 1s -> 5s$' "another parameter"
run report workers.db --against a.db
expect 0 '' "another configuration, against the default"
says '^changed +replication_pull_workers: 4 -> 1$' "another configuration"
run report a.db --against workers.db --markdown
# shellcheck disable=SC2016 # as it stands
says '^changed: `replication_pull_workers: 1 -> 4` *$' "another configuration, in Markdown"
run sweep one.lua --seeds 1..12 --set release=arc-26.09 --db release.db -q
run report release.db --against a.db
says '^changed +release: current -> arc-26.09$' "another release"
run sweep one.lua --seeds 1..12 --no-loss --without no-replay --db strict.db -q
run report strict.db --against a.db
expect 0 '' "other checks"
says '^changed +nothing that the results record$' "other checks"
run run one.lua --no-loss --out strict -q
run report strict --json
says '"params":"",' "--no-loss in a folder is not a parameter"
sqlite3 strict.db "UPDATE run SET scenario = 'x' || replace(hex(zeroblob(50)), '0', 'é')"
run report strict.db --at-most missing=0 --json
says '"figure":"missing"' "the limit of a long name that is cut inside a character"
run report a.db --against workers.db --against down.db
expect 2 'several of the results .* "--config replication_pull_workers=1" and .* "down=5s"' "two that are equally near"
sed 's/"one"/"two"/' one.lua >two.lua
run sweep two.lua --seeds 1 --set down=5s --db two.db -q
sqlite3 two.db 'UPDATE outcome SET late = 1'
run report a.db two.db --out both
! command -v gnuplot >/dev/null 2>&1 || sed '/<details/q' both/index.html | grep -q '>two</t' ||
    fail "the chart does not name the scenarios: $(cat err.txt)"
grep -q '<h1>.* of two</h1>' both/index.html || fail "the worst scenario is not first: $(grep '<h1>' both/index.html)"
grep -q 'href="scenario-one.html"' both/index.html || fail "the index does not lead to the scenario"
run report a.db --against a.db --against two.db
says '; 1 scenario removed$' "a scenario that is missing now"
run report two.db --against a.db
expect 2 'no scenario in common: two here, and one in --against; sweep two.lua for both' "another scenario"

# ---- Two scenarios with the same name are distinguished by their paths ----
mkdir copy
cp one.lua copy/one.lua
long=$(printf '%060d' 0)
mkdir -p "$long/left" "$long/right"
for side in left right; do
    cp one.lua "$long/$side/one.lua"
    run sweep "$long/$side/one.lua" --seeds 1 --db $side.db -q
done
run report left.db right.db
says '^scenario +one left/one.lua +one right/one.lua$' "two files with one name and long paths"
run sweep copy/one.lua --seeds 1..3 --db copy.db -q
run report a.db copy.db
says '^scenario +one one.lua +one copy/one.lua$' "two files with one name"
run report a.db copy.db --by down
says '^scenario +one copy/one.lua +one one.lua$' "two files with one name, by a parameter"

# ---- The sentence about replication covers all scenarios: the slowest may be harmless while another is not ----
cp two.db ready.db
sqlite3 ready.db "UPDATE presence SET behind_seconds = 0, ready_stalest_seconds = 0.5"
cp a.db behind.db
sqlite3 behind.db "UPDATE presence SET behind_seconds = 3, ready_stalest_seconds = 4 WHERE node = 'reader-1'"
run report ready.db behind.db --out whole --verbose
answer='In 12 of 13 runs, a ready node was behind, by up to 4 s\. No copy is missing, and the slowest took 5'
says "^$answer" "the answer over all scenarios"
grep -q "$answer" whole/index.html || fail "the answer over all scenarios is not on the page"
says '^report: whole/index.html$' "pages"
sqlite3 behind.db 'UPDATE outcome SET behind_s = 3'
run report behind.db --against a.db
says '^ready but behind +0 s +3 s +worse' "the answer beside a comparison"
run report behind.db --against a.db --markdown
says '^..MEASURED: worse: ready but behind' "the answer beside a comparison in Markdown"
run report ready.db behind.db --markdown
says "$answer" "the answer over all scenarios in Markdown"

# ---- Every format reports an interrupted sweep before any metric ----
cp a.db half.db
sqlite3 half.db 'UPDATE sweep SET complete = 0'
for form in '' --markdown; do
    # shellcheck disable=SC2086 # nothing, or one word
    run report half.db $form
    grep -qF half.db out.txt || fail "an unfinished sweep $form: $(head -n 2 out.txt)"
done
run report a.db --against half.db
says '^MEASURED  no change$' "an unfinished sweep behind --against"
says '^  a sweep has not finished: .* half.db$' "an unfinished sweep behind --against"

# ---- Absolute limits, which need no baseline ----
run report a.db --at-most lag.max=1h --at-most missing=0 --at-most lost=0
expect 0 '' "limits"
says '^PASS  .*; all limits are met$' "limits"
run report a.db --at-most lag.max=1ms --at-most missing=0
expect 1 '' "a limit that is exceeded"
says '^FAIL  lag max: over the limit of 1 ms in 12 of 12 runs, at worst 1.19 s$' "a limit that is exceeded"
worst=$(sqlite3 a.db 'SELECT seed FROM run ORDER BY lag_max DESC, seed LIMIT 1')
says "^reproduce: replisim run one.lua --seed $worst$" "a limit that is exceeded"
run report a.db --at-most lag.max=1ms --markdown
expect 1 '' "a limit in Markdown"
says '^\*\*FAIL: lag max: over the limit of 1 ms .*\*\*$' "a limit in Markdown"
run report a.db --at-most stale.max=5%
expect 2 '--at-most stale.max=5%: the limit is not a duration' "a limit of 5 %"

# ---- Lost files and failed runs come before lag, with the command that reproduces them ----
cp a.db trouble.db
sqlite3 trouble.db "UPDATE run SET lost_files = 3 * (seed = 4) + (seed = 2); UPDATE run SET end = 'fail' WHERE seed = 5;
UPDATE run SET end = 'crash' WHERE seed = 6"
run report trouble.db --out trouble --verbose
expect 0 '' "trouble"
sed -n '1p; /^== Failures/,+6p' out.txt >head.txt
cat >wanted.txt <<'END'
MEASURED  1 of 12 runs ended without a result; 4 files were lost in 2 of 12 runs; 1 of 12 runs failed
== Failures and losses
4 files were lost in 2 of 12 runs.
reproduce: replisim run one.lua --seed 4
1 of 12 runs failed.
reproduce: replisim run one.lua --seed 5
1 of 12 runs ended without a result.
reproduce: replisim run one.lua --seed 6
END
cmp -s head.txt wanted.txt || fail "trouble: $(cat out.txt)"
for page in index scenario-one; do
    grep -q '4 files were lost in 2 of 12 runs' trouble/$page.html || fail "trouble is not on $page.html"
done
for end in crash timeout error; do
    cp a.db partial.db
    sqlite3 partial.db "UPDATE run SET end = '$end' WHERE seed = 6"
    cause='1 run of one ended without a result; to see why: replisim run one.lua --seed 6$'
    run report partial.db --against a.db --gate lag.p99=5%
    wanted=3
    [ $end != error ] || wanted=2
    expect $wanted "$cause" "a gate after a $end"
    run report partial.db --at-most lag.p99=1h
    expect $wanted '' "a limit after a $end"
    { grep -q '^ERROR  1 of 12 runs.* without a result$' out.txt && grep -qx 'reproduce: replisim run one.lua --seed 6' out.txt; } ||
        fail "a limit after a $end: $(cat out.txt)"
done
run report partial.db --at-most lag.p99=1us
expect 1 '' "a limit that the other runs exceed"
run report a.db --against partial.db --gate lag.p99=5%
expect 0 '' "a change that repairs a run"
run sweep two.lua --seeds 1 --db lost.db -q
sqlite3 lost.db "UPDATE run SET lost_files = 1; UPDATE document SET result = json_set(result, '\$.lost.files',
json('[{\"path\": \"db/a.parquet\", \"reason\": \"writer-1 lost its volume\"}]'))"
run report lost.db --out lost --verbose
says '^1 file was lost in 1 of 1 run: db/a.parquet: writer-1 lost its volume$' "how a file was lost"
grep -q 'db/a.parquet: writer-1 lost its volume' lost/index.html || fail "how a file was lost is not on the page"
run report lost.db --markdown
says 'db/a.parquet: writer-1 lost its volume' "how a file was lost, in Markdown"
run report trouble.db --against a.db --markdown
grep -A 2 '^4 files were lost' out.txt | grep -q 'replisim run one.lua --seed 4' || fail "trouble in Markdown: $(cat out.txt)"
run report trouble.db --json
[ "$(sqlite3 :memory: "SELECT json_extract(readfile('out.txt'), '\$.scenarios[0].troubles.lost.files', '\$.scenarios[0].troubles.failed.seed')")" = \
    '[4,5]' ] || fail "trouble in JSON: $(cat out.txt)"

# ---- Parts of the scenario, from handwritten rows with one missing copy ----
cp a.db parts.db
sqlite3 parts.db "DELETE FROM lag_part; DELETE FROM stretch; INSERT INTO stretch SELECT id, 0, '', 0, 9 FROM run;
INSERT INTO stretch SELECT id, 1, 'update', 2, 9 FROM run;
INSERT INTO lag_part SELECT id, '', 'reader-1', 'lag', 9, 0, 0, 0, 1, 0, 0.5, 0.5, NULL, NULL, '[[0.1,4],[0.5,5]]' FROM run;
INSERT INTO lag_part SELECT id, 'update', 'reader-1', 'lag', 5, 0, 0, 0, 0, 0, 0.5, 0.5, 0.5, 0.5, '[[0.5,5]]' FROM run"
run report parts.db --window update --verbose
expect 0 '' "a window"
says '; only the window update;' "a window"
says '^one +0 .* 60$' "the missing copies of a window, and all its copies"
says '^lag p50 +(49|50)[0-9] ms' "a window"
run report parts.db --window udpate
expect 2 '--window udpate: nothing .* there are: update' "no such window"

run report a.db --window update
expect 2 '--window update: the scenarios name no windows \(c:window\)' "no windows at all"

# ---- Machine-readable formats ----
run report parts.db --openmetrics
expect 0 '' "OpenMetrics"
[ "$(tail -n 1 out.txt)" = '# EOF' ] || fail "OpenMetrics: no end"
says '^# UNIT replisim_lag_seconds seconds$' "OpenMetrics"
says '^replisim_lag_seconds_bucket\{scenario="one",node="reader-1",le="0.25"\} 48$' "OpenMetrics"
says '^replisim_lag_seconds_bucket\{scenario="one",node="reader-1",le="100.0"\} 108$' "OpenMetrics: none of the missing"
says '^replisim_lag_seconds_bucket\{scenario="one",node="reader-1",le="\+Inf"\} 120$' "OpenMetrics: all"
says '^replisim_copies_missing\{scenario="one",node="reader-1"\} 12$' "OpenMetrics"
run report a.db --csv
expect 0 '' "CSV"
[ "$(head -n 1 out.txt)" = 'scenario,node,statistic,value,low,high,seeds,parameters' ] || fail "CSV: $(head -n 1 out.txt)"
awk -F, 'NF != 8 { exit 1 }' out.txt || fail "CSV: rows of other lengths"
says "^one,,lag.max,$(sqlite3 a.db "SELECT printf('%.9g', max(lag_max)) FROM run")" "CSV"
run report slow.db --against a.db --json
expect 0 '' "JSON"
[ "$(sqlite3 :memory: "SELECT json_extract(readfile('out.txt'), '\$.changes[1].verdict', '\$.scenarios[0].seeds')")" = \
    '["slower",12]' ] || fail "JSON: $(cat out.txt)"

# ---- Markdown fits into a comment, however many scenarios there are ----
cp a.db many.db
sqlite3 many.db "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 900)
INSERT INTO run (sweep, path, scenario, seed, end, fingerprint, wall_seconds, lag_count, lag_unbounded, lag_p50, lag_p90, lag_p99, lag_max, repeat)
SELECT sweep, i || '.lua', 'a scenario with quite a long name, which is number ' || i, 1, end, fingerprint, wall_seconds, lag_count, 0, lag_p50, lag_p90,
lag_p99, lag_max, repeat FROM run, n WHERE run.id = 1"
cp many.db slower.db
sqlite3 slower.db 'UPDATE run SET lag_p50 = 2 * lag_p50 WHERE seed = 1'
run report slower.db --against many.db --gate lag.p50=5% --gate lag.p99=5% --markdown
expect 3 '' "Markdown"
size=$(wc -m <out.txt)
if [ "$size" -le 25000 ] || [ "$size" -gt 65536 ]; then
    fail "Markdown: $size characters"
fi
says '^\*\*UNDECIDED: unproven in ' "Markdown: the answer first"
says 'shows what does not fit here' "Markdown"
says '^reproduce.*: .replisim run ' "Markdown"

# ---- User text is escaped ----
cp parts.db text.db
sqlite3 text.db "UPDATE run SET scenario = '=1+1<b>|\`x\`\"' || char(10) || char(27) || '[31m@all'; UPDATE lag_part SET node = '\"<i>\\'"
run report text.db --out text
expect 0 '' "users' text"
! grep -q "$(printf '\033')" out.txt || fail "users' text obeys on the terminal"
! grep -q '<b>\|<i>' text/*.html || fail "users' text is markup"
run report text.db --csv
! grep -q '^=\|^"=' out.txt || fail "users' text is a formula: $(head -n 2 out.txt)"
run report text.db --openmetrics
says 'node="\\"<i>\\\\"' "users' text in labels"
run report text.db --markdown
# shellcheck disable=SC2016 # as it stands
says '^\| `` .*\\\|`x`.*@all `` \|' "users' text in Markdown"
run report a.db --by "x' OR 1=1 --"
expect 2 'no parameter' "users' text in SQL"

# ---- Results of the first release, and of single runs ----
cp "$sources/tests/data/stored/sweep.db" "$sources/tests/data/stored/result.json" .
run report sweep.db
expect 0 '' "a database of the first release"
says '^4 runs +median run' "a database of the first release"
run run one.lua --seed 1 --out single
run report single --against a.db --gate lag.max=0%
expect 3 '' "a folder against a database"
says 'lag.max .* same' "a folder against a database"
run report single/result.json
expect 0 '' "the result file of a folder"
run report single a.db
says '^12 runs ' "a run that two results have"
run report .
expect 0 '' "a folder of the first release"

# ---- Errors ----
run report
expect 2 'no results given' "nothing"
run report a.db nothing.db
expect 2 'nothing.db: no such file' "a missing file"
run report one.lua
expect 2 'one.lua: is a scenario, not a database; replisim sweep one.lua --db' "a scenario"
mkdir empty
run report empty
expect 2 'empty: the folder has n.* result.json' "an empty folder"
cp a.db none.db
sqlite3 none.db 'DELETE FROM run'
run report a.db --against none.db
expect 2 'none.db: no run has finished with a result yet' "a sweep without results"
run report a.db --fresh 0
expect 2 '--fresh 0: .*above 0' "no time at all"
run report a.db --gate lag.p99=5%
expect 2 '--against FILE; for an absolute limit, use --at-most' "a gate without results to compare with"
run report a.db --against b.db --gate lag.p98=5%
expect 2 'lag.p98=5%: .*lag.p99' "no such gate"
run report a.db --csv --json
expect 2 'one of' "two forms"
run report a.db --out one.lua
expect 2 'one.lua: exists and is not a folder' "no folder"
finish
