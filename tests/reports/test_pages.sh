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
    has "$page" '<text>before; typical peak' '<text>after<' '>Before: seed 1<' '>Now: seed 1<'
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
has changed/index.html 'percentile of all' 'No timeline of the baseline: this replisim does not reproduce' '>Now: seed 1<'
! grep -q '>Before: seed' changed/index.html || fail "another run is drawn as the baseline's"
sqlite3 old.db 'UPDATE run SET seed = 2'
run report new.db --against old.db --unpaired --out unpaired
has unpaired/index.html 'No timeline of the baseline: it has no run with this seed'

# Only results of real nodes are called measured. Each copy takes over a second, and the cluster keeps up.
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
has varied/index.html '<p><span class="verdict open">simulated<'
sqlite3 varied.db "UPDATE document SET result = json_set(result, '\$.live.driver', 'replisim')"
run_without_plots report varied.db --out live
has live/index.html '<p><span class="verdict open">measured<'

# A comparison begins with its verdict.
run sweep steady.lua --seeds 1..8 --label a --db a.db
run sweep steady.lua --seeds 1..8 --label b --set link=1MiB/s --db b.db
run report a.db b.db --out sides
has sides/index.html '<h1>From the default configuration to link=1MiB/s, better: visible'
head -n 1 out.txt | grep -q 'link=1MiB/s, better: visible' || fail "no verdict first: $(cat out.txt)"
run report a.db b.db --by label --markdown
head -n 1 out.txt | grep -q 'From .label=a. to .label=b.*, better' || fail "no verdict first: $(cat out.txt)"
has both/index.html '<h1>cannot tell: [^<]*; try [0-9]+ seeds'
run report varied.db --against varied.db --markdown
head -n 1 out.txt | grep -q '^..no significant change' || fail "no verdict first: $(cat out.txt)"

# The colours of alarms are reserved for problems.
orange='stroke="#ee7410"'
run run steady.lua --out steady
run run pod-rotation --set files=5 --out rotation
for page in steady/index.html rotation/index.html sides/index.html varied/scenario-steady.html; do
    ! grep -Eq " $orange|class=\"(bad|warn)\"" $page || fail "$page has the colour of an alarm"
done
has steady/index.html '>over 1 s behind, keeping up<'
has varied/scenario-steady.2.html " $orange"
finish
