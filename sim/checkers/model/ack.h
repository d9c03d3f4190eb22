/* Reads the ack of a fetch from the bytes of a connection. */
#ifndef REPLISIM_SIM_CHECKERS_MODEL_ACK_H
#define REPLISIM_SIM_CHECKERS_MODEL_ACK_H

#include "protocol/base/buffer.h"
#include "protocol/wire/message.h"

/* Returns the size of the frame that begins with these bytes, as check_frame_size does, or SIZE_MAX if they are too
 * few. */
size_t check_ack_frame_bytes(struct rp_view bytes);
/* Returns false unless the bytes begin with a complete ack. Its strings are borrowed from `bytes` and `arena`. */
bool check_ack_read(struct rp_view bytes, struct rp_arena *arena,
                    struct rp_fetch_file_ack *ack_out);

#endif
