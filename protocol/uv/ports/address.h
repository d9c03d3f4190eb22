/* Parses "host:port", such as "10.0.0.7:9100", "reader-1.db:9100", "[fe80::1%eth0]:9100", ":9100". */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_ADDRESS_H
#define REPLISIM_PROTOCOL_UV_PORTS_ADDRESS_H

#include <uv.h>

#include "protocol/base/types.h"

#define REAL_HOST_BYTES 256 /* the longest DNS name and a NUL */

struct real_address {
    char host[REAL_HOST_BYTES]; /* without brackets; "" when there is none */
    char port[6];
    bool is_numeric;                /* `socket` is set: nothing has to be resolved */
    struct sockaddr_storage socket; /* set for a numeric host; an empty host means any */
};

/* Errors: RP_ERR_INVALID. */
RP_MUST_USE int real_address_parse(struct rp_view text, struct real_address *address_out);

#endif
