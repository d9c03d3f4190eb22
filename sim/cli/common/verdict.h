/* The verdicts of `run`, `sweep`, `report`, `check`, `fuzz` and `conform`, and their exit codes.
 *
 * A command decides its verdict once. The first word of its answer is that name in capitals, its JSON has the name as
 * `verdict`, and its exit code comes from this module, so that they cannot disagree. docs/reference/running.md says
 * what each verdict means. */
#ifndef REPLISIM_SIM_CLI_COMMON_VERDICT_H
#define REPLISIM_SIM_CLI_COMMON_VERDICT_H

/* Returns the exit code of a verdict, such as "undecided". The name must be a known one. `is_input_wrong` matters only
 * to "error": it says that the user's input caused the error, and not replisim or its host. */
int cli_verdict_exit_code(const char *verdict, bool is_input_wrong);
/* Returns the verdict with the higher rank, as a constant string. */
const char *cli_verdict_worse(const char *first, const char *second);

#endif
