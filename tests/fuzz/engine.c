/* Default settings of libFuzzer and the sanitizers for every target. Command-line flags and
 * ASAN_OPTIONS override them. */
#include <sanitizer/asan_interface.h>
#include <sys/stat.h>

#include "tests/fuzz/input.h"

/* Each round of ROUND_COUNT mutations first mutates full-length inputs, then shortened inputs, and finally shortened
 * and simplified ones. Mutations of one kind are consecutive, because libFuzzer mutates its last result again. */
#define ROUND_COUNT      1024u
#define WHOLE_COUNT      32u
#define SIMPLIFIED_COUNT 832u

bool fuzz_is_replay;

int LLVMFuzzerInitialize(int *argc, char ***argv);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t size_max, unsigned seed);
size_t LLVMFuzzerMutate(uint8_t *data, size_t size, size_t size_max);

/* A target frees everything before it returns, so the quarantine is sized for a typical execution.
 * A larger one causes a cache miss at every allocation. Each allocation records only its caller,
 * which is the minimum for leak reports. For longer stacks, rerun a finding with
 * ASAN_OPTIONS=malloc_context_size=30. */
const char *__asan_default_options(void) // NOLINT(bugprone-reserved-identifier)
{
    return "quarantine_size_mb=" FUZZ_QUARANTINE_MB ":malloc_context_size=2"
           ":thread_local_quarantine_size_kb=128:allocator_release_to_os_interval_ms=-1";
}

/* Adds flags so that inputs grow slowly, which is libFuzzer's default only without a custom mutator. */
int LLVMFuzzerInitialize(int *argc, char ***argv)
{
    static char length_flag[] = "-len_control=100";
    static char schedule_flag[] = "-entropic=" FUZZ_ENTROPIC;
    static char **arguments;
    struct stat status;
    fuzz_is_replay = *argc > 1 && stat((*argv)[*argc - 1], &status) == 0 && S_ISREG(status.st_mode);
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

/* These weak default hooks leave the input unchanged, which suits targets whose inputs all cost about the same. */
// NOLINTBEGIN(readability-non-const-parameter): a target's overrides write to `data`
__attribute__((weak)) size_t fuzz_shorten(uint8_t *data, size_t size)
{
    (void)data;
    return size;
}

__attribute__((weak)) void fuzz_simplify(uint8_t *data, size_t size)
{
    (void)data;
    (void)size;
}

// NOLINTEND(readability-non-const-parameter)

/* Shortens most inputs. libFuzzer keeps every input that runs a loop more often, and picks it as often as any other, so
 * by default it would spend nearly all its time on the longest inputs. */
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t size_max, unsigned seed)
{
    static unsigned mutant_count;
    (void)seed;
    fuzz_is_replay = false; /* Minimising also names a file, but runs mutants of it. */
    unsigned place = mutant_count++ % ROUND_COUNT;
    if (place < WHOLE_COUNT) {
        return LLVMFuzzerMutate(data, size, size_max);
    }
    size_t mutant_size = LLVMFuzzerMutate(data, fuzz_shorten(data, size), size_max);
    if (place >= ROUND_COUNT - SIMPLIFIED_COUNT) {
        fuzz_simplify(data, mutant_size);
    }
    return fuzz_shorten(data, mutant_size);
}
