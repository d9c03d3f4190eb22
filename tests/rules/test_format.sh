#!/bin/sh
# format.sh fails on a new line that is badly formatted, and on no older one.
# usage: test_format.sh SOURCES
set -eu

sources=$1
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT INT TERM
cd "$root"
unset LINT_SINCE

commit()
{
    git add . && git -c user.name=test -c user.email=test@example.com commit -qm next
}

# expect CODE NAME [LINT_SINCE]
expect()
{
    code=0
    output=$(LINT_SINCE=${3:-} sh "$sources/tests/rules/format.sh" "$root" 2>&1) || code=$?
    [ "$code" -ne 77 ] || exit 77
    [ "$code" -eq "$1" ] || { echo "FAILED: $2: exit code $code: $output" && exit 1; }
}

git init -q .
: >old.c
commit
printf 'int   older;\n\n' >old.c
cp "$sources/.clang-format" .
commit
echo 'int good;' >>old.c
expect 0 "a good line in a badly formatted file"
expect 0 "a line that is older than the rules" HEAD~
printf '\nint   bad;\n' >>old.c
expect 1 "a bad line that is not committed" HEAD
commit
expect 1 "a committed bad line" HEAD~
expect 1 "a committed bad line without LINT_SINCE"
expect 0 "a bad line before LINT_SINCE" HEAD
expect 1 "a commit that does not exist" no-such-commit
echo 'int   bad;' >new.h
expect 1 "a file that git does not know yet" HEAD
