#!/bin/sh
# The baselines and findings that released versions of `replisim fuzz` and `replisim conform` wrote still work
# (fuzz/ and corpus.tar.gz in tests/data/stored).
# usage: test_stored_fuzz.sh PROGRAM SOURCES
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$here/lib_json.sh"
# shellcheck source=tests/cli/faulty_server.sh
. "$here/faulty_server.sh"
cp "$sources"/tests/data/stored/fuzz/* .

# expect_listed FINDING LIST: this list of the last run has only the finding, with its id and steps.
expect_listed()
{
    holds out.txt "$1" "[(each['id'], each['steps']) for each in r['$2']] ==
        [(old['id'], old['steps']) for old in [json.load(open('$1'))]]"
}

# expect_replay FINDING: the last run has reproduced the finding, and failed.
expect_replay()
{
    expect 1 '' "$1"
    expect_listed "$1" findings
}

# expect_known BASELINE [CODE]: the last run of `conform` has accepted exactly the failures of the baseline. Only items that the
# baseline does not have may fail. CODE is the exit code if none does.
expect_known()
{
    items="json.load(open('$1'))['items']"
    holds out.txt "$1" "$code == (1 if r['failed'] else ${2:-0})" \
        "{item['id'] for item in r['items'] if item['verdict'] == 'known'} ==
            {item['id'] for item in $items if item['verdict'] == 'failed'}" \
        "{item['name'] for item in r['items'] if item['verdict'] == 'failed'}.isdisjoint(item['name'] for item in $items)"
}

# ---- Findings of `fuzz` without a target are replayed on its own nodes, which do not have these defects ----
# The puller's replay mostly waits, so both run concurrently with the rest. The end of this script checks them.
own_findings="server-3-51 puller-3-15"
for name in $own_findings; do
    TMPDIR=$scratch "$program" fuzz --replay "fuzz-$name.json" --json >"$name.out" 2>"$name.err" &
    echo $! >"$name.pid"
    servers="$servers $!"
done

# ---- The server's findings in a corpus. One stalls a connection, so this too runs concurrently ----
tar -xzf "$sources/tests/data/stored/corpus.tar.gz" --strip-components 1 --no-same-owner
kept=$(echo corpus/*/*)
serve drops-unsent,offset-at-end
"$program" fuzz --peer "$address" --node-id faulty --file db/a --unregistered db/stray --out found --corpus corpus \
    --cases 2 --baseline server-5-baseline.json --json >corpus-server.out &
corpus_pid=$!
servers="$servers $!"

# ---- A baseline of the server's side: its findings, known findings, differences and skipped messages ----
violations='["server/forgery/empty", "server/forgery/short", "server/offset-at-end", "server/unregistered/stored"]'
serve mac-prefix,no-manifest,offset-at-end
fuzz --cases 400 --baseline server-baseline.json --json
expect 0 '' "the server of the baseline"
holds out.txt "the server of the baseline" "sorted(each['id'] for each in r['known']) == $violations"

for number in 9 10 39 113; do
    fuzz --replay "fuzz-server-1-$number.json" --json
    expect_replay "fuzz-server-1-$number.json"
done
run fuzz --peer "$address" --file db/a --replay fuzz-server-1-39.json
expect 2 'found with --unregistered' "a replay without an option that the finding needs"

# expect_accepted FINDING BASELINE: the finding fails alone, and passes with the baseline.
expect_accepted()
{
    fuzz --replay "$1" --json
    expect_replay "$1"
    fuzz --replay "$1" --baseline "$2" --json
    expect 0 '' "$1 with its baseline"
    expect_listed "$1" known
}
expect_accepted fuzz-server-2-66.json server-2-baseline.json

run conform "$address" --quick --node-id faulty --file db/a --unregistered db/stray --baseline conform-baseline.json --json
expect 0 '' "the baseline of conform"
holds out.txt "the baseline of conform" '[item["id"] for item in r["items"] if item["verdict"] == "known"] ==
    ["fetch-offset/invalid-offset", "mac-length/forgery", "fetch-unlisted/unregistered"]'

