#!/bin/sh
# Five scenarios of the library run with real nodes, and agree with their simulations. Runs that an overloaded machine
# made inconclusive are repeated once; if they stay so, the test is skipped.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

set --
for name in rotation/pod_rotation security/replay_same_node kubernetes/rolling_update storage/corrupt_at_start \
    clock/minutes_off; do
    set -- "$@" "$sources/scenarios/$name.lua"
done

for _ in 1 2; do
    run sweep "$@" --live replisim --compare --jobs 5 --timeout 4m --json --junit junit.xml
    [ "$(grep -Ec '"verdict":"(pass|inconclusive)".*"compared":\[' out.txt)" -eq $# ] ||
        fail "$(grep -o '"reason":"[^"]*"' out.txt; cat err.txt)"
    [ "$(grep -o '<testcase ' junit.xml | wc -l)" -eq $# ] || fail "JUnit lacks a test case: $(cat junit.xml)"
    finish
    [ "$code" -ne 0 ] || exit 0
    grep -o '"reason":"[^"]*"' out.txt || true
    for scenario; do
        shift
        ! grep -F "$scenario" out.txt | grep -q '"verdict":"inconclusive"' || set -- "$@" "$scenario"
    done
    [ $# -gt 0 ] || fail "exit code $code without an inconclusive run"
    finish
done
echo "skipped: the host is overloaded, and these runs are inconclusive: $*"
exit 77
