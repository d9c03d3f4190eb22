/* How libFuzzer and the sanitizers are set for every target. Flags on the command line and ASAN_OPTIONS go before
 * what stands here. */
#include <sanitizer/asan_interface.h>

#include "tests/fuzz/input.h"

/* Of each round of mutants, so many are made of whole inputs; the others of shortened ones. They come in a row
 * because libFuzzer mutates a mutant again. */
#define ROUND_COUNT 1024u
#define WHOLE_COUNT 32u

int LLVMFuzzerInitialize(int *argc, char ***argv);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t size_max, unsigned seed);
size_t LLVMFuzzerMutate(uint8_t *data, size_t size, size_t size_max);

/* A target frees everything before it returns, so the quarantine has to outlast one execution only; a larger one
 * misses the cache at every allocation. An allocation remembers its caller and no more: with less, leaks go untold.
 * To see more of a finding, repeat it with ASAN_OPTIONS=malloc_context_size=30. */
const char *__asan_default_options(void) // NOLINT(bugprone-reserved-identifier)
{
    return "quarantine_size_mb=" FUZZ_QUARANTINE_MB ":malloc_context_size=2"
           ":thread_local_quarantine_size_kb=128:allocator_release_to_os_interval_ms=-1";
}

/* Inputs grow slowly, as is libFuzzer's default where it has no custom mutator. */
int LLVMFuzzerInitialize(int *argc, char ***argv)
{
    static char length_flag[] = "-len_control=100";
    static char schedule_flag[] = "-entropic=" FUZZ_ENTROPIC;
    static char **arguments;
    arguments = calloc((size_t)*argc + 3, sizeof *arguments);
    RP_ASSERT(arguments != NULL);
    arguments[0] = (*argv)[0];
    arguments[1] = length_flag;
    arguments[2] = schedule_flag;
    memcpy(arguments + 3, *argv + 1, ((size_t)*argc - 1) * sizeof *arguments);
    *argc += 2;
    *argv = arguments;
    return 0;
}

/* For targets whose inputs all cost about the same. */
__attribute__((weak)) size_t fuzz_shorten(uint8_t *data, size_t size)
{
    (void)data;
    return size;
}

/* libFuzzer keeps an input that runs a loop more often, and then chooses it as often as any other: left alone, it
 * spends nearly all its time on the longest. */
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t size_max, unsigned seed)
{
    static unsigned mutant_count;
    (void)seed;
    if (mutant_count++ % ROUND_COUNT < WHOLE_COUNT) {
        return LLVMFuzzerMutate(data, size, size_max);
    }
    size_t mutant_size = LLVMFuzzerMutate(data, fuzz_shorten(data, size), size_max);
    return fuzz_shorten(data, mutant_size);
}
