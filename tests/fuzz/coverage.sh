#!/bin/sh
# Replays each target's corpus and prints how much of the target's own module it runs, line by line.
#
# usage: sh tests/fuzz/coverage.sh [--target TARGET] [CORPUS]   from anywhere
#   TARGET  this one alone (default: all)
#   CORPUS  a folder with a folder for each target (default: tests/fuzz/corpus); more may follow
# Needs clang and llvm-profdata, llvm-cov (Debian: clang llvm); builds in build/fuzz-coverage.
set -eu

root=$(cd "$(dirname "$0")/../.." && pwd)
only='*'
if [ "${1:-}" = --target ]; then
    only=${2:?--target takes the name of a target}
    shift 2
fi
[ "$#" -gt 0 ] || set -- "$root/tests/fuzz/corpus"
build=$root/build/fuzz-coverage

tool()
{
    for name in "$1" "$1-14" "$1-15" "$1-16" "$1-19"; do
        if command -v "$name" >/dev/null 2>&1; then
            echo "$name"
            return 0
        fi
    done
    echo "error: $1 is not installed (Debian: llvm)" >&2
    return 1
}
profdata=$(tool llvm-profdata) || exit 2
cov=$(tool llvm-cov) || exit 2
command -v clang >/dev/null 2>&1 || { echo "error: clang is not installed" >&2; exit 2; }

# What each target is for: files and folders.
modules()
{
    case $1 in
    api) echo sim/script ;;
    auth) echo protocol/wire/auth.c protocol/wire/nonce_cache.c ;;
    cluster) echo protocol/node protocol/raft protocol/registration protocol/replication ;;
    command) echo protocol/manifest/command.c protocol/manifest/command_decode.c protocol/manifest/command_json.c \
        protocol/manifest/manifest.c protocol/manifest/manifest_state.c protocol/manifest/manifest_tree.c \
        protocol/manifest/entry_pool.c ;;
    config) echo protocol/config_file.c ;;
    http) echo protocol/uv/control/http.c ;;
    fetch_client) echo protocol/replication/fetch_client.c ;;
    fetch_server) echo protocol/replication/fetch_server.c ;;
    forward) echo protocol/registration/forward_client.c protocol/registration/forward_server.c ;;
    frame) echo protocol/wire/frame.c ;;
    json) echo protocol/wire/json_scan.c protocol/wire/json_read.c protocol/wire/json_write.c \
        protocol/wire/base64.c protocol/wire/json_time.c ;;
    message) echo protocol/wire/message.c protocol/wire/message_table.c protocol/wire/json_read.c \
        protocol/wire/json_write.c ;;
    path) echo protocol/wire/path.c protocol/wire/path_stored.c ;;
    raft_message) echo protocol/raft/message.c ;;
    snapshot) echo protocol/manifest/manifest_snapshot.c protocol/manifest/manifest.c ;;
    esac
}

# print_rows TARGET: one for each module and one for all, from the summary on standard input. Only the ends of the
# names are compared: how they begin depends on the compiler's launcher.
print_rows()
{
    grep -o '"filename":"[^"]*"\|"lines":{[^}]*}' | awk -F '[:,]' -v target="$1" -v modules="$(modules "$1")" '
        function row(name, count, run) {
            if (count == 0) { print "error: " target " has no code of " name > "/dev/stderr"; exit 2 }
            printf "%-13s %-39s %7d %7d %7d%%\n", target, name, count, run, run * 100 / count
        }
        BEGIN { module_count = split(modules, names, " ") }
        /^"filename"/ { file = $0; next }
        {
            for (i = 1; i <= module_count; i++)
                if (index(file, "/" names[i] "\"") || index(file, "/" names[i] "/")) { counts[i] += $3; runs[i] += $5 }
            file = ""
        }
        END {
            for (i = 1; i <= module_count; i++) { row(names[i], counts[i], runs[i]); count += counts[i]; run += runs[i] }
            row("all", count, run)
        }'
}

mkdir -p "$build"
cmake -S "$root" -B "$build" -G Ninja -DCMAKE_C_COMPILER=clang -DCMAKE_BUILD_TYPE=Debug \
    -DCMAKE_C_FLAGS='-fprofile-instr-generate -fcoverage-mapping' -DREPLISIM_TESTS=OFF \
    -DREPLISIM_FUZZ_REPLAY=ON >"$build.log" 2>&1 || { cat "$build.log" >&2; exit 2; }

printf '%-13s %-39s %7s %7s %8s\n' target module lines run share
for source in "$root"/tests/fuzz/fuzz_$only.c; do
    target=$(basename "$source" .c)
    target=${target#fuzz_}
    binary=$build/tests/fuzz/fuzz_$target
    cmake --build "$build" --target "fuzz_$target" >"$build.log" 2>&1 || { cat "$build.log" >&2; exit 2; }
    inputs=
    for corpus in "$@"; do
        [ ! -d "$corpus/$target" ] || inputs="$inputs $corpus/$target"
    done
    # shellcheck disable=SC2086 # a list of folders
    LLVM_PROFILE_FILE=$build/$target.profraw "$binary" $inputs >"$build/$target.log" 2>&1 ||
        { tail -n 3 "$build/$target.log" >&2; exit 1; }
    "$profdata" merge -sparse "$build/$target.profraw" -o "$build/$target.profdata"
    "$cov" export -summary-only -instr-profile="$build/$target.profdata" "$binary" | print_rows "$target"
done
