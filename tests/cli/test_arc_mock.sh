#!/bin/sh
# Checks that `replisim node` and `replisim conform` do not damage an Arc cluster, which arc_mock.py mocks.
# usage: test_arc_mock.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
for tool in python3 openssl; do
    command -v "$tool" >/dev/null 2>&1 || { echo "SKIPPED: no $tool" && exit 77; }
done
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=arc \
    -addext subjectAltName=IP:127.0.0.1 -keyout arc.key -out arc.crt 2>openssl.log
tls="--config tls_enabled=true --config tls_cert_file=arc.crt --config tls_key_file=arc.key --config tls_ca_file=arc.crt"

# await FILE PATTERN
await()
{
    tries=600
    until grep -q "$2" "$1"; do
        tries=$((tries - 1))
        [ "$tries" -gt 0 ] || { fail "$1 lacks '$2': $(cat "$1")" && exit 1; }
        sleep 0.05
    done
}

# mock NAME OPTION...: starts a cluster, whose events are in NAME.events. Sets $all, $leader and $last, its addresses.
mock()
{
    cluster=$1
    shift
    : >"$cluster.events"
    python3 -B "$sources/tests/cli/arc_mock.py" "$@" >"$cluster.events" &
    pids="$pids $!"
    await "$cluster.events" '^nodes '
    all=$(sed -n 's/^nodes //p' "$cluster.events")
    leader=${all%%,*} last=${all##*,}
}

# expect_events NAME EVENTS: checks that exactly these events happened. EVENTS is separated by semicolons.
expect_events()
{
    events=$(sed 1d "$1.events" | paste -s -d ';' -)
    [ "$events" = "$2" ] || fail "$1: the cluster saw '$events', not '$2'"
}

# ---- replisim node: every case ends with exit code 2, and no join is accepted ----
cases=
try_node() # NAME OPTION...: in the background, since each waits for its other seeds
{
    name=$1
    shift
    launch "$name" timeout -s KILL 30 "$program" node --data "$name" --listen 127.0.0.1:0 --role writer "$@"
    cases="$cases $name:$pid"
}

mock alone
for release in phase2 phase3 arc arc-26.09 current; do
    try_node "as-$release" --seeds "$leader" --release "$release"
done
mock three --voters 3 --down 1
try_node follower --seeds "$(echo "$all" | cut -d , -f 2)"
try_node first-seed-down --seeds "$last,$leader"
mock late --voters 2 --late 1
try_node late --seeds "$all"
mock newer --release arc-26.09 --voters 2
try_node newer --seeds "$all" --release arc-26.09
mock open --no-secret
try_node open --seeds "$leader"
mock tls --tls arc.crt arc.key
# shellcheck disable=SC2086 # several options
try_node tls --seeds "$leader" $tls
# A probe without an answer proves nothing, and is repeated.
mock drops --drop 1 2
try_node drops --seeds "$leader"
for case in $cases; do
    stop "${case#*:}"
    log=${case%:*}.log
    [ "$code" -eq 2 ] || fail "${case%:*}: exit code $code: $(cat "$log")"
    grep -q '"not joining 127.0.0.1:[0-9]*: it runs Arc' "$log" || fail "the log does not say why: $(cat "$log")"
    grep -q '^replisim node: 127.0.0.1:[0-9]* is not a replisim node' "$log" || fail "no error: $(cat "$log")"
done
for cluster in alone three late newer open tls drops; do
    expect_events "$cluster" ''
done

# ---- replisim node: other seeds are still joined ----
start writer --role writer
writer=$peers writer_pid=$pid
mock first
start reader --role reader --seeds "$leader,$writer"
await reader.log '"ready"'
! grep -q refused writer.log || fail "a probe is logged as a refused request: $(cat writer.log)"
# A member whose only seed is Arc keeps running, and says why it has no cluster.
kill -KILL "$pid" "$writer_pid"
stop "$pid"
stop "$writer_pid"
start reader --role reader --seeds "$leader"
member_pid=$pid

# ---- conform --listen: no join that costs the majority ----
listen() # ADDRESS OPTION...
{
    run conform "$@" --listen 127.0.0.1:0 --quick
}
expect_refused() # PATTERN
{
    expect 2 "$1" "$cluster"
    [ ! -s out.txt ] || fail "$cluster: items were checked: $(cat out.txt)"
    expect_events "$cluster" ''
}
visit='join replisim-conform;left replisim-conform'

mock one
for release in arc arc-26.09 current; do
    listen "$leader" --release "$release"
    expect_refused 'at least 2 healthy voters, and --voters'
done
listen "$leader" --release arc --voters none
expect_refused 'is an Arc before 26.09.2'
listen "$leader" --release arc --voters "$leader,localhost:${leader#*:}"
expect_refused 'has 2 voters and needs 2 healthy ones, but has 1'
mock one-open --no-secret
listen "$leader" --release arc-26.09
expect_refused 'is an Arc before 26.09.2'
mock two-down --voters 2 --down 1
listen "$leader" --release arc --voters "$all"
expect_refused 'has 3 voters and needs 2 healthy ones, but has 1'
mock three-down --voters 3 --down 1
listen "$leader" --release arc --voters "$all"
expect_refused "$last does not answer a heartbeat"
mock three-up --voters 3
listen "$leader" --release arc
expect_refused 'with the addresses of all voters'
listen "$last" --release arc --voters "$all"
expect_refused "use $leader instead"
listen "$leader" --release arc --voters "$leader,"
expect_refused '--voters "": expected an address'
listen "$leader" --release arc --voters "$all"
expect_events three-up "$visit"
mock two-up --voters 2 --move-leader
listen "$leader" --release arc --voters "$last"
expect_events two-up "$visit"
mock one-writer --release arc-26.09
listen "$leader" --release arc
expect_refused 'and --release arc-26.09'
listen "$leader" --release arc-26.09
expect_events one-writer "$visit"
# The mock takes no registration. A baseline that accepts this leaves all other items unjudged.
listen "$leader" --release arc-26.09 --json
expect 1 '' "a node that takes no registration"
mv out.txt unregistered.json
listen "$leader" --release arc-26.09 --baseline unregistered.json
expect 3 '' "a baseline that leaves nothing to fetch"
grep -q '^INCOMPLETE .*nothing to fetch' out.txt || fail "nothing to fetch: $(head -n 1 out.txt)"
run conform "$leader" --voters none
expect 2 'needs --listen' "--voters alone"

# ---- conform --listen: a signal makes it delete its files and leave ----
interrupt() # SIGNAL EVENT: sends the signal twice once the event has happened
{
    "$program" conform "$leader" --listen 127.0.0.1:0 --release arc --voters "$all" >out.txt 2>err.txt &
    pid=$!
    pids="$pids $pid"
    await "$cluster.events" "^$2"
    kill "-$1" "$pid"
    kill "-$1" "$pid" 2>/dev/null || :
    stop "$pid"
}
for signal in INT TERM; do
    mock "$signal" --voters 3 --take-commands
    interrupt "$signal" command
    expect 130 'interrupted; leaving the cluster' "SIG$signal"
    grep -q '^INTERRUPTED ' out.txt || fail "SIG$signal: $(head -n 1 out.txt)"
    expect_events "$signal" 'join replisim-conform;command;command;left replisim-conform'
done
mock joining --voters 3 --slow-join
interrupt TERM joining
expect_events joining "joining;$visit"

# ---- conform: Arc without a secret accepts any join, so it gets none ----
mock no-secret --no-secret
run conform "$leader" --release arc --quick
grep -Eq ' skipped +stranger-cluster ' out.txt || fail "no secret: $(cat out.txt err.txt)"
expect_events no-secret ''

# ---- conform: TLS, of Arc and of replisim ----
mock wants-tls --tls arc.crt arc.key
# shellcheck disable=SC2086 # several options
start tls-node --role writer $tls
for address in "$leader" "$peers"; do
    run conform "$address" --release arc --junit tls.xml
    expect_refused 'expects TLS'
    listen "$address" --release arc
    expect_refused 'expects TLS'
done
[ ! -e tls.xml ] || fail "TLS: there is a JUnit file"
mock mute --drop 1 2
run conform "$leader"
expect_refused 'answers neither a heartbeat nor a fetch'

await reader.log 'not yet a member of the cluster: .*is not a replisim node'
kill -0 "$member_pid" || fail "a member ended because of its seed: $(cat reader.log)"
expect_events first ''
finish
