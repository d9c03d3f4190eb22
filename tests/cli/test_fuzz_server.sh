#!/bin/sh
# Tests `replisim fuzz --peer` against the server side of real nodes.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$here/../uv/nodes.sh"

# shows PATTERN NAME
shows()
{
    grep -Eq -- "$1" out.txt || fail "$2: no $1 in $(cat out.txt)"
}

# steps STEP,...: writes case.json.
steps()
{
    echo "{\"replisim_fuzz\": 1, \"side\": \"server\", \"steps\": [$1]}" >case.json
}

# cluster_state: prints the node's log position, which every change of members or files advances.
cluster_state()
{
    "$program" status --node "$control" --json | tr -d ' \n' | grep -o '"log":{[^}]*}'
}

seq 2000 >numbers.parquet
for release in phase2 arc-26.09 current; do
    start "$release" --role writer --release "$release"
    until_true "$hang_s" grep -q '"text":"ready' "$release.log" || fail "$release is not ready"
    give "$control" numbers.parquet
    before=$(cluster_state)
    run fuzz --peer "$peers" --release "$release" --file "$file" --cases 500 --strict
    expect 0 '' "$release"
    shows '^PASS  no finding in [0-9]{3,} requests' "$release"
    [ "$(cluster_state)" = "$before" ] || fail "$release: the cluster has changed"
    [ "$release" != phase2 ] || old_peers=$peers old_file=$file
done

# The node is of `current`, so it differs from the model of another release. The last line replays the finding.
run fuzz --peer "$peers" --release arc --file "$file" --cases 500 --strict
expect 1 '' "another release"
shows '^FAIL  1 finding' "another release"
[ "$(grep -c '^    "' fuzz-server-1-*.json)" -le 5 ] || fail "not reduced: $(cat fuzz-server-1-*.json)"
! grep -q "$ARC_CLUSTER_SHARED_SECRET" out.txt fuzz-server-1-*.json || fail "the secret is shown"
# shellcheck disable=SC2046 # a list of words
run $(sed -n '$s/^replay: replisim //p' out.txt)
expect 1 '' "replay"
run fuzz --peer "$peers" --file "$file" --replay fuzz-server-1-*.json --json
expect 0 '' "replay with the right release"
shows '"verdict": "pass"' "replay with the right release"

# Without the files that a finding used, its replay could pass although the defect remains.
run fuzz --peer "$peers" --release arc --replay fuzz-server-1-*.json
expect 2 'was found with --file' "replay without --file"
run fuzz --peer "$peers" --unregistered "$file" --cases 2000 --out served
expect 1 '' "a file that must be refused"
run fuzz --peer "$peers" --replay served/*.json
expect 2 'was found with --unregistered' "replay without --unregistered"
run fuzz --peer "$peers" --file "$file" --unregistered "$file"
expect 2 'name the same file' "a file that is both served and refused"

steps '"fetch", "flip hmac 3", "set path x"'
run fuzz --peer "$peers" --replay case.json
expect 2 'step 3: the step is out of order' "a step out of order"
# No step may turn a fetch, which is signed with the secret, into another request.
steps '"fetch", "set type LeaveNotify"'
run fuzz --peer "$peers" --replay case.json
expect 2 'step 2: unknown key' "a step that changes the type"
run fuzz --steps
shows '^  flip KEY INDEX +changes one character' "the steps of the server side"
shows '^  corrupt_byte N ' "the steps of --listen"
steps '"fetch",'
run fuzz --peer "$peers" --replay case.json
expect 2 'case.json:1: ' "a broken file"
run fuzz --peer "$peers" --out numbers.parquet
expect 2 'numbers.parquet: exists' "a file in place of a folder"
run fuzz frame --seed 2
expect 2 '--seed needs --peer' "an option of --peer"
run fuzz frame --peer "$peers"
expect 2 'takes no target' "a target with --peer"

# A case may hold a message that the node's release lacks.
# shellcheck disable=SC2016 # a variable of steps
steps '"forge ForwardApply", "resize nonce 70 $PEER"'
run fuzz --peer "$old_peers" --release phase2 --file "$old_file" --replay case.json
expect 0 '' "a forwarded command for phase2"

# A node of `phase2` does not notice that its copy is damaged, and serves it.
printf X | dd of="phase2/files/$old_file" bs=1 seek=100 conv=notrunc 2>/dev/null
run fuzz --peer "$old_peers" --release phase2 --file "$old_file" --cases 1
expect 1 '' "a damaged copy"
shows '^wrong results: The node serves a wrong body' "a damaged copy"
finish
