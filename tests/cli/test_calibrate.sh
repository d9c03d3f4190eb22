#!/bin/sh
# `replisim calibrate` measures the host, leaves no temporary files, and writes a file that --set applies to any
# scenario.
# usage: test_calibrate.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

expect_empty()
{
    [ -z "$(ls -A "$1")" ] || fail "$2 leaves $(ls -A "$1")"
}

# ---- The output file, and the hint on how to use it ----
mkdir disk
run calibrate --data disk --out machine.toml
expect 0 '' calibrate
expect_empty disk "calibrate"
grep -q '^next: replisim run .* --set machine.toml$' out.txt || fail "what comes next is not told: $(cat out.txt)"
for key in hash read write latency sync bandwidth; do
    grep -Eq "^$key = \"[0-9.]+[a-zA-Z]+(/s|\.\.[0-9.]+[mun]?s)\"" machine.toml || fail "no $key: $(cat machine.toml)"
done

# ---- The file applies whether or not the scenario sets these keys ----
cat >one.lua <<'LUA'
return { name = "one", about = "A file is copied.", network = { latency = "1ms", loss = 0 }, params = { files = 1 },
  cluster = { readers = 1 }, closing = "short", run = function(c) c:flush{ files = c.params.files } c:settle() end }
LUA
run run one.lua --set machine.toml
expect 0 '' "run --set FILE"
repeat=$(sed -n 's/^  reproduce: *replisim //p' out.txt)
run run one.lua --json
cp out.txt without.txt
run run one.lua --json --set machine.toml
cp out.txt with.txt
grep -q '"storage.write":"' with.txt || fail "the result does not tell of the figures: $(head -c 600 with.txt)"
if [ -n "$repeat" ]; then
    # shellcheck disable=SC2086
    run $repeat --json
    [ "$(grep -o '"fingerprint":"[^"]*"' out.txt)" = "$(grep -o '"fingerprint":"[^"]*"' with.txt)" ] || fail "$repeat: is another run"
fi

# ---- Folders that cannot be measured ----
run calibrate --data nosuch
expect 2 '^replisim calibrate: --data nosuch: .*No such file' "no folder"
run calibrate --data one.lua
expect 2 '^replisim calibrate: --data one.lua: .*Not a directory' "a file"
run calibrate disk
expect 2 'did you mean --data disk' "a word"
run calibrate --data disk --out /dev/null/machine.toml
expect 2 '/dev/null/machine.toml' "a file in place of the folder"
code=0
(ulimit -f 4096 && exec "$program" calibrate --data disk --out full.toml) >out.txt 2>err.txt || code=$?
expect 2 '^replisim calibrate: .*disk.*: ' "a disk that takes no more"
expect_empty disk "a full disk"
[ ! -e full.toml ] || fail "figures of a full disk are written"

# ---- Interrupted ----
"$program" calibrate --data disk --out late.toml >out.txt 2>err.txt &
pid=$!
tries=100
until [ -n "$(ls -A disk)" ] || [ "$tries" -eq 0 ]; do sleep 0.1 && tries=$((tries - 1)); done
kill -TERM "$pid" 2>/dev/null || :
code=0
wait "$pid" || code=$?
expect 130 '' "interrupted"
expect_empty disk "an interrupted calibrate"
for file in late.toml*; do [ ! -e "$file" ] || fail "an interrupted calibrate leaves $file"; done

finish
