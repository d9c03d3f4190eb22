#!/bin/sh
# A script that never yields is aborted and named; a run that makes progress is not. The test sends the timer's signals
# itself, so that it need not wait a minute.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# story LINE: writes a scenario that runs this line.
story()
{
    cat >story.lua <<END
return {
  name = "story", about = "Looks through a text.", cluster = { writers = 1, readers = 1 },
  run = function(c)
    print("begins")
    $1
  end,
}
END
}

# look SECONDS [SIGNAL]: runs story.lua, sends SIGNAL, and then sends the timer's signal at this interval until it ends.
look()
{
    : >err.txt
    "$program" run story.lua >out.txt 2>>err.txt &
    child=$!
    until [ -s err.txt ]; do sleep 0.1; done # the scenario has started
    [ $# -eq 1 ] || kill "-$2" "$child"
    while sleep "$1" && kill -VTALRM "$child" 2>/dev/null; do :; done
    code=0
    wait "$child" || code=$?
}

story ';(("a"):rep(5000)):find((".-"):rep(20) .. "b")'
look 0.2
expect 2 'replisim: story.lua: the script did not yield for a minute; .*string pattern' 'a pattern that runs away'
look 0.2 TERM
expect 130 '' 'a pattern that runs away, interrupted'

# ends_soon CODE NAME SIGNAL ARGUMENT...: expects exit code CODE within 4 s. Sends SIGNAL after 0.5 s, unless it is "-".
ends_soon()
{
    wanted=$1 name=$2 signal=$3
    shift 3
    code=0
    if [ "$signal" = - ]; then
        timeout -s KILL 4 "$program" "$@" >out.txt 2>err.txt || code=$?
    else
        timeout --preserve-status -s "$signal" -k 3.5 0.5 "$program" "$@" >out.txt 2>err.txt || code=$?
    fi
    expect "$wanted" '' "$name: $*"
}
ends_soon 3 'a pattern' - run story.lua --timeout 0.2s --trace stuck.jsonl
ends_soon 130 'a pattern' INT run story.lua --trace stuck.jsonl
[ -z "$(find . -name 'stuck.jsonl*')" ] || fail "a run that was ended by force left a temporary file"
echo 'local _ = (("a"):rep(5000)):find((".-"):rep(20) .. "b")' >loading.lua
ends_soon 3 'a pattern while loading' - matrix loading.lua --timeout 0.2s

# Hashing this file takes minutes, in one event.
story 'c:flush{ bytes = "512GiB", sparse = true }'
ends_soon 3 'a huge file' - run story.lua --timeout 0.2s --json --check-hashes
expect 3 'stopped by --timeout after 0.2 s' 'a huge file ends in the ordinary way'
grep -q '"violations":\[\]' out.txt || fail "a hash that was cut short gives violations: $(cat out.txt)"
ends_soon 3 'a huge file' - diff story.lua --timeout 0.2s
ends_soon 3 'a huge file' - sweep story.lua --seeds 1..2 --timeout 0.2s
for command in run diff sweep explain shrink; do
    ends_soon 130 'a huge file' INT "$command" story.lua
done

story 'for i = 1, 400 do c:flush{ files = 5, bytes = "64KiB" } c:sleep("1s") end'
look 1
expect 0 '' 'a long run'
finish
