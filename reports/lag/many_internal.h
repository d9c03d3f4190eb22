/* Shared by those that read; nobody else includes it. */
#ifndef REPLISIM_REPORTS_LAG_MANY_INTERNAL_H
#define REPLISIM_REPORTS_LAG_MANY_INTERNAL_H

#include <sqlite3.h>

#include "reports/lag/many.h"

struct sweep_db;

/* Where the runs of one scenario of one sweep belong. */
struct many_place {
    int64_t sweep;
    char *path; /* owned */
    size_t group;
};

/* Lags of the run whose rows are being read, of all its nodes, without refills. */
struct many_gathered {
    struct many_run *run; /* NULL: none */
    uint64_t lags[MANY_BUCKETS], copies, missing;
    double max_s;
};

/* One file that is being read. */
struct many_reader {
    struct many_set *set;
    const struct many_query *query;
    const char *path;          /* of the file, as the user named it */
    size_t file;               /* its number */
    sqlite3 *handle;           /* borrowed */
    size_t *runs;              /* owned; by id of the run: its place in the set, or SIZE_MAX */
    size_t run_id_end;         /* ids are below */
    struct many_place *places; /* owned */
    size_t place_count, place_capacity, last_place;
    size_t last_node, last_flow; /* that were found */
    struct many_group *place;    /* borrowed; whose settings are read */
    struct many_gathered gathered;
    bool is_traced; /* the file is none, but traces */
    char *note;     /* MANY_NOTE_BYTES */
};

/* Room for one more item behind `count`: the list, maybe moved; NULL: no memory, and the list is as it was. */
void *many_grow(void *list, size_t count, size_t *capacity, size_t item_bytes);
/* What a terminal, JSON and a page can show, in one line. NULL stays. */
void many_tidy(char **text);
void many_slow_clear(struct many_slow *slow);
void many_group_clear(struct many_group *group);

/* Calls `take` with each row that the query gives; `text` is its parameter. `take` gives MANY_OK or an error. */
int many_each(struct many_reader *reader, const char *sql, const char *text,
              int (*take)(struct many_reader *reader, sqlite3_stmt *row));
/* A copy of a column's text in one printable line, for free(); NULL: it is null, or no memory. */
char *many_column_copy(sqlite3_stmt *row, int column);
/* A number, or `otherwise` for null. */
double many_column_number(sqlite3_stmt *row, int column, double otherwise);
/* Has the file that table? Older ones have none about lag. */
bool many_has_table(const struct many_reader *reader, const char *table);

/* A folder of `run --out` as a database with one run. Errors: NOMEM, READ. */
MANY_MUST_USE int many_folder_open(const char *path, struct sweep_db **db_out,
                                   char note_out[MANY_NOTE_BYTES]);

/* Of the run of that id. Errors: NOMEM, READ. */
MANY_MUST_USE int many_read_settings(struct many_reader *reader, struct many_group *group,
                                     const char *run_id);
void many_settings_clear(struct many_group *group);

/* All that hangs on the runs of a file. Errors: NOMEM, READ. */
MANY_MUST_USE int many_read_parts(struct many_reader *reader);

/* Once all files are read: the order of groups and of what is in them, and whether there is what was asked for. Errors:
 * NOMEM, READ. */
MANY_MUST_USE int many_arrange(struct many_set *set, const struct many_query *query,
                               char note_out[MANY_NOTE_BYTES]);

#endif
