#!/bin/sh
# Pages show the `about` of a scenario as text, and timelines show attacks with target and answer.
# usage: test_page_context.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

cat >attack.lua <<'END'
return {
  name = "attack", about = "A <b>replay</b> & `more` [x](y).\n# Next", closing = "short",
  cluster = { writers = 1, readers = 1, release = "arc" }, expect = { properties = "report" },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a, capture = c:attacker{ on_path = { writer, reader } }, nil
    c:go(function() capture = a:capture{ type = "FetchFile" } end)
    c:flush{}
    c:sleep("10s")
    a:replay(capture)
    c:sleep("10s")
    a:send(reader, { type = "FetchFile", path = "db/cpu/a.parquet" })
    a:flood(reader, { kind = "garbage", rate = 1, for_ = "5s" })
    c:sleep("10s")
    a:drop{ type = "HeartbeatAck", to = writer }
    c:sleep("10s")
  end,
}
END
echo 'return { name = "plain", closing = "short", run = function(c) c:flush{} end }' >plain.lua
# shellcheck disable=SC2016 # The backticks are text.
escaped='A &lt;b&gt;replay&lt;/b&gt; &amp; `more` [x](y).'

# has FILE TEXT...
has()
{
    file=$1
    shift
    for text in "$@"; do
        grep -qF -- "$text" "$file" || fail "$file lacks $text"
    done
}

run run attack.lua --out run
has run/index.html "$escaped"
rows=$(awk -F , 'NR > 1 { gsub(/"/, ""); printf "%s %s %s %.0f %.0f; ", $1, $2, $3, $4, $5 }' run/faults.csv)
[ "$rows" = "replay writer-1 accepted 10 10; send reader-1 refused 20 20; flood reader-1  20 25; drop writer-1  30 40; " ] ||
    fail "faults.csv: $rows"

run_without_plots sweep attack.lua --seeds 1..2 --db one.db
run report one.db --out one
has one/index.html "$escaped"
has one/scenario-attack.html "$escaped"
# shellcheck disable=SC2016 # The backticks are Markdown.
grep -q '^about: `` attack: A <b>replay</b> & `more` \[x\](y)\..*# Next ``$' one/report.md ||
    fail "report.md: $(grep -A 1 ^about one/report.md)"
if command -v gnuplot >/dev/null; then
    for page in run/index.html one/scenario-attack.html; do
        has "$page" '>attacks<' 'replay on writer-1: accepted' 'send on reader-1: refused' 'flood on reader-1'
    done
fi

run_without_plots sweep attack.lua plain.lua --seeds 1..1 --db two.db
run_without_plots report two.db --out two
has two/index.html "<dt>about</dt><dd>attack: $escaped"
! grep -q '<dt>about</dt>' two/scenario-plain.html || fail "a scenario without an about has such a row"

# Older results have no member `about`.
sqlite3 one.db "UPDATE document SET result = json_remove(result, '\$.about')"
run_without_plots report one.db --out old
expect 0 "" "an older sweep"
! grep -q '<dt>about</dt>' old/index.html || fail "an older sweep has an about"
finish
