#!/bin/sh
# Checks what the timelines of a run and of a comparison show, and that all colours come from the palette.
# usage: test_pages.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

palette=$sources/reports/run/palette.lua
if grep -rEn '#[0-9a-fA-F]{3}([0-9a-fA-F]{3})?\b|0x[0-9a-fA-F]{6}\b|rgba?\([0-9 ]' "$sources/reports" | grep -v "^$palette:"; then
    fail "these colours are not in the palette"
fi
command -v gnuplot >/dev/null 2>&1 || { finish; echo "SKIPPED: no gnuplot"; exit 77; }

# has FILE PATTERN...
has()
{
    file=$1
    shift
    for pattern; do
        grep -Eq -- "$pattern" "$file" || fail "$file lacks $pattern"
    done
}

# The run has no controllers or clients. Its leader changes, and the last file is lost.
cat >story.lua <<'LUA'
return { name = "story", closing = "short", shortcuts = true, params = { down = "10s" },
  cluster = { writers = 3, readers = 1, release = "arc" },
  run = function(c)
    c:flush{ files = 2 }
    c:sleep("1s")
    c:flush{ files = 1 }
    c:node("writer-1"):kill{}
    c:sleep(c.params.down)
    c:node("writer-1"):start()
    c:sleep("20s")
  end }
LUA
run run story.lua --out run --quiet
has run/result.json '"leaders":\[\{[^}]*"node":"writer-1"\},\{[^}]*"node":"writer-[23]"\}'
has run/staleness.svg '>Throughput \(' '>Backlog \(' '% busy\)<' '>Staleness \(' '>leader<' '>primary<' '>violations<' \
    '>Shaded: the final checks, not to scale.<' '>[a-z-]+ \+[0-9]<' '>lost files<'
has run/index.html "script-src 'sha256-[A-Za-z0-9+/]{43}='\">"

run sweep story.lua --seeds 1 --db old.db --json
run sweep story.lua --seeds 1 --set down=40s --db new.db --json
run report new.db --against old.db --out both
for page in both/index.html both/scenario-story.html; do
    has "$page" '<text>before<' '<text>after<' '>Before: seed 1<' '>After: seed 1<'
    [ "$(grep -o '{&quot;shown&quot;:[0-9.]*' "$page" | uniq -c | awk '{ print $1 }')" = 2 ] || fail "$page: the axes differ"
    ! grep -q 'more workers' "$page" || fail "$page gives advice that follows from nothing"
done

# gnuplot has colours of its own, which it uses for whatever a script leaves open.
grep -ohE '(fill|stroke) ?= ?"#[0-9a-f]{6}"' run/index.html both/index.html | grep -o '#[0-9a-f]*' | sort -u >colours.txt
grep -oE 'rgb\([0-9, ]*\)' "$sources/docs/over-time.svg" | tr -c '0-9\n' ' ' |
    awk '{ printf "#%02x%02x%02x\n", $1, $2, $3 }' | sort -u >>colours.txt
while read -r colour; do
    grep -q "{ \"$colour\"" "$palette" || fail "$colour is drawn, and is not in the palette"
done <colours.txt

# A baseline that ran differently is not drawn as if it were the same run.
sqlite3 old.db "UPDATE run SET fingerprint = 'other'"
run report new.db --against old.db --out changed
has changed/index.html 'percentile of all' 'No timeline of the baseline: this replisim does not reproduce' '>After: seed 1<'
! grep -q '>Before: seed' changed/index.html || fail "another run is drawn as the baseline's"
sqlite3 old.db 'UPDATE run SET seed = 2'
run report new.db --against old.db --unpaired --out unpaired
has unpaired/index.html 'No timeline of the baseline: it has no run with this seed'

# A page says whether its nodes were simulated or real. Each copy takes over a second, and the cluster keeps up.
cat >steady.lua <<'LUA'
return { name = "steady", closing = "short", params = { link = "8KiB/s", rate = "20/min", files = 2 },
  cluster = { writers = 1, readers = 1 },
  network = function(params) return { bandwidth = params.link } end,
  run = function(c)
    c:flush{ files = c.params.files, bytes = "12KiB", rate = c.params.rate }
    c:settle("5m")
  end }
LUA
run sweep steady.lua --seeds 1 --vary rate=20/min,60/min --set files=25 --db varied.db
run report varied.db --out varied
has varied/index.html '<p class="soft">simulated: '
sqlite3 varied.db "UPDATE document SET result = json_set(result, '\$.live.driver', 'replisim')"
run_without_plots report varied.db --out live
has live/index.html '<p class="soft">real nodes: '

