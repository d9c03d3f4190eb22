#!/bin/sh
# Tests that `conform` and `fuzz --peer` pass only if a file was fetched and all that was asked for was judged, and that
# the first word, the exit code, JSON and JUnit agree.
# usage: test_peer_verdicts.sh PROGRAM SOURCES
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/cli/faulty_server.sh
. "$here/faulty_server.sh"

# answers VERDICT CODE PATTERN COMMAND ARGUMENT...: runs the command for its text and for its JSON, which it leaves in
# out.txt. The first line must match the pattern.
answers()
{
    verdict=$1 wanted=$2 pattern=$3 command=$4
    shift 4
    run "$command" "$@"
    expect "$wanted" '' "$command $*"
    head -n 1 out.txt | grep -Eq -- "^$(echo "$verdict" | tr '[:lower:]' '[:upper:]')  .*$pattern" ||
        fail "$command $*: $(head -n 1 out.txt)"
    if [ "$command" = conform ]; then
        set -- --junit junit.xml "$@"
    fi
    run "$command" --json "$@"
    expect "$wanted" '' "$command $*"
    shows "^  \"verdict\": \"$verdict\""
    [ "$command" = conform ] || return 0
    is_red=0
    ! grep -Eq '<(failure|error) ' junit.xml || is_red=1
    [ "$is_red" -eq $((wanted != 0)) ] || fail "$command $*: JUnit disagrees: $(cat junit.xml)"
}

fuzz_answers()
{
    verdict=$1 wanted=$2 pattern=$3
    shift 3
    answers "$verdict" "$wanted" "$pattern" fuzz --peer "$address" --node-id faulty --out found "$@"
}

conform_answers()
{
    verdict=$1 wanted=$2 pattern=$3
    shift 3
    answers "$verdict" "$wanted" "$pattern" conform "$address" --node-id faulty --quick "$@"
}

# ---- A correct server passes only with a file ----
serve none
fuzz_answers pass 0 '' --cases 1 --file db/a
fuzz_answers incomplete 3 'no file was fetched: give --file' --cases 1
conform_answers pass 0 '' --file db/a
conform_answers incomplete 3 'no file was fetched: give --file'
grep -q 'errors="1"' junit.xml || fail "JUnit does not count the error: $(cat junit.xml)"
conform_answers fail 1 '' --strict
run fuzz --peer "$address" --cases 1 --strict
expect 1 '' "skipped messages outrank the missing file"

# ---- A replay needs no file if its finding was found without one ----
echo '{"replisim_fuzz": 1, "side": "server", "steps": ["fetch"]}' >plain.json
fuzz_answers incomplete 3 'give --file' --replay plain.json
sed 's/{/{"needs_file": false, /' plain.json >without.json
fuzz_answers pass 0 '' --replay without.json
sed 's/{/{"reproduced": false, /' without.json >unproven.json
fuzz_answers undecided 3 'does not prove a fix' --replay unproven.json
mkdir -p kept/server
cp unproven.json kept/server
fuzz --cases 2 --corpus kept
expect 0 '' "a search after a finding that proves no fix"

# ---- A baseline does not replace the file ----
serve zeros
fuzz_answers incomplete 3 'give --file' --cases 1
fuzz_answers fail 1 '' --cases 1 --file db/a
cp out.txt fuzz.json
fuzz --cases 1 --baseline fuzz.json
expect 3 '' "a wrong body in the baseline"
shows '^INCOMPLETE .*--file was not fetched correctly'
for mistake in zeros broken-disk; do
    serve "$mistake"
    conform_answers fail 1 '' --file db/a
    cp out.txt conform.json
    conform_answers incomplete 3 '--file was not fetched correctly' --file db/a --baseline conform.json
done
fuzz --cases 1
expect 2 'a valid fetch of --file failed' "a file that is always refused"

# ---- Nor does a baseline excuse the items after a crash ----
serve crash
run conform "$address" --node-id faulty --quick --file db/a --json
expect 1 '' "a crash without a restart"
cp out.txt crash.json
serve crash
run conform "$address" --node-id faulty --quick --file db/a --baseline crash.json
expect 3 '' "a crash in the baseline"
shows '^INCOMPLETE .* 0 failed.*cannot be tested further'

# ---- A report that cannot be written prevents a pass ----
serve none
kill $!
wait $! || true
# shellcheck disable=SC2016 # the script is for the shell that replisim starts
run conform "$address" --quick --file db/a --junit reports/junit.xml -- \
    sh -c 'rmdir reports; exec python3 -B "$0" none "$1"' "$here/faulty_server.py" "${address#*:}"
expect 2 'junit.xml' "a report that cannot be written"
[ ! -s out.txt ] || fail "an answer precedes the error: $(head -n 1 out.txt)"

# ---- An empty file has no bytes to verify ----
: >store/db/a
serve offset-at-end
run conform "$address" --node-id faulty --quick --file db/a --json
cp out.txt empty.json
conform_answers incomplete 3 'give --file a file that is not empty' --file db/a --baseline empty.json
fuzz_answers incomplete 3 'give --file a file that is not empty' --cases 1 --file db/a
finish
