#!/bin/sh
# A verdict agrees with its text: warnings, releases, the reason of a failure, limits and times.
set -u
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# has FILE PATTERN NAME, lacks FILE PATTERN NAME, line FILE NUMBER PATTERN NAME
has() { grep -Eq -- "$2" "$1" || fail "$3: $1 lacks $2: $(head -n 12 "$1" | cut -c 1-300)"; }
lacks() { ! grep -E -- "$2" "$1" || fail "$3: $1 has $2"; }
line() { sed -n "$2p" "$1" | grep -Eq -- "$3" || fail "$4: line $2 of $1 is not $3: $(sed -n "$2p" "$1")"; }

# scenario NAME BODY [KEYS]: writes NAME.lua, with one writer and one reader.
scenario()
{
    cat >"$1.lua" <<END
return { name = "$1", closing = "short", cluster = { writers = 1, readers = 1 }, ${3:-}
  run = function(c)
    $2
  end }
END
}

# ---- Warnings

scenario plain 'c:flush{} c:settle("1m")'
scenario warned 'c:warn("a <guess>\nof \27 ours") c:flush{} c:warn("a <guess>\nof \27 ours")
    c:settle("1m") c:warn("Not reproduced.", { first = true })'
run run plain.lua
grep fingerprint out.txt >plain.txt
run run warned.lua --out warned
expect 0 '' "a run with warnings"
line out.txt 2 '^  warning +Not reproduced\.$' "the first warning"
line out.txt 3 '^  warning +a <guess> of \\x1b ours$' "a warning"
grep fingerprint out.txt | cmp -s - plain.txt || fail "a warning changes the fingerprint"
has warned/result.json '"warnings":\["Not reproduced.","a <guess>[^"]*"\],"warnings_first":1' result.json

scenario many 'for i = 1, 100 do c:warn(i .. ("\u{e9}"):rep(900)) end c:warn("last", { first = true })'
run run many.lua
line out.txt 2 'warning +last$' "a first warning in a full list"
line out.txt 34 'Further warnings were dropped' "a full list"
lacks out.txt '\\x|.{1100}' "long warnings"

scenario wrong 'c:warn("x", { frist = true })'
run run wrong.lua
expect 2 "wrong.lua:3: .*frist" "a misspelt option of c:warn"

finish
