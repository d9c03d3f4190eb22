/* An independent and deliberately plain manifest, written from behaviour.md 1, against which the nodes' manifests
 * are checked.
 *
 * It shares only the JSON shapes and the identity of a registration with protocol/manifest. Files are kept in an
 * array by path number, and strings as hashes. So the cost of a command depends only on the files that it touches.
 *
 * Not modelled: which deletions a manifest forgets when it has too many. */
#ifndef REPLISIM_SIM_CHECKERS_MODEL_MODEL_H
#define REPLISIM_SIM_CHECKERS_MODEL_MODEL_H

#include "protocol/manifest/command_json.h"
#include "protocol/observe.h"
#include "protocol/release_description.h"
#include "sim/engine/paths.h"

/* ---- Admission (model_rules.c) ---------------------------------------------------------------- */

/* Returns the name of the entry's first invalid field, such as "path", or NULL if the entry is valid. */
const char *model_flaw(const struct rp_model_rules *rules, const struct rp_file_record *file);

/* ---- State ------------------------------------------------------------------------------------ */

/* Hashes of a manifest entry's fields, compared in place of its strings. */
struct model_entry_hashes {
    uint64_t sha256;
    /* A hash of the file's SHA-256, origin and creation time (behaviour.md 2). */
    uint64_t registration;
    /* A hash of the same three fields, encoded as in a rewrite's list of ancestors. */
    uint64_t identity;
    uint64_t fields; /* a hash of all fields except path and LSN */
};

/* The state of a path. It is all zero for an unknown path. */
struct model_file {
    bool is_registered;
    struct model_entry_hashes version;
    uint64_t lsn;
    uint64_t changed_index; /* log index of the last change */
    /* Log index of the file's deletion if the manifest still records it, else 0. */
    uint64_t deleted_index;
    uint64_t vacated_index; /* likewise, but it stays when the path is registered again */
    /* A merge output takes effect once `awaited_count` source deletions refer to it; `named_count` have done so.
     * Both are 0 for other files. */
    uint64_t awaited_count, named_count;
    const struct sim_path
        *successor; /* the merge output that this file names, or that replaced it */
    const struct model_past_registration *formers; /* registrations that were replaced or deleted */
};

/* A node's record, with hashes in place of its strings. */
struct model_node {
    struct rp_view id;
    uint64_t state, writer_state, other_fields;
    uint64_t raft_id, index, born_index;
};

struct model_nodes {
    struct rp_table by_id; /* owns a struct model_node for each id */
    const struct model_node *primary_writer, *active_compactor;
    uint64_t changed_index;
};

/* A manifest callback that applying a command is expected to cause. */
struct model_expected_callback {
    enum rp_observation_kind kind;
    uint32_t path; /* the path's number */
    uint64_t sha256, lsn;
};

/* A file as it was before the last command. */
struct model_undo_record {
    const struct sim_path *path;
    struct model_file before;
};

struct model_counts {
    size_t file_count, waiting_count;
    size_t former_count; /* former registrations, over all paths */
    size_t source_count; /* length of `sources` */
    size_t change_count; /* length of `changes` */
};

struct model_command {
    uint64_t index;
    struct rp_view bytes;
    /* Whether the node refused the command. Used only if the model lacks the history to decide on a refusal itself. */
    bool is_refused_by_node;
};

struct model {
    struct rp_model_rules rules;
    struct model_command command; /* the one that is being applied */
    const struct rp_alloc *alloc; /* borrowed; releases the model's memory when it ends */
    struct sim_paths *paths;      /* borrowed */
    struct model_file *files;     /* by path number */
    struct model_nodes nodes;
    struct model_counts counts;
    size_t remembered_max; /* behaviour.md 1.7; set by the owner */
    bool has_gaps; /* the model was loaded from a manifest, so it lacks the earlier history */
    /* The merge sources whose deletions have referred to a merge output, since the last time that no merge was
     * pending. */
    const struct sim_path **sources;
    struct model_expected_callback *changes; /* the callbacks of all commands so far, in order */
    struct model_undo_record *touches;       /* the rollback log of the last command */
    size_t touch_count;
    uint64_t *requests; /* ids of the signed requests that took effect */
    size_t request_count, requests_max;
    bool
        has_replay; /* the last command changed a file for a request that had already taken effect */
    size_t files_max, sources_max, changes_max, touches_max;
    struct rp_arena arena; /* holds the command that is being decoded */
};

/* ---- Files and commands (model.c) ------------------------------------------------------------- */

void model_init(struct model *model, struct rp_model_rules rules, const struct rp_alloc *alloc,
                struct sim_paths *paths);
/* Returns false if the command is refused, in which case nothing has changed. */
bool model_apply(struct model *model, const struct model_command *command);
const struct model_file *model_file(const struct model *model, const struct sim_path *path);
/* Returns true if the model remembers exactly the deletions and former registrations that a manifest does. */
bool model_has_exact_history(const struct model *model);

/* Empties the model, so that it can be filled from a manifest in which no merge output waits for sources. */
void model_reset(struct model *model);
void model_import_file(struct model *model, const struct rp_file_entry *entry);

uint64_t model_hash(struct rp_view text);
struct rp_file_record model_record_of(const struct rp_file_entry *entry);
struct model_entry_hashes model_version_of(const struct rp_file_record *file);

/* ---- Times (model_times.c) -------------------------------------------------------------------- */

/* Sets the file's times from the payload of its registration. Returns false if the payload is malformed. */
bool model_read_times(struct model *model, struct rp_view payload, struct rp_file_record *file);

/* ---- Nodes (model_nodes.c) -------------------------------------------------------------------- */

/* Applies a command about nodes or roles. Returns false if it is refused. */
bool model_apply_to_nodes(struct model *model, const struct rp_command_envelope *command);
void model_store_node(struct model *model, const struct rp_node_record *record);
struct model_node model_node_of(const struct rp_node_record *record);

/* Returns false if the payload is malformed. Decoded strings stay valid until the next command. */
bool model_decode_payload(struct model *model, const struct rp_json_shape *shape,
                          struct rp_view payload, void *payload_out);
/* Returns the hash of `text` combined with an earlier `hash`. */
uint64_t model_hash_on(uint64_t hash, struct rp_view text);

#endif
