#!/bin/sh
# Tests that `conform` and `fuzz --peer` hide the secret, detect wrong options, and do not pass an unfixed server.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/cli/faulty_server.sh
. "$here/faulty_server.sh"

# ---- A refusal with the secret or a correct MAC breaks wire.md 7.5, and is not printed ----
for mistake in tells-secret tells-mac; do
    serve "$mistake"
    run conform "$address" --node-id faulty --quick --json --junit junit.xml
    expect 1 '' "$mistake"
    shows '"id": "mac-fetch/disclosure"' '"broken_section": "7.5"'
    ! grep -E 'made-up-|[0-9a-f]{32}' out.txt err.txt junit.xml || fail "$mistake: it is printed"
done

# ---- A replay needs what its finding depends on ----
serve no-seek
fuzz --cases 5
mv found/* offset.json
fuzz --sha256 "$(printf '%064d' 0)"
mv found/* hash.json
fuzz --size 5
mv found/* size.json
serve checks-paths
fuzz --replay offset.json
expect 0 '' "a fixed server"
fuzz --replay hash.json
expect 2 'found with --sha256' "a replay without --sha256"
fuzz --replay size.json
expect 2 'found with --size' "a replay without --size"

# ---- The code that wire.md requires is not a difference ----
replay '"fetch", "set path ."' --strict
expect 0 '' "invalid_path for a dot"

seq 100 >store/db/a
serve no-seek
fuzz --replay offset.json
expect 2 'has 292 bytes, but this finding needs a file of 1078895' "a smaller file"
grep -v file_size_bytes offset.json >older.json
fuzz --replay older.json
expect 0 '' "an older finding"
shows 'does not record its file'

# ---- A baseline with one way to forge does not accept another ----
serve accepts-nul
fuzz --cases 60 --keep-going --json
cp out.txt nul.json
fuzz --cases 60 --seed 2 --baseline nul.json
expect 0 '' "a known forgery"
serve accepts-nul,mac-prefix
fuzz --cases 60 --baseline nul.json
expect 1 '' "a new forgery"
shows 'id +server/forgery/empty '

# ---- Wrong options ----
run conform "$address" --node-id other --quick
expect 2 '--node-id other: ' "conform with a wrong id"
run fuzz --peer "$address" --node-id other --cases 1
expect 2 '--node-id other: ' "fuzz with a wrong id"
kill $!
wait $! || true
run conform "$address" --file db/b -- python3 -B "$here/faulty_server.py" none "${address#*:}"
expect 2 'db/b: .* from its file manifest' "a wrong file"
run conform "$address" -- ./absent
expect 2 ' ./absent did not start' "a missing program"
finish
