#!/bin/sh
# What the README tells users to run and read exists. usage: test_readme.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# Links to files of the checkout, in every page.
for page in "$sources/README.md" "$sources"/docs/*.md; do
    folder=$(dirname "$page")
    for link in $(sed -n 's/[^]]*](\([^)#]*\)[^)]*)/\1\n/gp' "$page" | grep -v '^http' | grep -E '^[A-Za-z0-9._/-]+$'); do
        [ -e "$folder/$link" ] || fail "$page names $link, which is not there"
    done
done

# Commands in the README: scripts exist, and the program knows what it is asked.
sed -n '/^```sh$/,/^```$/p' "$sources/README.md" | grep -v '^```' >commands.txt
[ "$(wc -l <commands.txt)" -ge 4 ] || fail "README has lost its commands"
while read -r line; do
    set -- $line
    case "$1" in
    sh) [ -f "$sources/$2" ] || fail "README runs $2, which is not there" ;;
    export)
        mkdir -p build/release/sim/cli
        ln -sf "$program" build/release/sim/cli/replisim
        found=$(eval "$line" && command -v replisim)
        [ "$found" = "$PWD/build/release/sim/cli/replisim" ] || fail "README: $line: finds '$found'"
        ;;
    replisim)
        shift
        run "$@"
        expect 0 '' "README: $line"
        ;;
    *) fail "README: $line" ;;
    esac
done <commands.txt

# The first paragraph and the help say what the program is.
sed -n '3,/^$/p' "$sources/README.md" >README.txt
"$program" --help >help.txt
for file in README.txt help.txt; do
    tr '\n' ' ' <$file | grep -q "simulator and test harness.*Arc.*own C implementation.*models of Arc's releases" ||
        fail "$file does not say what replisim is"
done

# Where the quick start builds is where it says the program is.
grep -q '^build/release/sim/cli/replisim run' "$sources/sim/quickstart.sh" &&
    grep -qF '  export PATH="$root/build/release/sim/cli:\$PATH"' "$sources/sim/quickstart.sh" ||
    fail "the quick start does not say how the program is found"

# The table of properties in docs/invariants.md is the output of this command.
run list properties --markdown
expect 0 '' 'list properties --markdown'
sed -n '/^| property | what holds |/,/^$/p' "$sources/docs/invariants.md" | sed '/^$/d' >table.txt
cmp -s out.txt table.txt || fail "docs/invariants.md is not current: $(diff table.txt out.txt)"
"$program" --manual >page.1
cmp -s page.1 "$sources/docs/replisim.1" ||
    fail "docs/replisim.1 is out of date: replisim --manual >docs/replisim.1: $(diff page.1 "$sources/docs/replisim.1")"
"$program" --manual --markdown | cmp -s - "$sources/docs/commands.md" ||
    fail "docs/commands.md is out of date: replisim --manual --markdown >docs/commands.md"

finish
