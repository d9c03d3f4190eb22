#!/bin/sh
# Runs `replisim fuzz --listen` against correct nodes, a faulty one, and nodes that are paused or killed.
# usage: test_fuzz_listen.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

# fuzz NAME OPTION...: fuzzes $peers in the background, and writes the output and the exit code to NAME.txt.
runs=
fuzz()
{
    output=$1.txt
    shift
    { "$program" fuzz --peer "$peers" --listen 127.0.0.1:0 "$@" 2>&1 && echo "exit code 0" || echo "exit code $?"; } \
        >"$output" &
    runs="$runs $!"
}

# has NAME PATTERN...
has()
{
    output=$1.txt
    shift
    for pattern; do
        grep -Eq -- "$pattern" "$output" || fail "$output lacks '$pattern': $(cat "$output")"
    done
}

# finding NAME STEPS: writes NAME.json.
finding()
{
    echo "{\"replisim_fuzz\": 1, \"side\": \"puller\", \"steps\": [$2]}" >"$1.json"
}

# start_faulty NAME [VARIANT]: starts a puller that accepts any answer, and sets $peers.
start_faulty()
{
    mkdir "$1"
    (cd "$1" && exec perl "$sources/tests/cli/false_puller.pl" "${2:-}" >port.txt) &
    pids="$pids $!"
    until_true 20 grep -q '^port ' "$1/port.txt" || fail "$1 does not start"
    peers=127.0.0.1:$(sed -n 's/^port //p' "$1/port.txt")
}

has_test_file()
{
    find "$1/files" -name '*-fuzz.parquet' | grep -q .
}

# ---- All runs are concurrent, since they mostly wait ----
start_faulty search
fuzz search --voters none --seed 18 --cases 1
start_faulty accepts
finding accepts '"file 10", "size_delta 1"'
fuzz accepts --voters none --replay accepts.json
start_faulty former
echo '{"side": "puller", "findings": [], "differences": [{"id": "puller/difference/5.4/accepted"}],
    "known": ["puller/invalid-request/wrong-mac", "puller/invalid-request/wrong-nonce"]}' >former.json
fuzz former --voters none --replay accepts.json --baseline former.json
start_faulty short announces-manifest
finding short '"file 10", "omitted_bytes 1"'
fuzz short --voters none --replay short.json
start_faulty long announces-manifest
finding long '"file 10", "extra_bytes 1"'
fuzz long --voters none --replay long.json
start_faulty lingers
finding lingers '"file 10", "answer hold"'
fuzz lingers --voters none --replay lingers.json

start arc --role writer --release arc-26.09 --config replication_pull_workers=16
fuzz arc --release arc-26.09 --seed 1 --cases 30 --strict
arc_control=$control

start default --role writer
fuzz default --seed 1 --json

start killed --role writer
fuzz killed --seed 1
until_true 30 has_test_file killed || fail "the node fetches nothing"
kill -KILL "$pid"
stop "$pid"

# While the node is paused, it misses the deadlines of the answers in progress.
start paused --role writer
fuzz paused --seed 1 --cases 20 --strict
until_true 30 has_test_file paused || fail "the node fetches nothing"
kill -STOP "$pid"
sleep 6
kill -CONT "$pid"
# shellcheck disable=SC2086 # several
wait $runs

# ---- Correct nodes pass, and keep none of the files ----
has arc '^exit code 0$' 'cases +30 '
has default '^exit code 0$' '"untested": ?\[\]'
has paused '^exit code 0$' 'cases +2[01] '
for address in "$arc_control" "$control"; do
    run status --json --node "$address"
    grep -q '"manifest":{"files":0,' out.txt || fail "files remain: $(cat out.txt)"
done

# ---- Findings ----
has search '^exit code 1$' '^wrong results: ' 'keeps wrong bytes' 'steps +file 20000$' '^replay: .* --replay fuzz-puller-18-1.json'
has former '^exit code 0$' 'puller/unchecked-ack/accepted .protocol hygiene'
has short '^exit code 1$' '^wrong results: ' 'only the beginning'
has long '^exit code 1$' '^wrong results: '
has accepts '^exit code 1$' 'though no answer was valid'
has lingers '^exit code 1$' 'did not disconnect in time'
has killed '^exit code 1$' 'The node died' 'did not delete the test files'
run fuzz --peer "$peers" --listen 127.0.0.1:0 --replay fuzz-puller-18-1.json
expect 0 '' "the finding does not apply to a correct node"

# ---- Invalid steps ----
finding bad '"file 10", "answer close", "file 5", "omitted_bytes -1"'
run fuzz --peer "$peers" --listen 127.0.0.1:0 --replay bad.json
expect 2 'step 4: the number is out of range' "a negative count"
finding bad '"answer close", "answer close", "answer close", "answer close"'
run fuzz --peer "$peers" --listen 127.0.0.1:0 --replay bad.json
expect 2 'step 4: a file has at most 3 answers' "too many answers"
finish
