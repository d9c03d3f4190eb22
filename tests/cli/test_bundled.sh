#!/bin/sh
# Every command finds the bundled scenarios from any folder, by name and by their paths in the manual.
# usage: test_bundled.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
bundled=$(cd "$sources/scenarios" && pwd -P)

# shows PATTERN ARGUMENT...: the command succeeds and prints a line that matches.
shows()
{
    pattern=$1
    shift
    run "$@"
    expect 0 '' "$*"
    grep -q -- "$pattern" "$scratch/out.txt" || fail "$*: no $pattern in: $(head -n 5 "$scratch/out.txt")"
}

scenario()
{
    echo "return { name = '$1', about = '$2', closing = 'short', run = function() end }"
}

for word in pod-rotation pod_rotation rotation/pod_rotation rotation/pod_rotation.lua scenarios/rotation/pod_rotation.lua; do
    shows '"scenario": *"pod-rotation"' run "$word" --set files=2 --json
    shows "file  *$bundled/rotation/pod_rotation.lua" describe "$word"
done
shows pod-rotation sweep pod-rotation --seeds 1..2 --set files=2 --json
shows follower-origin matrix reference/follower_origin.lua
shows pod_rotation describe converges pod-rotation
shows same diff pod-rotation --set files=2 --against "$program"
shows '^pod-rotation' --complete run pod
shows '^files=' --complete run pod-rotation --set ''
for command in explain shrink; do
    run "$command" pod-rotation --set files=2
    expect 2 "pod_rotation.lua: does not fail with seed 1" "$command by name"
done
for folder in scenarios scenarios/clock scenarios/clock/ clock; do
    shows tolerated_all_day list scenarios "$folder"
    expect 0 "using $bundled" "a bundled folder is announced"
done
shows '| .clock/tolerated_all_day' list scenarios --markdown scenarios

# The command that reproduces a failure works in another folder too.
run run follower-origin --set release=phase2 -q
expect 1 '' "a failure by name"
mv out.txt first.txt
mkdir bin other
ln -s "$program" bin/replisim
(cd other && PATH=$scratch/bin:$PATH sh -c "$(sed -n 's/^reproduce: //p' ../first.txt) -q" >../second.txt) || true
cmp -s first.txt second.txt || fail "the printed command gives another run: $(cat second.txt)"

# Every name is unique, and does not clash with a folder.
run list scenarios
{ sed -n 's/^\([^ ][^ ]*\) .*/\1/p' out.txt && ls "$bundled"; } | sort | uniq -d >twice.txt
[ ! -s twice.txt ] || fail "ambiguous names: $(cat twice.txt)"
# The quickest search relies on a name ending with the name of its file.
awk '/^[^ ]/ { stem = $0; sub(/.*\//, "", stem); sub(/\.lua$/, "", stem); gsub(/_/, "-", stem)
    if (substr($1, length($1) - length(stem) + 1) != stem) print }' out.txt >unlike.txt
[ ! -s unlike.txt ] || fail "names that do not end with that of their file: $(cat unlike.txt)"

# ---- A name that is both a file and a folder ----
shows pod_rotation list scenarios rotation
run sweep rotation --budget 0
expect 3 "^rotation: using the file $bundled/steps/rotation.lua; .* give rotation/$" "sweep of a file or a folder"
run sweep rotation/ --budget 0
expect 3 "using $bundled/rotation" "sweep of the folder"
mkdir rolling
scenario own "in a folder" >rolling/own.lua
shows '"own"' sweep rolling --seeds 1 --json
expect 0 "^rolling: using this folder; .* give $bundled/rotation/rolling.lua$" "sweep of the user's folder"
rm -r rolling

# ---- Unknown scenario names ----
for command in run sweep matrix explain shrink diff describe "list scenarios" "describe converges"; do
    # shellcheck disable=SC2086 # one or two words
    run $command pod-rotaton
    expect 2 'did you mean pod-rotation\?' "$command of a misspelled name"
done
for command in run sweep describe; do
    run "$command" more_than_the_queue
    expect 2 '2 scenarios have this name' "$command of an ambiguous name"
    [ "$(grep -c '/more_than_the_queue\.lua$' err.txt)" -eq 2 ] || fail "the candidates are not listed: $(cat err.txt)"
done
# A missing file of the user is not replaced by a bundled one.
for word in pod_rotation.lua ./scenarios/rotation/pod_rotation.lua ../scenarios/rotation/pod_rotation.lua mine/pod_rotation.lua; do
    run run "$word"
    expect 2 'No such file.*did you mean scenarios/rotation/pod_rotation\.lua\?' "$word"
done
run run "$(printf 'x\n::error::y')"
expect 2 'No such file' "a name with a line break"
! grep -q '^::' err.txt || fail "an error prints a workflow command: $(cat err.txt)"
run run scenarios/clock
expect 2 'replisim sweep runs the scenarios of a folder' "run of a folder"
run run qqqqqqqq --json
expect 2 'replisim list scenarios' "an unknown name"
grep -q '"verdict": *"error"' out.txt || fail "--json prints no result for an unknown name"

# ---- The user's files override bundled ones ----
mkdir pod-rotation
shows pod-rotation run pod-rotation --set files=2
shows pod_rotation list scenarios pod-rotation
rmdir pod-rotation
mkdir -p scenarios/rotation
scenario mine "same path" >scenarios/rotation/pod_rotation.lua
shows '"mine"' run scenarios/rotation/pod_rotation.lua --json
shows '"mine"' run rotation/pod_rotation.lua --json
shows '"mine"' run mine --json
shows 'follower_origin' describe follower-origin
scenario follower-origin "same name" >scenarios/own.lua
shows 'same name' describe follower-origin
scenario plain "no ending" >follower-origin
shows '"plain"' run follower-origin --json

# ---- Names in the user's library ----
cat >scenarios/computed.lua <<'END'
local node = {
  name = "writer-1",
}
return { name = "odd-" .. #node.name, about = "a computed name", run = function() end }
END
shows 'a computed name' describe 'odd-8'
printf '%s\n' 'return { name = "odd-8", run = function() end }' >scenarios/spelled.lua
run run 'odd-8'
expect 2 '2 scenarios have this name' "a computed and a literal name"
# Loading this file would never end.
printf '%s\n' 'local text = ("a"):rep(30):find(("a*"):rep(30) .. "b")' 'return { name = "slow" }' >scenarios/slow.lua
timeout 20 "$program" describe mine >out.txt || fail "a name loads other scenarios"

finish