serve none
fuzz --cases 1 --strict --baseline server-baseline.json --json
expect 0 '' "a corrected server"
holds out.txt "a corrected server" "r['resolved'] == ['server/difference/4/closed'] + $violations" 'len(r["skipped"]) == 3'
for number in 9 10 39 113; do
    fuzz --replay "fuzz-server-1-$number.json"
    expect 0 '' "finding $number on a corrected server"
done

serve no-seek
expect_accepted fuzz-server-4-1.json server-4-baseline.json

serve whole-size,no-manifest
expect_accepted fuzz-server-6-1.json server-6-baseline.json
fuzz --seed 6 --cases 150 --baseline server-6-baseline.json --json
holds out.txt server-6-baseline.json 'r["findings"] == []' \
    'sorted(each["id"] for each in r["known"]) == ["server/unregistered/stored", "server/wrong-ack"]'

serve mac-prefix,offset-at-end
expect_accepted fuzz-server-7-113.json server-7-baseline.json
fuzz --seed 7 --cases 150 --baseline server-7-baseline.json --json
holds out.txt server-7-baseline.json 'r["findings"] == []' \
    'sorted(each["id"] for each in r["known"]) == ["server/forgery/empty", "server/forgery/short", "server/offset-at-end"]'
run conform "$address" --quick --node-id faulty --file db/a --unregistered db/stray --baseline conform-2-baseline.json --json
expect_known conform-2-baseline.json

# The steps that were found on replisim's own node make this server break the same rule.
serve tells-mac
fuzz --replay fuzz-server-3-51.json --json
expect 1 '' "a finding of the own node on another server"
holds out.txt "a finding of the own node on another server" '[(each["rule"], each["steps"]) for each in r["findings"]] ==
    [("disclosure", ["fetch", "lengthen path 4000 /a", "flip hmac 0"])]'

# ---- A leak ----
serve leaks-descriptor
fuzz --pid $! --replay fuzz-server-1-478.json --json
expect_replay fuzz-server-1-478.json

# ---- A baseline and a finding of the puller's side ----
# start_puller: starts a puller that accepts any answer, and sets $address.
start_puller()
{
    folder=$(mktemp -d puller.XXXXXX)
    (cd "$folder" && exec perl "$here/false_puller.pl" >port.txt) &
    servers="$servers $!"
    until grep -qs '^port ' "$folder/port.txt"; do
        kill -0 $!
        sleep 0.02
    done
    address=127.0.0.1:$(sed -n 's/^port //p' "$folder/port.txt")
}

fuzz_puller()
{
    start_puller
    run fuzz --peer "$address" --listen 127.0.0.1:0 --voters none --json "$@"
}

fuzz_puller --replay fuzz-puller-18-1.json
expect_replay fuzz-puller-18-1.json
fuzz_puller --replay fuzz-puller-18-1.json --baseline puller-baseline.json
expect 0 '' "the puller of the baseline"
holds out.txt "the puller of the baseline" '[each["id"] for each in r["known"]] == ["puller/unverified-file/wrong-bytes"]'

# ---- A baseline of `conform --listen`, and a copy in which one item broke another rule ----
# conform_puller BASELINE: runs in the background, since it mostly waits. Writes BASELINE.out.
conform_puller()
{
    start_puller
    "$program" conform "$address" --listen 127.0.0.1:0 --voters none --quick --json --baseline "$1" >"$1.out" &
}

conform_puller conform-listen-baseline.json
stored_pid=$!
sed 's|request-nonce/invalid-request|request-nonce/crash|' conform-listen-baseline.json >edited.json
conform_puller edited.json
! wait $! || fail "a puller that breaks another rule passes"
holds edited.json.out "a puller that breaks another rule" \
    '[item["verdict"] for item in r["items"] if item["name"] in ("request-mac", "request-nonce")] == ["known", "failed"]'
code=0
wait "$stored_pid" || code=$?
mv conform-listen-baseline.json.out out.txt
expect_known conform-listen-baseline.json

# ---- A baseline and findings of `fuzz --client` ----
python=$(python3 -c 'import sys; print(sys.executable)') # A wrapper would slow down each start.

