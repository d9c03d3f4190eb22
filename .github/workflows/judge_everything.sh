#!/bin/sh
# Judges a sweep of scenarios/nemesis/everything.lua. Exits with 1 after printing each reason to reject it.
# usage: judge_everything.sh DATABASE
set -eu

# This is the tolerated rate of failed runs. The latest sample in docs/measurements.md is somewhat above it.
recorded_failures=21 recorded_seeds=50000

counts=$(sqlite3 -readonly -separator ' ' "$1" "SELECT count(*),
    count(*) FILTER (WHERE end = 'fail'), count(*) FILTER (WHERE end NOT IN ('pass', 'fail')),
    (SELECT count(DISTINCT run) FROM guarantee WHERE status = 'broken' AND NOT tolerated)
    FROM run") || counts="0 0 0 0"
read -r runs failed aborted broken <<END
$counts
END

status=0
reject()
{
    echo "::error::$1"
    status=1
}
echo "$failed of $runs runs failed. The recorded rate is $recorded_failures in $recorded_seeds."
[ "$runs" -gt 0 ] || reject "The sweep has no results."
[ "$broken" -eq 0 ] || reject "A guarantee is broken in $broken of $runs runs."
[ "$aborted" -eq 0 ] || reject "A crash, a timeout or an error ended $aborted of $runs runs."
if [ "$failed" -gt 0 ] && [ $((failed * recorded_seeds)) -ge $((3 * recorded_failures * runs)) ]; then
    reject "Runs failed at three times the recorded rate, or more."
fi
exit "$status"
