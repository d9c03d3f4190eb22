#!/bin/sh
# Every C source is as clang-format 14 leaves it; other versions format some lines otherwise. Exit code 77 (skipped)
# without it.
#
# usage: format.sh ROOT
set -eu

cd "$1"
if ! clang-format --version 2>/dev/null | grep -q 'version 14[.]'; then
    echo "skipped: clang-format 14 is not installed"
    exit 77
fi
find protocol fault sim reports tests -name '*.[ch]' -o -name '*.cc' | sort >"${TMPDIR:-/tmp}/format.$$"
trap 'rm -f "${TMPDIR:-/tmp}/format.$$"' EXIT INT TERM
xargs clang-format --dry-run -Werror --ferror-limit=5 <"${TMPDIR:-/tmp}/format.$$"
