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
    sed -n "s/^$1 //p" "$root/tests/fuzz/modules.txt" | tr '\n' ' '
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
