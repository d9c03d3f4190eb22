#!/bin/sh
# The text of a scenario's checks and waits may look like replisim's own words. It is never parsed.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# scenario FILE BODY: writes a scenario in which `never` is a condition that does not hold, and `block` prevents copies.
scenario()
{
    cat >"$1" <<END
local function never() return false end local function block(c) c:node("reader-1"):disk{ full = true } end
return { name = "text", closing = "short", cluster = { writers = 1, readers = 1 }, run = function(c)
  $2
end }
END
}

# has FILE TEXT: expects the literal text in the file.
has()
{
    grep -Fq -- "$2" "$1" || fail "$1 lacks '$2': $(head -c 1500 "$1")"
}

# reason FILE SENTENCE: runs the scenario, and expects exactly this reason. The result stays in out.txt.
reason()
{
    run run "$1" --json
    expect 1 '' "$2"
    has out.txt "\"reason\":\"$2\""
}

# ---- Reasons and fields
for text in 'one; two' 'the load timed out: twice' 'the rollout of db ends; pod x is ready' 'text.lua:12: here' \
    'calm; no leader can be elected: none' 'calm; failing properties: converges' 'pod x stays'; do
    for call in "c:wait(never, 1, '$text')" "c:eventually('$text', never, 1)"; do
        scenario text.lua "$call"
        reason text.lua "A wait timed out at 1.000 s, waiting until: $text."
        has out.txt "\"wait\":\"condition\",\"awaited\":\"$text\",\"missing\":[],\"failing\":[]"
        ! grep -Eq '"no_leader":\{"voters"|"blocking_pod"' out.txt || fail "$call: the text became a field"
    done
    run_without_plots run text.lua --verbose --out page
    has out.txt "timed out waiting until: $text"
    has page/index.html "timed out waiting until: $text"
    scenario text.lua "c:always('$text', never)"
    reason text.lua "A condition of the scenario did not hold at 0.000 s: $text."
    scenario 'a:1: b.lua' "c:check(false, '$text')"
    reason 'a:1: b.lua' "A check of the scenario failed at 0.000 s: $text."
    has out.txt "\"message\":\"$text\",\"file\":\"a:1: b.lua\",\"line\":3"
done

scenario text.lua 'c:wait(never, 1, "red \27; \\x41\nsecond", { pod = "db-0" })'
reason text.lua 'A wait timed out at 1.000 s, waiting until: red \\x1b; \\x5cx41.'
has out.txt '"detail":"red \\x1b; \\x5cx41\nsecond"'
has out.txt '"blocking_pod":"db-0"'

scenario text.lua 'c:leader():kill() c:wait(never, 1, "calm; no leader can say: why")'
reason text.lua 'The cluster has had no leader since 0.000 s (an election needs 2 of 2 voters, but has 1), and a wait timed out at 1.000 s, waiting until: calm; no leader can say: why.'
has out.txt '"no_leader":{"voters":2,"available":1,"permanent":false,'

# The name of a file is part of what c:settle is missing.
scenario text.lua 'block(c) c:flush{ path = "db/a; b.parquet" } c:sleep(1) c:settle(1)'
run run text.lua --json
has out.txt 'settle timed out: reader-1: 1 missing (db/a; b.parquet).'
has out.txt '"wait":"call","awaited":"settle","missing":["reader-1: 1 missing (db/a; b.parquet)"],"failing":["converges"]'

scenario text.lua 'c:statefulset{ name = "pod", role = "reader" }:rollout{ timeout = "1ms" }'
run run text.lua --json
has out.txt '"wait":"rollout","awaited":"pod"'
has out.txt '"blocking_pod":"pod-0"'

scenario text.lua 'c:flush{} c:sleep(1)'
run run text.lua --json --at-most lag.max=0s
has out.txt '"measure":"lag.max"'

# ---- Sweeps
# groups COUNT NAME: expects that the seeds 1 to 8 of text.lua fail in this many ways.
groups()
{
    run sweep text.lua --seeds 1..8 --json
    [ "$(tail -n 1 out.txt | grep -o '"first":[0-9]' | wc -l)" -eq "$1" ] || fail "$2: $(tail -n 1 out.txt)"
}
either='(c.rng:chance(0.5) and "left" or "right")'
scenario text.lua "c:wait(never, 1, 'the load timed out: ' .. $either)"
groups 2 'texts that differ after "timed out"'
scenario text.lua "c:wait(never, 1, 'a; failing properties: b; ' .. $either)"
groups 2 'texts that differ after "failing properties"'
for text in '"one\ntwo"' '("long "):rep(100)'; do
    scenario text.lua "if $either == 'left' then block(c) c:flush{} end
        c:wait(never, 1, $text)"
    groups 2 "different properties fail after $text"
done

export GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=
scenario text.lua 'c:wait(never, 1, "see text.lua:12: there")'
run sweep text.lua --seeds 1
has err.txt '::error file=text.lua,line=1,'
scenario text.lua 'c:check(false, "see text.lua:12: there")'
run sweep text.lua --seeds 1
has err.txt '::error file=text.lua,line=3,'

scenario text.lua 'error("256 MiB of memory")'
if is_sanitized; then run sweep text.lua --seeds 1; else run sweep text.lua --seeds 1 --memory 100GiB; fi
expect 2 '' 'an error that mentions memory'

# ---- Shrinking keeps the failure, whose text differs from that of another one only at the end.
for start in '"the load timed out: "' '("long "):rep(60)'; do
    scenario text.lua "c:node('reader-1'):kill()
        c:wait(never, 1, $start .. (c:node('reader-1'):up() and 'up' or 'down'))"
    rm -f small.lua
    run shrink text.lua --out small.lua
    run run small.lua --json
    has out.txt 'down","tolerated"'
done

finish
