#!/bin/sh
# Values on the command line are read as people write them. usage: test_values.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

cat >values.lua <<'LUA'
return { name = "values", about = "Parameters reach calls as values.",
  params = { bytes = "64KiB", pause = "1s", size = 1024, wait = 2, p = 0.5 },
  cluster = { writers = 1, readers = 1 }, closing = "short",
  run = function(c)
    local p = c.params
    c:flush{ bytes = p.bytes }
    c:settle("1m")
    local before = c:now()
    c:sleep(p.pause)
    print(c:manifest()[1].size_bytes .. " bytes, " .. math.floor(c:now() - before + 0.5) .. " s")
    print("size " .. p.size .. ", wait " .. p.wait .. ", p " .. p.p)
  end }
LUA

run run values.lua
expect 0 '65536 bytes, 1 s' "the defaults"
run run values.lua --set bytes=65537 --set pause=2
expect 0 '65537 bytes, 2 s' "plain numbers where the default has a unit"
run run values.lua --set 'bytes=1 Mi' --set 'pause=1m 30s'
expect 0 '1048576 bytes, 90 s' "other units"
run run values.lua --set size=64KiB --set wait=2s --set p=25%
expect 0 'size 65536, wait 2, p 0.25' "units where the default is a number"
run run values.lua --set size=100M --set wait=500ms --set p=1e-3
expect 0 'size 100000000, wait 0.5, p 0.001' "decimal sizes and parts of a second"

run run values.lua --set size=64m
expect 2 "size=64m.*'m' alone may be" "a lone m"
run run values.lua --set bytes=64Qi
expect 2 "values.lua:6: flush: bytes: '64Qi' is not a size such as" "no unit of size"
run run values.lua --set pause=1M
expect 2 "values.lua:9: c:sleep: '1M' is not a duration such as" "no unit of time"

for timeout in 60 60.5 1m30s '1h 30m' 5min; do
    run run values.lua --timeout "$timeout"
    expect 0 '' "--timeout $timeout"
done
for timeout in 1M 64Ki -5s 0s 25%; do
    run run values.lua "--timeout=$timeout"
    expect 2 "--timeout $timeout: not a duration such as" "--timeout $timeout"
done
# By default, a pod that loses its disk gets a new name. The hint about it is printed once, and never in a result.
cat >replace.lua <<'LUA'
return { name = "replace", about = "Disks are lost.", cluster = { readers = 3 }, closing = "short",
  run = function(c)
    c:node("reader-1"):replace{ volume = "lost", identity = "stable" }
    c:settle("5m")
    c:node("reader-2"):replace{ volume = "lost" }
    c:settle("5m")
    c:node("reader-3"):replace{ volume = "lost" }
    c:settle("5m")
  end }
LUA
run run replace.lua --json
expect 0 '^hint: replace.lua:5: n:replace gives the pod a new name' "a new name by default"
[ "$(grep -c hint err.txt)" -eq 1 ] || fail "hints: $(cat err.txt)"
! grep -q hint out.txt || fail "a hint in a result"
sed 's/volume = "lost" }/volume = "lost", identity = "new" }/' replace.lua >meant.lua
run run meant.lua
expect 0 '' "a new name that is meant"
! grep -q hint err.txt || fail "a hint about what was said: $(cat err.txt)"

run run values.lua --without converge
expect 2 'did you mean converges' "a property misspelt"

run sweep values.lua --seeds 1..2 --budget 5m --timeout 1m
expect 0 '' "a sweep with durations"
run sweep values.lua --seeds 1 --memory 512m
expect 2 '--memory 512m: not a size such as .*a plain number means MiB' "a size that may be two"
if ! is_sanitized; then
    run sweep values.lua --seeds 1 --memory 2Gi
    expect 0 '' "a sweep with a size"
fi

# Arguments that lack their option get a hint, and `help COMMAND` works too.
run run values.lua release=arc
expect 2 'did you mean --set release=arc' "a parameter without its option"
run run values.lua --set release arc
expect 2 'as in --set release=arc' "a parameter in two words"
run help run
expect 0 '' "help run"
grep -q '^usage: replisim run' out.txt || fail "help run tells something else"
finish
