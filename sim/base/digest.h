/* Digests that tell contents apart. They are not cryptographic, so they do not resist an attacker. */
#ifndef REPLISIM_SIM_BASE_DIGEST_H
#define REPLISIM_SIM_BASE_DIGEST_H

#include <stdio.h>

#include "protocol/base/types.h"

#define SIM_DIGEST_LENGTH 32

struct sim_digest {
    char hex[SIM_DIGEST_LENGTH + 1];
};

struct sim_digest sim_digest_of(struct rp_view bytes);
/* Reads a file to its end. The digest is "" after an error. */
struct sim_digest sim_digest_of_file(FILE *file);

#endif
