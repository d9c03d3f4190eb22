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
expect 0 '' 'a missing folder'
run new absent/a.lua/b
expect 2 'absent/a.lua' 'a file in place of the folder'
(ulimit -f 1 && run new empty/large && exit "$code") || code=$?
expect 2 'cannot write empty/large.lua' 'a write that fails'
[ -z "$(ls -A empty)" ] || fail "a refused command left $(ls -A empty)"

# ---- new --like ----
mkdir copies
for model in rollout replay hostile-peer; do
    run new "copies/my_$model" --like "model-$model"
    expect 0 '' "a copy of model-$model"
    sed "s/\"my-$model\"/\"model-$model\"/" "copies/my_$model.lua" |
        cmp -s - "$sources/scenarios/models/$(echo "$model" | tr - _).lua" || fail "the copy of model-$model differs"
done
run run copies/my_replay.lua --json
expect 0 '' 'the copy of a model'
grep -q '"scenario": *"my-replay"' out.txt || fail "the name of the copy: $(head -c 200 out.txt)"
run new copies/my_replay --like model-rollout
expect 2 'my_replay.lua already exists' 'a copy over an existing file'
grep -q 'attacker' copies/my_replay.lua || fail "a copy overwrote a file"

# Commands in comments run the copy, whether they named the original by its name or by its file.
run new copies/load --like capacity
grep -q '^--   replisim sweep load.lua --set' copies/load.lua || fail "a stale name: $(grep 'replisim ' copies/load.lua)"
run new copies/third --like 'my work/second.lua'
expect 0 '' "a copy of the user's file"
! grep second copies/third.lua || fail "a stale file name"

# A module must be the same file for the copy, even if only `run` loads it.
mkdir -p modules/lib copies/lib
echo 'return 1' | tee modules/lib/_one.lua >copies/lib/_one.lua
echo "return { name = 'late', run = function() require('lib._one') end }" >modules/late.lua
run new copies/late --like modules/late.lua
expect 2 'requires lib/_one.lua' 'a module of another folder'
run new modules/later --like modules/late.lua
expect 0 '' 'a module of the same folder'

echo 'return { name = "com" .. "puted", run = function() end }' >computed.lua
echo 'return {' >broken.lua
while IFS='|' read -r original message; do
    run new empty/deep/copy --like "$original"
    expect 2 "$message" "--like $original"
done <<'END'
model-replai|did you mean model-replay
computed.lua|its name is not written as
broken.lua|broken.lua:[0-9]
nemesis/everything|requires _
modules|modules
END
[ -z "$(ls -A empty)" ] || fail "a refused copy left $(ls -A empty)"

# ---- list scenarios ----
# on_terminal ARGUMENT...: leaves what a terminal shows in shown.txt.
on_terminal()
{
    NO_COLOR=1 script -qec "'$program' $*" /dev/null </dev/null | tr -d '\r' >shown.txt
}
on_terminal list scenarios
for folder in "$sources"/scenarios/[!_]*/; do
    grep -Eq "^  $(basename "$folder") +$(find "$folder" -name '[!_]*.lua' | wc -l)  [a-zA-Z]" shown.txt ||
        fail "no count or description of $folder: $(cat shown.txt)"
done
[ "$(wc -l <shown.txt)" -le 40 ] || fail "the starting points and folders do not fit a screen"
sed -n '/^local BUNDLED_FOLDERS/,/^}/s/^  \([a-z_]*\) = .*/\1/p' "$sources/sim/cli/views/scenarios.lua" >described.txt
(cd "$sources/scenarios" && LC_ALL=C ls --ignore="_*") | diff described.txt - || fail "the described folders are not those that exist"
sed -n '1,/^$/s/^  \([^ ]*\) .*/\1/p' shown.txt >points.txt
[ "$(wc -l <points.txt)" -eq 13 ] || fail "not thirteen starting points: $(cat shown.txt)"
run list scenarios
! grep -q '^Pod rotations' out.txt || fail "a pipe gets the starting points"
"$program" list scenarios model-k8s >>out.txt # The templates for --manifests are listed only on request.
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
run list scenarios replay
grep -q '^fetch-path-replay ' out.txt || fail "models/replay.lua hides the search for its name: $(cat out.txt)"

finish
