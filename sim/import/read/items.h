/* The objects of a file of JSON or YAML, as kubectl reads them: documents, values that follow one another (--watch),
 * and the elements of a list or of its `items`. They are read one at a time, so a file may be larger than memory. */
#ifndef REPLISIM_SIM_IMPORT_READ_ITEMS_H
#define REPLISIM_SIM_IMPORT_READ_ITEMS_H

#include <jansson.h>

#include "sim/import/read/input.h"

/* Of one object, with its aliases written out. Kubernetes itself stores none above 1.5 MiB. */
#define IMPORT_ITEM_BYTES_MAX  ((size_t)8 << 20)
#define IMPORT_ITEM_VALUES_MAX ((size_t)200000)
#define IMPORT_ITEM_TOO_LARGE  "the object that begins here has more than 8 MiB or 200000 values"

#define IMPORT_HELM_ADVICE                                                                         \
    "this is a template of Helm; render the chart first: helm template NAME CHART | replisim "     \
    "import-k8s -"

struct import_item {
    json_t *value; /* an object; borrowed for the call */
    json_t *lines; /* for import_item_place; borrowed for the call; may be NULL */
    struct import_place place;
    size_t memory_bytes; /* roughly what both take */
};

struct import_table {
    int64_t now_s;         /* when the table was printed; 0: the file is not a table */
    bool is_dated;         /* `now_s` is known, not made up */
    bool has_coarse_times; /* some times are known only to the minute or less */
};

/* Facts about an incident's file other than its objects. */
struct import_source {
    size_t skipped_count, first_skipped_line;
    struct import_table table;
};

struct import_taker {
    void *context;
    /* False: the job has failed. */
    bool (*take)(void *context, const struct import_item *item);
    /* NULL for manifests. With it, tables of events, logs and the output of `kubectl cluster-info dump` are read too. */
    struct import_source *source;
};

/* Counts a line or an object that is not of the wanted kind. */
void import_skip(const struct import_taker *taker, size_t line);

/* False: the job has failed. A file without any value is an error, a list without items is none. */
bool import_read_items(struct import_job *job, const struct import_file *file,
                       const struct import_taker *taker);
/* Where the key of an object within the item stands. Of JSON only the item's own line is known. */
struct import_place import_item_place(const struct import_item *item, const json_t *object,
                                      const char *key);

/* ---- Between the readers ---- */

bool import_read_json(struct import_input *input, const struct import_taker *taker);
bool import_read_yaml(struct import_input *input, const struct import_taker *taker);
bool import_read_table(struct import_input *input, const struct import_taker *taker);
bool import_has_table_row(const char *text);

/* The items of a typed list, such as a StatefulSetList, take their kind from the list, whose `kind` may follow them. */
struct import_typed_list {
    const json_t
        *head; /* the list without its items, as far as it was read; NULL for a bare array */
    struct import_list held; /* items that wait for their kind */
};
/* Delivers the item, or holds it back if its kind is not known yet. */
bool import_deliver_element(struct import_job *job, const struct import_taker *taker,
                            struct import_typed_list *list, const struct import_item *item);
/* Delivers the items that were held back. Must also be called after an error, to free them. */
bool import_end_list(struct import_job *job, const struct import_taker *taker,
                     struct import_typed_list *list);
/* Returns a number as kubectl passes it on: 3.0 is the integer 3. The caller owns the result. */
json_t *import_number(double number);
/* Gives the item to the taker, if it is an object. */
bool import_deliver(struct import_job *job, const struct import_taker *taker,
                    const struct import_item *item);
void import_note_line(json_t *lines, const json_t *object, const char *key, size_t line);
size_t import_item_memory(size_t text_bytes, size_t value_count);

#endif
