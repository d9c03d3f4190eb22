#include "sim/base/memory.h"

#include <stdio.h>
#include <stdlib.h>

[[noreturn]] void sim_out_of_memory(void)
{
    (void)fputs("error: out of memory" RP_PANIC_NO_MEMORY "\n", stderr);
    quick_exit(SIM_OUT_OF_MEMORY_EXIT_CODE);
}

void *sim_calloc(size_t count, size_t item_bytes)
{
    RP_ASSERT(item_bytes > 0);
    return sim_must(calloc(count == 0 ? 1 : count, item_bytes));
}

char *sim_copy_view(struct rp_view view)
{
    uint8_t *end = sim_must(malloc(view.length_bytes + 1));
    char *copy = (char *)end;
    (void)rp_view_place(&end, view);
    *end = '\0';
    return copy;
}

char *sim_copy_text(const char *text)
{
    RP_ASSERT(text != NULL);
    return sim_copy_view(rp_view_text(text));
}
