#!/bin/sh
# Named fields in traces, the options that limit a trace, and the commands that must refuse a limited one.
# usage: test_trace_limits.sh PROGRAM SOURCES BUILD
. "$2/tests/cli/lib.sh"

cat >small.lua <<'LUA'
return { name = "small", about = "A reader cannot reach the writer for a while.",
  cluster = { writers = 1, readers = 2 },
  run = function(c)
    c:flush{ files = 2, bytes = "20KiB" }
    c:sleep("1s")
    c:node("writer-1"):kill()
    c:sleep("6s")
    c:node("writer-1"):start()
    c:settle("1m")
  end }
LUA

run run small.lua --trace whole.jsonl
expect 0 '' "a whole trace"
grep -q '"name":"fetch-end".*"value":0,"value2":20480,"time_s".*"outcome":"ok".*"bytes":20480}' whole.jsonl ||
    fail "a line lacks its numbers or their names"
grep -q '"error":-[0-9]*,.*"error_name":"[A-Z_]*"' whole.jsonl || fail "no error has a name"

# limited EXPECTED OPTION...: the observations of the limited trace are exactly those in the file EXPECTED.
limited()
{
    expected=$1
    shift
    run run small.lua --trace part.jsonl "$@"
    expect 0 '' "$*"
    [ -s "$expected" ] || fail "$*: nothing is expected"
    grep '"value2":' part.jsonl | cmp -s - "$expected" || fail "$*: other observations"
    head -n 1 part.jsonl | grep -qF "\"mark\":\"limited\",\"number\":0,\"text\":\"$*\"" || fail "$*: no first mark"
}
grep '"value2":' whole.jsonl >all
path=$(sed -n 's/.*"name":"dial".*"path":"\([^"]*\)".*/\1/p' all | head -n 1)
grep -E '"node":"(reader-1|writer-1)"' all >wanted
limited wanted --trace-nodes reader-1,writer-1
! grep -q 'reader-2","time_s\|"name":"timer"' part.jsonl || fail "lines of another node, or of none"
grep -E '"time_s":[123]\.' all >wanted
limited wanted --trace-time 1s..3.999999999
grep -q '"name":"timer"' part.jsonl || fail "a time range lacks the simulator's events"
grep -F "\"path\":\"$path\"" all | grep -E '"name":"(dial|ack)"' | grep '"node":"reader-2"' >wanted
limited wanted --trace-path "${path#*/}" --trace-kinds dial --trace-kinds ack --trace-nodes reader-2
grep '"name":"ack"' all >wanted
limited wanted --trace-kinds ack
grep -q '"mark":"kill"' part.jsonl || fail "the fault is missing"

for command in "report part.jsonl" "diff whole.jsonl part.jsonl" "diff part.jsonl part.jsonl" \
    "diff small.lua --against part.jsonl"; do
    # shellcheck disable=SC2086
    run $command
    expect 2 'part.jsonl.*is a limited trace' "$command"
done

run run small.lua --trace t.json --trace-nodes reader-9
expect 2 'no node "reader-9"; its nodes include: writer-1 reader-1 reader-2' "an unknown node"
run run small.lua --trace t.json --trace-path nowhere
expect 2 'no file whose path contains "nowhere"' "an unknown path"
run run small.lua --trace t.json --trace-kinds dial,fetch-ent
expect 2 'unknown kind "fetch-ent"; did you mean fetch-end' "an unknown kind"
run run small.lua --trace t.json --trace-nodes reader-1,
expect 2 'expected names' "an empty name"
for range in 5s .. 5s..4s -1s.. x..y; do
    run run small.lua --trace t.json --trace-time="$range"
    expect 2 'expected one range of virtual time' "the range $range"
done
run run small.lua --trace-kinds ack
expect 2 'needs --trace FILE' "a limit without a trace"

"$program" describe fetch-end | grep -q 'outcome. (ok, not_on_peer' || fail "describe lacks the fields"
"$program" --complete run --trace-kinds '' | grep -q '^fetch-end' || fail "no completion of kinds"
finish
