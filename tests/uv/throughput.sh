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
# twice as long as sha256sum (small files: ten times), or when a process needs 64 MiB for one large file. A measurement
# in memory is the median of three rounds.
#
# `no-sha` hides the CPU's SHA extensions, so that hashing is most of the work. Its `sum` is that of `openssl dgst`,
# and the fetch may take 0.9 of that. It needs x86-64 and two cores.
#
# REPLISIM_BASELINE names another build of the program, which then runs the measurements in memory in turns with PROGRAM.
# PROGRAM may take 1.15 of its time, which allows for noise.
# BENCH_DISK is a folder on a disk, with room for 12 GiB; default: /var/tmp.
set -eu
LC_ALL=C
export LC_ALL
here=$(cd "$(dirname "$0")" && pwd)
bench_program=$(realpath "$1")
bench_baseline=${REPLISIM_BASELINE:+$(realpath "$REPLISIM_BASELINE")}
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

# Prints the seconds that one core needs to read and hash the files. Only openssl can be told to ignore the SHA extensions.
hashing_time()
{
    set -- sha256sum
    [ -z "${OPENSSL_ia32cap:-}" ] || set -- openssl dgst -sha256
    before_s=$(now)
    find made -type f -print0 | xargs -0 "$@" >/dev/null
    echo "$before_s $(now)" | awk '{ print $2 - $1 }'
}

# fetch_once PROGRAM COUNT BYTES RESULTS: lets a new reader fetch the files, and appends a line to the file RESULTS with
# the columns of the table from `sum s` on.
fetch_once()
{
    program=$1
    # shellcheck disable=SC2086 # a list of words
    start writer --role writer $settings
    writer_pid=$pid
    until_true 30 "$program" status --node "$control" || fail "the writer is not ready"
    find made -type f -print0 | env -u OPENSSL_ia32cap xargs -0 -P 2 "$program" flush --node "$control" --measurement cpu >/dev/null ||
        fail "the files were not flushed"
    sum_s=$(hashing_time)
    if [ "${PWD#"$in_memory"}" != "$PWD" ]; then
        # A hypervisor may have taken free pages back. Touch enough of them, so that the reader does not pay for that.
        dd if=/dev/zero of=pages bs="$3" count="$2" 2>/dev/null
        rm pages
    fi
    writer_cpu=$(cpu "$writer_pid")
    began_s=$(now)
    # shellcheck disable=SC2086
    start reader --role reader --seeds "$peers" $settings
    until_true 300 has_all "$2" || fail "$(find reader/files -name '*.parquet' | wc -l) of $2 files came"
    echo "$2 $3 $sum_s $began_s $(came) $writer_cpu $(cpu "$writer_pid") $(cpu "$pid") $(peak "$writer_pid") $(peak "$pid")" |
        awk '{ start = $6 - $4; fetch = $1 == 1 ? start : $6 - $5
            print $3, start, fetch, fetch / $3, $1 * $2 / fetch / 1e6, $8 - $7, $9, $10, $11 }' >>"$4"
    kill -KILL "$writer_pid" "$pid"
    stop "$writer_pid"
    stop "$pid"
    rm -rf writer reader
}

# median RESULTS: prints the round with the median ratio.
median()
{
    sort -g -k 4,4 "$1" | awk '{ rounds[NR] = $0 } END { print rounds[int((NR + 1) / 2)] }'
}

# print_row NAME COUNT BYTES RESULTS
print_row()
{
    echo "$1 $2 $3 $(median "$4")" | awk '{ printf "%-12s %6d %10s %8.2f %8.2f %8.2f %6.2f %8.0f %8.2f %8.2f %8d %8d\n",
        $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12 }'
}

# measure NAME FOLDER COUNT BYTES RATIO: fails if the fetch takes more than RATIO times as long as hashing the files.
measure()
{
    [ -z "$only" ] || [ "$only" = "$1" ] || return 0
    measured=$((measured + 1))
    mkdir "$2/$1"
    cd "$2/$1"
    make_files "$3" "$4"
    rounds=1 baseline=
    [ "$2" != "$in_memory" ] || rounds="1 2 3" baseline=$bench_baseline
    for _ in $rounds; do
        fetch_once "$bench_program" "$3" "$4" results
        [ -z "$baseline" ] || fetch_once "$baseline" "$3" "$4" baseline_results
    done
    print_row "$1" "$3" "$4" results
    median results | awk -v count="$3" -v limit="$5" '{ exit $4 > limit || (count == 1 && ($8 >= 64 || $9 >= 64)) }' ||
        fail "$1: too slow, or too much memory"
    if [ -n "$baseline" ]; then
        print_row baseline "$3" "$4" baseline_results
        paste -d ' ' results baseline_results | awk '{ print $3 / $12 }' | sort -g |
            awk 'NR == 2 { printf "%-12s %.2f of the time of the baseline\n", "", $1; exit $1 > 1.15 }' ||
            fail "$1: slower than the baseline"
    fi
    cd /
    rm -rf "${2:?}/$1"
}

measured=0
printf '%-12s %6s %10s %8s %8s %8s %6s %8s %8s %8s %8s %8s\n%-12s %6s %10s %8s %8s %8s %6s %8s %8s %8s %8s %8s\n' \
    '' files bytes 'sum s' 'start s' 'fetch s' ratio MB/s 'cpu s' 'cpu s' 'peak MiB' 'peak MiB' \
    '' '' each '' '' '' '' '' writer reader writer reader
unset OPENSSL_ia32cap
measure small "$in_memory" 10000 4096 10
measure large "$in_memory" 1000 1048576 2
if [ "$(uname -m)" = x86_64 ] && [ "$(nproc)" -ge 2 ]; then
    export OPENSSL_ia32cap=':~0x20000000'
    measure no-sha "$in_memory" 500 1048576 0.9
    unset OPENSSL_ia32cap
fi
measure small-disk "$on_disk" 10000 4096 1000 # a disk may be slow
measure large-disk "$on_disk" 1000 1048576 1000
measure huge-disk "$on_disk" 1 4294967296 1000
[ "$measured" -gt 0 ] || fail "there is no measurement $only"
finish
