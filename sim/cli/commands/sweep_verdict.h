/* Decides the verdict of `replisim sweep` (docs/reference/running.md, "Verdicts and exit codes"). */
#ifndef REPLISIM_SIM_CLI_COMMANDS_SWEEP_VERDICT_H
#define REPLISIM_SIM_CLI_COMMANDS_SWEEP_VERDICT_H

#include "sim/tools/search/sweep/db.h"
#include "sim/tools/search/sweep/runner.h"

/* The verdict also depends on how the sweep ended, and on what the command line asked for. */
struct cli_sweep_ending {
    enum sweep_stop stop;
    struct sweep_history history;
    bool is_unjudged;      /* --no-verdict */
    bool ignores_failures; /* `lag` without a limit */
    bool is_explored, is_each_step, is_reach_demanded;
};

struct cli_sweep_verdict {
    const char *name; /* see sim/cli/common/verdict.h */
    int exit_code;
    /* A cause that no scenario's runs show, as a key of PROBLEMS in sim/cli/views/junit.lua; or NULL. */
    const char *problem;
    uint64_t missing_shard_count; /* 0 unless runs are missing */
};

/* `document` is that member of the result of sweep_summarize. */
struct cli_sweep_verdict cli_sweep_judge(const json_t *document,
                                         const struct cli_sweep_ending *ending);
/* Returns true if a report on the runs can give the verdict. Without a limit, it would overlook a run without a result. */
bool cli_sweep_leaves_verdict(const json_t *document, bool has_limit);

#endif
