#!/bin/sh
# Twelve clusters whose limit follows from arithmetic. The report must name the resource, and estimate the rate within 5 %.
# The rates that are tried are 0.5, 0.8, 1.3 and 2 times the limit, so none of them is the answer.
# usage: test_capacity_limits.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

# limit TITLE KIND SECONDS_PER_FILE OPTION...
limit()
{
    title=$1 kind=$2
    expected=$(awk "BEGIN { MiB = 1048576; hash = 1.75e9; window = 524288; print 60 / ($3) }")
    shift 3
    rates=$(awk -v r="$expected" 'BEGIN { printf "%.0f/min,%.0f/min,%.0f/min,%.0f/min", r / 2, r * 0.8, r * 1.3, r * 2 }')
    rm -f runs.db
    run sweep load/capacity.lua --seeds "${CAPACITY_SEEDS:-1}" --set duration=25s --vary "rate=$rates" \
        --db runs.db -q "$@"
    expect 0 '' "$title: the sweep"
    run report runs.db --json
    python3 - "$title" "$kind" "$expected" <<'PYTHON' || fail "$title"
import json, sys
title, kind, expected = sys.argv[1], sys.argv[2], float(sys.argv[3])
found = json.load(open("out.txt"))["studies"][0]["capacities"][0]
rate = 60 * (found["files_per_s"] or 0)
print(f"{title}: {rate:.1f} of {expected:.1f} files/min, {100 * (rate / expected - 1):+.1f} %, {found['limit']}")
sys.exit(found["limit"]["kind"] != kind or abs(rate / expected - 1) > 0.05)
PYTHON
}

fast="--set disk_write=4GiB/s --set disk_read=8GiB/s"
arc="--set release=arc-26.09"
# shellcheck disable=SC2086 # The variables hold several options.
{
    limit "a writer's link" link-out '3 * 30 * MiB / 125e6' $arc $fast --set link=1Gbit/s
    limit "a slow link, small files" link-out '2 * 2 * MiB / 25e6' $fast --set link=200Mbit/s \
        --set readers=2 --set file_size=2MiB
    limit "two zones" zone-out '3 * 30 * MiB / 62.5e6' --set readers=5 --set zones=2 --set zone_link=500Mbit/s
    limit "three zones" zone-out '4 * 8 * MiB / 125e6' $arc $fast --set readers=5 --set zones=3 --set file_size=8MiB
    limit "a disk that serves three readers" disk '30 / 250 + 30 * MiB / hash + 3 * 30 / 500' $arc --set cache=0
    limit "a disk's operations" disk-operations '(2 + 4) / 60' $arc --set file_size=1MiB --set disk_iops=60
    limit "a long link" zone-out '2 * 30 * MiB / 125e6' --set zones=2 --set zone_latency=40ms
    limit "a disk that writes slowly" disk '10 / 50' --set readers=1 \
        --set file_size=10MiB --set disk_write=50MiB/s --set disk_read=2GiB/s
    # A copy takes one round trip for each window, and one to connect.
    limit "four workers" workers '(30 * MiB / window + 1) * 0.080 / 4' $fast --set zones=2 --set zone_latency=40ms \
        --set window=512KiB
    limit "eight workers" workers '(10 * MiB / window + 1) * 0.120 / 8' $arc $fast --set zones=2 --set readers=1 \
        --set zone_latency=60ms --set file_size=10MiB --config replication_pull_workers=8 --set window=512KiB
    limit "one worker, small files" workers '2 * 0.200' $fast --set zones=2 --set readers=1 \
        --set zone_latency=100ms --set file_size=64KiB --config replication_pull_workers=1
    limit "one registration at a time" registrar '0.050' $arc $fast --set file_size=10KiB --set disk_sync=50ms
}
finish
