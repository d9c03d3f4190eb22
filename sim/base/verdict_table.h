/* The verdicts of all commands (docs/reference/running.md, "Verdicts and exit codes").
 *
 * sim/cli/common/verdict.h reads this table for C, and reports/run/verdicts.lua for Lua. */
#ifndef REPLISIM_SIM_BASE_VERDICT_TABLE_H
#define REPLISIM_SIM_BASE_VERDICT_TABLE_H

/* X(name, exit code without the prefix CLI_EXIT_). Each verdict outranks those above it. */
#define SIM_VERDICT_TABLE(X)                                                                       \
    X("pass", PASS)                                                                                \
    X("measured", PASS)                                                                            \
    X("undecided", BROKEN)                                                                         \
    X("incomplete", BROKEN)                                                                        \
    X("review", FAIL)                                                                              \
    X("error", BROKEN)                                                                             \
    X("fail", FAIL)                                                                                \
    X("interrupted", INTERRUPTED)

#endif
