#!/bin/sh
# Real nodes still work with what a released version stored or accepted (tests/data/stored): data folders with
# deletions or saved nonces, a finding of `fuzz --peer`, and a user's driver for `run --live`.
# usage: test_stored_nodes.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
command -v python3 >/dev/null 2>&1 || { echo "SKIPPED: no python3" && exit 77; }
faketime=$(find /usr/lib /usr/local/lib -maxdepth 3 -name libfaketimeMT.so.1 2>/dev/null | head -n 1)
[ -n "$faketime" ] || { echo "SKIPPED: no libfaketime" && exit 77; }
stored=$sources/tests/data/stored

# The live run mostly waits, so it runs concurrently with the rest.
TMPDIR=$scratch "$program" run "$stored/live/scenario.lua" --live "$stored/live/driver.lua" --json \
    >live.json 2>live.log &
live=$!
pids="$pids $live"

# ---- Data folders with deletions ----
tar -xzf "$stored/deletions.tar.gz" --strip-components 1 --no-same-owner
seeds=

# resume NODE: starts a node on its folder, at a new address.
resume()
{
    launch "$1" "$program" node --data "$1" --listen 127.0.0.1:0 --config "node_id=$1" --role writer \
        --seeds "${seeds#,}"
    await_start
    note_node
    seeds=$seeds,$peers
}

# has_exactly NODE LIST: the node is idle, its manifest has as many files as LIST, and its disk has just those files.
has_exactly()
{
    "$program" status --json --node "$(cut -d ' ' -f 3 "$1.where")" >"$1.json" &&
        grep -q '"idle":true' "$1.json" &&
        grep -q "\"manifest\":{\"files\":$(wc -l <"$2"),\"index\":[0-9]*,\"missing\":0}" "$1.json" &&
        [ "$(hashes "$1")" = "$(LC_ALL=C sort "$2" | awk '{ print $2 "  ./" $1 }')" ]
}

# expect_files LIST NODE...
expect_files()
{
    list=$1
    shift
    for node in "$@"; do
        until_true 60 has_exactly "$node" "$list" || fail "$node has other files: $(hashes "$node") $(cat "$node.json")"
    done
}

# writer-3 missed all deletions. writer-4 has the same files, but no log that says which of them were registered.
[ "$(find writer-3/files -name 'f[1-5].parquet' | wc -l)" -eq 5 ] || fail "the sample has no deleted files"
mkdir writer-4
cp -R writer-3/files writer-4/
resume writer-1
resume writer-2
resume writer-3
expect_files kept.txt writer-1 writer-2 writer-3
for node in writer-1 writer-2; do
    grep -q '"body_bytes":0' "$node.json" || fail "$node fetched stored files again: $(cat "$node.json")"
done

# A writer registers the unknown files in its folder, such as this one. Only the stored deletion records keep it from
# registering the deleted files too.
unknown=$(sed -n '1s|/[^/]* .*|/unknown.parquet|p' kept.txt)
echo unknown >"writer-4/files/$unknown"
{ cat kept.txt && echo "$unknown $(sha256sum <"writer-4/files/$unknown")"; } >more.txt
resume writer-4
expect_files more.txt writer-4 writer-1 writer-2 writer-3

# ---- A finding of the fuzzer: the mock still has the defect, and a real node does not ----
finding=$stored/fuzz-server-1-4.json
python3 -B "$sources/tests/cli/arc_mock.py" >mock.txt &
pids="$pids $!"
until_true 30 grep -q '^nodes ' mock.txt || fail "the mock does not start"
run fuzz --peer "$(sed -n 's/^nodes //p' mock.txt)" --release arc --replay "$finding" --strict --json
expect 1 '' "the finding"
for part in '"kind": "differs"' '"expected": ".* invalid_path"' '"observed": ".* manifest"' '"set path /.FILE"'; do
    grep -q "$part" out.txt || fail "the replay lacks $part: $(cat out.txt)"
done
start sound --role writer --release arc
run fuzz --peer "$peers" --release arc --replay "$finding" --strict
expect 0 '' "the finding on a node without the defect"

# ---- The driver ----
stop "$live"
[ "$code" -eq 0 ] || fail "the live run exits with $code: $(cat live.log live.json)"
for part in '"verdict":"pass"' '"live":{"driver":"[^"]*driver.lua"' '"files":1,' '"bytes_replicated":2048,'; do
    grep -q "$part" live.json || fail "the live run lacks $part: $(cat live.json)"
done

# ---- Data folders with saved nonces ----
tar -xzf "$stored/nonces.tar.gz" --no-same-owner
cd nonces
export ARC_CLUSTER_SHARED_SECRET=hidden-secret # The recorded requests are signed with it.

# The clocks start a minute after the recorded requests: the nodes had stopped by then, and the requests are still valid.
clock_offset_s=$(printf %+d $(($(cat time.txt) + 60 - $(date +%s))))
seeds=
for node in writer-1 reader-1; do
    # sim/tools/live/driver/faketime.lua sets the same options.
    launch "$node" env LD_PRELOAD="$faketime" FAKETIME="$clock_offset_s" FAKETIME_DONT_FAKE_MONOTONIC=1 \
        FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 \
        ASAN_OPTIONS="${ASAN_OPTIONS:-}:verify_asan_link_order=0:allocator_release_to_os_interval_ms=-1" \
        "$program" node --data "$node" --listen 127.0.0.1:0 --config "node_id=$node" --role "${node%-*}" \
        --trace "$node.jsonl" --seeds "$seeds"
    await_start
    note_node
    seeds=$peers
    # The node will be killed, so libfaketime cannot remove these objects itself.
    rm -f "/dev/shm/faketime_shm_$pid" "/dev/shm/sem.faketime_sem_$pid"
done

# has_stored_entries NODE: its file manifest has the path, hash and size of each file from the stored log, which ends at
# index 33. A file that the writer had to register again would have a higher index.
has_stored_entries()
{
    python3 -c 'import json, sys
entries = {(event["path"], event["sha256"], str(event["size_bytes"]))
           for event in map(json.loads, sys.stdin) if event.get("name") == "registered" and event["lsn"] <= 33}
sys.exit(entries != {tuple(line.split()) for line in open("registered.txt")})' <"$1.jsonl"
}

# send_request NODE FILE: sends a recorded fetch request, and prints the ack's error code or the SHA-256 of the body.
send_request()
{
    python3 -c 'import hashlib, json, socket, sys
peer = socket.create_connection(tuple(sys.argv[1].split(":")), 60)
peer.sendall(sys.stdin.buffer.read())
answer = peer.makefile("rb")
ack = json.loads(answer.read(int.from_bytes(answer.read(4), "big"))[1:])
print(ack.get("code") or hashlib.sha256(answer.read(ack["size_bytes"])).hexdigest())' \
        "$(cut -d ' ' -f 1 "$1.where")" <"$2"
}

expect_files registered.txt writer-1 reader-1
read -r _ sha256 _ <registered.txt
for node in writer-1 reader-1; do
    grep -q '"body_bytes":0' "$node.json" || fail "$node fetched stored files again: $(cat "$node.json")"
    until_true 30 has_stored_entries "$node" || fail "$node has another file manifest: $(grep registered "$node.jsonl")"
    # The saved nonces are ignored. The requests name no process, so this process serves each once (wire.md 8.13).
    for request in sent unsent; do
        answer=$(send_request "$node" "$node.$request")
        [ "$answer" = "$sha256" ] || fail "$node does not serve the request $request: $answer"
        answer=$(send_request "$node" "$node.$request")
        [ "$answer" = auth ] || fail "$node serves the request $request twice: $answer"
    done
done

finish
