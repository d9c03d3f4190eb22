#!/bin/sh
# `run`, `explain` and `shrink` name the right failure, and do not hide one.
# usage: test_cause.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# scenario NAME BODY [FIELDS]: writes case.lua, with a writer `w` and the readers `a` and `b`.
scenario()
{
    name=$1
    printf 'return { name = "case", closing = "short", cluster = { writers = 1, readers = 2 }, %s run = function(c)
      local w, a, b = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")\n%s\nend }\n' "${3:-}" "$2" >case.lua
}
has() { cat out.txt err.txt | grep -Eq -- "$1" || fail "$name: no $1: $(cat out.txt err.txt)"; }
lacks() { ! cat out.txt err.txt | grep -Eq -- "$1" || fail "$name: $1: $(cat out.txt err.txt)"; }

scenario "one line checks two nodes" 'b:kill() local p = c:flush() c:sleep("5s")
    a:remove(p[1])
    for _, n in ipairs{ a, b } do c:check(n:has(p[1]), n.id .. " has it") end'
run explain case.lua -j 1
has '^  a:remove'
lacks 'fails at .*reader-2 has it'
run shrink case.lua -j 1 --tries 30
has '^-- reader-1 has it'
has 'a:remove'
run explain case.lua -j 1 --tries 1
has 'stopped early.*--tries'
run matrix case.lua --without converges
has 'unknown option --without; see'

name="the output is the input"
ln case.lua small.lua
run shrink small.lua --tries 1 --out case.lua
expect 2 'would overwrite the scenario' "$name"
run run small.lua
has 'shrink small.lua .*--out smaller.lua$'

name="the other program prints no result"
run shrink case.lua --tries 1 --passes-with true
expect 2 'prints no result with the verdict' "$name"

scenario "a disk prevents a flush" 'w:disk{ write_error = 1 }
    for files = 1, 3 do c:flush{ files = files } end
    w:disk{}'
run sweep case.lua --seeds 1..2 -j 1 -q
[ "$(cat out.txt err.txt | grep -c 'case.lua:4: a flush stored fewer files')" -eq 1 ] || fail "$name: $(cat out.txt)"

scenario "a loss precedes another violation" 'c:flush() c:settle() b:restart()
    c.net:partition(w, c:readers(), { for_ = "20s" }) c:flush() c:sleep("2s")
    w:kill()
    w:replace{ identity = "stable", volume = "lost" } c:sleep("70s")' 'expect = { lost = 0 },'
run explain case.lua -j 1 --set release=arc-26.09
has '^scenario-check at expect/lost'
has '^also violated: query-complete'
run explain case.lua -j 1 --set release=arc-26.09 --property scenario-check
has 'fails in another way: scenario-check at expect/lost-.* is lost'

scenario "states" 'c:sleep("2s") w:kill() w:replace{ identity = "stable", volume = "lost" } c:sleep("20s")'
run run case.lua -q --set release=arc-26.09 --at 1s --at 20s --trace t.json --trace-time 1h..
has '^  primary writer: writer-1, as the only writer$'
has '^  leader: none$'
has 'warning: --trace-time 1h.. selects no protocol event'
run run case.lua -q --set release=arc-26.09 --trace t.jsonl --trace-time 1s..3s
lacks 'selects no'

scenario "an error follows a failed check" 'c:check(false, "first") error("second")'
run run case.lua
expect 2 'before this error, scenario-check was violated at 0.000 s: case.lua:3: first' "$name"
finish
