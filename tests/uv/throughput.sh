#!/bin/sh
# How fast a new reader fetches what a writer has: two real processes on loopback, in memory and on the disk. Each time
# is compared with `sha256sum` of the same files in the same run, which a busy host slows down equally.
#
# usage: throughput.sh PROGRAM [--only NAME] [KEY=VALUE...]
#   --only      one of the measurements, by the name in the first column
#   KEY=VALUE   settings of both nodes, such as replication_pull_workers=16
#
# `start` counts from the reader's start to its last file, `fetch` from its first file to its last, and `ratio` compares
# that with `sum`; `cpu` is the CPU time that each process used meanwhile. It fails when a fetch takes more than
# twice as long as sha256sum (small files: ten times), or when a process needs 64 MiB for one large file.
#
# BENCH_DISK is a folder on a disk, with room for 12 GiB; default: /var/tmp.
set -eu
LC_ALL=C
export LC_ALL
here=$(cd "$(dirname "$0")" && pwd)
bench_program=$(realpath "$1")
shift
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

# measure NAME FOLDER COUNT BYTES RATIO: fails if the fetch takes more than RATIO times as long as sha256sum.
measure()
{
    [ -z "$only" ] || [ "$only" = "$1" ] || return 0
    measured=$((measured + 1))
    mkdir "$2/$1"
    cd "$2/$1"
    make_files "$3" "$4"
    # shellcheck disable=SC2086 # a list of words
    start writer --role writer $settings
    writer_pid=$pid
    until_true 30 "$program" status --node "$control" || fail "the writer is not ready"
    find made -type f -print0 | xargs -0 -P 2 "$program" flush --node "$control" --measurement cpu >/dev/null || fail "$1: not flushed"
    before_s=$(now)
    find made -type f -print0 | xargs -0 sha256sum >/dev/null
    sum_s="$before_s $(now)"
    writer_cpu=$(cpu "$writer_pid")
    began_s=$(now)
    # shellcheck disable=SC2086
    start reader --role reader --seeds "$peers" $settings
    until_true 300 has_all "$3" || fail "$1: $(find reader/files -name '*.parquet' | wc -l) of $3 files came"
    echo "$1 $3 $4 $sum_s $began_s $(came) $writer_cpu $(cpu "$writer_pid") $(cpu "$pid") $(peak "$writer_pid") $(peak "$pid") $5" |
        awk '{ sum = $5 - $4; start = $8 - $6; fetch = $2 == 1 ? start : $8 - $7
            printf "%-12s %6d %10s %8.2f %8.2f %8.2f %6.1f %8.0f %8.2f %8.2f %8d %8d\n", $1, $2, $3, sum, start, fetch,
                fetch / sum, $2 * $3 / fetch / 1e6, $10 - $9, $11, $12, $13
            exit fetch > $14 * sum || ($2 == 1 && ($12 >= 64 || $13 >= 64)) }' || fail "$1: too slow, or too much memory"
    kill -KILL "$writer_pid" "$pid"
    stop "$writer_pid"
    stop "$pid"
    cd /
    rm -rf "${2:?}/$1"
}

measured=0
printf '%-12s %6s %10s %8s %8s %8s %6s %8s %8s %8s %8s %8s\n%-12s %6s %10s %8s %8s %8s %6s %8s %8s %8s %8s %8s\n' \
    '' files bytes 'sum s' 'start s' 'fetch s' ratio MB/s 'cpu s' 'cpu s' 'peak MiB' 'peak MiB' \
    '' '' each '' '' '' '' '' writer reader writer reader
measure small "$in_memory" 10000 4096 10
measure large "$in_memory" 1000 1048576 2
measure small-disk "$on_disk" 10000 4096 1000 # a disk may be slow
measure large-disk "$on_disk" 1000 1048576 1000
measure huge-disk "$on_disk" 1 4294967296 1000
[ "$measured" -gt 0 ] || fail "there is no measurement $only"
finish
