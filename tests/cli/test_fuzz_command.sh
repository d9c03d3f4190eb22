#!/bin/sh
# Checks how `fuzz --peer` and `conform` start, restart and end the command after `--`.
# usage: test_fuzz_command.sh PROGRAM SOURCES
# shellcheck disable=SC2016 # the scripts are for the shells that replisim starts
set -eu
command -v python3 >/dev/null 2>&1 || exit 77
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/cli/faulty_server.sh
. "$here/faulty_server.sh"

is_gone()
{
    ! kill -0 "$(cat "$1")" 2>/dev/null
}

# ---- A server that is already running ----
serve none
fuzz -- touch started
expect 2 'another program already listens' 'a port in use'
[ ! -e started ] || fail "a port in use: the command ran"
fuzz --pid $! -- true
expect 2 'cannot be used with' '--pid and a command'
fuzz --pid 2147483647
expect 2 'no such process' 'a wrong --pid'
fuzz --cases 1
shows 'Leaks were not watched'
echo '{"replisim_fuzz": 1, "side": "server", "steps": ["fetch"], "replay": "touch started",
  "command": ["touch", "started"]}' >case.json
fuzz --replay case.json
expect 0 '' 'a finding that names a command'
[ ! -e started ] || fail "a finding has started a command"
kill $!
wait $! 2>/dev/null || true
servers=
run conform -- "$address"
expect 3 'refused' 'the address after --'

# ---- Commands that never serve ----
run conform "$address" -- ./missing
expect 2 'No such file' 'a missing program'
fuzz -- sh -c 'seq 9999; printf "::error::%s %.10s\033\n" "$0" "$0"; exit 4' "$ARC_CLUSTER_SHARED_SECRET"
expect 2 'exited with code 4' 'an early exit'
expect 2 '^  \\x3a:error::\[secret\] \[secret\]\\x1b$' 'the output'
[ "$(wc -l <err.txt)" -le 42 ] || fail "the output is not bounded"
fuzz --start-timeout 0.2 -- sh -c 'setsid sleep 60 & echo $! >daemon.pid; echo waiting; wait'
expect 3 'did not listen' 'a command that does not listen'
expect 3 '^  waiting' 'its output'
is_gone daemon.pid || fail "a child in another session has survived"

# ---- A crash is reduced, and its replay command can be pasted ----
script='python3 -B "$0" crash "$2"
code=$?; echo "key $1"; exit $code'
fuzz -- sh -c "$script" "$here/faulty_server.py" "it's $ARC_CLUSTER_SHARED_SECRET" "${address#*:}"
expect 1 '' 'a crash'
shows 'server/crash' 'process +exited with code 7' " key it's \[secret\]" 'negative offset' 'set byte_offset -'
! grep -q 'not reproduced' out.txt || fail "the crash was not reproduced: $(cat out.txt)"
! grep -q "$ARC_CLUSTER_SHARED_SECRET" out.txt err.txt found/* || fail "the secret was printed"
if command -v bash >/dev/null 2>&1; then
    line=$(sed -n 's/^replay: replisim//p' out.txt)
    bash -c "\"\$0\" $line" "$program" >out.txt 2>&1 || true
    shows '^FAIL' " key it's \[secret\]" 'negative offset'
fi

# ---- A reset is tried, and a node that begins to refuse valid fetches has a finding ----
fuzz --cases 1 -- python3 -B "$here/faulty_server.py" dies-of-reset "${address#*:}"
expect 0 '' 'the fetches before the first case reset no connection'
for mistakes in dies-of-reset:crash small-memory:valid-refused; do
    fuzz --cases 600 -- python3 -B "$here/faulty_server.py" "${mistakes%:*}" "${address#*:}"
    expect 1 '' "$mistakes"
    shows "^  id +server/${mistakes#*:}"
done

# ---- Signals end the command too ----
for signal in TERM KILL; do
    rm -f server.pid
    "$program" fuzz --peer "$address" -- sh -c 'echo $$ >server.pid; exec python3 -B "$0" none "$1"' \
        "$here/faulty_server.py" "${address#*:}" >out.txt 2>&1 &
    until [ -s server.pid ]; do
        kill -0 $!
        sleep 0.02
    done
    kill -s "$signal" $!
    wait $! 2>/dev/null || true
    for _ in $(seq 500); do
        is_gone server.pid || sleep 0.02
    done
    is_gone server.pid || fail "the command has survived SIG$signal"
done
finish