# A comparison begins with its verdict.
run sweep steady.lua --seeds 1..8 --label a --db a.db
run sweep steady.lua --seeds 1..8 --label b --set link=1MiB/s --db b.db
run report a.db b.db --out sides
has sides/index.html 'measured</span> From the default configuration to link=1MiB/s, better: visible'
head -n 1 out.txt | grep -q 'link=1MiB/s, better: visible' || fail "no verdict first: $(cat out.txt)"
run report a.db b.db --by label --markdown
head -n 1 out.txt | grep -q 'From .label=a. to .label=b.*, better' || fail "no verdict first: $(cat out.txt)"
has both/index.html 'measured</span> 1 of 1 run failed; .*unproven: [^<]* from [^<]* to [^<]*; try [0-9]+ seeds'
run report varied.db --against varied.db --markdown
head -n 1 out.txt | grep -q '^..MEASURED: no change' || fail "no verdict first: $(cat out.txt)"

# The colours of alarms are reserved for problems.
orange='stroke="#ee7410"'
run run steady.lua --out steady
run run pod-rotation --set files=5 --out rotation
for page in steady/index.html rotation/index.html sides/index.html varied/scenario-steady.html; do
    ! grep -Eq " $orange|class=\"(bad|warn)\"" $page || fail "$page has the colour of an alarm"
done
has steady/index.html '>over 1 s behind, keeping up<'
has varied/scenario-steady.2.html " $orange"

# ---- The chart over time ----
cat >chart.lua <<'LUA'
return { name = "chart", closing = "short", params = { restarts = 1, ending = "visible" },
  cluster = { writers = 1, readers = 1 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    for _ = 1, c.params.restarts do
      c:flush{}
      c:sleep("2s")
      reader:kill{}
      c:flush{}
      c:sleep("3s")
      reader:start()
      c:settle("1m")
    end
    if c.params.ending == "lost" then reader:disk{ full = true } end
    if c.params.ending == "late" then c.net:isolate("reader-1") end
    local path = c:flush{}[1]
    c:sleep("4s")
    if c.params.ending == "lost" then writer:remove(path) end
  end }
LUA

# chart TITLE SWEEP_OPTIONS [REPORT_OPTION...]: draws the chart of a sweep.
chart()
{
    title=$1 options=$2
    shift 2
    rm -rf chart chart.db
    # shellcheck disable=SC2086 # several options
    run sweep chart.lua --db chart.db $options
    run report chart.db --out chart "$@"
    has chart/over-time.svg 'the longest at each moment'
}

# count NUMBER PATTERN...: the chart has this many matches of each pattern.
count()
{
    wanted=$1
    shift
    for pattern; do
        found=$(grep -Eo -- "$pattern" chart/over-time.svg | wc -l)
        [ "$found" -eq "$wanted" ] || fail "$title: the chart has $pattern $found times, not $wanted"
    done
}

# lines NUMBER STYLE: the chart has this many single straight lines of this style, apart from horizontal ones such as the
# legend's. gnuplot 5 joins consecutive lines into one path, and gnuplot 6 does not.
lines()
{
    found=$(tr '\n\t' '  ' <chart/over-time.svg | grep -Eo "<path $2[^>]*>" | tr M '\n' |
        grep -E "^[0-9.,]+ L[0-9.,]+ *('|\$)" | grep -Evc '^[0-9.]+,([0-9.]+) L[0-9.]+,\1\b' || true)
    [ "$found" -eq "$1" ] || fail "$title: the chart has $found lines with $2, not $1"
}

event_line="stroke='rgb\(217, 177, +0\)' stroke-dasharray"
limit_line="stroke='rgb\(179, +38, +30\)' stroke-dasharray"
cross_line="stroke='rgb\( 34, +40, 143\)'" # A cross has two lines, in the colour of the first curve.

chart "one event" '--seeds 1' --at-most visible.max=1s
count 1 '>kill reader-1<' "$event_line" 'limit 1 s<' "$limit_line"
count 0 'stops and faults' never band
lines 0 "$cross_line"

chart "many events" '--seeds 1..2 --set restarts=7' --at-most visible.p99=1s --at-most lag.max=1s
count 1 '7 stops and faults' 'band: all runs'
lines 7 "$event_line"
count 0 '>kill' limit "$limit_line"

chart "a lost write" '--seeds 1..2 --set ending=lost'
count 1 '>never<' 'x never, in 2 runs'
lines 4 "$cross_line"

chart "a wait that the end of the run cuts short" '--seeds 1 --set ending=late'
count 0 never
lines 0 "$cross_line"

chart "one value loses a write" '--seeds 1 --vary ending=lost,visible'
count 1 '>ending=lost<' '>ending=visible<' 'x never, in 1 run'
lines 2 "$cross_line"

sed -i 's/closing = "short",/& expect = { at_most = { ["visible.max"] = "2s" } },/' chart.lua
chart "the limit of a scenario" '--seeds 1'
count 1 'limit 2 s<' "$limit_line"
chart "the limit on several values" '--seeds 1 --vary restarts=1,2' --at-most visible.max=3s
count 1 'limit 3 s<' "$limit_line"
finish
