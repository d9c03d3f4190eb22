/* Replays recorded connections to the fetch server (tests/data/vectors, family transcripts). The
 * server is either the state machine alone or a node with real sockets. */
#ifndef REPLISIM_TESTS_LIB_TRANSCRIPTS_H
#define REPLISIM_TESTS_LIB_TRANSCRIPTS_H

#include "tests/lib/fetch_bench.h"
#include "tests/lib/vectors.h"

#define TRANSCRIPTS_FILE_MAX 64

struct transcripts {
    struct test_alloc alloc;
    struct rp_arena arena; /* owns everything parsed from the vectors */
    struct vectors vectors;
    struct rp_view node_id, cluster;
    int64_t wall_unix_s;
    /* The recorded file manifest, including entries that a release rejects. */
    struct rp_file_entry entries[TRANSCRIPTS_FILE_MAX];
    size_t entry_count;
    /* The files on the server's disk, under their on-disk names, which may differ from the paths in requests. */
    struct bench_object objects[TRANSCRIPTS_FILE_MAX];
    size_t object_count;
};

struct transcript_call {
    const json_t *one_case;
    enum rp_release release;
    const struct rp_traits *traits;
    struct rp_view secret, request;
    size_t piece; /* request bytes per read; 0 for all at once */
};

struct transcript_answer {
    struct rp_buffer received; /* all bytes until the server closed the connection */
    const char *refusal;       /* from serve_refusal_name; NULL if no request arrived */
};

struct transcript_server {
    void *context;
    /* Returns whether the server supports the case. If NULL, it supports all. */
    bool (*can_answer)(const struct transcript_call *call);
    /* Returns whether the answer may differ, beyond the intentional differences of `current`. May
     * be NULL. */
    bool (*differs)(const struct transcript_call *call);
    void (*answer)(void *context, struct transcripts *transcripts,
                   const struct transcript_call *call, struct transcript_answer *answer_out);
};

void transcripts_open(struct transcripts *transcripts);
void transcripts_close(struct transcripts *transcripts);
/* Returns whether the case disables a part of the server: "no_raft", "no_fsm" or "no_backend". */
bool transcript_has_flag(const json_t *one_case, const char *flag);
/* Returns whether the request contains this text. */
bool transcript_request_contains(const json_t *one_case, const char *text);
/* Replays every case and release with each piece size, and returns the number of comparisons.
 * Prints any difference from the recording and fails the test, unless `current` differs
 * intentionally. */
size_t transcripts_replay(struct transcripts *transcripts, const struct transcript_server *server,
                          const size_t *pieces, size_t piece_count);

#endif
