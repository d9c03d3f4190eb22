#!/bin/sh
# The simulator treats all releases alike: its waits, time limits and final checks depend only on traits.
# usage: test_alike.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
story=$sources/tests/sim/stories/alike.lua

# passes RELEASES FILE [OPTION...]: the scenario passes with each release, without even a tolerated violation.
passes()
{
    releases=$1
    shift
    for release in $releases; do
        run run "$@" --set "release=$release" --json --quiet
        if [ "$code" -ne 0 ] || ! grep -qF '"violations":[]' out.txt; then
            fail "$* with $release: $(grep -o '"detail":"[^"]*"' out.txt) $(cat err.txt)"
        fi
    done
}

# has_no_leader CASE: succeeds if the result lists the leader as unrecoverable.
has_no_leader()
{
    "$program" run "$story" --set "case=$1" --json | grep -q '"what":"leader"'
}

recent="arc-26.09 arc-27.01 current"
passes "$recent" "$story" --set case=file_arrives_at_a_rescan
sed 's/closing = "short",/& expect = { judge = "current" },/' "$story" >judge_current.lua
passes "$recent" judge_current.lua --set case=file_arrives_at_a_rescan
passes "phase3 arc $recent" "$story" --set case=kill_before_the_dial
passes "arc-26.09 arc-27.01" "$story" --set case=stop_with_a_stuck_deletion
passes "$recent" "$sources/tests/regressions/preloaded_files_on_a_slow_link.lua"
passes "arc-26.09 arc-27.01" "$sources/tests/regressions/many_followers_on_slow_links.lua"
passes arc-27.01 "$sources/tests/regressions/log_on_a_slow_link.lua"

# Arc publishes the deleted file for a moment, which is a known defect.
for release in arc-26.09 arc-27.01; do
    run run "$story" --set case=timeout_while_an_unlisted_file_is_removed --set "release=$release" --json
    [ "$(grep -o '"property":"[^"]*"' out.txt | sort -u)" = '"property":"publish-current"' ] ||
        fail "a timeout during a removal, with $release: $(grep -o '"detail":"[^"]*"' out.txt)"
done

! has_no_leader standalone_neighbour || fail "a standalone neighbour counts as leaderless"
has_no_leader neighbour_without_a_majority || fail "a neighbour without a majority does not count as leaderless"
run run "$sources/tests/sim/stories/rare_rescans_nearby.lua" --json --quiet
grep -qF '{"property":"converges","time_s"' out.txt || fail "a standalone neighbour extends the final checks"

! grep -rnE 'RP_RELEASE_(CURRENT|ARC|PHASE)' "$sources/sim/run" "$sources/sim/truth" "$sources/sim/workload" ||
    fail "these lines name a release instead of a trait"
finish
