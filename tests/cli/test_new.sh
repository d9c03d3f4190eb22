#!/bin/sh
# A new user finds commands and scenarios, and starts a scenario. usage: test_new.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# ---- --help ----
run --help
grep -A 1 '^Investigate a failure:' out.txt | grep -q '^  explain ' || fail "no groups: $(cat out.txt)"
[ "$(grep -c '^  [a-z][-a-z0-9]*   *[a-z]' out.txt)" -eq "$("$program" --complete "" | grep -vc '^-')" ] ||
    fail "--help does not list every command: $(cat out.txt)"

# ---- new ----
mkdir 'my work' empty
run new 'my work/first_try'
expect 0 '' 'new'
grep -qxF "  replisim run 'my work/first_try.lua'" out.txt || fail "no next command: $(cat out.txt)"
types=$(sed -n 's/.*"workspace.library": \["\(.*\)"\].*/\1/p' 'my work/.luarc.json')
cmp -s "$types/replisim.lua" "$sources/docs/types/replisim.lua" || fail "no definitions in $types"
run run 'my work/first_try.lua' --json
expect 0 '' 'the new scenario'
grep -q '"scenario": *"first-try"' out.txt || fail "the name of the scenario: $(head -c 200 out.txt)"

echo mine | tee 'my work/first_try.lua' >'my work/.luarc.json'
run new 'my work/first_try.lua'
expect 2 'first_try.lua already exists' 'an existing scenario'
run new 'my work/second'
expect 0 '' 'a second scenario'
[ "$(cat 'my work/first_try.lua' 'my work/.luarc.json')" = "$(printf 'mine\nmine')" ] || fail "a file was overwritten"

for name in '' .lua Upper 'a b' _helper a.txt; do
    run new "empty/$name"
    expect 2 'invalid name' "the name '$name'"
done
run new a b
expect 2 'give one name' 'two names'
run new absent/a
expect 2 'cannot create absent/a.lua: No such file' 'a missing folder'
(ulimit -f 1 && run new empty/large && exit "$code") || code=$?
expect 2 'cannot write empty/large.lua' 'a write that fails'
[ -z "$(ls -A empty)" ] || fail "a refused command left $(ls -A empty)"

# ---- list scenarios ----
# on_terminal ARGUMENT...: leaves what a terminal shows in shown.txt.
on_terminal()
{
    NO_COLOR=1 script -qec "'$program' $*" /dev/null </dev/null | tr -d '\r' >shown.txt
}
on_terminal list scenarios
for folder in "$sources"/scenarios/*/; do
    grep -Eq "^  $(basename "$folder") +$(find "$folder" -name '[!_]*.lua' | wc -l)  [a-zA-Z]" shown.txt ||
        fail "no count or description of $folder: $(cat shown.txt)"
done
[ "$(wc -l <shown.txt)" -le 40 ] || fail "the starting points and folders do not fit a screen"
sed -n '/^local BUNDLED_FOLDERS/,/^}/s/^  \([a-z_]*\) = .*/\1/p' "$sources/sim/cli/views/scenarios.lua" >described.txt
(cd "$sources/scenarios" && LC_ALL=C ls) | diff described.txt - || fail "the described folders are not those that exist"
sed -n '1,/^$/s/^  \([^ ]*\) .*/\1/p' shown.txt >points.txt
[ "$(wc -l <points.txt)" -eq 12 ] || fail "not twelve starting points: $(cat shown.txt)"
run list scenarios
! grep -q '^Pod rotations' out.txt || fail "a pipe gets the starting points"
while read -r name; do
    grep -q "^$name " out.txt || fail "the starting point $name is not a bundled scenario"
done <points.txt
for model in "$sources"/scenarios/models/*.lua; do
    grep -qx "model-$(basename "$model" .lua | tr _ -)" points.txt || fail "$model is not a starting point"
done
on_terminal list scenarios steps
grep -q '^3 scenarios\. Run one' shown.txt || fail "a folder: $(cat shown.txt)"

mkdir scenarios
echo 'return { name = "own", about = "The writer loses its VOLUME while x.", run = function() end }' >scenarios/own.lua
run list scenarios 'its volume while'
expect 0 '' 'a search'
grep -q '^own  *scenarios/own.lua$' out.txt || fail "the search misses a local scenario: $(cat out.txt)"
grep -q '^pod-rotation ' out.txt || fail "the search misses a bundled scenario: $(cat out.txt)"
! grep -q '^clock-' out.txt || fail "the search finds too much"

finish
