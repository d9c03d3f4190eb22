#!/bin/sh
# replisim check derives the new files from the load and the pods' settings, and knows who merges them.
# usage: test_check_load.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_fixes.sh
. "$2/tests/cli/lib_fixes.sh"

# manifests VERSION [VARIABLE=VALUE...]: writes three writers and two readers with the settings of the image.
manifests()
{
    grep -vE 'MAX_BUFFER_AGE|FAILOVER_ENABLED|RECONCILIATION_INTERVAL' "$sources/tests/data/check/arc-no-query-gate.yaml" |
        sed "s/arc:26.09.4/arc:$1/" >in.yaml
    shift
    for pair; do
        sed -i "/name: ARC_CLUSTER_ENABLED/a\\            - {name: ARC_${pair%%=*}, value: \"${pair#*=}\"}" in.yaml
    done
}

# plan [OPTION...]: writes the load and the scenario, and abandons the run.
plan()
{
    rm -rf out
    run check in.yaml --only partition --seeds 1 --data 20MiB --no-fixes --timeout 1ms --out out "$@"
}

# The columns are the manifests, the options, and the files a minute, who merges them and how many wait for that.
while IFS='|' read -r settings options wanted; do
    # shellcheck disable=SC2086 # Both are lists of words.
    manifests $settings && plan $options
    found=$(json out/check.json '"{:.0f} {} {}".format(60 * report["load"]["new_files_per_s"],
        report["load"].get("merged_by"), report["load"]["unmerged_files"])')
    [ "$found" = "$wanted" ] || fail "$settings $options: $found, not $wanted"
    case $wanted in
    *None*) has out/check.json 'No pod merges files' && has out/partition.lua 'merge = 0' ;;
    *) lacks out/check.json 'No pod merges files' && has out/partition.lua 'merge = 4' 'merger = "writer"' ;;
    esac
    # The simulated writers make as many files as were derived.
    sed 's/^ *local target = .*/c:sleep(1) local n = op.clients:status().files c:sleep(15) print("files", 4 * (op.clients:status().files - n)) error("")/' \
        out/partition.lua >count.lua
    case $settings in *COMPACTION*) continue ;; esac
    run run count.lua --set combine=1
    sed -n 's/.*files[[:space:]]\([0-9]*\)$/\1/p' err.txt | awk -v wanted="${wanted%% *}" \
        '{ is_near = ($1 - wanted) ^ 2 <= (12 + wanted / 20) ^ 2 } END { exit !is_near }' ||
        fail "$settings $options: the run has $(head -n 2 err.txt)"
done <<'END'
26.09.4||1728 None 2488320
27.01.1 CLUSTER_FAILOVER_ENABLED=true|--writes 5000/s|576 writer 69120
26.09.4 CLUSTER_FAILOVER_ENABLED=true|--writes 1/s --measurements 4|240 writer 28800
26.09.4 INGEST_MAX_BUFFER_AGE_MS=5000|--ingest 1/s|33 None 48000
26.09.4 INGEST_MAX_BUFFER_AGE_MS=5000 INGEST_MAX_BUFFER_SIZE=50000|--ingest 2/s|120 None 172800
26.09.4 COMPACTION_ENABLED=false|--ingest 30GB/day --file-size 10MiB|1728 None 2488320
26.09.4 COMPACTION_ENABLED=false INGEST_MAX_BUFFER_SIZE=100||6000 None 8640000
26.09.4|--ingest 6/min|6 None 8640
26.09.4 CLUSTER_FAILOVER_ENABLED=true COMPACTION_ENABLED=false INGEST_MAX_BUFFER_AGE_MS=100||1728 None 2488320
26.09.4 CLUSTER_FAILOVER_ENABLED=true COMPACTION_HOURLY_MIN_AGE_HOURS=3|--writes 1/s|60 writer 14400
END

manifests 26.09.4 CLUSTER_FAILOVER_ENABLED=true
while IFS='|' read -r options message; do
    # shellcheck disable=SC2086
    plan $options
    expect 2 "$message" "$options"
done <<'END'
--measurements 0|--measurements 0: expected
--writes 10|--writes 10: expected
--writes 1/day|--writes 1/day: expected
END

title="a load above the limit is reduced, and not judged"
plan --measurements 100
has out.txt 'load       The load makes 2,880 files a second'
has out/check.json '"name": "true-load"'
has out/partition.lua 'measurements = 17,'
plan --writes 5000/s --config ingest.max_buffer_age_ms=1
has out/check.json '"name": "true-load"'

title="a reader that was cut off overflows its queue"
cut_off()
{
    run check in.yaml --only partition --seeds 2..2 --data 20MiB --at-most unregistered=9999 --no-fixes --out out "$@"
}
cut_off
expect 1 '' "$title"
has out/check.json '"partition/incomplete/arc-reader"'
run run out/partition.lua --seed 2 --config replication_queue_size=9216
expect 0 '' "$title: a larger queue"

title="a baseline without measurements gets the pods' true load"
cp out/partition.lua true_load.lua
json out/check.json '__import__("json").dumps({**report, "findings": [], "operations": [],
    "load": {key: value for key, value in report["load"].items() if key != "measurements"}})' >old.json
cut_off --baseline old.json
expect 1 '' "$title"
cmp -s true_load.lua out/partition.lua || fail "$title: $(diff true_load.lua out/partition.lua)"

title="failover is the fix for files that nobody merges"
manifests 26.09.4
run check in.yaml --only rolling-restart --seeds 1 --data 20MiB --at-most unregistered=9999 --at-most incomplete=1h --out out
expect 1 '' "$title"
has out.txt '1 finding in your manifests' 'fix 1: Set ARC_CLUSTER_FAILOVER_ENABLED=true'

title="capacity takes the same description"
run run capacity --set release=arc-26.09 --set ingest=86.4GB/day --set measurements=2 --set duration=25s --json
[ "$(json out.txt '[round(report["load"][0][key] / unit) for key, unit in (("files_per_s", 1), ("bytes_per_s", 1e5))]')" = \
    '[19, 10]' ] || fail "$title: $(cut -c 1-300 out.txt err.txt)"

finish
