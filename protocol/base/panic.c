#include "protocol/base/panic.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

_Noreturn void rp_panic(const char *file, int line, const char *fact)
{
    const char *cause = errno == ENOMEM ? RP_PANIC_NO_MEMORY : "";
    (void)fprintf(stderr, "%s:%d: assertion failed: %s%s\n", file, line, fact, cause);
    abort();
}
