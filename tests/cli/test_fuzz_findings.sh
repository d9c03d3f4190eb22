#!/bin/sh
# A finding of a libFuzzer target has names in its stack, both values and the exchange, and is still the same finding
# after it has been minimised.
# usage: test_fuzz_findings.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

mkdir -p usr/bin usr/libexec/replisim usr/share/replisim
cp "$program" usr/bin/replisim
program=$scratch/usr/bin/replisim
target=usr/libexec/replisim/fuzz_frame

# The first letter of a long input selects the bug. The short input "s" overflows the same buffer in another function.
cat >target.c <<'C'
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
static void overflow(volatile char *bytes) { bytes[4] = 1; }
static void other_overflow(volatile char *bytes) { bytes[4] = 2; }
static void break_rule(void)
{
    for (int i = 1; i <= 100; i++) fprintf(stderr, "exchange: step %d\n", i);
    fprintf(stderr, "expected: size == 7\nobserved: 8\nt.c:1: assertion failed: the size must match\n");
    abort();
}
int LLVMFuzzerTestOneInput(const char *data, size_t size)
{
    static int call_count;
    const char bug = size >= 12 && memcmp(data + 1, "-0123456789", 11) == 0 ? data[0] : 0;
    char *bytes = malloc(4);
    call_count++;
    if (bug == 's') overflow(bytes);
    if (bug == 0 && size > 0 && data[0] == 's') other_overflow(bytes);
    if (bug == 'w' || (bug == 0 && size > 0 && data[0] == 'w' && call_count > 1)) overflow(bytes);
    if (bug == 'r') break_rule();
    if (bug != 'l') free(bytes);
    return 0;
}
C
if ! command -v addr2line >/dev/null || ! clang-22 -g -no-pie -fsanitize=fuzzer,address -o $target target.c 2>/dev/null; then
    echo "skipped: this test needs addr2line, and clang with libFuzzer"
    exit 77
fi
# Simulate a host without the symbolizer whose path Debian builds into the sanitizers.
LC_ALL=C sed -i -E 's|/usr/bin/llvm-symbolizer-[0-9]{2}|/usr/bin/llvm-symbolizer-00|' $target

# find_bug LETTER: fuzzes from the input of that bug, and leaves the finding's input in the folder found-LETTER.
find_bug()
{
    mkdir "corpus-$1"
    printf '%s-0123456789 and more' "$1" >"corpus-$1/seed"
    run fuzz frame --budget 5 --corpus "corpus-$1" --out "found-$1"
    expect 1 '' "bug $1"
}

# Shorter inputs fail in another function (s), or only after other inputs have run (w).
for bug in s w; do
    find_bug $bug
    grep -q '^  stack  *overflow ' out.txt || fail "bug $bug: another stack: $(cat out.txt)"
    [ "$(find "found-$bug" -type f | wc -l)" -eq 1 ] || fail "bug $bug: not one input: $(ls "found-$bug")"
    grep -q "^$bug-0123456789" "found-$bug"/* || fail "bug $bug: the saved input does not reproduce it"
done

# A leak is not replayed, so its names come from the search. A dangling link, a folder and a plain file are skipped.
mkdir -p unusable/llvm-symbolizer-1
ln -s absent unusable/llvm-symbolizer
touch unusable/llvm-symbolizer-2
for tool in addr2line:addr2line llvm-symbolizer:llvm-symbolizer-99; do
    command -v "${tool%:*}" >/dev/null || continue
    rm -rf 'the tools' corpus-l
    mkdir 'the tools'
    ln -s "$(command -v "${tool%:*}")" "the tools/${tool#*:}"
    (PATH="$scratch/unusable:$scratch/the tools:$PATH" && find_bug l)
    grep -q 'LLVMFuzzerTestOneInput .*target.c' out.txt || fail "a leak has no names with $tool: $(cat out.txt)"
done

find_bug r
for row in 'expected  size == 7' 'observed  8' 'exchange  step 1' 'step 100'; do
    grep -q "^ *$row\$" out.txt || fail "a broken rule lacks '$row': $(cat out.txt)"
done
[ "$(wc -l <out.txt)" -lt 60 ] || fail "a long exchange is not shortened"

# A thread that is slow to start has not leaked. The input keeps a block, so that libFuzzer checks for leaks meanwhile.
cat >slow_thread.c <<'C'
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>
static volatile int is_starting;
void *kept;
const char *__asan_default_options(void) { return "malloc_context_size=2"; } /* as in engine.c */
int pthread_getattr_np(pthread_t thread, pthread_attr_t *attributes)
{
    int (*original)(pthread_t, pthread_attr_t *) = dlsym(RTLD_NEXT, "pthread_getattr_np");
    const int error = original(thread, attributes);
    is_starting = 1;
    for (;;) pause();
    return error;
}
int LLVMFuzzerTestOneInput(const char *data, size_t size)
{
    while (!is_starting) usleep(1000);
    if (size > 0 && kept == NULL) kept = malloc(1);
    return 0;
}
C
clang-22 -no-pie -fsanitize=fuzzer,address -o $target slow_thread.c \
    "$sources/tests/fuzz/thread_start.c" -Wl,--wrap=pthread_getattr_np
mkdir corpus-t
echo input >corpus-t/seed
run fuzz frame --budget 1 --corpus corpus-t --out found-t
expect 0 '' "a thread that is slow to start"
finish
