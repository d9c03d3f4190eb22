/* A second manifest, written from behaviour.md 1 and as plain as can be, by which the nodes' own are judged.
 *
 * It has no code in common with protocol/manifest but the shapes of the JSON and the identity of a registration. Files lie in an array by the number of
 * their path, and texts are kept as hashes. So a command costs what it touches, however many files there are.
 *
 * Not modelled: which deletions a manifest forgets when it has too many. Running out of memory is a panic. */
#ifndef REPLISIM_SIM_CHECK_MODEL_H
#define REPLISIM_SIM_CHECK_MODEL_H

#include "protocol/manifest/command_json.h"
#include "protocol/observe.h"
#include "protocol/release.h"
#include "sim/engine/paths.h"

/* ---- Admission (model_rules.c) ---------------------------------------------------------------- */

struct model_rules {
    uint8_t type_max;     /* of the commands from 1 on that the release knows */
    bool has_barriers;    /* it knows that command too */
    bool checks_paths;    /* else any path will do that is not empty */
    bool wants_canonical; /* paths, with at least one slash */
    bool checks_content;  /* hash and size */
    bool has_merges;      /* and remembers deletions */
};
const struct model_rules *model_rules_of(enum rp_release release);

/* What is invalid in an entry by these rules, such as "path"; NULL: nothing. */
const char *model_flaw(const struct model_rules *rules, const struct rp_file_record *file);

/* ---- State ------------------------------------------------------------------------------------ */

/* Hashes that stand for an entry. */
struct model_version {
    uint64_t sha256;
    uint64_t registration; /* hash, origin and creation time (behaviour.md 2) */
    uint64_t identity;     /* the same, as the lineage of a rewrite names it */
    uint64_t fields;       /* all but path and LSN */
};

/* What is known of a path. All zero: nothing. */
struct model_file {
    bool is_registered;
    struct model_version version;
    uint64_t lsn;
    uint64_t changed_index; /* of the last command that changed anything here */
    uint64_t deleted_index; /* 0: it is not remembered as deleted */
    /* An output waits for so many files, of which so many have named it. 0: it does not wait. */
    uint64_t awaited_count, named_count;
    const struct sim_path *successor;   /* the output that it has named, or that replaced it */
    const struct model_former *formers; /* registrations that were replaced or deleted */
};

/* A node's record, its texts as hashes. */
struct model_node {
    struct rp_view id;
    uint64_t state, writer_state, other_fields;
    uint64_t raft_id, index, born_index;
};

struct model_nodes {
    struct rp_table by_id; /* -> struct model_node, owned */
    const struct model_node *primary_writer, *active_compactor;
    uint64_t changed_index;
};

/* A callback that a command causes. */
struct model_change {
    enum rp_observation_kind kind;
    uint32_t path; /* its number */
    uint64_t sha256, lsn;
};

/* A file as it was before the last command. */
struct model_touch {
    const struct sim_path *path;
    struct model_file before;
};

struct model_counts {
    size_t file_count, waiting_count;
    size_t former_count; /* of all paths */
    size_t source_count; /* in `sources` */
    size_t change_count; /* in `changes` */
};

struct model {
    const struct model_rules *rules;
    const struct rp_alloc *alloc; /* borrowed; the model's memory goes with it */
    struct sim_paths *paths;      /* borrowed */
    struct model_file *files;     /* by number of the path */
    struct model_nodes nodes;
    struct model_counts counts;
    bool has_gaps; /* it began with a manifest whose past it does not know */
    /* Files that have named an output since the last time that none waited. */
    const struct sim_path **sources;
    struct model_change *changes; /* of all commands so far, in their order */
    struct model_touch *touches;  /* of the last command */
    size_t touch_count;
    uint64_t *requests; /* ids of the signed requests that took effect */
    size_t request_count, requests_max;
    bool
        has_replay; /* the last command changed a file for a request that had taken effect before */
    size_t files_max, sources_max, changes_max, touches_max;
    struct rp_arena arena; /* of the command that is being read */
};

struct model_command {
    uint64_t index;
    struct rp_view bytes;
    /* It counts only where the verdict rests on what the model does not remember. */
    bool is_refused_by_node;
};

/* ---- Files and commands (model.c) ------------------------------------------------------------- */

void model_init(struct model *model, enum rp_release release, const struct rp_alloc *alloc,
                struct sim_paths *paths);
/* False: the command is refused, and nothing has changed. */
bool model_apply(struct model *model, const struct model_command *command);
const struct model_file *model_file(const struct model *model, const struct sim_path *path);
/* Does it know all deletions and former registrations that a manifest remembers, and no others? */
bool model_remembers(const struct model *model);

/* Empties it, so that it can be filled from a manifest in which no output waits. */
void model_begin_anew(struct model *model);
void model_take_file(struct model *model, const struct rp_file_entry *entry);

uint64_t model_hash(struct rp_view text);
struct rp_file_record model_record_of(const struct rp_file_entry *entry);
struct model_version model_version_of(const struct rp_file_record *file);

/* ---- Times (model_times.c) -------------------------------------------------------------------- */

/* Sets the times of a file to what the payload of its registration says. False: that is malformed. */
bool model_read_times(struct model *model, struct rp_view payload, struct rp_file_record *file);

/* ---- Nodes (model_nodes.c) -------------------------------------------------------------------- */

/* A command about nodes or roles. False: it is refused. */
bool model_apply_to_nodes(struct model *model, uint64_t index,
                          const struct rp_command_envelope *command);
void model_take_node(struct model *model, const struct rp_node_record *record);
struct model_node model_node_of(const struct rp_node_record *record);

/* False: the payload is malformed. Texts last until the next command. */
bool model_read(struct model *model, const struct rp_json_shape *shape, struct rp_view payload,
                void *payload_out);
/* The hash of a text behind those that gave `hash`. */
uint64_t model_hash_on(uint64_t hash, struct rp_view text);

#endif
