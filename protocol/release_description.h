/* Everything that the program knows about a release. release.c has the descriptions. */
#ifndef REPLISIM_PROTOCOL_RELEASE_DESCRIPTION_H
#define REPLISIM_PROTOCOL_RELEASE_DESCRIPTION_H

#include "protocol/release.h"

/* A defect that violates several properties has a row for each of them. */
struct rp_known_defect {
    const char *property; /* a name of docs/reference/properties.md */
    /* "SECTIONS: text", with sections of behaviour.md, or of wire.md after "wire". NULL: the release fixed it.
     * Empty: the predecessor's reason still applies. */
    const char *reason;
    /* The file and function of Arc that has the defect, or the behaviour that removed it. May be NULL. */
    const char *source;
};

/* Says what a release does with the configuration keys that begin with `prefix` (behaviour.md 14). */
struct rp_key_use {
    const char *prefix;
    bool is_ignored;
    const char *remark; /* for `replisim describe`; may be NULL */
};

/* The checkers' model of the manifest follows these rules. They do not use the traits, which are under test. */
struct rp_model_rules {
    uint8_t type_max;     /* the release knows the command types from 1 to this one */
    bool has_barriers;    /* the release knows the barrier command */
    bool checks_paths;    /* if false, any non-empty path is valid */
    bool wants_canonical; /* paths must be canonical and contain a slash */
    bool checks_content;  /* hashes and sizes are validated */
    bool has_merges;      /* the release tracks merges */
    bool remembers_deletions;
    bool has_staging; /* the release knows the commands of staged compaction */
};

/* What a version does between a client and a file. Only the simulated clients (sim/workload/ingest.h) and probes
 * read this, since ingest is not part of the peer protocol. */
struct rp_ingest_rules {
    const char *since;  /* the first version with these rules; NULL in the first row of a release */
    bool has_buffer;    /* rows are acknowledged in memory; otherwise after their flush */
    bool awaits_leader; /* with authentication, HTTP opens only once a leader is known */
    bool wal_recovers;  /* otherwise recovery unlinks the WAL file that the new process writes */
    bool replays_flushed_rows;
    bool replays_failed_flush;  /* otherwise its rows wait in the WAL, which a stop deletes */
    bool checks_last_flush;     /* a stop keeps the WAL if its own flush fails */
    bool flushes_replayed_rows; /* recovery flushes its rows before it deletes their WAL files */
    bool
        journals_flushes; /* each file enters a journal, also during the start, and only then leaves the WAL */
    bool registers_replay;     /* without a journal too, the files of the start are registered */
    bool keeps_wal_local;      /* otherwise a writer streams its WAL to the readers that have one */
    bool has_ack_mode;         /* unless `wal.ack_mode` is "queued", a write awaits the sync */
    bool reserves_wal_space;   /* a nearly full volume refuses writes, but allows a start */
    bool registers_last_flush; /* otherwise that flush comes after consensus has stopped */
    bool honours_shutdown_timeout; /* otherwise a stop has 30 s */
    bool has_ready_write;          /* the HTTP path /ready/write exists */
    bool has_ready_read;           /* the HTTP path /ready/read exists */
    bool guards_metrics;           /* with authentication, the paths of metrics need a token */
    bool fences_writes;            /* only the primary writer takes writes (sim/workload/fence.h) */
    bool ready_follows_gate;       /* /ready fails while the query gate refuses queries */
};

struct rp_release_description {
    const char *name, *about;
    struct {
        const char *first,
            *last; /* the versions of Arc that select this release; NULL if none does */
        const char
            *approximation; /* which state of Arc the model follows; NULL if it follows `last` */
        /* The versions before this one have defects of replication that the model lacks. May be NULL. */
        const char *first_exact;
        /* The commit of Arc's development branch that the model follows. NULL if it follows a released version. */
        const char *preview_commit;
    } versions;
    /* These lists hold the changes from the predecessor, and end with a zero row. The first matching row counts. */
    const struct rp_known_defect *defects;
    const struct rp_key_use *keys;
    bool honours_server_host; /* all of its versions listen on the address in `server.host` */
    /* The rows are in ascending order of versions. The list ends with a second row whose `since` is NULL. */
    const struct rp_ingest_rules *ingest;
    struct rp_model_rules model;
    struct rp_traits traits;
};

const struct rp_release_description *rp_release_describe(enum rp_release release);
/* These functions include what the release inherits. The first returns NULL unless the property has a known defect. */
const char *rp_release_defect(enum rp_release release, const char *property);
struct rp_key_use rp_release_key_use(enum rp_release release, const char *key);

#endif
