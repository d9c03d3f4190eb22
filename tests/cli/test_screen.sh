#!/bin/sh
# The summaries of runs and sweeps fit on one screen, say what they omit, and keep everything for --verbose.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

cat >noisy.lua <<'END'
return { name = "noisy", closing = "short", params = { checks = 0, text = "word " },
  cluster = { writers = 3, readers = 1 },
  run = function(c)
    c:flush{ files = 2 }
    c:settle()
    for index = 1, 20 do c:warn(("warning %s: %s"):format(("x"):rep(index), c.params.text:rep(60))) end
    for index = 1, c.params.checks do
      c:check(false, ("y"):rep(index) .. " " .. c.params.text:rep(60))
    end
    c:sleep(1)
  end }
END

for word in 'word ' 'unbroken' '漢字 ' ' ::error::x'; do
    title="a pass with warnings of '$word'"
    run run noisy.lua --set "text=$word"
    fits 0 16
    has out.txt '  warning  ' '2 acknowledged' 'reproduce: '
    grep -Eq 'shows 1[0-9] more warnings' out.txt || fail "$title: omitted warnings are not counted: $(cat out.txt)"
    ! grep -q '^ *::' out.txt || fail "$title: a wrapped line is a workflow command"

    title="a failure with checks of '$word'"
    run run noisy.lua --set "text=$word" --set checks=20
    fits 1 25
    sed -n 2p out.txt | grep -q '^  reason ' || fail "$title: the reason is not first"
    has out.txt 'reproduce: ' 'explain: ' 'shrink: ' '--verbose shows'
done

title=--verbose
run run noisy.lua --verbose
[ "$(grep -c '^  warning ' out.txt)" -eq 20 ] || fail "--verbose omits warnings"
has out.txt 'version: '
lacks out.txt '--verbose shows' '[...]'

# ---- The reason names pods, not nodes
cat >late.lua <<'END'
return { name = "late", closing = "short", cluster = { writers = 1, readers = 1 }, run = function(c)
  local readers = c:statefulset{ name = "db", role = "reader", readinessProbe = {} }
  c:clients{ rate = "60/min", queries = readers }
  c:sleep("5s")
end }
END
title="a limit on a pod"
run run late.lua --at-most visible.max=0s
fits 1 25
has out.txt ' on db-0 '
lacks out.txt reader-1

# ---- Sweeps
mkdir many
for index in $(seq 30); do
    echo "return { name = 's$index', closing = 'short', params = { n = 0 }, cluster = { readers = 1 },
      run = function(c) c:flush{} c:settle() c:check(c.params.n ~= $index, ('z'):rep($index)) end }" >"many/s$index.lua"
done

title="a table"
export GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=job.md
run sweep many/s1.lua many/s2.lua --seeds 1..2 --vary n=0,2
unset GITHUB_ACTIONS
grep -Eq '^scenario +s1 n=0 +s1 n=2 +s2 n=0 +s2 n=2$' out.txt || fail "$title: no header: $(cat out.txt)"
for file in out.txt job.md; do
    grep -Eq '^failed runs +0 of 2 +0 of 2 +0 of 2 +2 of 2$' $file || fail "$title: $file lacks a row: $(cat $file)"
done
has out.txt 'a check failed in 2 runs of s2 n=2'

title="a table with more rows than fit"
run sweep many --seeds 1 --vary n=29,30
fits 1 40
grep -Eq '^s30 n=30 +1 of 1' out.txt || fail "$title: a failure is omitted: $(cat out.txt)"
grep -Eq 'shows [0-9]+ more rows' out.txt || fail "$title: omitted rows are not counted: $(cat out.txt)"

title="a table with more columns than fit"
run sweep many/s1.lua many/s2.lua --seeds 1 --vary "n=$(seq -s, 30)"
fits 1 40
grep -Eq '^s2 n=2 +1 of 1' out.txt || fail "$title: the table is not transposed: $(cat out.txt)"

title="many reasons"
for index in $(seq 30); do sed -i "s/n = 0/n = $index/" "many/s$index.lua"; done
run sweep many --seeds 1
fits 1 40
grep -Eq 'shows 2[0-9] more reasons' out.txt || fail "$title: omitted reasons are not counted: $(cat out.txt)"
run sweep many --seeds 1 --verbose
[ "$(grep -c 'reproduce: ' out.txt)" -eq 30 ] || fail "$title: --verbose omits causes"

finish
