/* A member that answers fetches badly: it has the secret, and its answers are not to be trusted.
 *
 * A decorator of a node's network port. The node under it stays honest protocol code; on its inbound
 * connections the decorator reads the fetch request that came in, and rewrites, adds to or withholds
 * what the node answers: the ack frame and the body after it. Everything else (dials, other
 * messages, connections that were open before the misdeed was set) passes unchanged, and without a
 * misdeed there is nothing but one more call in between.
 *
 *   network port <--- fault_hostile ---> node        calls of the node go left, events right
 *
 * A connection that the node closed may outlive it here, held open or fed slowly, until the peer
 * ends it, the misdeed is taken back, or the decorator is freed.
 *
 * Not modelled: lies in heartbeats, joins or consensus; an attacker without the secret (those are
 * the taps of the simulated network). */
#ifndef REPLISIM_FAULT_HOSTILE_H
#define REPLISIM_FAULT_HOSTILE_H

#include "fault/random.h"
#include "protocol/ports.h"
#include "protocol/release.h"

/* X(name, text, about, explanation): `describe TEXT`. */
#define FAULT_HOSTILE_TABLE(X)                                                                     \
    X(FAULT_HOSTILE_CORRUPT_BODY, "corrupt-body", "the body has wrong bytes",                      \
      "The ack is correct but the data is not, so the fetch ends in a checksum mismatch.")         \
    X(FAULT_HOSTILE_FORGERY, "self-consistent-forgery",                                            \
      "a forged body, with a matching hash in the ack",                                            \
      "Only the manifest reveals the forgery: a node that trusts the ack publishes it.")           \
    X(FAULT_HOSTILE_SHORT_BODY, "short-body", "the body ends before the announced size",           \
      "The connection is closed gracefully in the middle of the body.")                            \
    X(FAULT_HOSTILE_LONG_BODY, "long-body", "more bytes than announced",                           \
      "They follow the body, or are inserted at after_bytes. The client must stop at the "         \
      "announced size.")                                                                           \
    X(FAULT_HOSTILE_WRONG_HASH, "wrong-hash", "the ack has a wrong hash, but the body is correct", \
      "The manifest's hash decides, so the pull ends at the ack.")                                 \
    X(FAULT_HOSTILE_WRONG_SIZE, "wrong-size", "the ack announces a few bytes more or fewer",       \
      "The body is correct, so it does not match its ack.")                                        \
    X(FAULT_HOSTILE_NEGATIVE_SIZE, "negative-size", "the ack announces a negative size",           \
      "Arithmetic with it must not wrap.")                                                         \
    X(FAULT_HOSTILE_HUGE_SIZE, "huge-size", "the ack announces 2^63 - 1 bytes",                    \
      "Nothing may be allocated or reserved for it.")                                              \
    X(FAULT_HOSTILE_WRONG_OFFSET, "wrong-offset", "the ack echoes a wrong offset",                 \
      "Data must not be written at an offset that was not requested.")                             \
    X(FAULT_HOSTILE_STALL, "stall", "the peer stalls after the ack, without closing",              \
      "The pull must end at its own timeout.")                                                     \
    X(FAULT_HOSTILE_SLOW_DRIP, "slow-drip", "the body arrives byte by byte, five per second",      \
      "No single byte is late, so only a limit on the whole transfer ends it.")                    \
    X(FAULT_HOSTILE_GARBAGE_FRAME, "garbage-frame", "random bytes instead of the ack",             \
      "They must be handled safely, whatever length they encode.")                                 \
    X(FAULT_HOSTILE_HUGE_FRAME, "huge-frame", "the ack exceeds the maximum frame length",          \
      "It is refused before any of it is read or memory is allocated.")                            \
    X(FAULT_HOSTILE_ZERO_FRAME, "zero-frame", "a frame of length 0 instead of the ack",            \
      "The frame has no type and is refused.")                                                     \
    X(FAULT_HOSTILE_WRONG_TYPE, "wrong-type", "the response is a frame of another type",           \
      "It is refused, whatever it contains.")                                                      \
    X(FAULT_HOSTILE_MALFORMED_JSON, "malformed-json", "the ack contains malformed JSON",           \
      "The frame is complete, but cannot be parsed.")                                              \
    X(FAULT_HOSTILE_NOT_FOUND_LIE, "not-found-lie", "a false \"not on this node\"",                \
      "The puller tries the next peer.")                                                           \
    X(FAULT_HOSTILE_MANIFEST_LIE, "manifest-lie", "a false \"not in the manifest\"",               \
      "The puller tries the next peer; its own manifest decides.")                                 \
    X(FAULT_HOSTILE_AUTH_LIE, "auth-lie", "a false \"authentication failed\"",                     \
      "The puller tries the next peer.")                                                           \
    X(FAULT_HOSTILE_BAD_OFFSET_LIE, "bad-offset-lie", "\"bad offset\" for every request",          \
      "The puller may discard its partial file but never a published one, and must not loop.")     \
    X(FAULT_HOSTILE_LEGACY_NEAR_MISS, "legacy-error-near-miss",                                    \
      "an error without a code, whose text almost matches a known one",                            \
      "Only the exact texts mean that the file is missing.")                                       \
    X(FAULT_HOSTILE_CLOSE_EARLY, "close-early", "the connection is closed without a response",     \
      "With after_bytes, the ack and that many bytes are sent first.")                             \
    X(FAULT_HOSTILE_RESET, "reset", "the connection is reset without a response",                  \
      "With after_bytes, the ack and that many bytes are sent first.")                             \
    X(FAULT_HOSTILE_NEVER_ACK, "never-ack", "the peer neither responds nor closes",                \
      "The wait for the ack must end at its timeout.")                                             \
    X(FAULT_HOSTILE_CODE_TEXT_MISMATCH, "code-text-mismatch",                                      \
      "an error whose code and text name different causes",                                        \
      "The code decides. The text counts only in an ack without a code.")

