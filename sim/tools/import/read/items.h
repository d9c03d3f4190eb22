/* Reads the objects of a JSON or YAML file as kubectl does: documents, consecutive values (--watch), and the elements
 * of a list or of its `items`. Objects are read one at a time, so a file may be larger than memory. */
#ifndef REPLISIM_SIM_IMPORT_READ_ITEMS_H
#define REPLISIM_SIM_IMPORT_READ_ITEMS_H

#include "sim/tools/import/read/input.h"
#include "sim/tools/import/value.h"

struct import_parsed_object {
    json_t *value; /* an object; borrowed for the call */
    json_t *lines; /* for import_key_location; borrowed for the call; may be NULL */
    struct import_file_location place;
    size_t memory_bytes; /* an estimate for `value` and `lines` */
    const char
        *template; /* the path in Helm's "# Source:" comment, or NULL; borrowed for the call */
};

/* Metadata about an incident's event file, collected while its objects are read. */
struct import_event_file_info {
    size_t skipped_count, first_skipped_line;
    int64_t printed_s;     /* when the table of events was printed; 0 if the file is not a table */
    bool is_dated;         /* `printed_s` is the real time, not a placeholder */
    bool has_coarse_times; /* some ages in the table are rounded to minutes, hours or days */
};

struct import_item_consumer {
    void *context;
    void (*consume)(void *context, struct import_parsed_object item);
    /* NULL for manifests. If set, event tables, logs and the output of `kubectl cluster-info dump` are read too. */
    struct import_event_file_info *source;
};

/* Returns false if the job has failed. A file without any value is an error, but an empty list is not. The name of the
 * file must be printable. */
bool import_read_items(struct import_job *job, const struct import_file *file,
                       struct import_item_consumer consumer);
/* Returns the file and line of a key in an object of the item. For JSON input, returns the item's first line. */
struct import_file_location import_key_location(const struct import_parsed_object *item,
                                                const json_t *object, const char *key);
/* Counts a line or an object that is not of the wanted kind. */
void import_count_skipped_line(struct import_event_file_info *source, size_t line);

/* ---- Shared by the readers of the three formats ---------------------------------------------- */

/* These limits apply to one object with its aliases expanded. Kubernetes stores no object above 1.5 MiB. */
#define IMPORT_ITEM_BYTES_MAX  ((size_t)8 << 20)
#define IMPORT_ITEM_VALUES_MAX ((size_t)200000)
#define IMPORT_ITEM_TOO_LARGE  "the object that begins here has more than 8 MiB or 200000 values"

struct import_item_size {
    size_t text_bytes, value_count;
};

struct import_reader {
    struct import_job *job;
    struct import_item_consumer consumer;
    struct import_input *input;
    struct import_file_location place; /* where the current item begins */
    struct import_item_size size;      /* how much of the current item has been read */
    json_t *lines;                     /* owned; the line numbers of the current item, or NULL */
    const char *template;              /* borrowed; that of the current item, or NULL */
    /* The items of a typed list, such as a StatefulSetList, take their kind from the list, whose `kind` may follow
     * them. They are held back until then. */
    const json_t *list; /* its other members so far; NULL outside a list and for a bare array */
    SIM_ARRAY(struct import_parsed_object) held;
};

void import_read_json(struct import_reader *items);
void import_read_yaml(struct import_reader *items);
void import_read_event_table(struct import_reader *reader);
bool import_has_event_table_row(const char *text);

/* Passes the value to the consumer as the current item, or holds it back if its kind is not known yet. Returns false
 * if the job has failed. */
bool import_deliver_item(struct import_reader *reader, json_t *value);
/* Delivers the items that were held back. Must also be called after an error, to free them. */
bool import_end_list(struct import_reader *reader);
void import_record_key_line(json_t *lines, const json_t *object, const char *key, size_t line);
/* Returns a JSON number normalized as kubectl does: 3.0 becomes the integer 3. The caller owns the result. */
json_t *import_new_json_number(double number);

static inline bool import_is_item_too_large(struct import_item_size size)
{
    return size.text_bytes > IMPORT_ITEM_BYTES_MAX || size.value_count > IMPORT_ITEM_VALUES_MAX;
}

#endif
