#!/bin/sh
# Runs `fuzz --client` and `conform --client` with a correct client, and makes each rule for clients fire.
# usage: test_fuzz_client.sh PROGRAM SOURCES
set -eu
command -v python3 >/dev/null 2>&1 || exit 77
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
python=$(python3 -c 'import sys; print(sys.executable)') # A wrapper would slow down each start.
client=$sources/tests/cli/fetch_client.py
unset ARC_CLUSTER_SHARED_SECRET
mkdir tmp
export TMPDIR="$scratch/tmp"

# finds MISTAKE ID STEPS: a replay of the steps has this finding.
finds()
{
    name=$1-${2#*/}
    echo "{\"replisim_fuzz\": 1, \"side\": \"client\", \"steps\": [$3]}" >"$name.json"
    "$program" fuzz --client --replay "$name.json" -- "$python" -S "$client" "$1" >"$name.txt" 2>&1 || true
    grep -q "^  id  *client/$2 (wire.md 12" "$name.txt" || echo "$1 is not $2: $(cat "$name.txt")" >>missed.txt
}

# The slow cases of this run would outlast --budget by a minute. It mostly waits, and is checked at the end.
"$program" fuzz --client --budget 5 --cases 4 --fetch-timeout 60 --json -- "$python" -S "$client" >late.json 2>late.txt &

"$program" fuzz --client --budget 5 --cases 6 --fetch-timeout 4 --out total -- "$python" -S "$client" restarts-timeout >total.txt 2>&1 &
"$program" fuzz --client --cases 1 --json -- "$python" -S "$client" >few.json 2>few.txt &

# Twelve findings that wait for the client's timeout take 72 s if each is tried twice in turn.
mkdir slow
for size in $(seq 1001 1012); do
    echo "{\"replisim_fuzz\": 1, \"side\": \"client\", \"steps\": [\"file $size\", \"answer stall\", \"omitted_bytes 9\"]}" \
        >"slow/$size.json"
done
"$program" fuzz --client --replay slow/*.json --json -- "$python" -S "$client" >slow.json 2>slow.txt &

# ---- Each fault. Those that take time run in the background. ----
finds sliding-timeout time-limit/no-hang-up '"answer stall", "piece_count 99", "piece_bytes 1", "pause_ms 500"' &
finds lingers hang/no-exit '"truncated_bytes 1"' &
finds any-ack unchecked-ack/awaits-body '"answer stall", "size_delta 1", "omitted_bytes 1000"' &
finds trusts-resumed unverified-file/wrong-bytes '"corrupt_byte 1", "omitted_bytes 1"'
finds trusts-full-part unverified-file/wrong-bytes '"omitted_bytes 9", "part_bytes 1000"'
finds hash-prefix unverified-file/wrong-bytes '"hash_digit 64"'
finds renames-first unverified-file/published-early '"corrupt_byte 1"'
finds always-succeeds false-success/false-success '"omitted_bytes 1"'
finds same-nonce invalid-request/wrong-nonce '"omitted_bytes 1"'
finds milliseconds invalid-request/wrong-time '"file 1"'
finds wrong-addressee invalid-request/wrong-binding '"file 1"'
finds lowercase-path invalid-request/no-request '"name A"'
finds takes-surplus valid-refused/gave-up '"extra_bytes 1"'
finds keeps-offset valid-refused/stuck '"omitted_bytes 9", "part_bytes 1000"'
finds stale-lock valid-refused/stuck '"file 2", "answer kill", "omitted_bytes 1"'
finds any-length unbounded/unbounded '"answer flood", "preface %7F"'
finds hoards unbounded/memory '"truncated_bytes 1"'
finds any-json crash/crashed '"ack null"'
finds never-gives-up hang/endless '"persist", "omitted_bytes 1"'
finds any-ack unchecked-ack/accepted '"offset_delta 1"'
grep -q 'output .*\[secret\]' always-succeeds-false-success.txt || fail "the secret is not hidden"

# ---- A correct client passes, even if it is delayed. A short search does not skip fixed cases. ----
run conform --client --json -- "$python" -S "$client" retries delayed-once
expect 0 '' "a correct client"
holds out.txt "a correct client" '[i["name"] for i in r["items"] if i["verdict"] != "held"] == ["json-key-case"]'
run fuzz --client --budget 1 --out short --json -- "$python" -S "$client" never-resumes trusts-full-part
holds out.txt "a mistake that only a late case shows" 'r["verdict"] != "pass"' \
    'all(f["rank"] == "wrong results" for f in r["findings"])'

# ---- A search reports the worst effect, and its finding serves as a replay and as a baseline ----
run fuzz --client --json -- "$python" -S "$client" hash-from-ack
expect 1 '' "a consistent lie"
holds out.txt "a consistent lie" 'r["findings"][0]["rank"] == "wrong results"' \
    'r["findings"][0]["replay"].startswith("replisim fuzz --client --replay fuzz-client-1-")'
mv out.txt baseline.json
run fuzz --client --replay fuzz-client-1-*.json --baseline baseline.json -- "$python" -S "$client" hash-from-ack
expect 0 '' "a baseline"
grep -q 'known  *client/unverified-file' out.txt || fail "a baseline: $(cat out.txt)"

# ---- A fault counts without recurring, unless the host has delayed the process ----
for _ in 1 2 3 4 5; do
    rm -rf failed
    run fuzz --client --cases 1 --out once --json -- "$python" -S "$client" fails-once
    if grep -q '"verdict": "fail"' out.txt; then break; fi
done
holds out.txt "a fault that does not recur" '[f["reproduced"] for f in r["findings"]] == [False]'

# ---- Usage errors ----
run fuzz --client
expect 2 'needs a command' "no command"
run conform --client -- ./absent
expect 2 'exited with code 127 without connecting' "a missing program"
run fuzz --client --listen 127.0.0.1:0 -- true
expect 2 'takes no --listen' "another address"
run conform --client --fetch-timeout 1 -- true
expect 2 'expected 2 to 60' "a short timeout"
run fuzz --peer 127.0.0.1:1 --replay fuzz-client-1-*.json
expect 2 'with --client' "a finding of a client"
echo '{"replisim_fuzz": 1, "side": "client", "steps": ["name ..%2Fa"]}' >bad.json
run fuzz --client --replay bad.json -- true
expect 2 'step 1: .* without /' "a name that leaves the folder"

wait
[ ! -e missed.txt ] || fail "$(cat missed.txt)"
holds late.json "the end of the time" 'r["verdict"] == "incomplete"' 'r["seconds"] < 55'
holds slow.json "slow findings" '[f["verdict"] for f in r["files"]] == ["pass"] * 12' 'r["seconds"] < 50'
holds few.json "too few cases" 'r["verdict"] == "incomplete"'
grep -q client/time-limit total.txt || fail "a timeout that restarts after the ack: $(cat total.txt)"
run fuzz --client --replay total/*.json -- true
expect 2 'found with --fetch-timeout 4' "a replay with another timeout"
rmdir tmp || fail "temporary files remain"
finish
