#!/bin/sh
# Judges a nightly sweep by whether the code has become worse (docs/internals/testing.md). Prints every failure with its command,
# and exits with 1 after printing each reason to reject the sweep.
# usage: judge_night.sh bundled|ordinary|wide DATABASE
#   bundled    every bundled scenario, with 100 seeds
#   ordinary   scenarios/nemesis/everything.lua with --set ordinary=1 and 20,000 seeds
#   wide       the same with its default parameters, which reach known weaknesses
set -eu

# A new bug fails many seeds in the same way. The known weaknesses and false alarms are rare, and differ from each other.
counts="
    SELECT property || ' failed in ' || count(DISTINCT run) || ' runs; 5 reject the sweep.'
        FROM failure JOIN run ON run.id = failure.run WHERE end = 'fail'
        GROUP BY property HAVING count(DISTINCT run) >= 5;
    SELECT count(*) || ' runs failed; 12 reject the sweep.' FROM run WHERE end = 'fail' HAVING count(*) >= 12;"
# A single run may miss its fault, but most runs of a scenario must not.
undecided="
    SELECT 'Most runs of ' || scenario || ' are undecided.' FROM run GROUP BY path HAVING avg(verdict IS 'undecided') > 0.5;"
# The fault model excuses some losses, and a regression must not hide among them.
excuses="
    SELECT count(DISTINCT run) || ' runs lost files, which is over 2 %.' FROM lost_file WHERE cause <> 'reverted'
        HAVING count(DISTINCT run) > 0.02 * (SELECT count(*) FROM run);
    SELECT count(DISTINCT run) || ' runs lost a deletion of rows, which is over 2 %.' FROM lost_file WHERE cause = 'reverted'
        HAVING count(DISTINCT run) > 0.02 * (SELECT count(*) FROM run);
    SELECT sum(status = 'not-judged') || ' runs were not judged, which is over 0.25 %.'
        FROM guarantee WHERE name = 'kept' HAVING avg(status = 'not-judged') > 0.0025;"
# The limit on failures leaves room for chance above the rate in docs/reference/measurements.md.
rates="
    SELECT sum(end = 'fail') || ' runs failed, which is at least 63 in 50,000.'
        FROM run HAVING sum(end = 'fail') * 50000 >= count(*) * 63;
    SELECT sum(vacuous) || ' runs were vacuous, which is at least 1 %.' FROM run HAVING sum(vacuous) * 100 >= count(*);"

case $#:${1:-} in
2:bundled) limits=$counts$undecided ;;
2:ordinary) limits=$counts$undecided$excuses ;;
2:wide) limits=$rates ;;
*) sed -n '4,7s/^# //p' "$0" >&2 && exit 2 ;;
esac

reasons=$(sqlite3 -readonly "$2" "
    SELECT 'The sweep is incomplete.' WHERE NOT EXISTS (SELECT 1 FROM run)
        OR NOT (SELECT complete FROM sweep ORDER BY id DESC LIMIT 1);
    SELECT count(*) || ' runs crashed, timed out or had an error.' FROM run
        WHERE end NOT IN ('pass', 'fail') HAVING count(*) > 0;
    $limits") || { echo "::error::The sweep has no results." && exit 1; }

sqlite3 -readonly "$2" "
    SELECT 'failed (' || coalesce(group_concat(DISTINCT property), end) || '): ' || repeat
        FROM run LEFT JOIN failure ON run.id = failure.run WHERE end <> 'pass' GROUP BY run.id ORDER BY path, seed;
    SELECT count(*) FILTER (WHERE end <> 'pass') || ' of ' || count(*) || ' runs failed.' FROM run"
[ -n "$reasons" ] || exit 0
printf '%s\n' "$reasons" | sed 's/^/::error::/'
exit 1
