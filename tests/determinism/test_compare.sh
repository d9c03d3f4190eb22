#!/bin/sh
# compare.sh finds a run that differs between two builds. usage: test_compare.sh COMPARE.sh
set -eu

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT INT TERM
cd "$folder"
failures=0

# report FILE LETTER...: writes a test report of scenarios 1, 2, ... whose fingerprints consist of these letters.
report()
{
    file=$1
    shift
    at=0
    echo '<testsuite>' >"$file"
    for letter; do
        at=$((at + 1))
        mark=$(printf '%032d' 0 | tr 0 "$letter")
        printf '<system-out>fingerprint: scenarios/%s.lua 1 %s\n1 runs passed</system-out>\n' "$at" "$mark" >>"$file"
    done
}

# expect CODE TEXT FIRST SECOND
expect()
{
    code=0
    said=$(sh "$compare" "$3" "$4") || code=$?
    case $code,$said in
    "$1",*"$2"*) ;;
    *) echo "FAILED: $3 with $4: exit code $code: $said" && failures=1 ;;
    esac
}

compare=$1
report same.xml a b c
report fewer.xml a b
report other.xml a d c
report none.xml
expect 0 '3 runs compared, 0 differ' same.xml same.xml
expect 0 '2 runs compared, 0 differ' same.xml fewer.xml
expect 1 'scenarios/2.lua with seed 1: dddd' same.xml other.xml
expect 1 'scenarios/3.lua with seed 1: cccccccccccccccccccccccccccccccc, not run there' fewer.xml same.xml
expect 1 '0 runs compared' same.xml none.xml
exit "$failures"
