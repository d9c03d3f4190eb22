/* Names the outcomes of pulls and the refusals of the fetch server, as traces and golden transcripts do. */
#ifndef REPLISIM_TESTS_LIB_OUTCOME_NAMES_H
#define REPLISIM_TESTS_LIB_OUTCOME_NAMES_H

#include "protocol/base/panic.h"
#include "protocol/replication/fetch_server.h"
#include "protocol/replication/puller.h"

static inline const char *pull_outcome_name(enum rp_pull_outcome outcome)
{
    static const char *const NAMES[RP_PULL_OUTCOME_COUNT] = {
        "pulled", "present", "failed", "dropped", "cancelled", "obsolete", "no_peers"};
    RP_ASSERT(outcome < RP_PULL_OUTCOME_COUNT);
    return NAMES[outcome];
}

static inline const char *serve_refusal_name(enum rp_serve_refusal refusal)
{
#define REFUSAL_ROW(name, text) [name] = (text),
    static const char *const NAMES[] = {RP_SERVE_REFUSAL_TABLE(REFUSAL_ROW)};
#undef REFUSAL_ROW
    RP_ASSERT(refusal < RP_SERVE_REFUSAL_COUNT);
    return NAMES[refusal];
}

#endif
