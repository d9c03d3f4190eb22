/* Parses the paths that the database gives to the files that it flushes, which have the form
 * database/measurement/year/month/day/hour/name.parquet. */
#ifndef REPLISIM_PROTOCOL_REGISTRATION_PARTITION_H
#define REPLISIM_PROTOCOL_REGISTRATION_PARTITION_H

#include "protocol/wire/json.h"

struct rp_partition {
    struct rp_view database, measurement; /* parts of the path */
    struct rp_wall_time time;             /* the beginning of the hour, UTC */
};

/* Returns false for any other kind of name. Hidden and internal names begin with '.' or '_'. */
bool rp_partition_parse_path(struct rp_view path, struct rp_partition *partition_out);

#endif
