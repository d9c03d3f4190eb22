#!/bin/sh
# Records the profile for profile.cmake: runs scenarios with an instrumented build, then copies the counts (*.gcda) to
# the build that uses them. Run it from the checkout's root.
#
# Each scenario gets a `replisim run` of its own. A sweep's workers end with _exit, which writes no counts, and the work
# of its parent depends on timing, which would make the program differ from build to build.
#
# usage: sh sim/package/train.sh INSTRUMENTED_BUILD OPTIMISED_BUILD
set -eu

instrumented=$1
optimised=$2
log=$instrumented/training.log
export LC_ALL=C

# Some counts depend on addresses. An empty environment and a fixed address layout make them reproducible.
launcher="setarch $(uname -m) -R env -i"
if ! $launcher true 2>/dev/null; then
    echo "note: address randomisation cannot be disabled here, so two builds may differ in their bytes" >&2
    launcher="env -i"
fi

# train SEED SCENARIO [OPTION...]: a failed or invalid scenario only prints a warning. A crash or a time-out ends the
# training.
train()
{
    seed=$1
    shift
    status=0
    # shellcheck disable=SC2086 # a list of words
    timeout --foreground 300 $launcher "$instrumented/sim/cli/replisim" run "$@" --seed "$seed" --json \
        >"$log" 2>&1 || status=$?
    case $status in
    0) ;;
    1) [ "${1%/*}" = "$instrumented/check" ] || echo "warning: training run failed: replisim run $* --seed $seed" >&2 ;;
    2) echo "warning: training run did not pass: replisim run $* --seed $seed" >&2 ;;
    *)
        echo "error: training run crashed or took over 5 minutes: replisim run $* --seed $seed (see $log)" >&2
        exit 1
        ;;
    esac
}

# Counts add up in their files, so remove those of the previous training.
find "$instrumented" "$optimised" -name '*.gcda' -delete

# Benches use lower seeds, so they do not measure the runs that the program was trained on.
find scenarios -name '*.lua' ! -path '*/_*' | sort | while read -r scenario; do
    train 1000 "$scenario"
done
for storm_seed in 1001 1002 1003 1004 1005 1006 1007 1008; do
    train "$storm_seed" scenarios/nemesis/storm.lua
done
# The library has few runs with large files, many files or many nodes.
train 1000 tests/bench/many_files.lua --set files=1000 --set bytes=20MiB --set every=5s
train 1000 tests/bench/many_files.lua --set files=10000
train 1000 tests/bench/rotation.lua --set files=3000 --set bytes=4KiB
train 1000 tests/bench/readers.lua --set readers=40

# `check` has workers too. With this budget it only writes its scenarios, and exits with 3.
$launcher "$instrumented/sim/cli/replisim" check tests/data/check/arc-no-query-gate.yaml --data 1GiB --budget 1us \
    --no-strict --config ingest.max_buffer_age_ms=100 --out "$instrumented/check" >"$log" 2>&1 ||
    [ $? -eq 3 ] || { echo "error: check wrote no scenarios for the training (see $log)" >&2 && exit 1; }
for operation in rolling-restart node-loss delete-all; do
    train 1000 "$instrumented/check/$operation.lua" --without kept --without readable --without nothing-else \
        --without available
done

(cd "$instrumented" && find . -name '*.gcda' -exec cp --parents -t "$optimised" {} +)
