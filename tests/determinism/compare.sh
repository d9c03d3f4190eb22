#!/bin/sh
# Checks that two builds ran the same scenarios identically, by comparing the fingerprints in their test reports.
#
# usage: compare.sh REPORT.xml OTHER.xml   as tests/run.sh leaves them: build/check/tests.xml, build/asan/tests.xml
# Exit code 1 when a run of OTHER has another fingerprint in REPORT or is not there, or when OTHER has none.
set -eu

# marks REPORT: prints the scenario, seed and fingerprint of each run, in the format of seeds.sh.
marks()
{
    sed -n 's/.*fingerprint: \(.* [0-9]* [0-9a-f]\{32\}\).*/\1/p' "$1"
}

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT INT TERM
marks "$1" >"$folder/first"
marks "$2" >"$folder/second"
awk '
    FILENAME == ARGV[1] { first[$1 " " $2] = $3; next }
    {
        run = $1 " " $2
        count += 1
        before = run in first ? first[run] : "run there"
        if (before != $3) {
            printf "%s with seed %s: %s, not %s\n", $1, $2, $3, before
            failed += 1
        }
    }
    END {
        printf "%d runs compared, %d differ\n", count, failed
        exit failed > 0 || count == 0
    }' "$folder/first" "$folder/second"
