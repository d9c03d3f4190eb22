#!/bin/sh
# A simulated run computes hashes from the bytes that nodes feed in, and `run --check-hashes` detects any that differ.
# usage: test_hashes.sh PROGRAM SOURCES BUILD
. "$2/tests/cli/lib.sh"
planted=$3/tests/cli/replisim_planted

cat >one.lua <<'LUA'
return { name = "one", about = "A reader fetches one file.", closing = "short",
  cluster = { writers = 1, readers = 1 },
  run = function(c)
    c:flush{ files = 1, bytes = "20KiB" }
    c:settle("1m")
    print("mismatches: " .. c:node("reader-1"):stats().checksum_mismatch)
  end }
LUA

# run_planted DEFECT ARGUMENT...: like `run`, but uses the build with planted defects.
run_planted()
{
    code=0
    defect=$1
    shift
    REPLISIM_PLANT=$defect "$planted" "$@" >"$scratch/out.txt" 2>"$scratch/err.txt" || code=$?
}

# The option does not change the run.
run run one.lua
expect 0 'mismatches: 0' "without the option"
plain=$(grep '^  fingerprint' out.txt)
run run one.lua --check-hashes
expect 0 'mismatches: 0' "--check-hashes"
grep -q '^  hashes  *2 verified against the file contents, 0 wrong$' out.txt || fail "no count: $(cat out.txt)"
[ "$(grep '^  fingerprint' out.txt)" = "$plain" ] || fail "another run with --check-hashes"

# Hashes that are wrong in the same way on every node pass all checkers.
run_planted digest run one.lua
expect 0 'mismatches: 0' "wrong hashes, not checked"
run_planted digest run one.lua --check-hashes
expect 3 '2 of 2 cached hashes are wrong.* of 20480 bytes, is [0-9a-f]{64}, but the bytes give [0-9a-f]{64}' \
    "wrong hashes"
run_planted digest run one.lua --check-hashes --json
expect 3 'cached hashes are wrong' "wrong hashes, as JSON"
grep -q '"verdict":"error"' out.txt || fail "verdict: $(cat out.txt)"

# A reader that feeds wrong bytes gets a wrong hash, though each of its chunks comes from the right file.
for defect in gap repeat; do
    run_planted "$defect" run one.lua
    grep -q 'mismatches: 1' err.txt || fail "$defect: no mismatch: $(cat out.txt err.txt)"
done

finish
