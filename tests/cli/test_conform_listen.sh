#!/bin/sh
# Runs the conformance suite as the server that replisim nodes fetch from: in three releases, and with a faulty node.
# usage: test_conform_listen.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
pids=
trap '[ -z "$pids" ] || kill -KILL $pids; rm -rf "$scratch"' EXIT INT TERM
export ARC_CLUSTER_SHARED_SECRET="hidden-secret-$$"

# wait_for FILE PATTERN
wait_for()
{
    tries=100
    until grep -q "$2" "$1"; do
        tries=$((tries - 1))
        [ "$tries" -gt 0 ] || { fail "no $2: $(cat "$1")"; exit 1; }
        sleep 0.1
    done
}

# start RELEASE OPTION...: a node that leads a cluster of its own; sets $peer.
start()
{
    release=$1
    shift
    : >"$release.log"
    "$program" node --data "$release" --listen 127.0.0.1:0 --bootstrap --role writer --release "$release" "$@" \
        2>"$release.log" &
    pids="$pids $!"
    wait_for "$release.log" '"text":"started:'
    peer=$(sed -n 's/.*started: peers \([^,]*\),.*/\1/p' "$release.log")
}

# check NAME PEER OPTION...: runs the suite in the background, and writes its output and exit code to NAME.txt.
check()
{
    name=$1
    peer=$2
    shift 2
    { "$program" conform "$peer" --listen 127.0.0.1:0 "$@" 2>&1 && echo "exit code 0" || echo "exit code $?"; } \
        >"$name.txt" &
    checks="$checks $!"
}

# has NAME VERDICT ITEM
has()
{
    grep -Eq "^ *[0-9]+  $2 +$3 " "$1.txt" || fail "$1: $3 is not $2: $(cat "$1.txt")"
}

# ---- Run all checks concurrently, since they mostly wait ----
checks=
start current --config replication_fetch_timeout_ms=5000
check current "$peer" --junit current.xml
# Every node that joins votes in this release. A vote for the suite would leave the node without a majority.
start arc
check arc "$peer" --release arc --quick
start arc-26.09
check arc-26.09 "$peer" --release arc-26.09 --quick
: >port.txt
perl "$sources/tests/cli/false_puller.pl" >port.txt &
pids="$pids $!"
wait_for port.txt '^port '
check false "127.0.0.1:$(sed -n 's/^port //p' port.txt)" --quick --voters none
# shellcheck disable=SC2086 # several
wait $checks

# ---- A replisim node passes every item, except for the known failures ----
for release in current arc arc-26.09; do
    grep -q '^exit code 0$' "$release.txt" || fail "$release: $(cat "$release.txt")"
    grep -q ', 0 failed, ' "$release.txt" || fail "$release: $(cat "$release.txt")"
    has "$release" held fetch
    has "$release" held resume
done
has current held deadline-body
has current held request-binding
has arc-26.09 weak request-binding
if command -v xmllint >/dev/null 2>&1; then
    xmllint --noout --schema "$sources/tests/data/junit.xsd" current.xml 2>lint.txt || fail "JUnit: $(cat lint.txt)"
fi

# ---- Items fail against the faulty node ----
grep -q '^exit code 1$' false.txt || fail "a node that fetches wrongly: $(cat false.txt)"
has false held answer-pieces
for item in answer-more frame-garbage frame-too-long frame-type ack-size ack-negative \
    ack-hash body-hash body-short body-reset request-mac request-nonce; do
    has false failed "$item"
done
has false differs json-key-case # wire.md 4 allows both
has false differs json-syntax
has false differs request-binding # wire.md 12.2
grep -q 'the client keeps wrong bytes, and publishes them' false.txt || fail "wrong bytes: $(cat false.txt)"

# ---- Usage errors ----
run conform --list --listen 127.0.0.1:0
expect 0 '' "the catalogue"
grep -q 'known weakness of phase2, phase3, arc: a body has no timeout' out.txt || fail "--list: $(cat out.txt)"
run conform "$peer" --listen 192.0.2.1:9100
expect 2 'needs --i-own-this-peer' "an address of another machine"
run conform "$peer" --listen "$peer"
expect 2 'cannot listen at .*: address already in use' "an address that is taken"
run conform "$peer" --listen 127.0.0.1:0 --release phase3
expect 2 'nodes of release phase3 do not accept registrations' "a release without forwarded commands"
run conform "$peer" --listen 127.0.0.1:0 --file db/a.parquet
expect 2 'registers its own files' "a file"
finish
