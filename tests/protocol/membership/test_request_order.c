/* protocol/membership/request_order.c: wire.md 8.14 */
#include "protocol/base/digits.h"
#include "protocol/membership/request_order.h"
#include "tests/lib/test.h"

#define RAFT_ID UINT64_C(0x1234567890abcdef)

enum sender { NUMBERING, STATING, OTHER_FOLDER, VERSION_0_6, ARC };

struct step {
    enum rp_auth_kind kind;
    uint64_t session, count; /* of the request; the step with session 0 is the last */
    uint64_t known_session;  /* to the receiver */
    enum rp_order_verdict verdict;
    enum sender sender;
};

#define BEAT       RP_AUTH_HEARTBEAT
#define LEAVE      RP_AUTH_LEAVE
#define COMMAND    RP_AUTH_FORWARD
#define LATEST     RP_ORDER_LATEST
#define OVERTAKEN  RP_ORDER_OVERTAKEN
#define UNNUMBERED RP_ORDER_UNNUMBERED

static const struct {
    const char *name;
    struct step steps[6];
} CASES[] = {
    {"a lower count is overtaken",
     {{BEAT, 7, 2, 7, LATEST, NUMBERING},
      {BEAT, 7, 1, 7, OVERTAKEN, NUMBERING},
      {BEAT, 7, 9, 7, LATEST, NUMBERING}}},
    {"a leave notice and heartbeats are one series",
     {{LEAVE, 7, 3, 7, LATEST, NUMBERING},
      {BEAT, 7, 2, 7, OVERTAKEN, NUMBERING},
      {LEAVE, 7, 1, 7, OVERTAKEN, NUMBERING}}},
    {"commands are another series",
     {{BEAT, 7, 5, 7, LATEST, NUMBERING},
      {COMMAND, 7, 2, 7, LATEST, NUMBERING},
      {COMMAND, 7, 1, 7, OVERTAKEN, NUMBERING}}},
    {"a known successor retires its predecessor",
     {{COMMAND, 7, 5, 7, LATEST, NUMBERING},
      {COMMAND, 7, 6, 8, OVERTAKEN, NUMBERING},
      {BEAT, 7, 6, 8, OVERTAKEN, NUMBERING},
      {COMMAND, 8, 1, 8, LATEST, NUMBERING}}},
    {"a successor is accepted before it is known",
     {{COMMAND, 7, 5, 7, LATEST, NUMBERING},
      {BEAT, 9, 2, 7, LATEST, NUMBERING},
      {BEAT, 9, 1, 7, OVERTAKEN, NUMBERING},
      {COMMAND, 9, 1, 7, LATEST, NUMBERING},
      {COMMAND, 7, 6, 7, OVERTAKEN, NUMBERING}}},
    {"a command that states its session announces a successor",
     {{COMMAND, 7, 5, 7, LATEST, NUMBERING},
      {COMMAND, 9, 1, 7, LATEST, STATING},
      {COMMAND, 9, 2, 7, LATEST, NUMBERING},
      {COMMAND, 8, 1, 7, OVERTAKEN, STATING},
      {COMMAND, 7, 6, 7, OVERTAKEN, STATING}}},
    {"the heartbeat of a copied folder does not lock out the original",
     {{BEAT, 9, 1, 7, LATEST, NUMBERING},
      {BEAT, 7, 4, 7, LATEST, NUMBERING},
      {COMMAND, 7, 1, 7, LATEST, NUMBERING}}},
    {"a replaced folder counts for nothing, even with a higher session",
     {{BEAT, 7, 1, 7, LATEST, NUMBERING},
      {BEAT, 99, 2, 7, OVERTAKEN, OTHER_FOLDER},
      {COMMAND, 99, 2, 7, OVERTAKEN, OTHER_FOLDER}}},
    {"a roll-back ends the numbering",
     {{COMMAND, 7, 5, 7, LATEST, NUMBERING},
      {BEAT, 8, 0, 8, UNNUMBERED, VERSION_0_6},
      {COMMAND, 8, 0, 8, UNNUMBERED, VERSION_0_6},
      {LEAVE, 8, 0, 8, UNNUMBERED, VERSION_0_6}}},
    {"an old heartbeat of 0.6.0 resets no count",
     {{COMMAND, 7, 5, 7, LATEST, NUMBERING},
      {BEAT, 6, 0, 7, UNNUMBERED, VERSION_0_6},
      {COMMAND, 7, 4, 7, OVERTAKEN, NUMBERING}}},
    {"an unmarked nonce has no number",
     {{COMMAND, 7, 5, 7, LATEST, NUMBERING},
      {COMMAND, 7, 0, 7, UNNUMBERED, ARC},
      {BEAT, 7, 0, 7, UNNUMBERED, ARC}}},
};

static enum rp_order_verdict judge(struct rp_request_order *order, const struct step *step)
{
    uint8_t bytes[RP_NONCE_BYTES];
    char hex[2 * RP_NONCE_BYTES];
    memset(bytes, 0xa5, sizeof bytes);
    const bool is_numbered = step->sender <= OTHER_FOLDER;
    if (is_numbered) {
        const uint64_t raft_id = step->sender == OTHER_FOLDER ? RAFT_ID / 3 : RAFT_ID;
        rp_nonce_set_number(
            bytes, (struct rp_request_number){rp_sender_tag(raft_id, step->session), step->count});
    }
    if (step->sender != ARC) {
        rp_nonce_mark(bytes, RP_PROCESS_UNKNOWN + 1,
                      is_numbered && step->kind == BEAT ? step->session : 0);
    }
    rp_hex_write(bytes, hex);
    return rp_request_order_judge(order, step->kind, rp_view_make(hex, sizeof hex),
                                  step->sender == STATING ? step->session : 0, RAFT_ID,
                                  step->known_session);
}

TEST(requests_get_their_verdicts, .end = ROWS(CASES))
{
    struct rp_request_order order = {};
    for (size_t row = 0; CASES[_i].steps[row].session != 0; row += 1) {
        const struct step *step = &CASES[_i].steps[row];
        ck_assert_msg(judge(&order, step) == step->verdict, "%s: step %zu", CASES[_i].name, row);
    }
}

TEST(number_survives_the_nonce)
{
    uint8_t bytes[RP_NONCE_BYTES] = {};
    char hex[2 * RP_NONCE_BYTES];
    const struct rp_request_number number = {0xffffff, (UINT64_C(1) << 40) - 2};
    rp_nonce_set_number(bytes, number);
    rp_nonce_mark(bytes, RP_PROCESS_UNKNOWN, 0);
    rp_hex_write(bytes, hex);
    ck_assert_uint_eq(rp_nonce_number(rp_view_make(hex, sizeof hex)).sender_tag, number.sender_tag);
    ck_assert_uint_eq(rp_nonce_number(rp_view_make(hex, sizeof hex)).count, number.count);
}
