/* Builds and runs the fuzz targets of tests/fuzz. A target is a libFuzzer process, whose output is read here. */
#ifndef REPLISIM_SIM_SEARCH_FUZZ_H
#define REPLISIM_SIM_SEARCH_FUZZ_H

#include "sim/base/builder.h"
#include "sim/base/process/path.h"

#define FUZZ_TAIL_LINES     12
#define FUZZ_STACK_LINES    20
#define FUZZ_EXCHANGE_LINES 30

struct fuzz_target {
    const char *name, *about;
};
/* The list ends with a NULL name. */
extern const struct fuzz_target fuzz_targets[];

/* What a target prints about a failure (tests/fuzz/exchange.h). */
struct fuzz_report {
    char expected[256], observed[256];
    char exchange[FUZZ_EXCHANGE_LINES][384];
    size_t exchange_count;
};

struct fuzz_run {
    /* The caller sets these members. */
    const char *target;
    const char *out; /* the folder for a failing input; NULL for the current one */
    double seconds;
    uint32_t seed;      /* 0 selects a random one */
    bool is_configured; /* another target of the checkout has just been built */
    /* This is called before a build. `what` is NULL for targets. */
    void (*on_build)(const char *what, const char *folder, bool is_first);
    void (*on_build_line)(struct fuzz_run *run, const char *line);
    void (*on_progress)(
        const struct fuzz_run *run); /* called several times a second; may be NULL */

    /* fuzz_prepare sets these paths. The fuzzer adds new inputs to the folder `corpus`. */
    const char *binary, *corpus;
    const char *data;       /* a checkout or the installed data, which have the same layout */
    bool keeps_finding;     /* the user has named the corpus */
    struct path_list texts; /* owns the paths; the caller clears it */

    /* Statistics and findings, parsed from libFuzzer's output. */
    unsigned long long executions, per_second, edges, features, inputs;
    unsigned long long corpus_executions; /* the first executions, which are not random */
    char cause[512];                      /* empty if nothing was found */
    char written[512];                    /* the file with the failing input */
    char input[512];                      /* that input in Base64, if it is short */
    char stack[FUZZ_STACK_LINES][256];
    size_t stack_count;
    struct fuzz_report report;
    bool has_run_corpus;
    bool has_finished; /* libFuzzer printed its final statistics, or a trial ran to its end */
    bool passes_alone; /* a replay of the failing input passed, or failed differently */

    /* After a failure, `error` has a message, and the ring `tail` has the last lines of the failed process. */
    struct sim_builder error;
    char tail[FUZZ_TAIL_LINES][256];
    size_t line_count;
};

enum fuzz_result {
    FUZZ_DONE,
    FUZZ_INTERRUPTED,   /* by SIGINT or SIGTERM, which stop the child instead of this process */
    FUZZ_NOT_INSTALLED, /* neither the target nor the tools that build it */
    FUZZ_NOT_BUILT,
    FUZZ_NOT_RUN
};

/* Finds the target's binary and seed inputs, and creates the corpus folder. If `source` is not NULL, the binary is
 * built from that checkout. Otherwise the `installed` one is used, or it is built from the `data` folder if that is a
 * checkout. `corpus` may be NULL. */
enum fuzz_result fuzz_prepare(struct fuzz_run *run, const char *installed, const char *data,
                              const char *source, const char *corpus);
/* Sets `data`. Returns true if it is a checkout from which fuzz_prepare would build the target. */
bool fuzz_find_checkout(struct fuzz_run *run, const char *installed, const char *data,
                        const char *source);
/* Builds replisim itself in that checkout, and sets its path. */
enum fuzz_result fuzz_build_program(struct fuzz_run *run, const char *source,
                                    const char **path_out);
/* Calls fuzz_run, and keeps its finding. After a timeout that its input does not reproduce, searches once more. */
enum fuzz_result fuzz_search(struct fuzz_run *run);
/* Searches, and minimises a failing input. */
enum fuzz_result fuzz_run(struct fuzz_run *run);
/* Returns `{cause, stack, input_base64, file, replay, passes_alone, exchange, expected, observed}`, which the caller
 * releases, or NULL if nothing was found. Only a broken rule has the last two. */
struct json_t *fuzz_finding_json(const struct fuzz_run *run);

#endif
