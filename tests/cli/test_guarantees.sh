#!/bin/sh
# Summaries and pages give the outcome of each guarantee.
# usage: test_guarantees.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
unset GITHUB_ACTIONS

# Arc never registers a flush whose writer crashed first.
cat >case.lua <<'END'
return { name = "case", closing = "short", shortcuts = true, params = { kind = "held" },
  cluster = { writers = 1, readers = 2, release = "arc" },
  expect = function(params) return { accept = params.kind == "tolerated" and { "arc" } or nil,
    may_have_no_effect = { "disk.lie_about_sync" } } end,
  run = function(c)
    local writer = c:node("writer-1")
    if c.params.kind == "held" then return end
    if c.params.kind == "outside" then c:node("reader-1"):disk{ lie_about_sync = true } c:flush() c:settle() end
    c.net:isolate(writer)
    writer:flush{ path = "db/cpu/2026/01/01/00/<b>%s.parquet", bytes = 100 }
    writer:kill{ host = false }
    c:sleep("10s")
    c.net:heal()
    writer:start()
  end }
END

title="a run"
run run case.lua
lacks out.txt kept broken judged
run run case.lua --verbose
has out.txt '  guarantees   held: kept, readable, nothing-else, available'
run run case.lua --set kind=broken
expect 1 '' "$title"
has out.txt '  broken       kept, readable'
lacks out.txt nothing-else available
run run case.lua --set kind=broken --verbose
has out.txt '  guarantees   broken: kept, readable' ' held: nothing-else' 'held in the end: available' '  reason '
run run case.lua --set kind=outside --without query-complete --at-most never_visible=1 --out page --verbose
expect 0 '' "outside the fault model"
for file in out.txt page/index.html; do
    has "$file" 'not judged: all four guarantees, because a disk ignored syncs' 'the run left the fault model at ' \
        'kept was not met, which does not fail the run: writer-1: '
done
has page/index.html '&lt;b&gt;%s.parquet'
lacks page/index.html '<b>%s'

title="explain"
run explain case.lua --set kind=broken --property kept --jobs 1
has out.txt 'kept at guarantee/' 'wrote the file'

title="merged shards"
sweep() { run sweep case.lua --vary kind=held,broken,tolerated,outside --seeds 1..2 --jobs 1 "$@"; }
sweep --shard 0/2 --db 0.db --json
sweep --shard 1/2 --db 1.db --json
run merge all.db 1.db 0.db
run_without_plots report all.db --out report
GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary.md sweep --db all.db --resume --verbose
for file in out.txt summary.md report/index.html; do
    has "$file" 'broken in 2 runs (first: case kind=broken, seed 1): kept, readable' 'broken but tolerated in 2 runs' \
        'held in 6 runs: nothing-else' 'seed 1): all four guarantees, because a disk' 'not judged and not met in 2 runs'
done
sweep --db all.db --resume --json
tail -n 1 out.txt >sweep.json
holds sweep.json "$title" '[(g["status"], g["cause"], g["runs"], g["seed"]) for g in r["guarantees"] if g["name"] == "kept"] ==
    [("broken", None, 2, 1), ("tolerated", None, 2, 1), ("held", None, 2, 1), ("not-judged", "ignored-syncs", 2, 1),
    ("unmet", None, 2, 1)]'

title="older results"
mkdir old
for file in result.json lag.csv sweep.db trouble.lua; do cp "$sources/tests/data/stored/$file" old; done
run report old/sweep.db --out old-sweep
expect 0 '' "$title"
run report old --out old-run
expect 0 '' "$title"
(cd old && run sweep trouble.lua --seeds 1..4 --db sweep.db --resume --force)
has out.txt 'already in the database'
for file in out.txt old-sweep/index.html old-run/index.html; do lacks "$file" guarantees; done

finish
