#!/bin/sh
# The rows `writes` and `visible` of the outcome agree with the account that naive_account.lua keeps, and the row
# `outages` with that of naive_outages.lua.
# usage: test_naive_account.sh PROGRAM SOURCES [BUILD [SEEDS]]
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

run sweep "$sources/tests/cli/naive_account.lua" --seeds "${4:-1..30}" --vary release=current,arc-26.09 \
    --set shortcuts=true --no-verdict --db runs.db --json
expect 0 '' "the sweep"
python3 "$sources/tests/cli/naive_account.py" <out.txt || fail "the accounts differ"

run sweep "$sources/tests/cli/naive_account.lua" --seeds "${4:-1..15}" --vary release=current,arc-26.09 \
    --set deletes=0.4 --set shortcuts=true --no-verdict --db deletions.db --json
expect 0 '' "the sweep with deletions"
python3 "$sources/tests/cli/naive_account.py" <out.txt || fail "the accounts of deletions differ"

run sweep "$sources/tests/cli/naive_outages.lua" --seeds "${4:-1..20}" --vary release=current,arc-26.09 \
    --no-verdict --db outages.db --json
expect 0 '' "the sweep of outages"
python3 "$sources/tests/cli/naive_account.py" <out.txt || fail "the accounts of outages differ"
finish
