#!/bin/sh
# replisim fuzz: its targets are those of tests/fuzz; what is wrong is exit code 2; a finding is told,
# kept and repeated, exit code 1. usage: test_fuzz.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# Every target is listed, and nothing else.
run fuzz --list
expect 0 '' list
sed 's/ .*//' out.txt >listed.txt
ls "$sources"/tests/fuzz/fuzz_*.c | sed 's/.*fuzz_\(.*\)\.c/\1/' | sort >there.txt
cmp -s listed.txt there.txt || fail "list: $(tr '\n' ' ' <listed.txt)"

run fuzz fram
expect 2 'did you mean frame' 'a slip'
run fuzz frame --budget 0
expect 2 '--budget 0: not a duration .*above 0' 'no time'
run fuzz frame --source "$scratch"
expect 2 'does not contain the sources' 'no sources'

# Without clang: a path that has everything but.
mkdir bin
for tool in cmake env sh; do
    ln -s "$(command -v "$tool")" "bin/$tool"
done
code=0
PATH=$scratch/bin "$program" fuzz frame --source "$sources" >out.txt 2>err.txt || code=$?
expect 2 'clang-22 is not installed' 'no clang'

# A checkout of one target, which breaks when the second byte is an x.
mkdir -p mini/tests/fuzz
cat >mini/CMakePresets.json <<'JSON'
{"version": 6,
 "configurePresets": [{"name": "fuzz", "generator": "Ninja", "binaryDir": "${sourceDir}/build/fuzz",
   "cacheVariables": {"CMAKE_C_COMPILER": "clang-22"}}],
 "buildPresets": [{"name": "fuzz", "configurePreset": "fuzz"}]}
JSON
cat >mini/CMakeLists.txt <<'CMAKE'
cmake_minimum_required(VERSION 4.4)
project(mini LANGUAGES C)
add_executable(fuzz_frame tests/fuzz/fuzz_frame.c)
target_compile_options(fuzz_frame PRIVATE -g -fsanitize=fuzzer)
target_link_options(fuzz_frame PRIVATE -fsanitize=fuzzer,address)
set_target_properties(fuzz_frame PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests/fuzz)
CMAKE
cat >mini/tests/fuzz/fuzz_frame.c <<'C'
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size > 1 && data[1] == 'x') {
        fprintf(stderr, "frame.c:1: assertion failed: not an x\n");
        abort();
    }
    return 0;
}
C
echo '#include <stdint.h>
int LLVMFuzzerTestOneInput(const uint8_t *data, unsigned long size) { return data == 0 && size; }' >probe.c
if ! command -v clang-22 >/dev/null || ! clang-22 -fsanitize=fuzzer,address -o probe probe.c 2>/dev/null; then
    echo "clang with libFuzzer is not installed: the runs are left out"
    finish
    exit 77
fi

mv mini 'a b'
run fuzz frame --source 'a b' --budget 1m --corpus kept/frame --out found/frame
expect 1 'building frame' 'a finding'
head -n 1 out.txt | grep -q '^FAIL  1 finding' || fail "the verdict: $(cat out.txt)"
grep -q '^frame.c:1: .*not an x' out.txt || fail "a finding: $(cat out.txt err.txt)"
[ -d kept/frame ] || fail "a finding: no corpus"
grep -q '^  stack  *LLVMFuzzerTestOneInput .*fuzz_frame.c:9' out.txt || fail "no stack: $(cat out.txt)"
written=$(sed -n 's/^  input  *//p' out.txt)
[ -f "$written" ] || fail "a finding: not written: $(cat out.txt)"
[ "$(dirname "$written")" = found/frame ] || fail "a finding is not in the folder of --out: $written"
repeat=$(sed -n 's/^replay: //p' out.txt)
if sh -c "$repeat" >again.txt 2>&1; then
    fail "a finding: does not repeat: $repeat"
fi
grep -q 'not an x' again.txt || fail "a finding: repeats as another"

mv 'a b' mini
cp mini/build/fuzz/tests/fuzz/fuzz_frame finds
rm -r mini/build
sed -i "s/'x'/300/" mini/tests/fuzz/fuzz_frame.c
run fuzz frame --source mini --budget 2
expect 0 '^[12] of 2 s: at least [0-9]+ executions' 'nothing found'
grep -q '^executions  [1-9][0-9]* in .* a second' out.txt || fail "nothing found: $(cat out.txt)"
head -n 1 out.txt | grep -q '^PASS  no finding' || fail "the verdict: $(cat out.txt)"

# An installed target needs no tool and no sources; its corpus is the user's.
mkdir -p usr/bin usr/libexec/replisim usr/share/replisim/tests/fuzz/corpus/frame
cp "$program" usr/bin/replisim
cp mini/build/fuzz/tests/fuzz/fuzz_frame usr/libexec/replisim/
printf 'ax from the seeds' >usr/share/replisim/tests/fuzz/corpus/frame/seed

# run_installed VARIABLE=VALUE TARGET [OPTION...]: with no other variable.
run_installed()
{
    variable=$1
    shift
    code=0
    env -i "$variable" usr/bin/replisim fuzz "$@" --budget 1 >out.txt 2>err.txt || code=$?
}
run_installed "HOME=$scratch/home" frame
expect 0 '' 'installed'
grep -qF "kept in $scratch/home/.cache/replisim/corpus/frame" out.txt || fail "installed: $(cat out.txt)"
run_installed HOME= frame
expect 2 'name a folder with --corpus' 'no home'
run_installed "HOME=$scratch/home" path
expect 2 'installed without the fuzz targets' 'a target that is not installed'
run_installed "HOME=$scratch/home" frame --source mini
expect 2 'clang-22 is not installed' 'sources go before what is installed'
cp finds usr/libexec/replisim/fuzz_frame
run_installed "XDG_CACHE_HOME=$scratch/cache" frame
expect 1 '' 'installed, a finding'
[ -d cache/replisim/corpus/frame ] || fail "no corpus in the cache: $(cat out.txt)"
grep -q '^executions  [1-3] ' out.txt || fail "the installed seeds are not read: $(cat out.txt)"
[ "$(wc -c <"$(sed -n 's/^  input  *//p' out.txt)")" -lt 17 ] || fail "the input is not minimised"

# What cannot be built is the sources' fault, told with the compiler's words.
echo 'broken' >>mini/tests/fuzz/fuzz_frame.c
run fuzz frame --source mini --budget 1
expect 2 'the build failed' 'broken'
grep -q 'error:' err.txt || fail "broken: without the compiler's words: $(cat err.txt)"
finish
