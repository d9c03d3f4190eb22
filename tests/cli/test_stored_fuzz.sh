#!/bin/sh
# The baselines and findings that a released version of `replisim fuzz --peer` and `replisim conform` wrote still work
# (tests/data/stored/fuzz).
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

# expect_replay FINDING: the last run has reproduced the finding, with its id and steps.
expect_replay()
{
    expect 1 '' "$1"
    holds out.txt "$1" "[(each['id'], each['steps']) for each in r['findings']] ==
        [(old['id'], old['steps']) for old in [json.load(open('$1'))]]"
}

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

# ---- A leak ----
serve leaks-descriptor
fuzz --pid $! --replay fuzz-server-1-478.json --json
expect_replay fuzz-server-1-478.json

# ---- A baseline and a finding of the puller's side ----
# fuzz_puller OPTION...: starts a puller that accepts any answer, and tests it.
fuzz_puller()
{
    folder=$(mktemp -d puller.XXXXXX)
    (cd "$folder" && exec perl "$here/false_puller.pl" >port.txt) &
    servers="$servers $!"
    until grep -qs '^port ' "$folder/port.txt"; do
        kill -0 $!
        sleep 0.02
    done
    run fuzz --peer "127.0.0.1:$(sed -n 's/^port //p' "$folder/port.txt")" --listen 127.0.0.1:0 --voters none --json "$@"
}

fuzz_puller --replay fuzz-puller-18-1.json
expect_replay fuzz-puller-18-1.json
fuzz_puller --replay fuzz-puller-18-1.json --baseline puller-baseline.json
expect 0 '' "the puller of the baseline"
holds out.txt "the puller of the baseline" '[each["id"] for each in r["known"]] == ["puller/unverified-file/wrong-bytes"]'
finish
