#!/bin/sh
# No command replaces or removes a file that replisim did not write. Each replaces its own earlier output.
# usage: test_ownership.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

echo 'return { name = "tiny", closing = "short", params = { fails = false }, cluster = { writers = 1, readers = 1 },
  run = function(c) c:flush{ files = 2 } c:sleep("1s") c:check(not c.params.fails, "it passes") end }' >tiny.lua
sed 's|path: /readyz, port: 9300|path: /readyz, port: 9301|' "$sources/tests/data/stored/check/sizes.yaml" >db.yaml
check="check db.yaml --data 64KiB --seeds 1 --only pod-crash"
sweep="sweep tiny.lua --seeds 1"

# works COMMAND [RUNNER]: the command, given as one word, reaches a verdict and prints no error about a file.
works()
{
    # shellcheck disable=SC2086 # a list of words
    "${2:-run_without_plots}" $1
    if [ "$code" -gt 1 ] || grep -q written err.txt; then fail "$1: exit code $code: $(cat err.txt)"; fi
}

# keeps FILE COMMAND: the command is refused before its first run, names the file, and leaves it as it is.
keeps()
{
    before=$(cksum "$1" 2>&1) || true
    # shellcheck disable=SC2086 # a list of words
    run $2
    expect 2 "$1" "$2"
    [ ! -s out.txt ] || fail "$2: it ran although $1 is in the way"
    [ "$(cksum "$1" 2>&1)" = "$before" ] || fail "$2: $1 has changed"
}

# ---- Each file that a command writes is protected, and is recognised with and without the list ----
works "$sweep --db r.db"
for command in "run tiny.lua" "$sweep" "report r.db" "explain tiny.lua --set fails=true" "$check"; do
    rm -rf ours
    works "$command --out ours" run
    rm ours/.replisim-files || fail "$command: no list"
    works "$command --out ours" run
    for file in ours/*; do
        case $file in */report.md) continue ;; esac
        mv "$file" saved
        echo mine >"$file"
        keeps "$file" "$command --out ours"
        mv saved "$file"
    done
    works "$command --out ours"
    rm -r ours/* # This leaves the list behind.
    echo mine >ours/index.html
    keeps ours/index.html "$command --out ours"
    rm -f ours/.replisim-files
    keeps ours/index.html "$command --out ours"
done

# ---- Commands share a folder with each other and with the user ----
works "run tiny.lua --out shared"
echo mine >shared/report.md
run report shared --out shared
expect 0 'report.md was not written by replisim' "a report next to its input"
works "$check --out shared"
echo '-- edited' >>shared/try-fixes.sh
keeps shared/try-fixes.sh "$check --out shared"
works "$check --no-fixes --out shared"
ls shared/result.json shared/report.csv shared/try-fixes.sh >listed.txt || fail "check removes the files of others"
[ "$(cat shared/report.md)" = mine ] || fail "the user's report.md is gone"
cp "$sources/tests/data/stored/check/arc.json" shared/check.json
works "$check --no-fixes --out shared"

# ---- Folders of earlier releases ----
mkdir old
cp "$sources/tests/data/stored/result.json" "$sources/tests/data/stored/lag.csv" old
echo mine >old/usage.csv
keeps old/usage.csv "run tiny.lua --out old"
rm old/usage.csv
works "run tiny.lua --out old"
# An earlier release, or a redirection, writes there again without updating the list.
cp "$sources/tests/data/stored/result.json" "$sources/tests/data/stored/lag.csv" old
works "run tiny.lua --out old"
# Version 0.2.0 listed names without digests.
cp "$sources"/tests/data/stored/check/node-*.lua old
printf '\nnode-loss.lua\nscale.lua\n' >old/.replisim-files
echo mine >old/scale.lua
works "$check --no-fixes --out old"
if [ -e old/node-loss.lua ] || [ ! -e old/node-drain.lua ] || [ ! -e old/scale.lua ]; then
    fail "a list of names: $(ls old)"
fi

works "$sweep --out old"
echo mine >old/previous.db
keeps old/previous.db "$sweep --out old"

# ---- Reports ----
echo '{"mine": 1}' >mine.json
ln -s mine.json link.json
cp tiny.lua other.lua
: >empty.toml
for command in "run tiny.lua --junit" "$sweep --junit" "$sweep --curve" "$check --junit" "calibrate --out" \
    "conform 127.0.0.1:1 --junit"; do
    for file in other.lua db.yaml r.db link.json; do keeps $file "$command $file"; done
done
keeps mine.json "run tiny.lua --trace mine.json"
keeps other.lua "node --generation 2 --trace other.lua"
keeps empty.toml "run tiny.lua --config empty.toml --junit ./empty.toml"
keeps new.json "run tiny.lua --trace new.json --junit ./new.json"
keeps new.db "$sweep --db new.db --curve new.db"
keeps new "$sweep --out new --junit new"
keeps new/result.json "run tiny.lua --out new/ --trace new/result.json"
keeps new/check.json "$check --out new --junit new/check.json"
for name in index.html report.md results.db previous.db; do keeps new/$name "$sweep --out new --junit new/$name"; done
: >r.xml
for _ in 1 2; do
    works "run tiny.lua --junit r.xml --trace r.json"
    works "run tiny.lua --trace r.jsonl"
    works "$sweep --junit r.xml --curve r.csv"
    works "$check --no-fixes --junit r.xml"
done

# ---- If the files of a check cannot be written, it still gives its answer ----
# shellcheck disable=SC2086 # a list of words
(ulimit -f 1 && "$program" $check --out full 2>&1) | cat >out.txt
if ! grep -q '^FAIL' out.txt || ! tail -n 1 out.txt | grep -q 'full: cannot be written' || [ -e full ]; then
    fail "a full disk: $(cat out.txt)"
fi
finish
