#!/bin/sh
# Users' text appears in charts as it was typed, and gnuplot's errors are shown.
# usage: test_plot_text.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
command -v gnuplot >/dev/null 2>&1 || { echo "SKIPPED: no gnuplot" && exit 77; }

echo 'return { name = "tiny", closing = "short", params = { text = "" }, cluster = { writers = 1, readers = 1 },
  run = function(c) c:flush{} c:sleep("1s") c:step(c.params.text) c:flush{} c:sleep("2s") end }' >tiny.lua

# drawn PAGE TEXT...: every chart of the page is well-formed XML. Each text is the value in a legend.
drawn()
{
    python3 -c 'import re, sys, xml.etree.ElementTree as tree
charts = re.findall("<svg.*?</svg>", open(sys.argv[1], encoding="utf-8").read(), re.S)
labels = {"".join(text.itertext()).strip().replace("\u2060", "")
          for chart in charts for text in tree.fromstring(chart).findall(".//{*}text")}
missing = [text for text in sys.argv[2:] if "text=" + text not in labels]
sys.exit(f"{missing} are not in {labels}" if missing else 0)' "$@" || fail "$1 does not show its text"
}

# vary TEXT...: the texts are the values of a varied parameter.
vary()
{
    run sweep tiny.lua --seeds 1 --vary "text=$(IFS=, && printf %s "$*")" --out out
    expect 0 '' "$*"
    drawn out/index.html "$@"
}

# shellcheck disable=SC2016,SC1003 # These texts must stay as they are.
{
    vary '5%' '%s%n%%' '東京' '😀😀😀😀😀😀😀😀😀😀😀😀😀'
    vary "it's;#1" '`touch x`' 'a\n\101\' '@ink $a_b^{c}'
    vary '<b>&#x0;]]>' 'x id="y" z' '\U+221E' '"rgb(1'
}
run sweep tiny.lua --seeds 1 --vary "text=$(printf 'a\001,b\357\277\277,ééééééééééééééééééééééééééééééééééééééé')" --out out
expect 0 '' "invalid and long text"
drawn out/index.html
grep -q 'é\.\.é' out/index.html || fail "a long text is not shortened between letters"

mkdir bin
printf '#!/bin/sh\necho plot >&2\necho "  line 3: <no> such plot" >&2\necho >&2\nexit 127\n' >bin/gnuplot
chmod +x bin/gnuplot
PATH=$scratch/bin:$PATH
run run tiny.lua --set text=a --out failed
expect 0 'gnuplot failed with exit code 127: line 3: <no> such plot$' "an error of gnuplot"
grep -q '&lt;no&gt; such plot' failed/index.html || fail "the page does not show the error"
finish
