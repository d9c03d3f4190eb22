#!/bin/sh
# No summary says that a guarantee held, without a caveat, beside the harm that it denies.
# usage: test_caveats.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
unset GITHUB_ACTIONS
scenario=$sources/tests/cli/caveats.lua

# try CASE EXIT_CODE [OPTION...]
try()
{
    title=$1 wanted=$2
    shift 2
    run run --verbose "$scenario" --set "case=$title" "$@"
    expect "$wanted" '' "$title"
    awk -f "$sources/tests/scenarios/summary.awk" out.txt || fail "$title"
}

try crash 1
try crash 0 --at-most lost=3 --out page
for file in out.txt page/index.html; do
    has "$file" 'loss excused: kept' '3 lost'
done
holds page/result.json "$title" 'r["guarantees"][0] == {"name": "kept", "status": "held", "caveat": "excused-loss",
    "lost": {"count": 3, "bytes": 48 << 20, "writes": 0, "on_claims": 0, "by_fault": True, "by_timeout": False}}'
try timeout 0 --at-most lost=3 --json
holds out.txt "$title" 'r["guarantees"][0]["lost"]["by_timeout"]'

try left_down 1
try left_down 0 --at-most never_visible=3
has out.txt 'partly judged: kept, readable' '0 lost, 3 never visible'
try scaled_in 1 --no-loss
has out.txt 'loss excused: kept' '3 lost' '3 files are stranded' 'its claim has the file'
try scaled_in 1 --set release=arc-26.09
has out.txt 'broken: kept' 'guarantee/stranded'
try log_on_a_claim 1 --set release=arc-26.09 --set wal=true --no-loss
has out.txt 'its write-ahead log stays on its claim'
try scaled_to_zero 0 --no-loss
has out.txt 'not judged: all four'
try scaled_out_again 0 --no-loss
has out.txt 'held: kept'

try behind 0
has out.txt 'held in the end: readable' 'ready but behind at least 19 s'
try incomplete 0
has out.txt 'held in the end: readable' 'incomplete answers at least 10'
try uncommitted 0
has out.txt 'held in the end: readable' '1 not within 10 s'
try deleted 0
has out.txt 'held in the end: readable, nothing-else' 'deleted or damaged rows at least 25 s'
try one_writer_refuses 0
has out.txt 'held in the end: readable, available' '5 refused'
try full 0
has out.txt 'not judged: available, because no writer had room'
try no_writer 0
has out.txt 'partly judged: available' 'no writer at least'

try start_during_faults 1 --set release=arc
has out.txt 'broken: readable' 'which was registered before it started'
try start_after_a_blip 1 --set release=arc
has out.txt 'broken: readable'
try start_during_faults 0 --json
holds out.txt "$title" 'r["guarantees"][1]["starts"] == {"judged": 1, "excused": 0, "not_judged": 0}'
try sole_voter_crashes 0 --set voters=1
has out.txt 'held: kept'

title="a sweep"
sweep() { run sweep --verbose "$scenario" --vary case=crash,behind --seeds 1..1 --jobs 1 --db all.db "$@"; }
sweep --json
tail -n 1 out.txt >sweep.json
holds sweep.json "$title" '[(g["status"], g["cause"], g["runs"]) for g in r["guarantees"] if g["name"] == "kept"] ==
    [("caveat", "excused-loss", 1), ("held", None, 2)]'
run_without_plots report all.db --out report
sweep --resume
for file in out.txt report/index.html; do
    has "$file" 'loss excused in 1 run (caveats case=crash, seed 1): kept' 'held in 1 run: kept'
done

finish
