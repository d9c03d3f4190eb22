#!/bin/sh
# Live runs that must not pass: a failed check, a difference from the simulation, and a stall of the machine. The runs
# mostly wait, so they go side by side.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
mkdir tmp
TMPDIR=$scratch/tmp
export TMPDIR

# scenario NAME STATEMENTS
scenario()
{
    printf 'return { name = "%s", cluster = { readers = 1 }, closing = "short", run = function(c) %s end }\n' \
        "$1" "$2" >"$1.lua"
}

# has FILE PATTERN
has()
{
    grep -Eq -- "$2" "$1" || fail "$1 lacks $2: $(cat "$1")"
}

await_line()
{
    for _ in $(seq 900); do
        ! grep -q "$2" "$1" || return 0
        sleep 0.1
    done
    fail "$1 never says $2"
}

# A stall shows as a late timer, so one must be due even if the stall begins before the run sleeps.
scenario stalled 'c:every("50ms", function() end) print("begun")
    c:sleep(3) c:check(false, "planted")'
scenario killed 'c:node("reader-1"):pause("1m") print("begun") c:sleep("1m")'
scenario broken 'if not c:flush{}[1]:find("/2026/04/11/") then error("only live") end'
# The hour in a file's path comes from the wall clock, which shows April 2026 only in a simulation.
scenario differs 'c:check(c:flush{}[1]:find("/2026/04/11/"), "another date") c:settle()'

"$program" run stalled.lua --live replisim --verbose >stalled.txt 2>&1 &
stalled=$!
"$program" run killed.lua --live replisim >killed.txt 2>&1 &
killed=$!
"$program" run differs.lua --live replisim --compare --verbose --out differs >differs.txt 2>&1 &
differs=$!
# No variable chooses the program that the nodes run.
REPLISIM_NODE=false "$program" run broken.lua --live replisim --out broken >broken.txt 2>&1 &
broken=$!

await_line stalled.txt begun
kill -STOP "$stalled"
sleep 1
kill -CONT "$stalled"
await_line killed.txt begun
kill -KILL "$killed"

code=0
wait "$stalled" || code=$?
[ "$code" -eq 3 ] || fail "an inconclusive run ends with $code"
has stalled.txt '^UNDECIDED'
has stalled.txt 'the machine was overloaded'
has stalled.txt 'planted'

# On a loaded machine this run may be inconclusive too.
! wait "$differs" || fail "a run that differs from its simulation passes"
has differs.txt 'verdict +pass +fail: scenario-check +DIFFERS'
has differs.txt 'at compare/verdict'
has differs/result.json '"what":"lost","simulated":"0","live":"0","agrees":true'
has differs/index.html 'Compared with the simulation'
has differs/writer-1.log 'ready'
! grep -q 'replisim explain' differs.txt || fail "explain cannot repeat a live run"

! wait "$broken" || fail "a run with an error passes"
has broken/result.json '"verdict":"error"'
has broken/writer-1.log 'ready'

# A program that does not start leaves its output, and the next run may use the same folder.
cat >mute.lua <<'END'
local function nothing() return nil, "unused" end
return { releases = { "current" }, files = "files", report = nothing, manifest = nothing, flush = nothing,
  start = function() return { "sh", "-c", "echo bad option; exit 127" } end }
END
for _ in 1 2; do
    ! "$program" run broken.lua --live ./mute.lua --out mute >mute.txt 2>&1 || fail "a run without nodes passes"
    has mute.txt 'cannot run sh'
    has mute/writer-1.log 'bad option'
    [ "$(wc -l <mute.txt)" -eq 2 ] || fail "more than one error: $(cat mute.txt)"
done

[ -z "$(ls tmp)" ] || fail "files outlive their runs: $(ls tmp)"
left=$(find /proc/[0-9]*/cwd -maxdepth 0 -lname "$scratch/tmp/*" 2>/dev/null) || true
[ -z "$left" ] || fail "processes outlive their runs: $left"
finish
