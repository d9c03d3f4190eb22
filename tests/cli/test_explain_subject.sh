#!/bin/sh
# `explain` takes the violation that a run gives as its reason, and follows the file or request behind it, or none.
# usage: test_explain_subject.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# The file `a` arrives at once, and is found again after a restart. Only the file `b` has a problem.
cat >case.lua <<'LUA'
return { name = "case", closing = "short", shortcuts = true, params = { case = "late" }, cluster = { readers = 2 },
  expect = { properties = "report", lag_tolerance = "2s" },
  run = function(c)
    local case, writer, reader = c.params.case, c:node("writer-1"), c:node("reader-2")
    c:clients{ rate = "1/h" }:stop()
    c:flush{ path = "db/cpu/a.parquet" }
    c:sleep("1s")
    c:node("reader-1"):restart()
    c:sleep("3s")
    if case == "lost" then c:node("reader-1"):disk{ full = true } end
    reader:disk{ full = true }
    c:flush{ path = "db/cpu/b.parquet" }
    c:sleep("6s")
    c:check(case ~= "check" and case ~= "lost", "something else is wrong")
    if case == "lost" then writer:replace{ grace = 0 } end
    reader:disk{}
    c:flush{ path = "db/cpu/c.parquet" }
    c:sleep("40s")
  end }
LUA

# explain OPTION...: tells the story of the original run, without a search for a smaller one.
explain()
{
    name="$*"
    run explain case.lua -q -j 1 --tries 1 "$@"
    expect 0 '' "$name"
}

says()
{
    for words in "$@"; do
        grep -Eq -- "$words" out.txt || fail "$name: no '$words' in: $(cat out.txt)"
    done
}

follows_no_file()
{
    ! grep -q 'the file is' out.txt || fail "$name: follows a file: $(cat out.txt)"
}

for limit in lag.max lag.p99 visible.max visible.p99; do
    explain --at-most $limit=3s
    says 'the file is db/cpu/b.parquet' 'reader-2 FAULT' 'reader-2 .*has the file'
done
explain --at-most late=0
says 'the file is db/cpu/b.parquet' '^the slowest write took .*retrying'
for limit in stale.max behind incomplete; do
    explain --at-most $limit=3s
    says 'the file is db/cpu/b.parquet' '^by then: reader-2 .*lacks'
done
explain --set cluster.release=arc --at-most missing=0
says 'the file is db/cpu/b.parquet' 'reader-2 .*gives up pulling the file'

explain --at-most bytes=1
follows_no_file
explain --set case=check
follows_no_file

# The check fails first, but the loss is worse.
explain --set case=lost --at-most avoidable_loss=0
says '^scenario-check at expect/at-most-avoidable_loss' 'the file is db/cpu/b.parquet'
run shrink case.lua -q -j 1 --tries 1 --set case=lost --at-most avoidable_loss=0 --out small.lua
says '^scenario-check at expect/at-most-avoidable_loss'

# Without a fault, the ordinary traffic of other files is not a cause.
echo 'return { name = "idle", closing = "short", cluster = { writers = 3, readers = 1, release = "26.09.4" },
  run = function(c) c:clients{ rate = "1/s" } c:sleep("25s") end }' >idle.lua
for limit in late=1 visible.max=1s bytes=1; do
    name="$limit without a fault"
    run explain idle.lua -q -j 1 --config ingest.max_buffer_age_ms=12000 --at-most $limit --property "${limit%=*}"
    expect 0 '' "$name"
    ! grep -q 'what led to it' out.txt || fail "$name: unrelated events: $(cat out.txt)"
    [ $limit = bytes=1 ] || says '^the slowest write took 12.* s: buffered 12 s' 'ingest.max_buffer_age_ms sets'
done

name="a replayed leave notice"
run explain "$sources/scenarios/security/leave_replayed.lua" --set release=phase3 --property no-replay -q -j 1 --tries 1
says 'attacker-[0-9]+ repeats the leave request that reader-1 sent'
follows_no_file

name="a check that fails because of a forged request"
run explain "$sources/scenarios/security/heartbeat_as_leave.lua" --set release=phase3 --property scenario-check \
    -q -j 1 --tries 1
says 'attacker-[0-9]+ repeats the join request that reader-1 sent'
follows_no_file

finish
