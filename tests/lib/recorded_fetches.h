/* Replays what Arc's fetch client sent, and how it handled each answer (tests/data/vectors,
 * families client_requests and client_acks). The fetcher is either the state machine alone or a
 * node with real sockets. */
#ifndef REPLISIM_TESTS_LIB_RECORDED_FETCHES_H
#define REPLISIM_TESTS_LIB_RECORDED_FETCHES_H

#include "tests/lib/fetch_bench.h"
#include "tests/lib/vectors.h"

struct recorded_fetch {
    enum rp_release release;
    struct rp_fetch_request request; /* without `auth` and `hash` */
    struct rp_view secret;
    struct rp_view prefix; /* bytes already hashed; see request.is_prefix_hashed */
    int64_t wall_unix_s;
    struct rp_view answer; /* what the server sends before it closes */
    bool is_silent;        /* the server neither answers nor closes */
    size_t piece;          /* bytes per read or write; 0 for all at once */
};

struct fetched {
    const char *class;       /* the outcome, from rp_fetch_class_name */
    uint64_t returned_bytes; /* body bytes, as the client counts them */
    struct rp_buffer sent, written;
};

struct fetcher {
    void *context;
    void (*fetch)(void *context, const struct recorded_fetch *recorded,
                  struct fetched *fetched_out);
};

/* Replays every case and release with each piece size. Prints any difference and fails the test.
 * Returns the number of comparisons. */
size_t recorded_answers_replay(const struct fetcher *fetcher, const size_t *pieces,
                               size_t piece_count);
size_t recorded_requests_replay(const struct fetcher *fetcher, const size_t *pieces,
                                size_t piece_count);

#endif
