#!/bin/sh
# A concurrent task that is cut off by the end of the scenario causes one hint, which never appears in a result.
# usage: test_beside.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# story BODY...: writes a scenario whose `run` function has these lines, starting at line 4.
story()
{
    printf '%s\n' 'return { name = "beside", about = "Work beside the story.", closing = "short",' \
        '  cluster = { writers = 1, readers = 2 }, expect = { may_have_no_effect = { "a:capture" } },' \
        '  run = function(c)' "$@" '  end }' >beside.lua
    run run beside.lua --json
    [ "$(grep -c '^hint' err.txt)" -le 1 ] || fail "several hints: $(cat err.txt)"
    ! grep -q hint out.txt || fail "a hint in a result"
}

# cut PATTERN BODY...: checks that the scenario passes with a hint that matches PATTERN.
cut()
{
    pattern=$1
    shift
    story "$@"
    expect 0 "^hint: beside.lua:$pattern" "$1"
}

# whole BODY...: checks that the scenario passes without a hint.
whole()
{
    story "$@"
    expect 0 '' "$1"
    ! grep -q '^hint' err.txt || fail "$1: $(cat err.txt)"
}

# shellcheck disable=SC2016 # the backquotes are part of the message
cut '4: a concurrent c:flush was interrupted at 3 of 50 files when `run` returned; wait for it with c:wait' \
    'c:go(function() c:flush{ files = 50, every = "1s" } end)' 'c:sleep("2500ms")'
cut '5: a concurrent n:flush .* at 1 of 9 files' 'c:at("1s", function()' \
    'c:node("writer-1"):flush{ files = 9, every = "1m" } end)' 'c:sleep("5s")'
# shellcheck disable=SC2016 # the backquotes are part of the message
cut '4: a concurrent c:flush was interrupted when' \
    'c:go(function() c:flush{ files = 9 } end)' 'c:node("writer-1"):kill{}' 'c:sleep("1s")'
cut '4: a concurrent c:rotate' 'c:go(function() c:rotate{} end)' 'c:sleep("5s")'
cut '5: a concurrent c:sleep' 'c:go(function()' 'for _ = 1, 9 do c:flush{} c:sleep("1s") end end)' 'c:sleep("3s")'
cut '4: this function was never called' 'for _, time in ipairs{ 0, "5m" } do c:at(time, function()' \
    'c:flush{} end) end' 'c:sleep("1s")'
cut '4: a concurrent c:flush .* at 2 of 9' 'c:go(function() c:flush{ files = 9, every = "4s" } end)' \
    'c:go(function() c:flush{ files = 8, every = "4s" } end)' 'c:sleep("5s")'

whole 'local done' 'c:go(function() c:flush{ files = 5, every = "1s" } done = true end)' \
    'c:wait(function() return done end, "1m", "the load ends")'
whole 'c:every("1s", function() c:flush{ files = 5, every = "1s" } end)' 'c:sleep("2500ms")'
whole 'local a = c:attacker{ on_path = { "writer-1", "reader-1" } }' \
    'c:go(function() a:capture{ type = "FetchFile" } end)' 'c:sleep("1s")'

finish
