#!/bin/sh
# The README and the help say what replisim is, and generated pages are current.
# usage: test_readme.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# The first paragraph and the help say what the program is.
sed -n '3,/^$/p' "$sources/README.md" >README.txt
"$program" --help >help.txt
for file in README.txt help.txt; do
    tr '\n' ' ' <$file | grep -q "simulator and test harness.*Arc.*own C implementation.*models of Arc's releases" ||
        fail "$file does not say what replisim is"
done

# The README shows the scenario that the quick start runs.
# shellcheck disable=SC2016 # backticks of Markdown
sed -n '/^```lua$/,/^```$/p' "$sources/README.md" | grep -v '^```' | diff - "$sources/scenarios/models/rollout.lua" ||
    fail "the README's copy of scenarios/models/rollout.lua differs"

"$program" --manual >page.1
cmp -s page.1 "$sources/docs/replisim.1" ||
    fail "docs/replisim.1 is out of date: replisim --manual >docs/replisim.1: $(diff page.1 "$sources/docs/replisim.1")"
"$program" --manual --markdown | cmp -s - "$sources/docs/reference/commands.md" ||
    fail "docs/reference/commands.md is out of date: replisim --manual --markdown >docs/reference/commands.md"

finish
