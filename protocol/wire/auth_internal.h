/* Declarations shared by auth.c and auth_message.c. */
#ifndef REPLISIM_PROTOCOL_WIRE_AUTH_INTERNAL_H
#define REPLISIM_PROTOCOL_WIRE_AUTH_INTERNAL_H

#include "protocol/wire/auth.h"

/* Calls `take` for each field of a fully signed message, in order. */
void rp_auth_list_message(const struct rp_auth_tuple *tuple,
                          void (*take)(void *context, struct rp_view field), void *context);

#endif