# fuzz_client MISTAKE OPTION...
fuzz_client()
{
    mistake=$1
    shift
    run fuzz --client --fetch-timeout 20 --json "$@" -- "$python" -S "$here/fetch_client.py" "$mistake"
}

for row in 1-30:hash-from-ack 1-72:lowercase-path 1-72-3:keeps-offset 1-72-5:keeps-offset 2-18:hash-prefix; do
    finding=fuzz-client-${row%:*}.json
    case $row in
    1-*) baseline=client-baseline.json ;;
    *) baseline=client-${row%%-*}-baseline.json ;;
    esac
    fuzz_client "${row#*:}" --replay "$finding" --baseline "$baseline"
    expect 0 '' "$finding with the baseline"
    expect_listed "$finding" known
done
finding=fuzz-client-1-30.json
fuzz_client hash-from-ack --replay "$finding"
expect_replay "$finding"
fuzz_client none --replay "$finding"
expect 0 '' "a corrected client"
fuzz_client always-succeeds --replay "$finding" --baseline client-baseline.json
expect 1 '' "a client with a new mistake"
holds out.txt "a client with a new mistake" '[each["rule"] for each in r["findings"]] == ["false-success"]'
run fuzz --client --replay "$finding" -- true
expect 2 '--fetch-timeout 20' "a replay without the stored timeout"

# ---- A baseline of `conform --client` ----
# conform_client CODE: tests a client that only connects and exits with CODE. It starts much faster than Python.
conform_client()
{
    # shellcheck disable=SC2016 # bash expands the variables.
    run conform --client --quick --json --baseline conform-client-baseline.json -- \
        bash -c ': <"/dev/tcp/${1/://}"; exit "$0"' "$1"
}

conform_client 0
holds out.txt "a client that only connects" 'r["reason"] == "the client has fetched no file"'
expect_known conform-client-baseline.json 3
conform_client 1
expect 1 '' "a client that breaks another rule"
holds out.txt "a client that breaks another rule" 'r["known"] == 0'

# ---- The findings in a folder of --corpus run first, and each baseline accepts them ----
# expect_corpus SIDE LIST: this list of the last run has the id and the steps of each finding that the side's baseline has.
expect_corpus()
{
    holds out.txt "$2 of corpus/$1" "sorted((each['id'], each['steps']) for each in r['$2']) ==
        sorted((each['id'], each['steps']) for each in json.load(open('$1-5-baseline.json'))['findings'])"
}

# Each search has no case left after those of the corpus.
fuzz_client trusts-resumed --corpus corpus --cases 1
expect 1 '' "corpus/client"
expect_corpus client findings
fuzz_client trusts-resumed --replay corpus/client/*.json --baseline client-5-baseline.json
expect 0 '' "corpus/client with its baseline"
expect_corpus client known

fuzz_puller --corpus corpus --cases 3 --baseline puller-5-baseline.json
expect 0 '' "corpus/puller with its baseline"
holds out.txt "corpus/puller with its baseline" "sorted(each['id'] for each in r['known']) ==
    sorted(each['id'] for each in json.load(open('puller-5-baseline.json'))['findings'])"

wait "$corpus_pid" || fail "corpus/server with its baseline: exit code $?: $(cat corpus-server.out)"
mv corpus-server.out out.txt
expect_corpus server known
[ "$(echo corpus/*/*)" = "$kept" ] || fail "a finding of the corpus is removed, or kept twice: $(echo corpus/*/*)"

# ---- The replays on replisim's own nodes ----
# expect_own NAME VERDICT CODE
expect_own()
{
    code=0
    wait "$(cat "$1.pid")" || code=$?
    [ "$code" -eq "$3" ] || fail "fuzz-$1.json: exit code $code: $(cat "$1.err" "$1.out")"
    holds "$1.out" "fuzz-$1.json" "r['verdict'] == '$2'" \
        "[(part['name'], part['verdict'], part['cases']) for part in r['parts']] == [('${1%%-*}', '$2', 1)]"
}
expect_own server-3-51 pass 0
expect_own puller-3-15 undecided 3 # Its steps have never reproduced it.
finish
