/* Consensus messages as bytes (docs/internals/wire.md, 9): the envelope, the library's fields, the payload, and a MAC over all of
 * it with the shared secret, as 64 hex digits.
 *
 * The input is untrusted. Decoding uses memory only in proportion to the size of the input. */
#ifndef REPLISIM_PROTOCOL_RAFT_MESSAGE_H
#define REPLISIM_PROTOCOL_RAFT_MESSAGE_H

#include <raft.h>

#include "protocol/base/buffer.h"
#include "protocol/raft/message_kind.h"

struct rp_raft_message {
    enum rp_raft_kind kind;
    uint64_t source, target; /* raft ids */
    uint64_t number;         /* sequence number against replays; see message_guard.h */
    uint64_t source_session; /* identifies the sender's process */
    uint64_t session;        /* identifies the target's process */
    struct rp_view source_address, cluster_name;
    /* The library's message. Its ids and address are unused, and the bytes of a snapshot are in `data`. */
    struct raft_message body;
    struct rp_view data; /* a snapshot, or the payload of a non-libraft message kind */
};

/* libraft's allocator. */
extern const struct rp_alloc RP_RAFT_HEAP;

/* Returns the kind of a message that the library sends. */
enum rp_raft_kind rp_raft_kind_of(const struct raft_message *body);
/* Returns the message kind of a non-empty payload that a member passed to `send_aux` (bridge.h). */
enum rp_raft_kind rp_raft_kind_of_aux(struct rp_view bytes);
/* Returns true for the kinds that are not libraft's, whose payload is `data`. */
bool rp_raft_kind_is_ours(enum rp_raft_kind kind);

/* Initializes a message without payload. All fields are zero, except those that the library requires. */
void rp_raft_message_init(struct rp_raft_message *message, enum rp_raft_kind kind);

/* ---- Fields ---------------------------------------------------------------------------------- */

/* These functions access a message's numeric and boolean fields by index, starting with those of the envelope. */
size_t rp_raft_field_count(const struct rp_raft_message *message);
const char *rp_raft_field_name(const struct rp_raft_message *message, size_t field);
bool rp_raft_field_is_flag(const struct rp_raft_message *message, size_t field);
uint64_t rp_raft_field_get(const struct rp_raft_message *message, size_t field);
void rp_raft_field_set(struct rp_raft_message *message, size_t field, uint64_t value);

/* ---- MACs ------------------------------------------------------------------------------------ */

/* A signer uses a key that is derived from the shared secret and differs from the keys of the peer channel. */
struct rp_raft_signer;
/* Creates a signer, which keeps no pointer to the secret. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_raft_signer_new(const struct rp_alloc *alloc, struct rp_view secret,
                                   struct rp_raft_signer **signer_out);
/* Also accepts MACs made with a second secret, but never signs with it. An empty secret means none. Keeps no
 * pointer. */
void rp_raft_signer_accept_second(struct rp_raft_signer *signer, struct rp_view secret);
void rp_raft_signer_free(struct rp_raft_signer *signer); /* NULL is fine */
void rp_raft_sign(struct rp_raft_signer *signer, struct rp_view bytes, char mac_out[RP_SHA256_HEX]);
bool rp_raft_verify(struct rp_raft_signer *signer, struct rp_view bytes,
                    const uint8_t mac[RP_SHA256_HEX]);

/* ---- Bytes ----------------------------------------------------------------------------------- */

/* Appends the message, with room for its MAC. Errors: RP_ERR_NOMEM, RP_ERR_TOO_LARGE. */
RP_MUST_USE int rp_raft_message_encode(const struct rp_raft_message *message,
                                       struct rp_buffer *bytes_out);
/* Appends the message up to, but without, the bytes of `data` and the MAC. Errors: as rp_raft_message_encode. */
RP_MUST_USE int rp_raft_message_encode_head(const struct rp_raft_message *message,
                                            struct rp_buffer *bytes_out);
/* Writes the target's session into the head, and signs head and data. Call it once the session is known. The head
 * may be the whole encoded message. */
void rp_raft_message_seal(uint8_t *head, size_t head_bytes, struct rp_view data, uint64_t session,
                          struct rp_raft_signer *signer, char mac_out[RP_SHA256_HEX]);

/* Returns true if the MAC at the end of the bytes is valid. */
bool rp_raft_is_authentic(struct rp_raft_signer *signer, struct rp_view bytes);
/* Decodes bytes without authenticating them. Texts and `data` are borrowed from them; entries and members come
 * from libraft's allocator. Errors: RP_ERR_INVALID, RP_ERR_NOMEM; then there is nothing to clear. */
RP_MUST_USE int rp_raft_message_decode(struct rp_view bytes, struct rp_raft_message *message_out);
/* Frees the payload of a decoded message that the library did not take over. */
void rp_raft_message_clear(struct rp_raft_message *message);

#endif