#define FAULT_HOSTILE_ENUM(name, text, about, explanation) name,
enum fault_hostile_kind {
    FAULT_HOSTILE_NONE,
    FAULT_HOSTILE_TABLE(FAULT_HOSTILE_ENUM) FAULT_HOSTILE_KIND_COUNT
};
#undef FAULT_HOSTILE_ENUM

const char *fault_hostile_name(enum fault_hostile_kind kind); /* "none" for NONE */
bool fault_hostile_parse(struct rp_view name, enum fault_hostile_kind *kind_out);
/* It acts on the body, so `after_bytes` means something to it. */
bool fault_hostile_has_place(enum fault_hostile_kind kind);

struct fault_hostile_spec {
    enum fault_hostile_kind kind; /* not NONE */
    fault_chance chance;          /* of each fetch */
    bool has_after_bytes;
    uint64_t after_bytes; /* the misdeed begins after so much of the body */
    /* Which paths; NULL: all. Borrowed until the next fault_hostile_set. */
    void *context;
    bool (*matches)(void *context, struct rp_view path);
};

struct fault_hostile_params {
    const struct rp_alloc *alloc; /* borrowed, as all ports */
    struct rp_net_port net;       /* the one to decorate */
    struct rp_clock_port clock;   /* paces a drip */
    struct fault_random random;
    const struct rp_traits *traits; /* acks are rewritten in the words of the node's release */
    /* Each misdeed, as it begins; may be NULL. */
    void *context;
    void (*noted)(void *context, enum fault_hostile_kind kind, struct rp_view path);
};

struct fault_hostile;

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int fault_hostile_new(const struct fault_hostile_params *params,
                                  struct fault_hostile **hostile_out);
/* Forgets what it held without a call to the port. After the node is freed. NULL is fine. */
void fault_hostile_free(struct fault_hostile *hostile);
/* For the node. Borrowed. */
const struct rp_net_port *fault_hostile_port(const struct fault_hostile *hostile);
/* For the port: pass on to the node's own events, which are borrowed. Once, before the first call. */
const struct rp_net_events *fault_hostile_events(struct fault_hostile *hostile,
                                                 const struct rp_net_events *node_events);
/* From now on, for requests that come; a copy is kept. NULL: honest again, and what was held back or
 * fed slowly is closed. Not from within a call of the node. */
void fault_hostile_set(struct fault_hostile *hostile, const struct fault_hostile_spec *spec);

#endif
