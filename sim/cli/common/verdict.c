#include "sim/cli/common/verdict.h"

#include <string.h>

#include "protocol/base/panic.h"
#include "sim/base/verdict_table.h"
#include "sim/cli/common/cli.h"

#define VERDICT_ROW(name, code) {name, CLI_EXIT_##code},
static const struct {
    const char *name;
    enum cli_exit code;
} VERDICTS[] = {SIM_VERDICT_TABLE(VERDICT_ROW)};

static size_t rank_of(const char *verdict)
{
    size_t row = 0;
    while (strcmp(VERDICTS[row].name, verdict) != 0) {
        row += 1;
        RP_ASSERT(row < sizeof VERDICTS / sizeof VERDICTS[0]);
    }
    return row;
}

int cli_verdict_exit_code(const char *verdict, bool is_input_wrong)
{
    if (is_input_wrong && strcmp(verdict, "error") == 0) {
        return CLI_EXIT_WRONG;
    }
    return (int)VERDICTS[rank_of(verdict)].code;
}

const char *cli_verdict_worse(const char *first, const char *second)
{
    return VERDICTS[rank_of(rank_of(first) > rank_of(second) ? first : second)].name;
}
