#!/bin/sh
# Opens the pages of a run, an explanation and a multi-run report in a browser, on wide and narrow screens, light and
# dark. Checks that nothing overflows or is clipped, no name wraps, all text is legible, and the console stays empty.
# usage: test_browser.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

browser=$(command -v chromium || command -v chromium-browser || command -v google-chrome) || {
    echo "skipped: no Chromium is installed"
    exit 77
}

# This scenario has long names, many nodes, faults, a lost file, and a file that never arrives.
cat >story.lua <<'LUA'
return { name = "a-name-that-is-as-long-as-names-of-scenarios-ever-become-in-practice", about = "For a browser.",
  closing = "short", params = { readers = 2 },
  cluster = function(params) return { writers = 1, readers = params.readers } end,
  run = function(c)
    c:add{ role = "reader", id = "reader-of-the-third-zone-in-the-second-region-0042" }
    c:flush{ files = 20 }
    c:settle("1m")
    c.net:isolate("reader-2", { for_ = "5s" })
    c:node("reader-1"):kill{}
    c:flush{ files = 5 }
    c:sleep("10s")
    c:node("reader-1"):start()
    c:settle("1m")
    for _, n in ipairs(c:readers()) do n:disk{ full = true } end
    local path = c:flush{ path = "db/" .. ("long"):rep(40) .. "/&<b>.parquet" }[1]
    c:sleep("2s")
    c:node("writer-1"):remove(path)
  end }
LUA
run run story.lua --out few
run run story.lua --set readers=15 --out many
run explain story.lua --no-loss -q --out cause
# Create the report over several runs, and its scenario page.
run sweep story.lua --seeds 1..6 --db runs.db -q
run report runs.db --against runs.db --out sum
mkdir scenario
cp sum/scenario-*.html scenario/index.html || fail "no page of the scenario: $(cat err.txt)"
for page in few many cause sum scenario; do
    [ -s $page/index.html ] || fail "no page: $(cat err.txt)"
done

# This page has every defect that the test looks for.
mkdir bad
cat >bad/index.html <<'HTML'
<!DOCTYPE html><html lang="en"><body><p style="width:2000px">wide</p><p style="color:#aaa">pale</p>
<p class="name" style="width:3em">broken name</p><table><tr><td>headless</td></tr></table>
<div style="width:5em;overflow-x:auto"><p style="width:20em">stuck</p></div>
<div class="scroll" style="width:5em;overflow-x:auto"><p style="width:20em;text-align:right"><b class="bad">lost</b></p></div>
<svg class="plot" viewBox="0 0 300 40"><text x="10" y="20">below</text><text x="12" y="22">above</text>
<text x="290" y="20">outside</text></svg></body></html>
HTML

# frame PAGE WIDTH [dark]: shows the page in its own frame.
frame()
{
    scheme='s/x/x/'
    [ $# -lt 3 ] || scheme='s/(prefers-color-scheme: dark)/(min-width: 0px)/'
    printf '<iframe title="%s" style="width:%spx;height:900px;border:0" srcdoc="' "$*" "$2"
    sed "$scheme;s/&/\&amp;/g;s/\"/\&quot;/g" "$1/index.html"
    printf '"></iframe>\n'
}
{
    echo '<!DOCTYPE html><meta charset="utf-8"><title>pages</title>'
    for page in few many cause sum scenario; do
        frame $page 1280
        frame $page 1280 dark
        frame $page 390
    done
    frame bad 1000
    echo '<pre id="found">not looked at</pre><script>'
    cat "$2/tests/reports/look.js"
    echo '</script>'
} >pages.html

unsandboxed=
[ "$(id -u)" -ne 0 ] || unsandboxed=--no-sandbox
# shellcheck disable=SC2086 # nothing, or one word
timeout 120 "$browser" --headless --disable-gpu --disable-quic --no-first-run --disable-background-networking \
    --disable-component-update --disable-sync --user-data-dir="$scratch/browser" $unsandboxed \
    --enable-logging=stderr --virtual-time-budget=10000 --dump-dom "file://$scratch/pages.html" \
    >dom.html 2>browser.txt || fail "the browser failed: $(tail -n 5 browser.txt)"
sed -n '/<pre id="found">/,/<\/pre>/p' dom.html | sed 's/<pre id="found">//' >found.txt
grep -q '^16 pages$' found.txt || fail "not all pages were looked at: $(head -n 5 found.txt)"
for what in 'the page is wider' 'too pale' 'a name is broken' 'a table without a head' 'cannot be scrolled' \
    'a label lies on' 'a label is cut off' 'bad news out of sight'; do
    grep -q "^bad 1000: $what" found.txt || fail "the bad page passes: $what"
done
if grep -E '^(few|many|cause|sum|scenario) ' found.txt >wrong.txt; then
    fail "$(head -n 30 wrong.txt)"
fi
if grep 'CONSOLE' browser.txt >console.txt; then
    fail "the console says: $(head -n 5 console.txt)"
fi
finish
