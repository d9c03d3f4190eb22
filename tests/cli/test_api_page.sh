#!/bin/sh
# Checks the manual of the scenario API: the generated files are current, docs/scenario-api.md names only calls that
# exist, and its examples run. usage: test_api_page.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
page=$sources/docs/scenario-api.md

# check_generated OPTION FILE
check_generated()
{
    "$program" list calls "$1" | cmp -s - "$sources/$2" || fail "$2 is out of date: replisim list calls $1 >$2"
}
check_generated --markdown docs/calls.md
check_generated --lua docs/types/replisim.lua
run list calls --markdown --lua
expect 2 'either --markdown or --lua' "two forms of the calls"
run list faults --lua
expect 2 'is for calls' "definitions of another topic"

"$program" list calls | cut -d ' ' -f 1 | sort >calls.txt
[ "$(wc -l <calls.txt)" -ge 80 ] || fail "only $(wc -l <calls.txt) calls found in the program"
[ -z "$(uniq -d calls.txt)" ] || fail "calls are declared twice: $(uniq -d calls.txt)"
grep -oE '\<(c|n|a|m|set|c\.net|c\.rng):[a-z0-9_]+' "$page" | sort -u | comm -13 calls.txt - >unknown.txt
[ ! -s unknown.txt ] || fail "docs/scenario-api.md names calls that do not exist: $(cat unknown.txt)"

# An example is either a whole scenario, or a part of a `run` function that uses the variables of the page.
mkdir examples
awk '
    /^## / { section = $2 }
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
            print "    local a, path = c:attacker{ on_path = { w, n } }, c:flush()[1]" >file
            print "    c:settle()" >file
            if (section == "Kubernetes") {
                print "    local set = c:statefulset{ name = \"arc\", role = \"reader\", readinessProbe = {} }" >file
                print "    local m = c:machine(n)" >file
            }
        }
    }
    inside { print >file }
' "$page"
[ "$(find examples -name '*.lua' | wc -l)" -ge 40 ] || fail "the page has lost its examples"
run sweep examples --seeds 1..2 --quiet
expect 0 '' "examples of docs/scenario-api.md, by their lines"
finish
