#!/bin/sh
# Installs what is missing, builds with warnings as errors and runs every test.
#
# usage: sh tests/run.sh [--sanitize | --clang | --bench | --long] [CTEST OPTION...]
#        sh tests/run.sh --nemesis [RUNS [FIRST_SEED [SCENARIO.lua...]]]
#   --sanitize  the same tests under AddressSanitizer and UndefinedBehaviorSanitizer, by clang
#   --clang     the same tests, built by clang without them
#   --bench     the benches instead: ratios that want a quiet machine
#   --long      instead every scenario with twenty seeds, and lives that end at more events
#   --nemesis   random trouble instead, over many seeds: tests/scenarios/soak.sh
# The last line says "N passed, N failed"; the exit code is 0 only when none failed.
set -eu

root=$(cd "$(dirname "$0")/.." && pwd)
cd "$root"
. sim/setup.sh

preset=check
only=
case ${1:-} in
--sanitize) preset=asan && shift ;;
--clang) preset=clang && shift ;;
--bench) only=bench && shift ;;
--long) only=long && shift ;;
--nemesis) only=nemesis && shift ;;
-h | --help)
    sed -n '2,11s/^# \{0,1\}//p' "$0"
    exit 0
    ;;
esac

# shellcheck disable=SC2086 # lists of words
setup_packages $setup_build_packages $setup_test_packages
jobs=$(setup_jobs)
if ! cmake --preset "$preset" || ! cmake --build --preset "$preset" -j "$jobs"; then
    setup_say "error: the build failed"
    echo "0 passed, 1 failed"
    exit 1
fi

# faketime, locale and settings of the user must not decide what the tests see.
unset NO_COLOR REPLISIM_SHARDS JOB_COMPLETION_INDEX LD_PRELOAD ARC_CLUSTER_SHARED_SECRET
LC_ALL=C
TZ=UTC
export LC_ALL TZ
# Blocks freed long ago are not kept: a quarter of the time.
ASAN_OPTIONS=quarantine_size_mb=8:malloc_context_size=12${ASAN_OPTIONS:+:$ASAN_OPTIONS}
export ASAN_OPTIONS

if [ "$only" = nemesis ]; then
    REPLISIM_PROGRAM=$root/build/$preset/sim/cli/replisim exec sh tests/scenarios/soak.sh "$@"
fi

# Benches measure time, which is no proof on a busy machine: they have a run of their own. The slow
# tests run once, in the plain build. (A second -LE would not add to the first: ctest leaves out
# only what every one of them names.)
left_out='bench|long'
if [ "$preset" != check ]; then
    left_out='slow|bench|long'
elif [ -n "$only" ]; then
    left_out='^$'
fi
# Tests of real nodes mostly wait, so one test more than there are processors keeps these busy.
[ "$only" = bench ] || jobs=$((jobs + 1))
report=$root/build/$preset/tests.xml
rm -f "$report"
status=0
ctest --test-dir "build/$preset" -j "$jobs" --output-on-failure --no-tests=error \
    -LE "$left_out" ${only:+-L "$only"} --output-junit "$report" "$@" || status=$?

# What the benches printed; ctest shows it of failures only.
log=$root/build/$preset/Testing/Temporary/LastTest.log
if [ "$only" = bench ] && [ -f "$log" ]; then
    awk '$2 == "Test:" { name = $3 } /^<end of output>$/ { is_output = 0 }
        is_output && !/^-+$/ { print "  " $0 } /^Output:$/ { is_output = 1; print name }' "$log"
fi

count()
{
    sed -n "s/.*<testsuite.*//;s/^[[:space:]]*$1=\"\([0-9]*\)\".*/\1/p" "$report" | head -n 1
}
if [ -f "$report" ]; then
    total=$(count tests)
    failed=$(count failures)
    skipped=$(($(count skipped) + $(count disabled)))
    if [ "$skipped" -gt 0 ]; then
        echo "$skipped skipped"
    fi
    echo "$((total - failed - skipped)) passed, $failed failed"
else
    echo "0 passed, 1 failed"
    [ "$status" -ne 0 ] || status=1
fi
exit "$status"
