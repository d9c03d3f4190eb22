#!/bin/sh
# Checks that clang-format 22 would not change the lines of C and C++ that changed since LINT_SINCE. Lines that are older
# than .clang-format are never checked, since other rules or another version formatted them.
#
# usage: format.sh ROOT
# Exit codes: 0 nothing found, 1 findings, 77 (skipped) clang-format 22 or the history is missing.
set -eu

cd "$1"
if ! command -v git-clang-format-22 >/dev/null || ! base=$(git log -1 --format=%H -- .clang-format); then
    echo "skipped: this needs clang-format-22, and a checkout with its history"
    exit 77
fi
if [ -n "${LINT_SINCE:-}" ] && ! git merge-base --is-ancestor "$LINT_SINCE" "$base"; then
    base=$LINT_SINCE
fi
status=0
if ! git clang-format-22 --binary clang-format-22 --extensions c,cc,h --diff "$base"; then
    echo "To format these lines: git clang-format-22 --binary clang-format-22 --force $base"
    status=1
fi
git ls-files -z --others --exclude-standard -- '*.[ch]' '*.cc' | xargs -0 -r clang-format-22 --dry-run -Werror || status=1
exit "$status"
