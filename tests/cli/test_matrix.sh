#!/bin/sh
# replisim matrix: rows as declared and rows that are not, one release in every scenario, in text and JSON, and what
# is no input.
set -eu
. "$2/tests/cli/lib.sh"

# story NAME BREAKS BODY: a scenario in NAME.lua.
story()
{
    cat >"$1.lua" <<LUA
return { name = "$1", about = "x", closing = "short", breaks = $2,
  cluster = { writers = 1, readers = 1 }, run = function(c) $3 end }
LUA
}

# A name that is not a property, no release, or a release that cannot break anything.
story property '{ arc = "query-compleet" }' ''
run run property.lua
expect 2 "^property\.lua: breaks\.arc: 'query-compleet' is not a property" "a misspelt property"
story release '{ ark = "query-complete" }' ''
run run release.lua
expect 2 "^release\.lua: breaks\.ark: unknown key" "a misspelt release"
story healthy '{ current = "query-complete" }' ''
run run healthy.lua
expect 2 '^healthy\.lua: breaks\.current: unknown key' "current breaks nothing"
story empty '{}' ''
run run empty.lua
expect 2 '^empty\.lua: breaks: names no release' "no release"
story backwards '{ ["arc..phase2"] = "converges" }' ''
run run backwards.lua
expect 2 '^backwards\.lua: breaks: a range is "OLDER..NEWER"' "a range that ends before it begins"
story version '{ ["26.09.2.."] = "converges" }' ''
run run version.lua
expect 2 "names of Arc.s releases rather than versions" "a range of versions"
story twice '{ ["phase3.."] = "converges", arc = "liveness" }' ''
run run twice.lua
expect 2 '^twice\.lua: breaks: two keys name the release arc\b' "ranges that overlap"
story range '{ ["phase3..arc"] = "scenario-check" }' 'c:check(c:leader().release == "current", "Arc")'
run matrix range.lua --json
expect 0 '' "a range"
[ "$(grep -o '"release":"[^"]*"' out.txt | cut -d '"' -f 4 | tr '\n' ' ')" = 'current phase3 arc ' ] ||
    fail "the rows of a range: $(cat out.txt)"
run matrix property.lua
expect 2 '^property\.lua: breaks\.arc' "a wrong scenario in the matrix"

cat >plain.lua <<'LUA'
return { name = "plain", about = "x", cluster = { writers = 1, readers = 1 }, run = function(c) end }
LUA
run matrix plain.lua
expect 2 'none of these scenarios declares a property that an Arc release violates' "nothing to do"
run matrix gone.lua
expect 2 '^gone\.lua' "an absent scenario"
run matrix plain.lua --jobs 0
expect 2 '--jobs 0: not a whole number' "no jobs"

# A scenario that fails as `current` too is not as declared, though the release fails rightly.
story both '{ arc = "scenario-check" }' 'c:check(false, "always")'
run matrix both.lua
expect 1 '' "current must pass"
grep -Eq '^both +current +nothing +WRONG +scenario-check x1$' out.txt || fail "the row: $(cat out.txt)"
grep -q '^reproduce: replisim run both.lua --seed 1 --set release=current$' out.txt || fail "no repeat line"
grep -q '^  explain: replisim explain both.lua --seed 1 --set release=current$' out.txt || fail "no line that explains"

# A release that does not break it is not as declared either.
story neither '{ arc = "scenario-check" }' ''
run matrix neither.lua --json --seed 18446744073709551615 --jobs 2
expect 1 '' "the release must fail"
grep -q '^{"seed":18446744073709551615,"as_declared":false,' out.txt || fail "JSON: $(cat out.txt)"
grep -q '"release":"current","property":null,"as_declared":true' out.txt || fail "JSON: $(cat out.txt)"
grep -q '"release":"arc","property":"scenario-check","as_declared":false' out.txt || fail "JSON: $(cat out.txt)"

# What `breaks` says comes true, row by row.
run matrix "$sources/scenarios/reference/empty_file.lua"
expect 0 '' "as declared"
rows=$("$program" list releases | sed -n '/^arc /,$p' | wc -l) # `arc`, all later releases, and `current`
[ "$(grep -c ' ok ' out.txt)" -eq "$rows" ] || fail "the rows: $(cat out.txt)"
grep -q "^$rows runs with seed 1: $rows ended as their scenarios declare, 0 did not\$" out.txt ||
    fail "the sum: $(cat out.txt)"

# One release in every scenario, whatever these declare: a row for each way to end.
# row NAME PATTERN: how the scenario fared.
row()
{
    grep -Eqx -- "$1 +$2" out.txt || fail "$1 is not told as $2: $(cat out.txt err.txt)"
}

mkdir all
cd all
story passes '{ arc = "scenario-check" }' ''
story checks '{ arc = "scenario-check" }' 'c:check(false, "always")'
story empty '{ arc = "converges" }' 'c:flush{ files = 1, bytes = 0 } c:flush{ files = 1 } c:sleep("30s") c:check(false, "too")'
story unplayable '{ arc = "scenario-check" }' 'c:transfer_leader(c:node("reader-1"))'
# What the scenario accepts of older releases is told as well; a defect that it awaits and does not see is none.
sed -e 's/"empty"/"accepted"/' -e 's/breaks = { arc = "converges" }/expect = { accept = { "arc-26.09" } }/' \
    -e 's/c:check(false, "too")//' empty.lua >accepted.lua
sed -e 's/"passes"/"awaits"/' -e 's/breaks = .*/expect = { violates = "intact-bytes" },/' passes.lua >awaits.lua
cd ..
run matrix all --release arc-26.09
expect 0 '' "an older release"
row passes 'pass +nothing'
row awaits 'pass +nothing'
row checks 'fail +scenario-check x1'
row empty 'fail +kept x1, readable x1, converges x[0-9]+, .*scenario-check x1'
row accepted 'fail +kept x1, readable x1, converges x[0-9]+.*'
row unplayable 'error +all/unplayable\.lua:2: c:transfer_leader: the node does not vote'
sum='6 scenarios as arc-26.09 with seed 1: 2 passed, 3 violated a property, 1 cannot run with this release'
grep -qx "$sum" out.txt || fail "the sum: $(cat out.txt)"
sed '1,/^scenarios that violate each property$/d' out.txt >tallies.txt
[ "$(grep -Ec '^ +2  (converges \(wrong results\)|scenario-check)$' tallies.txt)" -eq 2 ] || fail "tallies: $(cat tallies.txt)"
sed 's/(data lost)/1/; s/(wrong results)/2/; s/scenario-check$/& 2/; s/(unavailable)/3/; s/(security)/4/; s/(protocol hygiene)/5/' tallies.txt |
    sort -cs -k3,3n -k1,1nr || fail "not by rank, then by frequency: $(cat tallies.txt)"

run matrix all --release arc-26.09 --json --jobs 2
expect 0 '' "an older release as JSON"
grep -q '^{"seed":1,"release":"arc-26.09","ends":{"pass":2,"fail":3,"error":1},"properties":\[{"property":' out.txt ||
    fail "JSON: $(cat out.txt)"
grep -q '"scenario":"checks","file":"all/checks.lua","end":"fail","seen":{"scenario-check":1},"lost":0,"error":null}' out.txt ||
    fail "JSON: $(cat out.txt)"

# Unlike 26.09.4, 26.09.2 does not register the last flush.
cat >version.lua <<'END'
return {
  name = "version", closing = "short", expect = { at_most = { unregistered = 0 } },
  cluster = { writers = 1, readers = 2, config = { ["ingest.max_buffer_age_ms"] = 60000 } },
  run = function(c)
    local clients = c:clients{ rate = "1/h" }
    clients:write()
    clients:stop()
    c:node("writer-1"):restart()
    c:sleep(30)
  end,
}
END
run matrix version.lua --release 26.09.4
! grep -q scenario-check out.txt || fail "26.09.4 left a file unregistered: $(cat out.txt)"
run matrix version.lua --release 26.09.2
row version 'fail +.*scenario-check x1.*'
grep -q '^1 scenario as 26.09.2 with' out.txt || fail "the version is not named: $(cat out.txt)"

# A run that crashes or never ends is its own row's result, and the program's failure.
story stuck '{ arc = "scenario-check" }' '(("a"):rep(5000)):find((".-"):rep(20) .. "b")'
story crash '{ arc = "scenario-check" }' 'c:node("reader-1"):pause("1ms")'
program=$3/tests/cli/replisim_planted
export REPLISIM_PLANT=crash
run matrix crash.lua stuck.lua --release arc-26.09 --timeout 5
expect 3 '' "a crash and a time-out"
row crash 'crash +crashed: Aborted'
row stuck 'timeout +timed out after 5 s of real time'
grep -q '^reproduce: replisim run stuck.lua --seed 1 --set release=arc-26.09$' out.txt || fail "no repeat line: $(cat out.txt)"

run matrix all --release arc-26.9
expect 2 '--release arc-26\.9: unknown release; did you mean arc-26\.09' "a misspelt release"

finish
