#!/bin/sh
# With the generated definitions, lua-language-server flags mistakes in a scenario and accepts the bundled scenarios
# of two folders. usage: test_editor_types.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
command -v lua-language-server >/dev/null 2>&1 || {
    echo "skipped: lua-language-server is not installed"
    exit 77
}

mkdir types work
"$program" list calls --lua >types/replisim.lua
echo "{ \"runtime.version\": \"Lua 5.4\", \"workspace.library\": [\"$scratch/types\"] }" >work/.luarc.json
for file in "$sources"/scenarios/kubernetes/*.lua "$sources"/scenarios/security/*.lua; do
    awk '/^return \{/ && FILENAME !~ /\/_[^\/]*$/ { print "---@type replisim.Scenario" } { print }' "$file" \
        >"work/$(basename "$file")"
done
cat >work/mistakes.lua <<'END'
---@type replisim.Scenario
return {
  name = "mistakes",
  cluster = { tls = 5 },
  run = function(c)
    c:flsuh{}
    c:leader():kill{ host = "yes" }
    c:leader():stop{ volume = "gone" }
  end,
}
END

lua-language-server --check="$scratch/work" --checklevel=Warning --logpath="$scratch/log" --metapath="$scratch/meta" |
    tr '\r' '\n' | grep -aE 'Warning|Error' >warnings.txt || true
for line in 4 6 7 8; do
    grep -aq "mistakes.lua:$line:" warnings.txt || fail "no warning about line $line of mistakes.lua"
done
! grep -av mistakes.lua warnings.txt || fail "false warnings"
finish
