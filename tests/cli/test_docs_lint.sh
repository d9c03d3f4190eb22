#!/bin/sh
# The links and anchors of the manual resolve, and the README stays short.
# usage: test_docs_lint.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
lint=$sources/tests/cli/lint_pages.py

python3 "$lint" "$sources" 799 >out.txt || fail "$(cat out.txt)"

# Each check reports a planted mistake, and nothing else.
mkdir docs
echo '[a](docs/a.md#the-cflush-call) [b](docs/a.md#comment) [c](docs/c.md)' >README.md
# shellcheck disable=SC2016 # backticks of Markdown
printf '# The `c:flush` call\n```sh\n# comment\n```\n' >docs/a.md
! python3 "$lint" . 2 >out.txt || fail "planted mistakes pass"
diff - out.txt <<'END' || fail "planted mistakes"
README.md: docs/a.md#comment: no such heading
README.md: docs/c.md: no such file
README.md: 3 words, limit 2
END
finish
