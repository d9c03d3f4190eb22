#!/bin/sh
# A scenario saved with any common encoding or line ending either runs like the clean file, or is refused with the
# position and the cause. Invalid bytes in a scenario are escaped in the same way in every output.
# usage: test_encodings.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

LC_ALL=C
export LC_ALL
mkdir clean
cat >clean/story.lua <<'LUA'
#!/usr/bin/env replisim
-- "A quote, an apostrophe' and a [[bracket of a comment.
local helper = require "_helper"
--[==[ A long one,
]] of two lines. ]==]
return {
  name = "story", about = "Says it all: \z
    on two lines", params = { files = 2 },
  cluster = { writers = 1, readers = 1 },
  run = function(c)
    local text = [[
two
lines]]
    c:metric("bytes of the text", #text + helper.more)
    c:sometimes("a place of two \"words\"", true)
    c:flush{ files = c.params.files, bytes = "1KiB" }
    c:settle("10s")
    c:check(false, "here")
  end,
}
LUA
printf 'return {\n  more = 5,\n}\n' >clean/_helper.lua

# Prints the output of a run without its duration.
told()
{
    "$program" run here/story.lua --json 2>&1 | sed 's/"wall_seconds":[^,]*//'
}

cp -r clean here
told >expected.txt
grep -q 'story.lua:18: here' expected.txt || fail "the clean file: $(cat expected.txt)"
run sweep here/story.lua --seeds 1 --jobs 1 --db sweep.db
expect 1 '' "a sweep of the clean file"

# same_run NAME COMMAND...: filters both files through COMMAND, and checks that the run is unchanged.
same_run()
{
    name=$1
    shift
    for file in story.lua _helper.lua; do
        "$@" <"clean/$file" >"here/$file"
    done
    told >told.txt
    cmp -s told.txt expected.txt || fail "$name: $(head -c 400 told.txt)"
}

# same NAME COMMAND...: like same_run, and also checks that a resumed sweep recognizes the files.
same()
{
    same_run "$@"
    run sweep here/story.lua --seeds 1 --jobs 1 --db sweep.db --resume
    expect 1 '' "$name: a resumed sweep"
}

marked()
{
    printf '\357\273\277'
    cat
}
unended()
{
    printf '%s' "$(cat)"
}
utf16()
{
    iconv -f UTF-8 -t "$1"
}
utf16_marked()
{
    # shellcheck disable=SC2059 # the format holds the bytes
    printf "$1"
    iconv -f UTF-8 -t "$2"
}
# Inserts spaces as copied from a web page between words, outside strings and comments.
spaced()
{
    sed "s/^  run = /$(printf '\302\240')$(printf '\342\200\203')run$(printf '\343\200\200')=$(printf '\342\200\213') /
        s/more = /more$(printf '\240')= /"
}
same "byte-order mark" marked
same "CRLF" sed 's/$/\r/'
same "lone CR" tr '\n' '\r'
same_run "no last line end" unended
same "UTF-16, little end first" utf16 UTF-16LE
same "UTF-16, big end first" utf16 UTF-16BE
same "UTF-16 with a mark" utf16_marked '\377\376' UTF-16LE
same "UTF-16 with the other mark" utf16_marked '\376\377' UTF-16BE
same "other spaces" spaced
echo '-- Another text.' >>here/story.lua
run sweep here/story.lua --seeds 1 --jobs 1 --db sweep.db --resume
expect 2 '' "a resumed sweep of another text"

# refused TEXT PATTERN NAME: checks that each command prints one error with position and cause. TEXT is a printf format.
refused()
{
    # shellcheck disable=SC2059 # the format holds the bytes
    printf "$1" >odd.lua
    for command in run describe 'list scenarios' shrink diff; do
        # shellcheck disable=SC2086 # two words
        run $command odd.lua
        expect 2 "$2" "$3, $command"
        [ "$(grep -c '^odd\.lua:' err.txt)" -eq 1 ] || fail "$3, $command: not told once"
    done
}
refused '\n-- A table.\n{ name = "x" }\n' '^odd\.lua:3: .*return \{' "a table without its return"
refused 'return {\n name = \342\200\234x\342\200\235 }' '^odd\.lua:2: .*U\+201C.*quotation' "typographic quotes"
refused 'return {\n name = \223x\224 }' '^odd\.lua:2: .*x93.*quotation' "those of Windows-1252"
refused 'local gr\303\266\303\237e = 1' '^odd\.lua:1: .*U\+00F6' "a letter that is no ASCII"
refused 'return {\n na\000me = 1 }' '^odd\.lua:2: .*U\+0000' "a zero byte"
refused 'return {\n\n \033[1m }' '^odd\.lua:3: .*x1b.*U\+001B' "a control character"

# An invalid value is reported with its line in any encoding.
printf 'return { name = "x",\n  network = {\n    latency = "1M" }, run = print }\n' >late.lua
for encoding in UTF-8 UTF-16LE; do
    utf16 "$encoding" <late.lua >odd.lua
    run run odd.lua
    expect 2 '^odd\.lua: network\.latency: .*\(line 3\)$' "a wrong value in $encoding"
done

# Put invalid and control bytes inside strings.
cat >odd.lua <<'LUA'
return { name = "odd", about = "A \27[31m red \xfc.", params = { who = "gr\xfc\xdfe" },
  cluster = { writers = 1, readers = 1 }, run = function(c)
    print("\27[31m", "\xfc", "\\xfc", "a\0b")
    c:metric("\xfc", 1)
    c:metric("\\xfc", 2)
    c:sometimes("\xfc\27", true)
    c:node("writer-1"):propose{ type = "RegisterFile", path = "db/a\0b.parquet" }
    c:flush()
    c:sleep("5s")
    c:check(false, "\27[31m \xfc \0 <&>")
  end }
LUA
# plain FILE: checks that the file is UTF-8 and has no control characters except tabs and line endings.
plain()
{
    iconv -f UTF-8 -t UTF-8 "$1" >/dev/null 2>&1 || fail "$1: is no UTF-8: $(cat -v "$1" | head -n 5)"
    tr -d '\000-\010\013-\037\177' <"$1" >kept.txt
    cmp -s kept.txt "$1" || fail "$1: $(cat -v "$1" | head -n 5)"
}
# holds FILE TEXT
holds()
{
    grep -qF -- "$2" "$1" || fail "$1: without $2: $(head -c 2000 "$1")"
}
tab=$(printf '\t')
run run --verbose odd.lua --set release=phase2 --out out --trace trace.jsonl
expect 1 '' "odd bytes"
holds err.txt "\\x1b[31m$tab\\xfc$tab\\x5cxfc${tab}a\\x00b"
holds out.txt 'odd.lua:10: \x1b[31m \xfc \x00 <&>'
holds out/result.json '"detail":"odd.lua:10: \\x1b[31m \\xfc \\x00 <&>"'
holds out/result.json '"\\xfc":{"count":1,"last":1.0'
holds out/result.json '"\\x5cxfc":{"count":1,"last":2.0'
holds out/result.json '"reached":["\\xfc\\x1b"]'
holds out/result.json 'hash","path":"db/a\\x00b.parquet"'
holds out/lag.csv ',db/a\x00b.parquet,'
holds out/result.json '"who":"gr\\xfc\\xdfe"'
holds trace.jsonl '"path":"db/a\\x00b.parquet"'
run run odd.lua --trace trace.json
run sweep odd.lua --seeds 1 --jobs 1 --junit junit.xml
holds junit.xml '\x1b[31m \xfc \x00 &lt;&amp;&gt;'
for file in out.txt err.txt out/result.json out/lag.csv out/index.html trace.jsonl trace.json junit.xml; do
    plain "$file"
done
run run clean/story.lua --decisions out/result.json --quiet
expect 1 '' "the result is JSON"
for command in describe 'list scenarios'; do
    # shellcheck disable=SC2086 # two words
    run $command odd.lua
    grep -q 'A \\x1b\[31m red \\xfc\.' out.txt || fail "$command: $(cat -v out.txt)"
done

# No release can register this path, because JSON carries only UTF-8.
cat >path.lua <<'LUA'
return { name = "path", cluster = { writers = 1, readers = 1 }, run = function(c)
  c:flush{ path = "db/gr\xfc/a.parquet" }
end }
LUA
run run path.lua
expect 2 '^path\.lua:2: .*gr\\xfc.*UTF-8' "a path that is no UTF-8"

# A list of decisions that another program saved.
printf '[]' | utf16_marked '\377\376' UTF-16LE >decisions.json
run run clean/story.lua --decisions decisions.json --quiet
expect 1 '' "decisions in UTF-16"

finish
