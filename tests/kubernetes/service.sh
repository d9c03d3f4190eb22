#!/bin/sh
# A node with a controller is behind only while it answers queries. usage: service.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# Prints the report's metrics of reader-1 that depend on readiness.
presence()
{
    "$program" report "$1" --csv | grep -E ',reader-1,(behind|not_ready|stale\.ready),' | cut -d , -f 2-6
}

# behind yes|no OPTION...: checks whether reader-1 was behind, and that the trace gives the same times as the run.
behind()
{
    wanted=$1
    shift
    run_without_plots run "$sources/tests/kubernetes/service.lua" "$@" --at-most unready=1 -q --out out --trace trace.jsonl
    [ "$code" -eq 0 ] || fail "$*: $(cat out.txt err.txt)"
    seen=no
    if grep -q '^reader-1,.*behind' out/lanes.csv; then seen=yes; fi
    [ "$seen" = "$wanted" ] || fail "$*: behind: $seen"
    presence out >run.txt
    [ -s run.txt ] || fail "$*: the report has no metrics of reader-1"
    presence trace.jsonl | diff run.txt - || fail "$*: the trace gives other times"
}

behind yes --set path=/ready
behind no --set path=/ready --set gate=true
behind no --set path=/readyz
behind yes --set late=true --set gate=true
behind no --set late=true --set delay=100
behind yes --set late=true --set terminating=true
behind no --set late=true --set terminating=true --set cluster.readers=2

# outages "NO_READER NO_WRITER" OPTION...: checks the whole seconds of these outages while the only pods terminate.
outages()
{
    wanted=$1
    shift
    run run "$sources/tests/kubernetes/terminating.lua" "$@" --json
    seen=$(python3 -c 'import json, sys
outcome = json.load(sys.stdin)["outcome"]
print(round(outcome["no_reader_s"]), round(outcome["no_writer_s"]))' <out.txt) || true
    [ "$seen" = "$wanted" ] || fail "$*: outages: $seen $(cat err.txt)"
}

outages "0 0"
outages "20 20" --set hook=10
outages "30 30" --set grace=0
outages "30 20" --set hook=10 --set shared=true
finish
