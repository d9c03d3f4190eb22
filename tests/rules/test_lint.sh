#!/bin/sh
# Checks that lint fails on a defect in a C file, a header or a script, and on an addition to unlinted.txt. Files on
# that list are skipped.
# usage: test_lint.sh LINT.sh
set -eu

lint=$1
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT INT TERM
cd "$root"
mkdir -p .ci protocol fault reports scenarios docs tests/rules sim/engine build
cp "$(dirname "$lint")/unlinted.txt" tests/rules/
cp "$(dirname "$lint")/../../.clang-tidy" "$(dirname "$lint")/../../.luacheckrc" .
failures=0
unset LINT_SINCE

# expect CODE PATTERN WHAT NAME: checks that lint exits with CODE and prints PATTERN.
expect()
{
    code=0
    sh "$lint" "$3" "$root" "$root/build" >out.txt 2>&1 || code=$?
    [ "$code" -ne 77 ] || exit 77
    if [ "$code" -ne "$1" ] || { [ -n "$2" ] && ! grep -q -- "$2" out.txt; }; then
        echo "FAILED: $4: exit code $code: $(cat out.txt)"
        failures=1
    fi
}

# compiled FILE...: lists the files as compiled by the build.
compiled()
{
    printf '[' >build/compile_commands.json
    comma=
    for file; do
        printf '%s{"directory":"%s","command":"cc -I. -c %s","file":"%s/%s"}' "$comma" "$root" "$file" \
            "$root" "$file" >>build/compile_commands.json
        comma=,
    done
    printf ']\n' >>build/compile_commands.json
}

defect='int twice(int a) { return a - a; }'
echo "$defect" >sim/engine/clock.c # listed in unlinted.txt
echo "$defect" >sim/planted.c
printf '#include "sim/planted.h"\nint three(void) { return 3; }\n' >sim/includes.c
echo 'static inline int header(int a) { return a == a; }' >sim/planted.h
compiled sim/engine/clock.c sim/planted.c
expect 1 'planted.c.*misc-redundant-expression' c "a defect in a C file"
! grep -q 'clock\.c' out.txt || { echo "FAILED: a file of the list was linted"; failures=1; }
compiled sim/engine/clock.c sim/includes.c
expect 1 'planted.h.*misc-redundant-expression' c "a defect in a header"
compiled sim/engine/clock.c
expect 0 '' c "nothing to lint"

# Each of these functions has a thousand paths. The analyzer must reach the defect before its budget runs out.
cat >sim/planted.c <<'end'
#include <stdlib.h>
#define STEP(n) if (bits & (1U << (n))) { sum += (n) * 1000 + (int)(bits % 7); }
#define STEPS STEP(1) STEP(2) STEP(3) STEP(4) STEP(5) STEP(6) STEP(7) STEP(8) STEP(9) STEP(10)
static void drop(char *text) { free(text); }
int null(unsigned bits) { int sum = 0; int *at = bits > 7 ? &sum : NULL; STEPS return *at; }
int leaked(unsigned bits) { int sum = 0; char *text = malloc(8); if (text == NULL) { return 1; } STEPS return sum; }
int freed(unsigned bits) { int sum = 0; char *text = calloc(1, 8); if (text == NULL) { return 1; } drop(text); STEPS return text[sum]; }
void twice(unsigned bits) { int sum = 0; char *text = malloc(8); free(text); STEPS free(text); }
int garbage(unsigned bits) { int sum = 0; int value; if (bits > 5) { value = 1; } STEPS return value; }
int zero(unsigned bits) { int sum = 0; int by = bits > 5 ? 1 : 0; STEPS return 7 / by; }
end
compiled sim/planted.c
expect 1 'Dereference of null pointer' c "a null pointer behind many ways"
for defect in 'leak of memory' 'Use of memory after it is released' 'Attempt to release already released memory' 'garbage value returned' \
    'Division by zero'; do
    grep -q "planted.c.*error: .*$defect" out.txt || { echo "FAILED: not found behind many ways: $defect"; failures=1; }
done

# shellcheck disable=SC2016 # the defect itself
printf '#!/bin/sh\ncd $1\n' >sim/planted.sh
expect 1 'planted.sh' shell "a defect in a script"

printf 'import os\n' >sim/planted.py
expect 1 'planted.py.*imported but unused' python "a defect in Python"
printf 'def one() -> int:\n    return "1"\n' >sim/planted.py
expect 1 'planted.py.*Incompatible return value' python "a wrong type in Python"

echo 'return { run = function(c) c:sleep(math.max(1, 2)) end }' >scenarios/planted.lua
expect 0 '' lua "a correct scenario"
echo 'return { run = function(c) c:check(raeder) end }' >scenarios/planted.lua
expect 1 "planted.lua.*undefined variable 'raeder'" lua "a misspelled variable in Lua"
echo 'return { run = function(c) c:check(os.time(), string.dump) end }' >scenarios/planted.lua
expect 1 "planted.lua.*undefined variable 'os'" lua "a library that the sandbox lacks"
expect 1 "planted.lua.*undefined field 'dump'" lua "a function that the sandbox lacks"

if command -v lua-language-server >/dev/null; then
    cp "$(dirname "$lint")/../../.luarc.json" .
    printf '%s\n' '---@param count integer' 'local function show(count) print(count) end' 'show("one")' >sim/planted.lua
    expect 1 'param-type-mismatch' lua_types "a wrong type in Lua"
fi

if command -v deno >/dev/null; then
    echo 'let unused = 1;' >reports/planted.js
    expect 1 'no-unused-vars' javascript "an unused variable in JavaScript"
    echo 'document.title = 1;' >reports/planted.js
    expect 1 'not assignable' javascript "a wrong type in JavaScript"
fi

# With LINT_SINCE, a change reaches the users of a header, also through a header that is not linted, and no other file.
printf '#include "sim/engine/clock.h"\n%s\n' 'int twice(int a) { return a - a; }' >sim/includes.c
echo '#include "sim/planted.h"' >sim/engine/clock.h # listed in unlinted.txt
: >sim/planted.h
: >sim/sourced.sh
sed -i '1a # shellcheck source=sim/sourced.sh\n. sim/sourced.sh' sim/planted.sh
compiled sim/includes.c sim/planted.c
printf 'build\nout.txt\n' >.gitignore
git init -q . && git add . && git -c user.name=test -c user.email=test@example.com commit -qm first
export LINT_SINCE=HEAD
echo '# changed' >CMakeLists.txt
for what in c shell python lua; do
    expect 0 '' $what "no change of $what"
done
echo '/* changed */' >sim/planted.h
expect 1 'includes.c.*misc-redundant-expression' c "a changed header"
! grep -q 'planted\.c' out.txt || { echo "FAILED: a file that did not change was linted"; failures=1; }
echo '# changed' >sim/sourced.sh
expect 1 'planted.sh' shell "a changed script that another one sources"
echo 'return raeder' >scenarios/new.lua
expect 1 'new.lua' lua "a file that git does not know yet"
echo '# changed' >>.clang-tidy
expect 1 'planted.c' c "changed settings of the linter"
LINT_SINCE=no-such-commit
expect 128 'no-such-commit' c "a commit that does not exist"
unset LINT_SINCE

expect 1 'no file sim/cluster/address.c' list "a file that moved"
sed 's/^[^#][^ ]* /- /' tests/rules/unlinted.txt >list && mv list tests/rules/unlinted.txt
expect 0 '' list "files that are gone"
echo 'sim/planted.c sim/planted.c' >>tests/rules/unlinted.txt
expect 1 'a file joined the list' list "a new file on the list"

exit "$failures"
