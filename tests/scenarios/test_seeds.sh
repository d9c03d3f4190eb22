#!/bin/sh
# seeds.sh notices a run that does not pass, and says how to repeat it. usage: test_seeds.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"
REPLISIM_PROGRAM=$program
export REPLISIM_PROGRAM

cat >good.lua <<'LUA'
return { name = "good", about = "Nothing happens.", closing = "short",
  cluster = { writers = 1, readers = 1 }, run = function(c) end }
LUA
cat >odd.lua <<'LUA'
return { name = "odd", about = "Fails with seed 2 alone.", closing = "short",
  cluster = { writers = 1, readers = 1 },
  run = function(c) c:check(c.seed ~= 2, "an even seed") end }
LUA
cat >broken.lua <<'LUA'
return { name = "broken", about = "Stops with an error.", closing = "short",
  cluster = { writers = 1, readers = 1 }, run = function(c) error("no story") end }
LUA
cat >idle.lua <<'LUA'
return { name = "idle", about = "The fault comes with seed 3 alone.", closing = "short",
  cluster = { writers = 1, readers = 1 },
  run = function(c) c:at(c.seed == 3 and 1 or 9, function() c:node("reader-1"):pause(1) end) c:sleep(2) end }
LUA

# seeds CODE PATTERN NAME ARGUMENT...: the output matches, whatever the stream.
seeds()
{
    wanted=$1 pattern=$2 name=$3
    shift 3
    code=0
    sh "$sources/tests/scenarios/seeds.sh" "$@" >out.txt 2>&1 || code=$?
    [ "$code" -eq "$wanted" ] || fail "$name: exit code $code, not $wanted: $(cat out.txt)"
    grep -Eq -- "$pattern" out.txt || fail "$name: nothing of $pattern in: $(cat out.txt)"
}

seeds 0 '^3 runs passed, 0 failed$' "all pass" 1 3 good.lua
seeds 0 '^fingerprint: good.lua 1 [0-9a-f]{32}$' "the fingerprint" --fingerprints 1 1 good.lua
seeds 1 '^5 runs passed, 1 failed$' "one fails" 1 3 good.lua odd.lua
seeds 1 'reproduce: replisim run odd.lua --seed 2' "the repeat line" 2 2 odd.lua
seeds 1 '^FAILED: broken.lua with seed 7: exit code 2$' "an error" 7 7 broken.lua
seeds 1 'reproduce: replisim run gone.lua --seed 1' "an absent scenario" 1 1 gone.lua
seeds 1 '^FAILED: idle.lua: a fault had no effect' "a fault without an effect" 1 2 idle.lua
seeds 0 '^3 runs passed, 0 failed$' "an effect with one seed" 1 3 idle.lua
seeds 2 '^seeds.sh: usage' "no numbers" one 2 good.lua
seeds 2 '^seeds.sh: usage' "the wrong way round" 2 1 good.lua

# Of fifty seeds one is run with --check-hashes: this program fails just then.
cat >picky <<'SH'
#!/bin/sh
case $* in *--check-hashes*) exit 1 ;; esac
SH
chmod +x picky
REPLISIM_PROGRAM=./picky
seeds 1 '^49 runs passed, 1 failed$' "one in fifty" 1 50 good.lua

# This program passes, and prints the summary in the file `said`.
printf '#!/bin/sh\ncat said\n' >picky
for harm in 'lost         2 files (2 B)' 'incomplete   queries had missing rows for 3 s' 'stale        1 of 2 nodes' \
    'no writer    writes were refused for 2 min 00 s'; do
    printf '%s\n' 'PASS  good' '  guarantees   held: kept, readable, nothing-else, available' "  $harm" >said
    seeds 1 'held, beside' "$harm" 1 1 good.lua
done
printf '%s\n' 'PASS  good' '  writes       2 acknowledged, 0 lost, 2 never visible' '  outages      no reader 1 s' \
    '  guarantees   loss excused: kept' '  lost         2 files (2 B)' '  no reader    no reader answered for 2 s' >said
for complaint in 'lost files differ' 'PASS  good omits' 'lacks "no reader 2 s"'; do
    seeds 1 "$complaint" "an outcome that omits harm" 1 1 good.lua
done

finish
