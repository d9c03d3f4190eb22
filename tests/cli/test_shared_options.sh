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

# wrote FILE...: the files exist, and are not empty.
wrote()
{
    for file in "$@"; do
        [ -s "$file" ] || fail "$file was not written: $(cat err.txt)"
    done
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
for command in $("$program" --complete "" | cut -f 1 | grep -v '^-' | LC_ALL=C sort); do
    "$program" --complete "$command" - | cut -f 1 | sed "s/\$/ $command/"
done >options.txt
while read -r option expected; do
    actual=$(sed -n "s/^$option //p" options.txt | paste -s -d ' ')
    [ "$actual" = "$expected" ] || fail "$option is an option of: $actual"
done <<'END'
--release check conform describe diff explain fuzz import-k8s lag matrix node run shrink sweep
--junit check conform fuzz run sweep
--out calibrate check explain fuzz import-k8s lag report run shrink sweep
-o calibrate check explain fuzz import-k8s lag report run shrink sweep
--without explain run shrink sweep
--verbose check explain import-k8s lag report run sweep
--budget check explain fuzz shrink sweep
--timeout check diff explain lag matrix run shrink sweep
--time
--require-shards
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
    run "$command" follower-origin --release phase2 --set shortcuts=true --tries 2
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

# ---- --without ----
for command in explain shrink; do
    run "$command" small.lua --set right=false --without scenario-check
    expect 2 'does not fail with seed 1' "$command without the only violated property"
done
run shrink follower-origin --release phase2 --set shortcuts=true --without registers-all --tries 2 --out other.lua --json
expect 0 '' "shrink without the first violated property"
! grep -q '"property":"registers-all"' out.txt || fail "shrink ignores --without"
has 'reproduce: .* --without registers-all' other.lua

# ---- run --junit ----
run run small.lua --seed 18446744073709551615 --junit a/b/pass.xml
expect 0 '' "run --junit"
has 'tests="1" failures="0" errors="0"' a/b/pass.xml
run run small.lua --set right=false --out new --junit new/ci/fail.xml --trace new/t/t.jsonl
expect 1 '' "files inside --out"
has 'failures="1" errors="0"' new/ci/fail.xml
has 'wrong &lt;on&gt; purpose' new/ci/fail.xml
has 'reproduce: replisim run small.lua' new/ci/fail.xml
wrote new/index.html new/t/t.jsonl
run run broken.lua --junit broken.xml
expect 2 '' "a wrong scenario"
has '<error ' broken.xml
run run endless.lua --timeout 50ms --junit endless.xml
expect 3 '0.05 s of real time' "run --timeout"
has '<error ' endless.xml
run run small.lua --junit ./small.lua
expect 2 'would overwrite the scenario' "--junit names the scenario"

# ---- sweep --out ----
run sweep small.lua --seeds 1..2 --out s --junit s/j.xml --curve s/c/curve.csv
expect 0 '' "sweep --out"
has small s/index.html
has '^report: s/index.html' out.txt
wrote s/j.xml s/c/curve.csv
run sweep small.lua --seeds 1..2 --out s --resume --json
has '"ran":0' out.txt
! grep -v '^{' out.txt || fail "--out adds text to --json"
run_without_plots sweep small.lua --seeds 1 --out s --set right=false
expect 1 '' "another sweep into the same folder"
has "right=false" s/index.html
run merge m/all.db s/previous.db
has '2 runs' out.txt
run sweep small.lua --seeds 1 --out s --budget 0
expect 3 '' "a sweep without runs"
! grep -qs "right=false" s/index.html || fail "the page of an earlier sweep remains"
run_without_plots sweep small.lua --seeds 1 --out t --db d/own.db
wrote t/index.html d/own.db
[ ! -e t/results.db ] || fail "--out ignores --db"

# ---- Other output files ----
"$program" check --example >example.yaml
run import-k8s example.yaml --out i/j/imported.lua
wrote i/j/imported.lua
run check example.yaml --from example.yaml --out c --junit c/junit.xml
has '<testsuites' c/junit.xml
run shrink small.lua --set right=false --tries 2 --out k/l/small.lua
wrote k/l/small.lua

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
