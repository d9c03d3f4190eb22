#!/bin/sh
# Judges a sweep of scenarios/nemesis/everything.lua with its default parameters, which reach known weaknesses.
# Exits with 1 after printing each reason to reject it.
# usage: judge_everything.sh DATABASE
set -eu

# A sweep is rejected at this rate of failed runs. It leaves room for chance above the rate in docs/measurements.md.
limit_failures=63 limit_runs=50000

counts=$(sqlite3 -readonly -separator ' ' "$1" "SELECT count(*),
    count(*) FILTER (WHERE end = 'fail'), count(*) FILTER (WHERE end NOT IN ('pass', 'fail'))
    FROM run") || counts="0 0 0"
read -r runs failed aborted <<END
$counts
END

status=0
reject()
{
    echo "::error::$1"
    status=1
}
echo "$failed of $runs runs failed. The limit is $limit_failures in $limit_runs."
[ "$runs" -gt 0 ] || reject "The sweep has no results."
[ "$aborted" -eq 0 ] || reject "A crash, a timeout or an error ended $aborted of $runs runs."
if [ "$failed" -gt 0 ] && [ $((failed * limit_runs)) -ge $((limit_failures * runs)) ]; then
    reject "The rate of failed runs has reached its limit."
fi
exit "$status"
