#!/bin/sh
# A skipped test fails .ci/run unless may_skip.txt gives a reason. The real scripts and ctest run on made-up tests.
# usage: test_skips.sh SOURCES
set -eu
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT INT TERM
cd "$scratch"
failures=0

# shellcheck source=tests/rules/mock_checkout.sh
. "$1/tests/rules/mock_checkout.sh"
PATH=$scratch/bin:$PATH
mkdir -p build/check

# given COMMAND [PROPERTY VALUE]: defines a test that passes, and the test `subject`.
given()
{
    cat >build/check/CTestTestfile.cmake <<END
add_test(sound true)
add_test(subject $1)
set_tests_properties(sound subject PROPERTIES LABELS long)
set_tests_properties(subject PROPERTIES SKIP_RETURN_CODE 77 ${2:-} ${3:-})
END
}

# expect CODE PATTERN COMMAND...
expect()
{
    wanted=$1 pattern=$2 code=0
    shift 2
    "$@" >out.txt 2>&1 || code=$?
    if [ "$code" -ne "$wanted" ] || ! grep -q "$pattern" out.txt; then
        echo "FAILED: $*: expected exit code $wanted and \"$pattern\", but got $code and: $(cat out.txt)"
        failures=1
    fi
}

given true
expect 0 '^2 passed, 0 failed$' bash .ci/run long
expect 1 '^0 passed, 1 failed$' bash .ci/run bench
# Only CI turns warnings into errors. The quick tests use the build of the quick start.
expect 0 'preset check .*WARNING_AS_ERROR=yes -DREPLISIM_HARDEN=yes' bash .ci/run long
expect 1 'preset check .*WARNING_AS_ERROR=yes -DREPLISIM_HARDEN=yes' bash .ci/run
expect 0 'preset release .*WARNING_AS_ERROR=no -DREPLISIM_HARDEN=no' sh tests/run.sh --no-run
expect 1 '^0$' grep -c 'WARNING_AS_ERROR": "ON\|Werror' "$1/CMakePresets.json"
given true DISABLED TRUE
expect 1 '^FAILED: subject was skipped' bash .ci/run long
given 'sh -c "echo no tool && exit 77"'
expect 1 '^FAILED: subject was skipped.*no tool' bash .ci/run long
expect 1 '^1 passed, 1 failed$' bash .ci/run release long
expect 0 '^subject was skipped: no tool$' sh tests/run.sh --long

echo 'subject' >tests/rules/may_skip.txt
expect 1 'may_skip.txt:1: subject has no reason' bash .ci/run long
echo 'subject  It needs a tape drive.' >tests/rules/may_skip.txt
expect 0 'allowed: It needs a tape drive' bash .ci/run long
expect 0 '^subject was skipped: no tool$' bash .ci/run long
for command in false no-such-program; do
    given $command
    expect 1 '^1 passed, 1 failed$' bash .ci/run long
done

expect 0 right sh "$1/tests/lib/passes_and_prints.sh" right echo right
expect 1 'no line matches' sh "$1/tests/lib/passes_and_prints.sh" right echo wrong
expect 1 'exit code 77' sh "$1/tests/lib/passes_and_prints.sh" right sh -c 'echo right; exit 77'
exit "$failures"
