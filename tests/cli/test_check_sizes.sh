#!/bin/sh
# With many files, replisim check runs few seeds at full size, and finds what --exact finds.
# usage: test_check_sizes.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
set -- check "$sources/tests/data/check/arc-no-query-gate.yaml" --data 8GiB --file-size 2MiB --only pod-crash --no-fixes \
    --config replication_reconciliation_interval_seconds=300

run "$@" --exact --out exact
expect 1 '' "--exact"
lacks out.txt 'at full size'
has exact/pod-crash.lua 'shortcuts = false'

run "$@" --out quick
expect 1 '' "the default"
has out.txt 'which the table shows, and 10 with only 64 files' 'at full size, '
has quick/pod-crash.lua 'shortcuts = true' 'data = 8589934592, file_size = 2097152,'

run "$@" --jobs 1 --out quick --json
python3 - "$program" <<'END' || fail "the two checks disagree"
import json, shlex, subprocess, sys
exact, quick, serial = (json.load(open(name)) for name in ("exact/check.json", "quick/check.json", "out.txt"))
[wanted], [got] = exact["operations"], quick["operations"]
assert exact["is_exact"] and wanted["runs"] == 10 and "small" not in wanted
assert 1 <= got["runs"] == len(got["seeds"]) < 10 and got["small"]["runs"] == 10, got
assert serial["operations"] == quick["operations"], "the number of jobs changes the result"
ids = [{id for finding in check["findings"] for id in finding["symptoms"]} for check in (exact, quick)]
assert ids[0] == ids[1] and ids[0], ids
for key in "no_leader_s", "incomplete_s", "takes_s":
    assert abs(got[key] - wanted[key]) <= max(0.1 * wanted[key], 1), (key, got[key], wanted[key])
for finding in quick["findings"]:
    assert set(finding["failed_seeds"]) <= set(got["seeds"]), finding
    command = [sys.argv[1], *shlex.split(finding["reproduce"])[1:], "--json"]
    result = json.loads(subprocess.run(command, stdout=subprocess.PIPE).stdout)
    assert finding["kind"] in [violation.get("measure") for violation in result["violations"]], finding
END
finish
