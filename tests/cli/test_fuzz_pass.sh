#!/bin/sh
# Tests what a PASS of `replisim fuzz --peer` covers: the fixed cases, replays, and the findings in --corpus.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/cli/faulty_server.sh
. "$here/faulty_server.sh"

# ---- A server that cannot finish the fixed cases in time gets no verdict. This run mostly waits ----
serve very-slow
"$program" fuzz --peer "$address" --file db/a --budget 1 >very-slow.txt 2>&1 &
very_slow=$!
servers="$servers $!"

# ---- The fixed cases run although the budget is over, and the verdict says what was skipped ----
serve slow
fuzz --budget 1
shows '^PASS .*; time limits were skipped$' '^  cases +(29[0-9]|[3-9][0-9][0-9]) '
fuzz --cases 1
shows '^PASS .*; 0 random cases; some fixed cases were skipped'

# ---- A fixed case finds bytes that are lost at a close ----
serve drops-unsent
fuzz --cases 400
shows 'id +server/wrong-body' 'too short'

# ---- A replay finds a rare fault, and is undecided if it cannot prove a fix ----
serve rare-damage
replay '"fetch"'
expect 1 '' "a rare fault"
serve none
replay '"fetch"'
shows '^PASS [^;]*$'
sed 's/{/{"reproduced": false, /' case.json >unproven.json
fuzz --replay unproven.json
shows '^UNDECIDED .*does not prove a fix'
sed 's/{/{"id": "server\/crash", "reproduced": null, /' case.json >unproven.json
fuzz --replay unproven.json
shows '^UNDECIDED .*does not prove a fix'

# ---- Each file of a replay gets a verdict, even after a crash. An invalid file prevents all replays ----
sed 's/"fetch"/&, "set byte_offset -1"/' case.json >crash.json
sed "s/\"fetch\"/&, \"set byte_offset $(wc -c <store/db/a)\"/" case.json | tee end-1.json >end-2.json
sed 's/"fetch"/"dance"/' case.json >dance.json
serve crash,offset-at-end
fuzz --replay crash.json dance.json
expect 2 'dance.json: step 1' "invalid steps in the second file"
fuzz --replay crash.json absent.json
expect 2 'absent.json' "a missing second file"
fuzz --replay end-1.json case.json --replay end-2.json
expect 1 '' "two files with the same finding"
shows '^FAIL  2 findings' '^  fail +end-1.json' '^  pass +case.json' '^  fail +end-2.json'
fuzz --replay crash.json case.json --json
cp out.txt known.json
fuzz --replay crash.json case.json -- python3 -B "$here/faulty_server.py" crash "${address#*:}"
shows '^FAIL  1 finding' '^  fail +crash.json' '^  pass +case.json'
serve crash
fuzz --replay crash.json case.json --baseline known.json
expect 3 'case.json: .* no verdict' "a file after a known crash"
serve none

# ---- A finding has only the log of its case. It is kept once, and replayed first ----
kill $!
wait $! || true
fuzz --cases 400 --corpus kept -- python3 -B "$here/faulty_server.py" offset-at-end,logs "${address#*:}"
shows 'id +server/offset-at-end' "^  output +request at offset $(wc -c <store/db/a)\$"
[ "$(grep -c 'request at offset' out.txt)" -le 3 ] || fail "the log of other cases: $(cat out.txt)"
serve offset-at-end
fuzz --cases 1 --corpus kept
expect 1 '' "a kept finding"
set -- kept/server/*
[ $# -eq 1 ] || fail "a finding is kept twice: $*"
serve none
fuzz --cases 2 --corpus kept
expect 0 '' "a kept finding that is fixed"
shows 'Findings in --corpus, which run first: 1'
sed 's/"fetch"/"dance"/' case.json >kept/server/invalid.json
fuzz --cases 2 --corpus kept
expect 3 'a finding in --corpus' "invalid steps in the corpus"

wait "$very_slow" && fail "a very slow server passes"
grep -q 'fixed cases did not run; they need about --budget [1-9]' very-slow.txt || fail "$(cat very-slow.txt)"
finish
