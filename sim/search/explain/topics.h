/* Assigns topics to properties and to observations, so that an explanation can show the observations that bear on a
 * failed property. Also describes each observation in words. */
#ifndef REPLISIM_SIM_SEARCH_EXPLAIN_TOPICS_H
#define REPLISIM_SIM_SEARCH_EXPLAIN_TOPICS_H

#include "protocol/observe.h"

/* A set of topics is a union of these bits. */
enum topic {
    TOPIC_FILES = 1,     /* writing, registering, fetching and deleting files */
    TOPIC_CATCH_UP = 2,  /* the start of a node, until it is ready */
    TOPIC_CONSENSUS = 4, /* leadership and the log */
    TOPIC_REQUESTS = 8,  /* signing and accepting requests */
    TOPIC_STOPS = 16,    /* the shutdown of a node */
    TOPIC_ROUTINE = 32   /* activity that any run has */
};

/* Returns the topic bits of a property, or TOPIC_FILES if the property is unknown. */
unsigned property_topics(const char *property);
unsigned observation_topics(const struct rp_observation *seen);
/* Returns whether the observation says that a node gave up on registering or fetching a file. */
bool observation_is_final_failure(const struct rp_observation *seen);
/* Returns a constant phrase that follows the name of the node, such as "has the file". */
const char *observation_describe(const struct rp_observation *seen);

#endif
