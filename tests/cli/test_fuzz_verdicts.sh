#!/bin/sh
# Tests the rules, ranks, differences and baselines of `replisim fuzz --peer`, against a server that answers only fetches.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/cli/faulty_server.sh
. "$here/faulty_server.sh"

# ---- A correct server passes. What wire.md leaves open fails only with --strict ----
serve none
fuzz --cases 400
expect 0 '' "a correct server"
shows '^  skipped   Heartbeat, JoinRequest, ForwardApply'
[ "$(grep -c '^  wire.md 7.2 ' out.txt)" -eq 1 ] || fail "a difference is not listed once: $(cat out.txt)"
[ ! -d found ] || [ -z "$(ls found)" ] || fail "a passing run leaves files"
fuzz --cases 1 --strict --json
expect 1 '' "skipped messages with --strict"
cp out.txt skipped.json
fuzz --cases 1 --strict --baseline skipped.json
expect 0 '' "skipped messages of the baseline"
# This server ignores a key in another case, which the model reads as the offset.
replay '"fetch", "set byte_offset 5", "sign without the second MAC", "rename byte_offset BYTE_OFFSET"'
expect 0 '' "another reading of an unusual message"
replay '"fetch", "set path /a"' --strict
expect 1 '' "a difference with --strict"
shows 'id +server/difference/7.2/answered'

# ---- The first cases find each mistake ----
while read -r mistake id rank; do
    serve "$mistake"
    fuzz --cases 400
    expect 1 '' "$mistake"
    shows "^FAIL  1 finding .*; worst rank: $rank\$" "^  id +server/$id "
done <<END
ignores-second-mac second-mac/altered security
tells-mac disclosure/mac security
future stale/future security
no-return stale/past security
normalises unregistered/invalid security
manifest-first disclosure/existence security
nonce-race replay/concurrent security
nonce-before-mac valid-refused/nonce unavailable
narrow-window valid-refused/time unavailable
single-read valid-refused/pieces unavailable
whole-size wrong-ack wrong results
offset-at-end offset-at-end protocol hygiene
partial-write wrong-body wrong results
wrong-code refusal-code/manifest protocol hygiene
END

# ---- Concurrent connections are saved and replayed ----
serve shared-position
fuzz --cases 400
shows '^wrong results: ' '^ +concurrently$'
fuzz --replay "$(sed -n 's/^replay: .* --replay //p' out.txt)"
expect 1 '' "the replay of a race"

# ---- A forgery is reduced towards what it obtains, and the worst rank comes first ----
serve mac-prefix,no-manifest,offset-at-end
fuzz --cases 150 --keep-going --json
cp out.txt all.json
[ "$(sed -n 's/^ *"id": "\(.*\)",/\1/p' all.json | cut -d/ -f1,2 | uniq | head -n 3 | tr '\n' ' ')" = \
    "server/forgery server/unregistered server/offset-at-end " ] || fail "order: $(cat all.json)"
fuzz --cases 150
# shellcheck disable=SC2016 # a variable of steps
shows 'id +server/forgery/empty ' 'not in the manifest' '^ +set path \$UNREGISTERED'

# ---- A baseline accepts its findings only ----
serve mac-prefix,no-manifest
fuzz --cases 150 --seed 2 --baseline all.json
expect 0 '' "known findings"
shows '^PASS  no new finding' 'known +server/forgery' 'resolved +server/offset-at-end'
serve mac-prefix,future
fuzz --cases 150 --baseline all.json
expect 1 '' "a new finding"
shows 'id +server/stale/future '
echo '{"side": "server", "findings": [{"kind": "bytes"}]}' >old.json
fuzz --baseline old.json
expect 2 'old.json: expected the output' "a baseline without ids"
echo '{"side": "puller", "findings": []}' >other.json
fuzz --baseline other.json
expect 2 'with --listen' "a baseline of the other side"

# ---- A crash is reduced if the server can be restarted. A known one must not end the run as a pass ----
serve crash
fuzz --cases 400 --json
cp out.txt crash.json
serve crash
fuzz --cases 400 --baseline crash.json
expect 3 'cannot be tested further' "a known crash"
fuzz --cases 400 -- python3 -B "$here/faulty_server.py" crash "${address#*:}"
expect 1 '' "a crash"
shows 'id +server/crash/offset ' 'process +exited with code 7' 'negative offset'
finish
