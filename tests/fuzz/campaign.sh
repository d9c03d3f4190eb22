#!/bin/sh
# Fuzzes targets one after the other, each for a fixed CPU time, and prints a table. Counting CPU time keeps the numbers
# valid on a busy host.
#
# usage: sh tests/fuzz/campaign.sh [--seconds S] [--out DIR] [TARGET...]
#   --seconds S  of processor time for each target (default: 600)
#   --out DIR    for the grown corpora, the logs and the findings (default: build/fuzz-campaign). A target that
#                has its row there is not run again: remove DIR/TARGET.row to repeat it.
#   TARGET       default: all targets
# Needs Linux, clang with libFuzzer, and llvm. Exit codes: 0 nothing found; 1 a finding; 2 it could not run.
set -eu

root=$(cd "$(dirname "$0")/../.." && pwd)
programs=$root/build/fuzz/tests/fuzz
ticks_a_second=$(getconf CLK_TCK)
seconds=600
empty_seconds=2
hang_seconds=25
out=$root/build/fuzz-campaign
process=

fail()
{
    echo "error: $*" >&2
    exit 2
}

while [ "$#" -gt 0 ]; do
    case $1 in
    --seconds) seconds=${2:-} ;;
    --out) out=${2:-} ;;
    --help) sed -n '2,/^set /s/^# \{0,1\}//p' "$0" && exit 0 ;;
    -*) fail "no option $1; see --help" ;;
    *) break ;;
    esac
    [ "$#" -gt 1 ] || fail "$1 takes a value"
    shift 2
done
case $seconds in
'' | 0* | *[!0-9]*) fail "--seconds takes a whole number above 0, not \"$seconds\"" ;;
esac
if [ "$#" -eq 0 ]; then
    for corpus in "$root"/tests/fuzz/corpus/*; do set -- "$@" "${corpus##*/}"; done
fi
for target in "$@"; do
    [ -f "$root/tests/fuzz/fuzz_$target.c" ] || fail "no target \"$target\"; replisim fuzz --list lists them"
done
mkdir -p "$out/corpus"
out=$(cd "$out" && pwd)
trap '[ -z "$process" ] || kill "$process"; exit 130' INT TERM HUP

build()
{
    (cd "$root" && cmake --preset fuzz && cmake --build --preset fuzz --target fuzz_empty "fuzz_$1") \
        >"$out/build.log" 2>&1 || fail "the build failed; see $out/build.log"
}

# Sets `ticks` to the CPU time that the process has used. Fails when it has ended.
read_ticks()
{
    { read -r _ _ state _ _ _ _ _ _ _ _ _ _ user system _ <"/proc/$process/stat"; } 2>/dev/null || return 1
    ticks=$((user + system))
    [ "$state" != Z ]
}

# signal_at SECONDS SIGNAL: sends the signal at that CPU time, unless the process ends first.
signal_at()
{
    while read_ticks; do
        if [ "$ticks" -ge $(($1 * ticks_a_second)) ]; then
            kill -s "$2" "$process"
            return
        fi
        if [ "$ticks" -ge $((($1 - 2) * ticks_a_second)) ]; then sleep 0.1; else sleep 1; fi
    done
}

# run SECONDS LOG PROGRAM ARGUMENT...: sets `code`, `executions` and `rate`.
# libFuzzer's own limits use the wall clock. USR1 ends it after the current input. If that input hangs, ABRT
# turns it into a finding.
run()
{
    limit=$1
    log=$2
    shift 2
    "$@" -print_final_stats=1 -reload=0 -timeout=0 -report_slow_units=86400 -malloc_limit_mb=1024 >"$log" 2>&1 &
    process=$!
    ticks=0
    signal_at "$limit" USR1
    signal_at $((limit + hang_seconds)) ABRT
    code=0
    wait "$process" || code=$?
    process=
    executions=$(sed -n 's/^stat::number_of_executed_units: *//p' "$log")
    [ -n "$executions" ] || fail "$1 did not run; see $log"
    rate=$((executions * ticks_a_second / (ticks > 0 ? ticks : 1)))
}

print_row()
{
    printf '%-13s %7s %11s %9s %9s %18s  %s\n' "$@"
}

measure()
{
    build "$1"
    run "$empty_seconds" "$out/empty.log" "$programs/fuzz_empty"
    empty_rate=$rate
    rm -rf "$out/corpus/$1"
    cp -R "$root/tests/fuzz/corpus/$1" "$out/corpus/$1"
    dictionary=$root/tests/fuzz/$1.dict
    [ -f "$dictionary" ] || dictionary=
    run "$seconds" "$out/$1.log" "$programs/fuzz_$1" "-artifact_prefix=$out/$1-" \
        ${dictionary:+"-dict=$dictionary"} "$out/corpus/$1"
    finding=none
    [ "$code" -eq 0 ] || finding=$(sed -n 's/.*Test unit written to //p' "$out/$1.log" | head -n 1)
    sh "$root/tests/fuzz/coverage.sh" --target "$1" "$out/corpus" >"$out/$1.coverage" || true
    lines=$(awk '$2 == "all" { print $4 "/" $3, $5 }' "$out/$1.coverage")
    print_row "$1" $((ticks / ticks_a_second)) "$executions" "$rate" "$empty_rate" "${lines:-unknown}" \
        "${finding:-see $out/$1.log}" >"$out/$1.row"
}

print_row target seconds executions 'a second' empty 'lines run' findings
verdict=0
for target in "$@"; do
    [ -s "$out/$target.row" ] || measure "$target"
    cat "$out/$target.row"
    grep -q ' none$' "$out/$target.row" || verdict=1
done
exit "$verdict"
