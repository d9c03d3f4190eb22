#include "protocol/uv/raft/raft_session.h"

#include "protocol/base/buffer.h"
#include "protocol/base/bytes.h"
#include "protocol/raft/message.h"

static const uint8_t MAGIC[4] = {'r', 'p', 'r', '1'};
#define NUMBER_BYTES      8u
#define TARGET_AT         4u
#define SOURCE_AT         12u
#define SOURCE_SESSION_AT 20u
#define GREETING_NONCE_AT 28u
#define ANSWER_NONCE_AT   8u

/* The signed bytes begin with the signer's role, so that no side accepts its own proof sent back to it. Consensus
 * messages begin with smaller byte values, so a proof cannot be mistaken for one. */
#define LISTENER 'L'
#define DIALLER  'D'

static void draw_nonce(const struct real_raft_identity *self, uint8_t *bytes)
{
    self->random.fill(self->random.state, RP_RANDOM_NONCE, bytes, REAL_RAFT_NONCE_BYTES);
}

/* Collects the bytes that this side's proof covers. Returns false without memory. The caller always clears them. */
static bool collect_signed_bytes(const struct real_raft_identity *self,
                                 const struct real_raft_session *session, uint8_t side,
                                 struct rp_buffer *bytes_out)
{
    rp_buffer_init(bytes_out, self->alloc, SIZE_MAX);
    return rp_buffer_append_byte(bytes_out, side) == 0 &&
           rp_buffer_append(bytes_out, rp_view_make(session->greeting, sizeof session->greeting)) ==
               0 &&
           rp_buffer_append(bytes_out, rp_view_make(session->answer, REAL_RAFT_OPENING_BYTES)) ==
               0 &&
           rp_buffer_append(bytes_out, self->cluster_name) == 0;
}

/* Returns false if memory is short. */
static bool compute_handshake_mac(const struct real_raft_identity *self,
                                  const struct real_raft_session *session, uint8_t side,
                                  char proof_out[RP_SHA256_HEX])
{
    struct rp_buffer bytes;
    const bool is_complete = collect_signed_bytes(self, session, side, &bytes);
    if (is_complete) {
        rp_raft_sign(self->signer, rp_buffer_view(&bytes), proof_out);
    }
    rp_buffer_clear(&bytes);
    return is_complete;
}

static bool is_handshake_mac_valid(const struct real_raft_identity *self,
                                   const struct real_raft_session *session, uint8_t side,
                                   const uint8_t *proof)
{
    struct rp_buffer bytes;
    const bool is_proven = collect_signed_bytes(self, session, side, &bytes) &&
                           rp_raft_verify(self->signer, rp_buffer_view(&bytes), proof);
    rp_buffer_clear(&bytes);
    return is_proven;
}

void real_raft_build_greeting(const struct real_raft_identity *self, uint64_t target,
                              struct real_raft_session *session)
{
    memcpy(session->greeting, MAGIC, sizeof MAGIC);
    rp_store_big_endian(session->greeting + TARGET_AT, NUMBER_BYTES, target);
    rp_store_big_endian(session->greeting + SOURCE_AT, NUMBER_BYTES, self->raft_id);
    rp_store_big_endian(session->greeting + SOURCE_SESSION_AT, NUMBER_BYTES, self->session);
    draw_nonce(self, session->greeting + GREETING_NONCE_AT);
}

bool real_raft_answer_greeting(const struct real_raft_identity *self,
                               struct real_raft_session *session)
{
    if (memcmp(session->greeting, MAGIC, sizeof MAGIC) != 0 ||
        rp_load_big_endian(session->greeting + TARGET_AT, NUMBER_BYTES) != self->raft_id) {
        return false;
    }
    rp_store_big_endian(session->answer, NUMBER_BYTES, self->session);
    draw_nonce(self, session->answer + ANSWER_NONCE_AT);
    return compute_handshake_mac(self, session, LISTENER,
                                 (char *)session->answer + REAL_RAFT_OPENING_BYTES);
}

bool real_raft_verify_answer_and_sign(const struct real_raft_identity *self,
                                      struct real_raft_session *session)
{
    return is_handshake_mac_valid(self, session, LISTENER,
                                  session->answer + REAL_RAFT_OPENING_BYTES) &&
           compute_handshake_mac(self, session, DIALLER, (char *)session->proof);
}

bool real_raft_is_dialler_proof_valid(const struct real_raft_identity *self,
                                      const struct real_raft_session *session)
{
    return is_handshake_mac_valid(self, session, DIALLER, session->proof);
}

uint64_t real_raft_source_id(const struct real_raft_session *session)
{
    return rp_load_big_endian(session->greeting + SOURCE_AT, NUMBER_BYTES);
}

uint64_t real_raft_source_session(const struct real_raft_session *session)
{
    return rp_load_big_endian(session->greeting + SOURCE_SESSION_AT, NUMBER_BYTES);
}

uint64_t real_raft_target_session(const struct real_raft_session *session)
{
    return rp_load_big_endian(session->answer, NUMBER_BYTES);
}
