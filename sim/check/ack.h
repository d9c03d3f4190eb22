/* The ack of a fetch, as the checkers read it from the bytes of a connection. */
#ifndef REPLISIM_SIM_CHECK_ACK_H
#define REPLISIM_SIM_CHECK_ACK_H

#include "protocol/base/buffer.h"
#include "protocol/wire/message.h"

/* As check_frame_size, of the frame that begins with these bytes. SIZE_MAX: they are too few to tell. */
size_t check_ack_frame_bytes(struct rp_view bytes);
/* The texts are borrowed from `bytes` and `arena`. False: the bytes do not begin with a whole ack. */
bool check_ack_read(struct rp_view bytes, struct rp_arena *arena,
                    struct rp_fetch_file_ack *ack_out);

#endif
