#!/bin/sh
# A violation names its subjects, and `explain` follows them in at most 40 lines, with the code that decided each step.
# usage: test_explain_story.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# explain CLUSTER BODY [OPTION...]: explains a scenario with this cluster and this `run` function.
explain()
{
    printf 'return { name = "case", closing = "short", cluster = { %s }, run = function(c) %s end }\n' "$1" "$2" >case.lua
    shift 2
    run explain case.lua -q -j 1 "$@"
    expect 0 '' "$name"
    [ "$(wc -l <out.txt)" -le 40 ] || fail "$name: over 40 lines: $(cat out.txt)"
    ! grep -E '^  [0-9.]+ s .*([$?]|nil|malformed)' out.txt || fail "$name: a step lacks a word"
}

tells()
{
    for words in "$@"; do
        grep -Eq -- "$words" out.txt || fail "$name: no '$words' in: $(cat out.txt)"
    done
}

name="a pull that is never repeated"
explain 'readers = 2, release = "arc"' 'c.net:refuse("writer-1") c:flush{ path = "db/cpu/a.parquet" } c:sleep("20s")
    c.net:heal()' --verbose
tells 'the file is db/cpu/a.parquet' 'writer-1 FAULT: accepts no incoming' \
    'reader-1 .*gives up pulling the file \[give_up puller_worker.c:[0-9]+\]' \
    '^by then: reader-1 .*lacks db/cpu/a.parquet' '^still due since .*reader-1 has to try the file again in a rescan \['
run run case.lua --json
tells '"subjects":\{"files":\["db/cpu/a.parquet"\],"nodes":\["reader-1"\],"log_entries":\[\]\}'

name="a rescan of Arc also queues the files that are present"
explain 'readers = 1, release = "26.09.4"' 'c:flush{ files = 12 } c:settle("1m") c.net:refuse("writer-1")
    local path = c:flush()[1]
    c:sleep("320s") c:check(c:node("reader-1"):has(path), "reader-1 lacks " .. path)'
tells 'reader-1 .*ends a rescan with 1 file missing'

name="a merge, without any fault"
explain 'readers = 1, compactors = 1' 'local paths = c:flush{ files = 2, bytes = "1KiB" } c:settle("1m")
    c:compact{ inputs = 2 } c:sleep("5s")
    c:check(false, "reader-1 lacks " .. paths[1])'
tells '^no fault was necessary: there was none' 'reads the file to merge it into compacted[^ ]* \[note_sources' \
    'proposes to replace the file by compacted' 'reader-1 .*removes the file from its disk \(deleted\) \[on_grace'
run run case.lua --json
tells '"subjects":\{"files":\["db/[^"]*000001.parquet"\],"nodes":\["reader-1"\]'

name="votes"
explain 'writers = 1, readers = 3, voters = 3' 'c:node("reader-1"):kill() c:sleep("10s")
    c:check(c:node("reader-1"):up(), "ask writer-1")'
tells 'take the vote of reader-1 .*\[retire_voter voters_policy.c' 'makes reader-3 a voter \[promote'

name="a barrier is not a registration"
explain 'readers = 2, release = "arc-26.09"' 'c:node("reader-1"):kill() c:flush() c:node("reader-1"):start()
    local was_ready = c:node("reader-1"):ready()
    c:sleep("5s") c:check(was_ready, "ask reader-1")'
tells 'reader-1 .*to record a barrier'
! grep -q 'to register' out.txt || fail "$name: $(cat out.txt)"

name="many faults are not listed"
explain 'readers = 8, voters = 1' "$(for n in 1 2 3 4 5 6 7 8; do echo "c:node('reader-$n'):pause('2s')"; done)"'
    local path, count = c:flush()[1], 0
    c:sleep("1s")
    for index = 1, 8 do count = count + (c:node("reader-" .. index):has(path) and 1 or 0) end
    c:check(count > 0, "no copy")'
tells '^the search left 8 of 8 faults' '^what led to it in the original run'
! grep -q 'without it' out.txt || fail "$name: $(cat out.txt)"

finish
