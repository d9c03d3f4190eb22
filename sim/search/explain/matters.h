/* Which observations tell something about which property, and what they mean in words. */
#ifndef REPLISIM_SIM_SEARCH_EXPLAIN_MATTERS_H
#define REPLISIM_SIM_SEARCH_EXPLAIN_MATTERS_H

#include "protocol/observe.h"

/* What an observation, or a property, is about; as bits. */
enum shrink_subject {
    SHRINK_FILES = 1,     /* a file on its way: written, registered, fetched, deleted */
    SHRINK_CATCH_UP = 2,  /* a node that starts, until it is ready */
    SHRINK_CONSENSUS = 4, /* who leads, and the log */
    SHRINK_REQUESTS = 8,  /* signed requests, and who accepts them */
    SHRINK_STOPS = 16,    /* a node that stops */
    SHRINK_ROUTINE = 32   /* goes on all the time, whatever happens */
};

/* Of the property with that name; the files for a name that is none. */
unsigned shrink_subjects_of(const char *property);
unsigned shrink_subjects_seen(const struct rp_observation *seen);
/* Does a node give up a file here, that others will lack? */
bool shrink_is_given_up(const struct rp_observation *seen);
/* "has the whole file"; never NULL. */
const char *shrink_words_seen(const struct rp_observation *seen);

#endif
