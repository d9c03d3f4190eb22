/* Declarations that the files of this folder share. */
#ifndef REPLISIM_REPORTS_LAG_MANY_INTERNAL_H
#define REPLISIM_REPORTS_LAG_MANY_INTERNAL_H

#include <sqlite3.h>

#include "reports/lag/compare.h"
#include "sim/base/arena.h"

/* The lags of all nodes in the run whose rows are being read, without copies that replace a lost file. */
struct many_run_lags {
    struct many_run *run; /* NULL between runs */
    uint64_t lags[SIM_LAG_MERGED_BUCKET_COUNT], copies, missing;
    double max_s;
};

struct many_reader;
typedef void many_run_row_fn(struct many_reader *reader, struct many_run *run, sqlite3_stmt *row);

/* The state of reading one results database (a "source") into a result set. */
struct many_reader {
    struct many_result_set *set;
    const struct many_query *query;
    const struct many_results_database *source;
    size_t *runs;          /* owned; maps a run's id to its index in the set, or to SIZE_MAX */
    size_t run_id_end;     /* Every run id is below this. */
    struct rp_table files; /* a struct group_lookup_entry for each scenario file of each sweep */
    /* 1 + the group index of the database's first run; 0 until that is known. */
    size_t first_group_end;
    /* Indices at which the last node and transfer were found. The next search starts near them. */
    size_t last_node, last_transfer;
    struct many_run_group *group; /* borrowed; the group into which settings are being read */
    many_run_row_fn *take_part;   /* callback for each row of the current per-run query */
    struct many_run_lags current;
    int status; /* the first error; no query runs after it */
    char *note; /* buffer of REPORT_NOTE_BYTES for the error message */
};

/* Returns the text as a printable single line in the set's arena. */
const char *many_copy_printable(struct many_result_set *set, const char *text);
/* Sorts the runs by group, seed and source. */
void many_sort_runs(struct many_result_set *set);
/* Writes the value of `measure` for each run of the group to `values_out`, skipping unknown values. Returns the
 * count. */
size_t many_collect_metric_values(const struct many_result_set *set,
                                  const struct many_run_group *group, enum sim_measure measure,
                                  double *values_out);

/* Runs a query with `text` as its parameter, and calls `take` with each row. An error goes to reader->status. */
void many_for_each_row(struct many_reader *reader, const char *sql, const char *text,
                       void (*take)(struct many_reader *reader, sqlite3_stmt *row));
/* Returns a column as text that lives as long as the row. Null gives "". */
const char *many_column_text(sqlite3_stmt *row, int column);
/* These functions copy a column into the result set's arena as one printable line. For SQL NULL, the first returns ""
 * and the second NULL. */
const char *many_column_copy(struct many_reader *reader, sqlite3_stmt *row, int column);
const char *many_column_copy_or_null(struct many_reader *reader, sqlite3_stmt *row, int column);
/* Returns a column as a number, or `otherwise` for null. */
double many_column_number(sqlite3_stmt *row, int column, double otherwise);
/* Returns true if the column exists. Older databases lack some tables and columns. */
bool many_has_column(const struct many_reader *reader, const char *table, const char *column);

/* Reads the settings of the run `run_id` into the group. `digest` is the hash of the run's scenario file, or NULL. */
void many_read_settings(struct many_reader *reader, struct many_run_group *group,
                        const char *run_id, const char *digest);
/* Reads the database tables that hold the details of each run, such as lags and transfers. */
void many_read_run_detail_tables(struct many_reader *reader);

/* Finds the old group of the same scenario whose settings are most similar, or NULL if there is none.
 * Errors: REPORT_ERR_READ if several are equally similar. */
RP_MUST_USE int many_find_baseline_group(const struct many_result_set *old,
                                         const struct many_run_group *new,
                                         const struct many_run_group **partner_out,
                                         char note_out[REPORT_NOTE_BYTES]);
/* Checks that at least one metric could be compared between the old and new results. Errors: REPORT_ERR_READ, with the
 * cause and a remedy. */
RP_MUST_USE int many_check_comparable(const struct many_comparison *comparison,
                                      const struct many_result_set *old,
                                      const struct many_result_set *new,
                                      char note_out[REPORT_NOTE_BYTES]);

#endif
