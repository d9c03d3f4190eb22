#!/bin/sh
# Tests the findings of `replisim fuzz --peer` that take seconds. The runs are concurrent, since they mostly wait.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/cli/faulty_server.sh
. "$here/faulty_server.sh"

rows='none -
one-thread blocked
global-lock blocked
timeout-per-read time-limit
timeout-per-part time-limit
timeout-on-accept time-limit
short-timeout valid-refused/pieces
body-timeout wrong-body
forgets-nonces replay/later'
runs=
while read -r mistake _; do
    serve "$mistake"
    "$program" fuzz --peer "$address" --file db/a --out "$mistake" --budget 15 >"$mistake.txt" 2>&1 &
    runs="$runs $!"
done <<END
$rows
END

# ---- Kept findings that wait for a time limit run concurrently, and outside the budget ----
# keep NAME STEPS: writes a finding as released versions saved a slow case.
keep()
{
    echo "{\"replisim_fuzz\": 1, \"side\": \"server\", \"reproduced\": false, \"steps\": [$2]}" >"kept/server/$1.json"
}

# start NAME MISTAKE OPTION...
start()
{
    name=$1
    serve "$2"
    shift 2
    "$program" fuzz --peer "$address" --file db/a --out "$name" "$@" >"$name.txt" 2>&1 &
    runs="$runs $!"
}

mkdir -p kept/server
for number in $(seq 48); do keep "idle-$number" '"linger 0"'; done
keep trickle-1 '"fetch", "truncate 6", "linger 20"'
keep trickle-2 '"fetch", "truncate 7", "linger 20"'
cp -R kept kept-too
start corpus-fixed none --corpus kept --budget 1
start corpus-faulty timeout-per-read --corpus kept-too --budget 1
start replay-fixed none --replay kept/server/*.json
start replay-faulty timeout-per-read --replay kept/server/*.json
start replay-blocked one-thread --replay kept/server/idle-[12].json

for run in $runs; do wait "$run" || true; done
while read -r mistake id; do
    cp "$mistake.txt" out.txt
    mistakes=$mistake
    if [ "$id" = - ]; then shows '^PASS'; else shows "^  id +server/$id "; fi
done <<END
$rows
END
shows_in()
{
    mistakes=$1
    cp "$1.txt" out.txt
    shift
    shows "$@"
}
shows_in none '^PASS .*; [1-9][0-9]* random cases$'
shows_in body-timeout 'too short, although the client kept reading'
shows_in timeout-per-read 'These steps were not tried again'
grep -q '"reproduced": null' "$(sed -n 's/^replay: .* --replay //p' out.txt)" || fail "a slow case is saved as repeated"
shows_in corpus-fixed '^PASS .* random cases?; time limits were skipped$' 'which run first: 50'
shows_in corpus-faulty '^FAIL  1 finding' 'id +server/time-limit ' '^ +linger 20$'
shows_in replay-fixed '^PASS [^;]*$' '^  cases +50 in [123][0-9][. ]'
shows_in replay-faulty '^FAIL  2 findings' '^  fail .*/trickle-1.json$' '^  fail .*/trickle-2.json$' \
    '^replay: .*/trickle-1.json$' '^replay: .*/trickle-2.json$'
[ "$(grep -c '^  pass .*/idle-' out.txt)" -eq 48 ] || fail "not each file has a verdict: $(cat out.txt)"
shows_in replay-blocked '^(INCOMPLETE|FAIL) '
finish
