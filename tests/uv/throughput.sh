#!/bin/sh
# Measures how fast a new reader fetches what a writer has: two real processes on loopback, in memory and on the disk.
#
# usage: throughput.sh PROGRAM [--reduced] [--only NAME] [KEY=VALUE...]
#   --reduced   only the measurements that have metrics in tests/bench/metrics.txt, with less data
#   --only      one of the measurements, by the name in the first column
#   KEY=VALUE   settings of both nodes, such as replication_pull_workers=16
#
# `start` counts from the reader's start to its last file, and `fetch` from its first file to its last; `cpu` is the CPU
# time that each process used meanwhile. A measurement in memory is the median of three rounds. Times on the disk depend
# on the disk, so they are not metrics.
#
# BENCH_DISK is a folder on a disk, with room for 12 GiB; default: /var/tmp.
set -eu
LC_ALL=C
export LC_ALL
here=$(cd "$(dirname "$0")" && pwd)
bench_program=$(realpath "$1")
shift
is_reduced=false large_count=1000 huge_bytes=4294967296
if [ "${1:-}" = --reduced ]; then
    is_reduced=true large_count=300 huge_bytes=536870912
    shift
fi
only=
if [ "${1:-}" = --only ]; then
    only=$2
    shift 2
fi
settings=
for setting in "$@"; do
    settings="$settings --config $setting"
done
disk=${BENCH_DISK:-/var/tmp}
memory=/dev/shm
[ -d "$memory" ] || memory=$disk
TMPDIR=$memory
export TMPDIR
set -- "$bench_program" "$here/../.."
# shellcheck source=tests/cli/lib.sh
. "$here/../cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$here/nodes.sh"
in_memory=$scratch
on_disk=$(mktemp -d "$disk/replisim-XXXXXX")
trap '[ -z "$pids" ] || kill -KILL $pids 2>/dev/null; rm -rf "$in_memory" "$on_disk"' EXIT

now()
{
    date +%s.%N
}

# make_files COUNT BYTES: creates files with distinct contents. If COUNT is 1, the file is mostly sparse.
make_files()
{
    mkdir made
    if [ "$1" -eq 1 ]; then
        echo one >made/one.parquet
        truncate -s "$2" made/one.parquet
    else
        openssl enc -aes-128-ctr -K 1 -iv 1 -in /dev/zero 2>/dev/null | head -c "$(($1 * $2))" |
            split -b "$2" -a 4 --additional-suffix=.parquet - made/
    fi
}

# cpu PID: prints the CPU seconds that the process has used.
cpu()
{
    awk -v ticks="$(getconf CLK_TCK)" '{ print ($14 + $15) / ticks }' "/proc/$1/stat"
}

# peak PID: prints the peak memory of the process in MiB.
peak()
{
    awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/$1/status"
}

has_all()
{
    [ "$(find reader/files -name '*.parquet' -type f 2>/dev/null | wc -l)" -eq "$1" ]
}

# Prints the times at which the first and the last file appeared under their final names.
came()
{
    find reader/files -name '*.parquet' -type f -printf '%C@\n' | sort -n | sed -n '1p;$p' | tr '\n' ' '
}

# fetch_once COUNT BYTES: lets a new reader fetch the files, and appends a line to the file `results` with the columns of
# the table from `start s` on. For small files, two further columns have the wall and CPU time of a plain copy.
fetch_once()
{
    plain=
    [ "$2" -gt 4096 ] || plain=$(python3 -B "$here/../bench/baselines.py" copy made plain)
    rm -rf plain
    # shellcheck disable=SC2086 # a list of words
    start writer --role writer $settings
    writer_pid=$pid
    until_true 30 "$program" status --node "$control" || fail "the writer is not ready"
    find made -type f -print0 | xargs -0 -P 2 "$program" flush --node "$control" --measurement cpu >/dev/null ||
        fail "the files were not flushed"
    if [ "${PWD#"$in_memory"}" != "$PWD" ]; then
        # A hypervisor may have taken free pages back. Touch enough of them, so that the reader does not pay for that.
        dd if=/dev/zero of=pages bs="$2" count="$1" 2>/dev/null
        rm pages
    fi
    writer_cpu=$(cpu "$writer_pid")
    began_s=$(now)
    # shellcheck disable=SC2086
    start reader --role reader --seeds "$peers" $settings
    if ! until_true 300 has_all "$1"; then
        fail "$(find reader/files -name '*.parquet' | wc -l) of $1 files came"
        finish
    fi
    echo "$1 $2 $began_s $(came) $writer_cpu $(cpu "$writer_pid") $(cpu "$pid") $(peak "$writer_pid") $(peak "$pid") $plain" |
        awk '{ start = $5 - $3; fetch = $1 == 1 ? start : $5 - $4
            print start, fetch, $1 * $2 / fetch / 1e6, $7 - $6, $8, $9, $10, $11, $12 }' >>results
    kill -KILL "$writer_pid" "$pid"
    stop "$writer_pid"
    stop "$pid"
    rm -rf writer reader
}

# measure NAME FOLDER COUNT BYTES: prints the round with the median `fetch`. The metrics of small files, which are work
# of the kernel, are ratios to the plain copy. The others are times for 1 GiB.
measure()
{
    [ -z "$only" ] || [ "$only" = "$1" ] || return 0
    measured=$((measured + 1))
    mkdir "$2/$1"
    cd "$2/$1"
    make_files "$3" "$4"
    rounds=1
    [ "$2" != "$in_memory" ] || rounds="1 2 3"
    for _ in $rounds; do
        fetch_once "$3" "$4"
    done
    sort -g -k 2,2 results | awk -v name="$1" -v count="$3" -v bytes="$4" '{ rounds[NR] = $0 } END {
        $0 = rounds[int((NR + 1) / 2)]
        printf "%-12s %6d %10s %8.2f %8.2f %8.0f %8.2f %8.2f %8d %8d\n", name, count, bytes, $1, $2, $3, $4, $5, $6, $7
        if (name == "small") {
            print "metric small_wall", $2 / $8
            print "metric small_cpu", ($4 + $5) / $9
        } else if (NR > 1) {
            print "metric", name "_wall", $2 * 2^30 / (count * bytes), "s"
            print "metric", name "_cpu", ($4 + $5) * 2^30 / (count * bytes), "s"
        }
        if (count == 1) print "metric huge_memory", ($6 > $7 ? $6 : $7) }'
    cd /
    rm -rf "${2:?}/$1"
}

measured=0
printf '%-12s %6s %10s %8s %8s %8s %8s %8s %8s %8s\n' \
    '' files bytes 'start s' 'fetch s' MB/s 'cpu s' 'cpu s' 'peak MiB' 'peak MiB' \
    '' '' each '' '' '' writer reader writer reader
measure small "$in_memory" 10000 4096
measure large "$in_memory" "$large_count" 1048576
if ! "$is_reduced"; then
    measure small-disk "$on_disk" 10000 4096
    measure large-disk "$on_disk" "$large_count" 1048576
fi
measure huge-disk "$on_disk" 1 "$huge_bytes"
[ "$measured" -gt 0 ] || fail "there is no measurement $only"
finish
