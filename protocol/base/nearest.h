/* Finds the word that the user probably meant by a misspelt one. */
#ifndef REPLISIM_PROTOCOL_BASE_NEAREST_H
#define REPLISIM_PROTOCOL_BASE_NEAREST_H

#include <stddef.h>

struct rp_nearest {
    const char *word, *best; /* borrowed; best is NULL if no candidate is close */
    size_t distance;
};

void rp_nearest_init(struct rp_nearest *nearest, const char *word);
/* Candidates may come in any order. */
void rp_nearest_try(struct rp_nearest *nearest, const char *candidate);

#endif
