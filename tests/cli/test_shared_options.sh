#!/bin/sh
# The options that commands share have one name, have an effect, and create their folders.
# usage: test_shared_options.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# has PATTERN FILE: a line of the file matches.
has()
{
    grep -Eq -- "$1" "$2" || fail "no $1 in $2: $(head -n 12 "$2")"
}

cat >small.lua <<'END'
return { name = "small", closing = "short", params = { right = true }, run = function(c)
  c:node("writer-1"):flush{ bytes = 100 }
  c:sleep "1s"
  c:check(c.params.right, "wrong <on> purpose")
end }
END
echo 'return { name = "endless", run = function(c) while true do c:sleep "1s" end end }' >endless.lua
echo 'return {' >broken.lua

# ---- Which command has which option ----
while read -r option expected; do
    actual=
    for command in $("$program" --complete "" | cut -f 1 | grep -v '^-' | LC_ALL=C sort); do
        if "$program" --complete "$command" - | grep -q -- "^$option	"; then
            actual="$actual $command"
        fi
    done
    [ "$actual" = " $expected" ] || fail "$option is an option of:$actual"
done <<'END'
--release check conform describe diff explain fuzz import-k8s matrix node run shrink sweep
--junit check conform run sweep
--out calibrate check explain fuzz import-k8s report run shrink sweep
-o calibrate check explain fuzz import-k8s report run shrink sweep
--without run sweep
--verbose check import-k8s run sweep
--budget diff explain fuzz run shrink sweep
--timeout check diff explain matrix run shrink sweep
--time fuzz
END
! grep -E '\{"--(release|junit|out|without|verbose|budget|timeout)", ' "$sources"/sim/cli/commands/cmd_*.c |
    grep -v 'cli_peer' || fail "a command does not use the table in commands.h"

# ---- --release ----
for command in run 'sweep --seeds 1'; do
    # shellcheck disable=SC2086 # a command and its options
    run $command small.lua --release arc-26.09 --json
    has '"releases": *\["arc-26.09"\]' out.txt
done
for command in explain shrink; do
    run "$command" follower-origin --release phase2 --tries 2
    expect 0 '' "$command of a scenario that fails only as this release"
done
for command in run sweep explain shrink diff 'describe converges'; do
    # shellcheck disable=SC2086 # one or two words
    run $command small.lua --release arcc
    expect 2 '--release arcc: unknown release; did you mean arc' "$command with a misspelled release"
done
run sweep small.lua --release arc --release phase2
expect 2 '--vary release=A,B' "two releases"
run run small.lua --release arc --set release=phase2
expect 2 '--release arc: the release phase2 is given too' "--set after --release"
run sweep small.lua --release arc --vary release=arc,phase2
expect 2 'also given with --release' "--vary and --release"

# ---- run --junit ----
run run small.lua --seed 18446744073709551615 --junit a/b/pass.xml
expect 0 '' "run --junit"
has 'tests="1" failures="0" errors="0"' a/b/pass.xml
run run small.lua --set right=false --out new --junit new/ci/fail.xml --trace new/t/t.jsonl
expect 1 '' "files inside --out"
has 'failures="1" errors="0"' new/ci/fail.xml
has 'wrong &lt;on&gt; purpose' new/ci/fail.xml
has 'reproduce: replisim run small.lua' new/ci/fail.xml
[ -s new/index.html ] && [ -s new/t/t.jsonl ] || fail "a file is missing in $(ls new)"
run run broken.lua --junit broken.xml
expect 2 '' "a wrong scenario"
has '<error ' broken.xml
run run endless.lua --budget 50ms --junit endless.xml
expect 3 '0.05 s of real time' "run --budget"
has '<error ' endless.xml
run run small.lua --junit ./small.lua
expect 2 'would overwrite the scenario' "--junit names the scenario"

# ---- sweep --out ----
run sweep small.lua --seeds 1..2 --out s --junit s/j.xml --curve s/c/curve.csv
expect 0 '' "sweep --out"
has small s/index.html
has '^report: s/index.html' out.txt
[ -s s/j.xml ] && [ -s s/c/curve.csv ] || fail "a file is missing in $(ls s)"
run sweep small.lua --seeds 1..2 --out s --resume --json
has '"ran":0' out.txt
! grep -v '^{' out.txt || fail "--out adds text to --json"
run sweep small.lua --seeds 1 --out s --set right=false
expect 1 '' "another sweep into the same folder"
has "right=false" s/index.html
run merge m/all.db s/previous.db
has '2 runs' out.txt
run sweep small.lua --seeds 1 --out s --budget 0
expect 3 '' "a sweep without runs"
! grep -qs "right=false" s/index.html || fail "the page of an earlier sweep remains"
run sweep small.lua --seeds 1 --out t --db d/own.db
[ -s t/index.html ] && [ -s d/own.db ] && [ ! -e t/results.db ] || fail "--out with --db: $(ls t)"

# ---- Other output files ----
"$program" check --example >example.yaml
run import-k8s example.yaml --out i/j/imported.lua
[ -s i/j/imported.lua ] || fail "import-k8s: $(cat err.txt)"
run check example.yaml --from example.yaml --out c --junit c/junit.xml
has '<testsuites' c/junit.xml
run shrink small.lua --set right=false --tries 2 --out k/l/small.lua
[ -s k/l/small.lua ] || fail "shrink: $(cat err.txt)"

# ---- A refused command leaves nothing behind ----
mkdir refused
cd refused
while read -r line; do
    # shellcheck disable=SC2086 # a command line
    run $line </dev/null
    expect 2 '' "$line"
    [ -z "$(ls -A)" ] || fail "$line left $(ls -A)"
done <<'END'
run --junit a/b/j.xml --trace a/c/t.json --out a
run ../small.lua --junit a/j.xml --trace /dev/null/t.json
sweep ../broken.lua --out a --junit a/j.xml --db b/c.db --curve d/./e/c.csv
sweep ../small.lua --out a/b --db ../small.lua
check absent.yaml --out a --junit a/j.xml
shrink ../small.lua --out a/small.lua
import-k8s absent.yaml --out a/x.lua
calibrate --data absent --out a/x.toml
conform --junit a/j.xml
fuzz absent --out a/b
merge a/all.db absent.db
END
cd ..

finish
