/* A compact index of an incident's events and pods, by the object that they are about.
 *
 * A file may hold a million events of a whole cluster. They are reduced here as they are read, and Lua later loads only
 * the objects that it needs. native.lua describes the members. Times are Unix seconds, and 0 means unknown. Texts come
 * from import_name. Everything lives as long as the job. */
#ifndef REPLISIM_SIM_IMPORT_INDEX_H
#define REPLISIM_SIM_IMPORT_INDEX_H

#include "sim/import/items.h"

/* One version of an event, or one time from the status of a pod. */
struct import_record {
    const struct import_record *previous; /* of the same object */
    const char *type, *reason;
    const char *container; /* NULL if the record is about the whole pod */
    bool is_of_init_container, is_from_status;
    uint64_t series; /* equal in all versions of one event */
    int64_t first_s, last_s, count;
    size_t line;
};

struct import_image {
    struct import_image *next;
    const char *name;
    const char *container; /* NULL if unknown */
    int64_t time_s;
    size_t line;
};

/* The last version of a Pod object in the input. */
struct import_pod {
    const char *json; /* labels, annotations and spec; text takes far less memory than values */
    struct import_place place;
    int64_t created_s, grace_s, restart_count, readiness_period_s, liveness_period_s;
    bool has_selected_label, is_finished;
};

/* A pod with one uid, a Node, or any other object that an event is about. */
struct import_object {
    struct import_object_key {
        const char *kind, *namespace_name, *name, *uid;
    } key;
    const char *host; /* the Node of a pod; NULL if unknown */
    struct import_pod *pod;
    const struct import_record *last_record;
    struct import_image *images;
    size_t event_count, routine_count, status_count;
    int64_t first_s, born_s;
};

struct import_index {
    struct import_job *job;
    struct rp_table by_key;
    SIM_ARRAY(struct import_object *) objects; /* in the order of the input */
    size_t event_count;
    /* The exact times of a pod's status do not match the rounded ones of a table: one start would count twice. */
    bool ignores_status_times;
};

void import_index_init(struct import_index *index, struct import_job *job);
void import_index_clear(struct import_index *index);

/* Returns the object that --output-watch-events or a log shipper has wrapped, or else `value` itself. */
json_t *import_unwrap(json_t *value);
/* Returns the object's `kind`, or "Event" if it has none but the fields of an event, or "". */
const char *import_kind_of(const json_t *value);

/* These functions fail the job if the object is invalid. `container` is the node's container, and may be NULL. */
void import_index_event(struct import_index *index, struct import_place place, const json_t *event);
void import_index_pod(struct import_index *index, struct import_place place, const json_t *pod,
                      const json_t *container, bool has_selected_label);

#endif
