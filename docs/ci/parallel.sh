#!/bin/sh
# Runs a sweep in shards under GNU parallel, on this machine or on many over ssh, and prints the summary of the whole.
#
# usage: sh docs/ci/parallel.sh SHARDS OUT.db PATH... [-- OPTION of `replisim sweep`...]
#   e.g.  sh docs/ci/parallel.sh 4 night.db scenarios/rotation -- --seeds 1..1000
#   REPLISIM        the program; default: replisim
#   REPLISIM_HOSTS  a file with one ssh host a line (parallel --sshloginfile); unset: this machine alone.
#                   Each host needs rsync, and the program and the scenarios at the same absolute paths
# OUT.db gets the results of all shards. Exit codes: those of `replisim sweep`.
set -eu

[ $# -ge 3 ] || { sed -n '4,9s/^# \{0,1\}//p' "$0" >&2; exit 2; }
shards=$1 out=$2
shift 2
[ ! -e "$out" ] || { echo "parallel.sh: $out exists already; name another file" >&2; exit 2; }
program=${REPLISIM:-replisim}
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 130' INT TERM

# quote WORD: as one word of a shell command. parallel replaces {} and its like everywhere, also in quotes, so no
# brace is left beside what follows it.
quote()
{
    printf '%s' "$1" | sed -e "s/'/'\\\\''/g" -e "s/{/{''/g" -e "1s/^/'/" -e "\$s/\$/'/"
}

words=
is_after=no
for word in "$@"; do
    if [ "$word" = -- ] && [ $is_after = no ]; then
        is_after=yes
    else
        words="$words $(quote "$word")"
    fi
done

# What a shard found is judged when all are joined: its own exit code says only whether it could run.
shard="$(quote "$program") sweep$words --shard {}/$shards --no-verdict -q --resume --db"
failed=0
# The command is quoted for sh; the login shell of a user or of a host may be another one, or unknown. Newer versions
# refuse a TMPDIR with spaces or quotes in it.
run_parallel()
{
    TMPDIR=/tmp PARALLEL_SHELL=/bin/sh parallel --will-cite "$@"
}
if [ -n "${REPLISIM_HOSTS:-}" ]; then
    hosts=$(realpath "$REPLISIM_HOSTS")
    (cd "$folder" && seq 0 $((shards - 1)) |
        run_parallel --sshloginfile "$hosts" --jobs 1 --retries 3 --workdir ... \
            --return 'shard-{}.db' --cleanup "$shard shard-{}.db >/dev/null") || failed=$?
else
    seq 0 $((shards - 1)) |
        run_parallel --jobs "$shards" \
            "$shard $(quote "$folder")/shard-{}.db --jobs 1 >/dev/null" || failed=$?
fi
[ "$failed" -eq 0 ] || { echo "parallel.sh: $failed of $shards shards could not run" >&2; exit 2; }

"$program" merge "$out" "$folder"/shard-*.db >&2
eval "\"\$program\" sweep$words --resume --budget 0 --db \"\$out\""
