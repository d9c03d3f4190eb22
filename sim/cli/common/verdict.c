#include "sim/cli/common/verdict.h"

#include <string.h>

#include "protocol/base/panic.h"
#include "sim/cli/common/cli.h"

static const struct {
    const char *name;
    enum cli_exit code;
} VERDICTS[] = {
    {"pass", CLI_EXIT_PASS},         {"measured", CLI_EXIT_PASS},
    {"fail", CLI_EXIT_FAIL},         {"review", CLI_EXIT_FAIL},
    {"incomplete", CLI_EXIT_BROKEN}, {"undecided", CLI_EXIT_BROKEN},
    {"error", CLI_EXIT_BROKEN},      {"interrupted", CLI_EXIT_INTERRUPTED},
};

int cli_verdict_exit_code(const char *verdict, bool is_input_wrong)
{
    if (is_input_wrong && strcmp(verdict, "error") == 0) {
        return CLI_EXIT_WRONG;
    }
    size_t row = 0;
    while (strcmp(VERDICTS[row].name, verdict) != 0) {
        row += 1;
        RP_ASSERT(row < sizeof VERDICTS / sizeof VERDICTS[0]);
    }
    return (int)VERDICTS[row].code;
}
