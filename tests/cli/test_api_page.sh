#!/bin/sh
# Checks that the generated reference is current, that docs/reference/scenario-api.md and docs/reference/calls.md name only calls that
# exist, and that the examples run. usage: test_api_page.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
page=$sources/docs/reference/scenario-api.md

# check_generated TOPIC OPTION FILE
check_generated()
{
    "$program" list "$1" "$2" | cmp -s - "$sources/$3" || fail "$3 is out of date: replisim list $1 $2 >$3"
}
for topic in calls properties faults config defects fields; do
    check_generated $topic --markdown docs/reference/$topic.md
done
check_generated calls --lua docs/types/replisim.lua
run list calls --markdown --lua
expect 2 'either --markdown or --lua' "two forms of the calls"
run list faults --lua
expect 2 'is for calls' "definitions of another topic"

# Each defect has a complete card.
"$program" list defects >defects.txt
while read -r defect harm; do
    [ ${#harm} -le 90 ] || fail "the harm of $defect has more than 90 characters"
    run describe "$defect"
    expect 0 '' "the card of $defect"
    [ "$(grep -Ec '^  [A-Za-z].{13} [^ ]' out.txt)" = 9 ] || fail "the card of $defect lacks a row"
done <defects.txt
run describe last-flush-not-registered
grep -q 'Since 26.05.1; fixed in 26.09.3' out.txt || fail "a fix within the versions of one model"
run describe no-prevote
expect 2 'did you mean no-pre-vote' "a misspelt defect"

"$program" list calls | cut -d ' ' -f 1 | sort >calls.txt
[ "$(wc -l <calls.txt)" -ge 80 ] || fail "only $(wc -l <calls.txt) calls found in the program"
[ -z "$(uniq -d calls.txt)" ] || fail "calls are declared twice: $(uniq -d calls.txt)"
cat "$page" "$sources/docs/reference/calls.md" "$sources/docs/reference/simulation.md" |
    grep -oE '\<(c|n|a|m|set|c\.net|c\.rng):[a-z0-9_]+' |
    sort -u | comm -13 calls.txt - >unknown.txt
[ ! -s unknown.txt ] || fail "the manual names calls that do not exist: $(cat unknown.txt)"

# An example is either a whole scenario, or a part of a `run` function that uses the variables of the page.
mkdir examples
awk '
    /^```lua$/ { number += 1; file = sprintf("examples/line-%03d.lua", NR); inside = 1; is_first = 1; next }
    /^```$/ && inside {
        if (is_story) print "  end }" >file
        inside = 0
        close(file)
    }
    inside && is_first {
        is_first = 0
        is_story = !/^return/
        if (is_story) {
            printf "return { name = \"line-%03d\", about = \"x\", closing = \"short\",\n", NR - 1 >file
            print "  cluster = { writers = 2, config = { [\"reconciliation.enabled\"] = true } }," >file
            print "  run = function(c)" >file
            print "    local w, n = c:node(\"writer-1\"), c:node(\"reader-1\")" >file
            print "    local path = c:flush()[1]" >file
            print "    c:settle()" >file
        }
    }
    inside { print >file }
' "$page"
[ "$(find examples -name '*.lua' | wc -l)" -ge 10 ] || fail "the page has lost its examples"
run sweep examples --seeds 1..2 --quiet
expect 0 '' "examples of docs/reference/scenario-api.md, by their lines"

# docs/reference/fields.md has every top-level field of a result, except those that only replisim reads.
internal="arguments closing course judges_clients measured reach t_conv_s warnings_first"
echo 'return { name = "fields", run = function(c) c:statefulset{ name = "arc" } c:flush() end }' >fields.lua
"$program" run fields.lua --json | python3 -c 'import json, sys; print(*json.load(sys.stdin), sep="\n")' >keys.txt
[ "$(wc -l <keys.txt)" -ge 30 ] || fail "the result has too few fields: $(cat keys.txt)"
sed -n '/^## result.json/,/^## service/p' "$sources/docs/reference/fields.md" | cut -d '|' -f 2 >fields.txt
while read -r key; do
    case " $internal " in
    *" $key "*) ! grep -qF "\`$key\`" fields.txt || fail "the internal field $key is documented" ;;
    *) grep -qF "\`$key\`" fields.txt || fail "sim/cli/views/fields.lua lacks the field $key" ;;
    esac
done <keys.txt
for key in $internal; do
    grep -qx "$key" keys.txt || fail "a result no longer has the internal field $key"
done
finish
