#!/bin/sh
# No command prints text that the runner of GitHub Actions would obey, and the escapes keep the meaning of JSON, of
# scenarios and of printed commands.
# usage: test_workflow_commands.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS GITHUB_STEP_SUMMARY
mkdir bin
ln -s "$program" bin/replisim
export PATH="$scratch/bin:$PATH"

# commands FILE...: prints the lines that the runner would parse. It ends a line at CR too, and trims a no-break space.
commands()
{
    cat "$@" | tr '\r' '\n' | tr -d '\302\240' | grep -aE '^[[:space:]]*::|##\['
}

# quiet CODE ARGUMENT...: runs the program, which must exit with CODE and print no workflow command.
quiet()
{
    wanted=$1
    shift
    title="$*"
    run "$@"
    expect "$wanted" '' "$title"
    ! commands out.txt err.txt || fail "$title prints a workflow command"
}

odd='::error::##[group]'
cat >"$odd.lua" <<'LUA'
return { name = "odd", about = "::notice::a ##[debug]b", closing = "short", params = { note = "##[warning]" },
  run = function(c)
    goto error
    ::error::
    print("a\n  ::error::b\r::error::c\n\u{a0}::error::d ##[error]")
    c:check(false, "##[error]failed")
  end }
LUA

quiet 1 run "$odd.lua" --out result
sed -n 's/^ *reproduce: //p' out.txt >pasted.sh
sh pasted.sh >pasted.txt 2>&1 || true
has pasted.txt 'FAIL  odd'
quiet 1 run "$odd.lua" --json
python3 -c 'import json, sys; assert json.load(sys.stdin)["params"]["note"] == "##[warning]"' <out.txt ||
    fail "the escape changes the JSON"
quiet 0 describe "$odd.lua"
quiet 0 list scenarios .
quiet 0 report result --out "$odd"
quiet 1 sweep "$odd.lua" --seeds 1 --jobs 1 --json
quiet 0 explain "$odd.lua"
quiet 2 "$odd"

cp "$odd.lua" source.lua
quiet 0 shrink source.lua --jobs 1
cp out.txt small.lua
run run small.lua --json
expect 1 '' 'the printed scenario'
has out.txt '##\u005berror]failed'

sed "s/serviceName: .*/serviceName: '$odd $odd $odd $odd $odd $odd $odd $odd'/" \
    "$sources/tests/data/check/ordered-ready.yaml" >db.yaml
quiet 0 import-k8s db.yaml

title='annotations'
GITHUB_ACTIONS=true run sweep "$odd.lua" --seeds 1 --jobs 1
[ "$(commands out.txt err.txt | cut -c 1-13)" = '::error file=' ] || fail "$title: $(cat out.txt err.txt)"
lacks err.txt '##['
finish
