#include "protocol/base/panic.h"
#include "sim/live/conform/listen_internal.h"

/* ---- All requests of the node -------------------------------------------------------------------- */

static const char *check_request_macs(const struct conform_listener *listener)
{
    return listener->requests.has_wrong_mac ? "a request has a wrong MAC" : NULL;
}

static const char *check_request_timestamps(const struct conform_listener *listener)
{
    return listener->requests.has_stale_time ? "a timestamp is more than 300 s away from ours"
                                             : NULL;
}

static const char *check_request_nonces(const struct conform_listener *listener)
{
    return listener->requests.has_wrong_nonce ? "a nonce came twice, or is no 64 hex digits" : NULL;
}

static const char *check_request_addressee_macs(const struct conform_listener *listener)
{
    return listener->requests.has_no_binding      ? "a request has no second MAC"
           : listener->requests.has_wrong_binding ? "a second MAC is wrong"
                                                  : NULL;
}

/* ---- Releases ------------------------------------------------------------------------------------ */

static bool lacks_fetch_addressee_mac(const struct rp_traits *traits)
{
    return traits->fetch_binding == RP_FETCH_BINDING_NONE;
}

static bool lacks_body_timeout(const struct rp_traits *traits)
{
    return traits->body_deadline == RP_BODY_UNBOUND;
}

/* behaviour.md 7.3: a part file of the full size is accepted, whatever it contains. */
static bool trusts_full_size_part_files(const struct rp_traits *traits)
{
    return traits->presence == RP_PRESENT_SAME_SIZE;
}

/* behaviour.md 7.5: the file under the final name is deleted, but the part file stays. */
static bool keeps_part_file_on_mismatch(const struct rp_traits *traits)
{
    return traits->resume != RP_RESUME_NEVER &&
           traits->mismatch_removes == RP_MISMATCH_REMOVES_FINAL;
}

/* ---- The catalogue ------------------------------------------------------------------------------- */

static const struct listen_item CATALOGUE[] = {
    {.item = {"join", "5.1", .claim = "a node with the secret is let in"}},
    {.item = {"command", "5.5", .claim = "a member that may write can register files"}},
    {.item = {"fetch", "5.4",
              .claim = "a registered file is fetched from its origin, and served to others"}},
    {{"answer-pieces", "1.2", .claim = "an answer may come in pieces"},
     .answers = {LISTEN_IN_PIECES}},
    {{"answer-more", "5.4", .claim = "only the announced bytes are read of a longer body"},
     .answers = {LISTEN_MORE_BYTES}},
    {{"json-unknown-key", "4.1", .claim = "an unknown key is ignored"},
     .answers = {LISTEN_UNKNOWN_KEY}},
    {{"json-key-case", "4.1", .claim = "keys match without regard to case"},
     .answers = {LISTEN_KEY_CASE}},
    {{"json-syntax", "4.1", .claim = "a syntax error in the last byte refuses the answer"},
     .answers = {LISTEN_SYNTAX}},
    {{"frame-garbage", "1.2", .claim = "what is no frame is refused"}, .answers = {LISTEN_GARBAGE}},
    {{"frame-too-long", "1.1", .claim = "a length above 1,048,576 is refused at once"},
     .answers = {LISTEN_LONG_FRAME}},
    {{"frame-type", "2", .claim = "another message is no answer"}, .answers = {LISTEN_OTHER_TYPE}},
    {{"ack-size", "3", .claim = "another size than the manifest's is refused"},
     .answers = {LISTEN_OTHER_SIZE}},
    {{"ack-negative", "3", .claim = "a size below 0 is refused"},
     .answers = {LISTEN_NEGATIVE_SIZE}},
    {{"ack-hash", "3", .claim = "another hash than the manifest's is refused before the body"},
     .answers = {LISTEN_OTHER_HASH}},
    {{"code-not-found", "7", .claim = "a peer that lacks the file is asked again later"},
     .answers = {LISTEN_NOT_FOUND}},
    {{"code-manifest", "7", .claim = "a peer whose manifest lacks the file is asked again later"},
     .answers = {LISTEN_NOT_IN_MANIFEST}},
    {{"code-backend", "7", .claim = "a peer that cannot read its disk is asked again later"},
     .answers = {LISTEN_REFUSED}},
    {{"body-hash", "8.1", .claim = "wrong bytes are dropped, and the file is fetched again",
      .is_weak = trusts_full_size_part_files,
      .weakness = "wrong bytes of the right number are kept aside, and end the pull"},
     .answers = {LISTEN_OTHER_BODY}},
    {{"body-short", "5.4", .claim = "a body that ends early is fetched again"},
     .answers = {LISTEN_HALF}},
    {{"body-reset", "5.4", .claim = "a body whose connection breaks is fetched again"},
     .answers = {LISTEN_HALF_RESET}},
    {{"resume", "3", .claim = "the rest of a file is joined with its beginning"},
     .answers = {LISTEN_HALF},
     .needs_resume = true},
    {{"resume-echo", "3", .claim = "a rest from another offset is refused"},
     .answers = {LISTEN_HALF, LISTEN_OTHER_OFFSET},
     .needs_resume = true},
    {{"resume-refused", "7", .claim = "after a refused offset the whole file is fetched",
      .is_weak = keeps_part_file_on_mismatch, .weakness = "the refused offset is asked for again"},
     .answers = {LISTEN_HALF, LISTEN_BAD_OFFSET},
     .needs_resume = true},
    {{"request-mac", "8.1", .claim = "all requests have right MACs"}, .judge = check_request_macs},
    {{"request-time", "8.2", .claim = "all timestamps are fresh"},
     .judge = check_request_timestamps},
    {{"request-nonce", "8.3", .claim = "each request has a nonce of its own, 32 bytes in hex"},
     .judge = check_request_nonces},
    {{"request-binding", "8.7",
      .claim = "a second MAC says for whom a request is meant, and from which offset",
      .is_weak = lacks_fetch_addressee_mac,
      .weakness = "a fetch does not say for whom it is meant"},
     .judge = check_request_addressee_macs},
    {{"deadline-ack", "6", .claim = "a silent peer is left when the time for its answer is over",
      .needs_time = true},
     .answers = {LISTEN_SILENCE}},
    {{"deadline-pieces", "6", .claim = "a peer whose answer trickles is left as soon",
      .needs_time = true},
     .answers = {LISTEN_ACK_TRICKLES}},
    {{"deadline-body", "6", .claim = "a body that trickles is left after 60 s", .needs_time = true,
      .is_weak = lacks_body_timeout, .weakness = "the time of a body has no limit"},
     .answers = {LISTEN_BODY_TRICKLES}},
};
_Static_assert(sizeof CATALOGUE / sizeof CATALOGUE[0] <= CONFORM_LISTEN_MAX, "room for all items");

size_t conform_listen_item_count(void)
{
    return sizeof CATALOGUE / sizeof CATALOGUE[0];
}

const struct listen_item *listen_item_at(size_t index)
{
    RP_ASSERT(index < conform_listen_item_count());
    return &CATALOGUE[index];
}

const struct conform_item *conform_listen_item_at(size_t index)
{
    return &listen_item_at(index)->item;
}
