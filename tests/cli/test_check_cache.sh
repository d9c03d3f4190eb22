#!/bin/sh
# With --cache-dir, replisim check repeats no run, and gives the answer that it would give without the cache.
# usage: test_check_cache.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
cp "$sources/tests/data/check/sound-three-writers.yaml" db.yaml

# check CODE OPTION...
check()
{
    wanted=$1
    shift
    run check db.yaml --data 1MiB --only pod-crash --seeds 2 --jobs 1 --out out "$@"
    expect "$wanted" '' "$title"
}

# scenarios CODE NEW_RUNS: checks the directory `own` with the cache.
scenarios()
{
    check "$1" --scenarios own --scenario-seeds 1 --cache-dir cache
    holds out/check.json "$title" "[each['runs'] for each in r['scenarios']['each']] == [$2]"
}

list_files() { ls -i "$1"; }

title='the runs of operations'
check 0 --json
mv out.txt uncached.json
check 0 --json --cache-dir cache
list_files cache >first.txt
[ "$(wc -l <first.txt)" -eq 2 ] || fail "$title: $(cat first.txt)"
check 0 --json --cache-dir cache
list_files cache | cmp -s - first.txt || fail "$title: they were stored again"
sed 's/ --cache-dir cache//' out.txt | cmp -s - uncached.json || fail "$title: the answer differs"

title='a damaged file, and that of another run'
set -- cache/*.run
cp "$1" "$2"
sed -i 's/"verdict":"pass"/"verdict":"fail"/' "$1"
check 0 --json --cache-dir cache
sed 's/ --cache-dir cache//' out.txt | cmp -s - uncached.json || fail "$title: the answer differs"
! cmp -s "$1" "$2" || fail "$title: they were not replaced"

title='a module whose name is computed'
mkdir -p own/_files
echo 'return true' >own/_flag.lua
echo a >own/_files/a.parquet
cat >own/s.lua <<'END'
return { name = "s", run = function(c)
  c:check(require("_" .. "flag"), "the flag is set")
  c:check(not pcall(require, "_absent"), "the module is absent")
  c:check(#c:flush{ from = "_files" } == 1, "there is one file")
end }
END
scenarios 0 1
echo 'return 1' >own/_unused.lua
scenarios 0 0
echo 'return false' >own/_flag.lua
scenarios 1 1
echo 'return true' >own/_flag.lua
scenarios 0 1

title='a module that was absent'
echo 'return 1' >own/_absent.lua
scenarios 1 1
rm own/_absent.lua
scenarios 0 1

title='the files of a flush'
echo b >own/_files/a.parquet
scenarios 0 1
echo b >own/_files/b.parquet
scenarios 1 1

title='another build of the program'
cp "$program" rebuilt
echo >>rebuilt
./rebuilt check db.yaml --data 1MiB --only pod-crash --seeds 1 --cache-dir builds >/dev/null 2>&1 || fail "$title"
check 0 --cache-dir builds
[ "$(list_files builds | wc -l)" -eq 3 ] || fail "$title: $(list_files builds)"

title='the limit on the size'
oldest=builds/$(printf %032d 1).run older=builds/$(printf %032d 2).run
truncate -s 200M "$oldest" "$older" builds/notes.run
touch -d '2 days ago' "$oldest" builds/notes.run
touch -d '1 day ago' "$older"
check 0 --cache-dir builds
[ ! -e "$oldest" ] || fail "$title: the least recently used run remains"
[ "$(list_files builds | wc -l)" -eq 5 ] || fail "$title: $(list_files builds)"

title='a cache that cannot be written'
check 0 --cache-dir db.yaml/cache
[ "$(grep -c 'warning: --cache-dir' err.txt)" -eq 1 ] || fail "$title: $(cat err.txt)"
finish
