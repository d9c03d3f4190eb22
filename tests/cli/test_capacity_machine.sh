#!/bin/sh
# The page cache, the limit on operations, the window, bursts and merges have the effects that arithmetic predicts.
# usage: test_capacity_machine.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

# holds TITLE CONDITION OPTION...: the Python expression must be true of a run of `capacity`.
holds()
{
    title=$1 condition=$2
    shift 2
    run run load/capacity.lua --json --set duration=25s --set file_size=2MB --set rate=5/s "$@"
    python3 - "$condition" <<'PYTHON' || fail "$title: $(cat err.txt)"
import json, sys
result = json.load(open("out.txt"))
load = result["load"][0]
def busy(kind): return max(each["busy"] for each in [*load["resources"], load["hardware"]] if each["kind"] == kind)
def near(value, expected): return abs(value / expected - 1) < 0.06
sys.exit(0 if result["verdict"] == "pass" and eval(f"({sys.argv[1]})") else json.dumps(load))
PYTHON
}

disk="--set disk_write=50MB/s --set disk_read=50MB/s"
zones="--set zones=2 --set readers=1 --set zone_link=12.5MB/s"
# shellcheck disable=SC2086 # The variables hold several options.
{
    for pieces in coarse fine; do
        holds "new files come from memory" 'near(busy("disk"), 0.2)' $disk --set storage.pieces=$pieces
        holds "files that exceed the cache" 'near(busy("disk"), 0.8)' $disk --set storage.pieces=$pieces --set cache=1MB
        holds "a window that is not a whole number of pieces" 'load["limit"]["kind"] == "workers" and near(load["carried"], 0.5)' \
            --set zones=2 --set readers=1 --set zone_latency=100ms --set window=300kB --set storage.pieces=$pieces
    done
    holds "a read costs its bytes" 'busy("disk") < 0.01' $disk --set cache=0 --set disk_iops=0 --set file_size=1KiB \
        --set release=arc-26.09
    holds "a full disk" 'load["limit"]["kind"] == "disk" and near(load["carried"], 0.5)' --set disk_write=5MB/s
    holds "more writes than can be in progress" 'near(load["files_per_s"], 60) and near(load["carried"], 0.2)
        and result["writes"]["acknowledged"] == 1500' --set release=arc-26.09 --set rate=60/s --set file_size=100kB \
        --set disk_write=1.2MB/s --set readers=1
    holds "all writers of Arc take writes" 'near(busy("zone-out"), 0.107) and near(load["zone_bytes_per_s"], 4e7)' \
        --set release=arc-26.09 --set writers=3 --set zones=3
    holds "links that writers and readers share" 'near(load["carried"], 0.75)' --set release=arc-26.09 --set writers=3 \
        --set link=12.5MB/s
    holds "timeouts that leave no room" 'load["cause"] == "failures"' --set release=arc-26.09 --set slow_link=2.4MB/s \
        --set rate=50/min --config replication_fetch_timeout_ms=600
    holds "a drain that is far longer than the load" 'load["backlog"] == "growing"' --set readers=1 --set file_size=100kB \
        --set slow_link=6kB/s --config replication_pull_workers=1
    holds "bursts that drain" 'load["backlog"] == "steady" and near(load["files_per_s"], 5)
        and near(busy("zone-out"), 0.8) and load["burst"]["limit"]["kind"].startswith("zone")' $zones --set burst=5 --set burst_every=10s
    holds "bursts that do not drain" 'load["backlog"] == "growing" and near(load["carried"], 6.25 / 7)' \
        $zones --set burst=5 --set burst_every=10s --set rate=7/s
    holds "random arrivals are not bursts" '"bursts" not in load' --set arrivals=poisson --set file_size=1KiB --set rate=20/s
    holds "merges copy each byte once more" 'load["backlog"] == "steady" and near(load["zone_bytes_per_s"], 8e6)' \
        $zones --set rate=2/s --set merge=10 --set merge_every=40s
    holds "merges that overload a link" 'load["backlog"] == "growing" and load["limit"]["kind"].startswith("zone")' \
        $zones --set rate=4/s --set merge=10 --set merge_every=20s
    # The writes that it still lacks when it becomes ready do count.
    holds "a reader is not queried during its refill" 'result["visible_seconds"]["max"] < result["recovery"]["seconds"] / 5' \
        $disk --set refill=200MB
    holds "a sole reader is awaited" 'result["visible_seconds"]["max"] > 5' $disk --set refill=200MB --set readers=1 \
        --set writers=2
    holds "many initial files" 'result["files"] > 6000' --set release=arc-26.09 --set writers=3 --set readers=6 \
        --set cluster.files.count=6000 --set cluster.files.bytes=1MiB
}

for wrong in window=1KiB burst=0.5 merge=1 disk_iops=-1 cache=much slow_link=thin; do
    run run load/capacity.lua --set $wrong
    expect 2 "${wrong%=*}" "$wrong"
done
"$program" check --example >example.yaml
for wrong in "iops 3k" "cache 4" "window 1GiB"; do
    run check example.yaml "--${wrong% *}" "${wrong#* }"
    expect 2 "$wrong: expected" "check --$wrong"
done
run check example.yaml --data 100MiB --only pod-crash --seeds 1 --no-fixes --iops 500 --cache 0 --window 1MiB --out checked
grep -q 'iops = 500, cache = 0, window = 1048576' checked/pod-crash.lua || fail "check ignores its machine: $(cat err.txt)"
run check example.yaml --data 100MiB --only pod-crash --seeds 1 --no-fixes --disk 4000MiB/s --out fast
grep -q 'iops = 32000,' fast/pod-crash.lua || fail "the default of --iops limits a fast disk: $(cat err.txt)"
holds "more writes than one group of clients makes" 'near(result["files"], 250)' \
    --set rate=10/s --set burst=250 --set burst_every=5s --set file_size=1 --set readers=1
finish
