#!/bin/sh
# Installs what is missing, builds and runs the quick tests: do this before a commit.
#
# usage: sh tests/run.sh [--slow] [--lint] [CTEST OPTION...]
#        sh tests/run.sh --all | --sanitize | --clang | --bench | --long [CTEST OPTION...]
#        sh tests/run.sh --sanitize-share NUMBER [CTEST OPTION...]
#        sh tests/run.sh --nemesis [RUNS [FIRST_SEED [SCENARIO.lua...]]]
#   --slow      instead, the slow and heavy tests, such as those of real processes
#   --lint      instead, the linters and type checkers; with LINT_SINCE=COMMIT, only on what changed since
#   --all       the quick tests, the slow ones and the linters, in one queue
#   --sanitize  the quick and heavy tests, under AddressSanitizer and UndefinedBehaviorSanitizer
#   --sanitize-share  likewise, but only unit tests, corpora, tests of input, and the share of the other quick tests
#               that NUMBER selects
#   --clang     the same tests, built by clang without sanitizers
#   --bench     instead, the benchmarks, which need an idle host
#   --long      instead, every scenario with twenty seeds, planted bugs, and other long tests
#   --nemesis   instead, random faults over many seeds: tests/scenarios/soak.sh
#   --strict    as in CI: compiles with Ubuntu's hardening flags and with warnings as errors, and a skipped test
#               fails unless tests/rules/may_skip.txt gives a reason
#   --no-run    only installs and builds what the selected tests need
# "-R PATTERN" also selects slow tests and linters. The last line says "N passed, N failed"; the exit code is 0
# only if none failed.
set -eu

root=$(cd "$(dirname "$0")/.." && pwd)
cd "$root"
. sim/setup.sh

preset=check
only=
share=
is_all=
is_strict=
is_build_only=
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
    --all) is_all=yes ;;
    --strict) is_strict=yes ;;
    --no-run) is_build_only=yes ;;
    --bench | --long | --nemesis) only=${1#--} ;;
    -h | --help)
        sed -n '2,22s/^# \{0,1\}//p' "$0"
        exit 0
        ;;
    *) break ;;
    esac
    shift
done

needs=$only
if [ -n "$is_all" ]; then
    [ "$preset$only" = check ] || setup_fail "--all cannot be combined with another selection of tests"
    needs='heavy|slow|lint'
fi

# provide NEED...: installs what the tests with each of these labels use, or what a build with that preset does.
provide()
{
    for need in "$@"; do
        case $need in
        asan | clang | heavy) setup_packages clang-22 libclang-rt-22-dev openssl perl ;;
        slow)
            setup_packages chromium curl dpkg-dev fish gh parallel perl python3-yaml rsync zsh
            setup_conda_tool "$root/build/kubectl" kubectl kubernetes-client=1.34
            setup_conda_tool "$root/build/helm" helm kubernetes-helm=4
            ;;
        lint)
            # One benchmark's source needs the headers of ns-3.
            setup_packages clang-format-22 clang-tidy-22 g++ libns3-dev lua-check mypy pyflakes3 python3-yaml shellcheck
            setup_conda_tool "$root/build/tools" lua-language-server lua-language-server=3.17
            setup_conda_tool "$root/build/actionlint" actionlint actionlint=1.7
            setup_conda_tool "$root/build/deno" deno deno=2.8
            ;;
        bench) setup_packages g++ libns3-dev openssl python3-simpy3 time ;;
        long)
            setup_packages clang-22 dpkg-dev iproute2 libclang-rt-22-dev openssl python3-yaml
            setup_conda_tool "$root/build/kubectl" kubectl kubernetes-client=1.34
            setup_conda_tool "$root/build/helm" helm kubernetes-helm=4
            if [ -z "${REPLISIM_KUBERNETES_BIN:-}" ]; then
                setup_conda_tool "$root/build/kubernetes" kube-apiserver kubernetes-server=1.34
                setup_conda_tool "$root/build/etcd" etcd etcd
            fi
            ;;
        esac
    done
}

# shellcheck disable=SC2086 # a list of words
setup_packages $setup_build_packages check git mold python3
case $needs in
lint | nemesis) ;;
*) setup_packages faketime jq libxml2-utils procps sqlite3 ;;
esac
# shellcheck disable=SC2046 # a list of words
provide "$preset" $(echo "$needs" | tr '|' ' ')
# The tests need the Python for which the modules above were installed. A version manager's wrapper on the PATH would
# lack them, and takes several times as long to start.
mkdir -p build/python
ln -sf /usr/bin/python3 build/python/python3
PATH=$root/build/python:$PATH

# The quick tests share the quick start's build. Benchmarks measure a program without hardening, like the packaged one.
[ "$preset$needs$is_strict" != check ] || preset=release
target=${share:-all}
[ "$preset $#" != "release 0" ] || target=quick
is_hardened=
[ "$preset" != check ] || [ "$only" = bench ] || is_hardened=$is_strict
jobs=$(setup_jobs)
fail_build()
{
    setup_say "error: the build failed"
    echo "0 passed, 1 failed"
    exit 1
}
cmake --preset "$preset" -DREPLISIM_TESTS=ON -DCMAKE_COMPILE_WARNING_AS_ERROR="${is_strict:-no}" \
    -DREPLISIM_HARDEN="${is_hardened:-no}" || fail_build
# A pattern can select tests with any label, which only the configured build knows.
case "$preset$needs $* " in
check\ *-R* | release\ *-R*)
    # shellcheck disable=SC2046 # a list of words
    provide $(ctest --test-dir "build/$preset" -LE 'bench|long' "$@" --print-labels | sed -n 's/^  //p')
    ;;
esac
cmake --build --preset "$preset" -j "$jobs" --target "$target" || fail_build
[ -z "$is_build_only" ] || exit 0

# faketime, locale and settings of the user must not decide what the tests see.
unset NO_COLOR REPLISIM_SHARDS JOB_COMPLETION_INDEX LD_PRELOAD ARC_CLUSTER_SHARED_SECRET
LC_ALL=C
TZ=UTC
export LC_ALL TZ
# Blocks freed long ago are not kept: a quarter of the time.
# Looking for uses of a stack frame after its return makes the tests of scenarios up to eight times as slow.
ASAN_OPTIONS=quarantine_size_mb=8:malloc_context_size=12:detect_stack_use_after_return=0${ASAN_OPTIONS:+:$ASAN_OPTIONS}
export ASAN_OPTIONS

if [ "$only" = nemesis ]; then
    REPLISIM_PROGRAM=$root/build/$preset/sim/cli/replisim exec sh tests/scenarios/soak.sh "$@"
fi

# docs/internals/testing.md describes the labels. A second -LE would not add to the first: ctest skips only the tests that
# match all of them.
if [ -n "$is_all" ]; then
    left_out='bench|long'
elif [ -z "$only" ] && [ "$preset" != check ] && [ "$preset" != release ]; then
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

python3 tests/rules/summary.py "$report" ${is_strict:+--may-skip tests/rules/may_skip.txt} ||
    [ "$status" -ne 0 ] || status=1
exit "$status"
