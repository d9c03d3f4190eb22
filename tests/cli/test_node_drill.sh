#!/bin/sh
# A drill on a real node: its disk refuses all writes for a while, and afterwards nothing is missing.
# usage: test_node_drill.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

has_all()
{
    [ "$(hashes reader | wc -l)" -eq 3 ]
}

cat >drill.lua <<'END'
return {
  name = "refused-writes",
  run = function(c)
    c:node("another"):disk{ full = true }
    c:node("reader"):disk{ write_error = 1 }
    c:sleep("3s")
  end,
}
END
start writer --role writer
writer=$control writer_pid=$pid seed=$peers
start reader --role reader --seeds "$seed" --trace reader.jsonl --faults drill.lua --faults-seed 7 \
    --config replication_retry_max_attempts=20
reader=$control reader_pid=$pid
grep -q 'a drill begins: 1 changes for this node in 3 s, --faults-seed 7' reader.log || fail "the seed is not told: $(cat reader.log)"
for name in a b c; do echo "$name" >"$name.parquet"; done
run flush --node "$writer" --database db --measurement cpu a.parquet b.parquet c.parquet
expect 0 '' flush
until_true 10 grep -q '"name":"fetch-end".*"error"' reader.jsonl || fail "no write was refused: $(cat reader.jsonl)"
grep -q '"mark":"disk".*"settings":\[{"key":"write_error","value":"1"}]' reader.jsonl ||
    fail "the trace lacks the settings of the fault: $(grep mark reader.jsonl)"
[ "$(hashes reader | wc -l)" -eq 0 ] || fail "a file was written although the disk refuses it"
until_true 10 grep -q 'fault ends: disk write_error' reader.log || fail "the fault does not end: $(cat reader.log)"
until_true 60 has_all || fail "files are missing after the drill: $(cat reader.log)"
until_true 20 "$program" status --node "$reader" || fail "not ready after the drill"
[ "$(grep -c 'fault begins: disk write_error = 1 (drill.lua:5)' reader.log)" -eq 1 ] || fail "no single line for the fault"
! grep -q 'disk full' reader.log || fail "the fault of another node was done to this one"

# A drill with a misspelt node name applies to no node, and logs a warning.
! grep -q 'the drill does not apply to this node' reader.log || fail "the drill is for this node: $(cat reader.log)"
sed '/another/d; s/"reader"/"raeder"/' drill.lua >misspelt.lua
start lonely --role writer --faults misspelt.lua
grep -q 'the drill does not apply to this node: it is for raeder, and this node is lonely' lonely.log ||
    fail "no word of the misspelt name: $(cat lonely.log)"

# ---- An invalid drill is reported before the node starts ----
sed 's/write_error = 1/lose_unsynced = true/' drill.lua >bad.lua
run node --data bad --listen 127.0.0.1:0 --faults bad.lua
expect 2 '^bad.lua:5: n:disk: lose_unsynced: works only on a simulated disk' "a fault of no real disk"
run node --data bad --listen 127.0.0.1:0 --faults missing.lua
expect 2 "missing.lua: cannot read" "a drill that is missing"
[ ! -e bad ] || fail "a node with a wrong drill has begun"

# The same file also runs as a scenario, which needs a write for its faults to have an effect.
sed 's/"another"/"reader-2"/; s/"reader"/"reader-1"/; s/c:sleep/c:flush{} &/' drill.lua >scenario.lua
run run scenario.lua
expect 0 '' "the drill as a scenario"
kill -TERM "$writer_pid" "$reader_pid" "$pid"
finish
