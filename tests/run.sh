#!/bin/sh
# Installs what is missing, builds with warnings as errors and runs the quick tests: do this before a commit.
#
# usage: sh tests/run.sh [--slow] [--lint] [CTEST OPTION...]
#        sh tests/run.sh --sanitize | --clang | --bench | --long [CTEST OPTION...]
#        sh tests/run.sh --sanitize-share NUMBER [CTEST OPTION...]
#        sh tests/run.sh --nemesis [RUNS [FIRST_SEED [SCENARIO.lua...]]]
#   --slow      instead, the slow and heavy tests, such as those of real processes
#   --lint      instead, the linters and type checkers; with LINT_SINCE=COMMIT, only on what changed since
#   --sanitize  the quick and heavy tests, under AddressSanitizer and UndefinedBehaviorSanitizer
#   --sanitize-share  likewise, but only unit tests, corpora, tests of input, and the share of the other quick tests
#               that NUMBER selects
#   --clang     the same tests, built by clang without sanitizers
#   --bench     instead, the benchmarks, which need an idle host
#   --long      instead, every scenario with twenty seeds, planted defects, and other long tests
#   --nemesis   instead, random faults over many seeds: tests/scenarios/soak.sh
# "-R PATTERN" also selects slow tests and linters. The last line says "N passed, N failed"; the exit code is 0
# only if none failed.
set -eu

root=$(cd "$(dirname "$0")/.." && pwd)
cd "$root"
. sim/setup.sh

preset=check
only=
share=
left_out='^$'
while :; do
    case ${1:-} in
    --sanitize) preset=asan ;;
    --sanitize-share)
        case ${2:-} in
        '' | *[!0-9]* | 0?*) setup_fail "--sanitize-share needs a number" ;;
        esac
        preset=asan
        share=share-$(($2 % 8)) # tests/CMakeLists.txt assigns these labels.
        shift
        ;;
    --clang) preset=clang ;;
    --slow) only="${only:+$only|}slow|heavy" ;;
    --lint) only="${only:+$only|}lint" ;;
    --bench | --long | --nemesis) only=${1#--} ;;
    -h | --help)
        sed -n '2,18s/^# \{0,1\}//p' "$0"
        exit 0
        ;;
    *) break ;;
    esac
    shift
done

# shellcheck disable=SC2086 # lists of words
setup_packages $setup_build_packages $setup_test_packages
case $only in
*slow*) setup_packages chromium fish zsh ;;
bench) setup_packages g++ libns3-dev python3-simpy3 time ;;
esac
case $only in
*lint*)
    setup_packages g++ libns3-dev # One benchmark's source needs these headers.
    setup_conda_tool "$root/build/tools" lua-language-server lua-language-server=3.17
    setup_conda_tool "$root/build/actionlint" actionlint actionlint=1.7
    setup_conda_tool "$root/build/deno" deno deno=2.8
    ;;
long)
    setup_conda_tool "$root/build/kubectl" kubectl kubernetes-client=1.34
    setup_conda_tool "$root/build/helm" helm kubernetes-helm=4
    if [ -z "${REPLISIM_KUBERNETES_BIN:-}" ]; then
        setup_conda_tool "$root/build/kubernetes" kube-apiserver kubernetes-server=1.34
        setup_conda_tool "$root/build/etcd" etcd etcd
    fi
    ;;
esac
# The tests need the Python for which the modules above were installed. A version manager's wrapper on the PATH would
# lack them, and takes several times as long to start.
mkdir -p build/python
ln -sf /usr/bin/python3 build/python/python3
PATH=$root/build/python:$PATH

jobs=$(setup_jobs)
if ! cmake --preset "$preset" || ! cmake --build --preset "$preset" -j "$jobs" ${share:+--target "$share"}; then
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

# docs/testing.md describes the labels. A second -LE would not add to the first: ctest skips only the tests that
# match all of them.
if [ -z "$only" ] && [ "$preset" != check ]; then
    left_out='source|lint|slow|bench|long'
elif [ -z "$only" ]; then
    case " $* " in
    *' -R'*) left_out='bench|long' ;;
    *) left_out='heavy|lint|slow|bench|long' ;;
    esac
fi
# Tests of real nodes mostly wait, so one test more than there are processors keeps these busy.
[ "$only" = bench ] || jobs=$((jobs + 1))
report=$root/build/$preset/${only:+more_}tests.xml
rm -f "$report"
status=0
ctest --test-dir "build/$preset" -j "$jobs" --output-on-failure --no-tests=error \
    -LE "$left_out" ${only:+-L "$only"} ${share:+-L "^(unit|fuzz|input|$share)\$"} \
    --output-junit "$report" "$@" || status=$?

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
    echo "The slowest tests:"
    sed -n 's/.*<testcase name="\([^"]*\)".* time="\([0-9.]*\)".*/\2 \1/p' "$report" | sort -rn |
        awk 'NR <= 10 { printf "%8.1f s  %s\n", $1, $2 }'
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
