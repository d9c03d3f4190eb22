#include "sim/lag/faults.h"

#include "sim/base/arena.h"
#include "sim/base/csv.h"

/* The fault kinds that faults.csv lists. */
static const struct {
    bool is_listed;
    bool can_overlap; /* a node can have this fault several times at once */
    bool is_healed;   /* healing the network ends this fault */
} kinds[SIM_FAULT_KIND_COUNT] = {
    [SIM_FAULT_PARTITION] = {true, .can_overlap = true, .is_healed = true},
    [SIM_FAULT_ISOLATE] = {true, .can_overlap = true, .is_healed = true},
    [SIM_FAULT_FIREWALL] = {true, .can_overlap = true, .is_healed = true},
    [SIM_FAULT_INBOUND] = {true, .is_healed = true},
    [SIM_FAULT_DISK] = {.is_listed = true},
    [SIM_FAULT_CLOCK] = {.is_listed = true},
    [SIM_FAULT_PAUSE] = {.is_listed = true},
    [SIM_FAULT_HOSTILE] = {.is_listed = true},
    [SIM_FAULT_MEMORY] = {.is_listed = true},
};

/* A row of faults.csv. */
struct fault_csv_row {
    enum sim_fault_kind kind;
    const char *attack; /* static; unless it is NULL, it replaces `kind` */
    uint64_t id;
    struct rp_view node, key, detail;
    rp_time_ns from_ns, to_ns;
    struct fault_csv_row *next, *next_open;
};

struct sim_faults {
    struct rp_arena arena;              /* owns the rows and their strings */
    struct fault_csv_row *first, *last; /* all rows, ordered by start time */
    struct fault_csv_row *open;         /* the intervals that have not ended, newest first */
    bool is_over;
};

struct sim_faults *sim_faults_new(const struct rp_alloc *alloc)
{
    struct sim_faults *faults = sim_allocate(alloc, sizeof *faults);
    rp_arena_init(&faults->arena, alloc);
    return faults;
}

void sim_faults_free(struct sim_faults *faults)
{
    if (faults != NULL) {
        rp_arena_clear(&faults->arena);
        rp_release(faults->arena.alloc, faults);
    }
}

static bool record_matches_interval(const struct sim_fault_record *record,
                                    const struct fault_csv_row *interval)
{
    if (record->kind == SIM_FAULT_NETWORK) {
        return kinds[interval->kind].is_healed;
    }
    return interval->kind == (record->kind == SIM_FAULT_KILL ? SIM_FAULT_PAUSE : record->kind) &&
           interval->id == record->id && rp_view_equal(interval->node, record->node);
}

/* Searches the list from `link` for the newest open interval that matches the record. Returns the list pointer that
 * points to it, or to NULL if there is none. An empty key matches every setting. */
static struct fault_csv_row **find_open_interval(struct fault_csv_row **link,
                                                 const struct sim_fault_record *record,
                                                 struct rp_view key)
{
    while (*link != NULL && !(record_matches_interval(record, *link) &&
                              (key.length_bytes == 0 || rp_view_equal((*link)->key, key)))) {
        link = &(*link)->next_open;
    }
    return link;
}

static void close_fault_interval(struct fault_csv_row **link, rp_time_ns now_ns)
{
    (*link)->to_ns = now_ns;
    *link = (*link)->next_open;
}

/* Opens a row for a fault, unless the same fault is already active. A `key` with an empty `detail` clears that setting:
 * its open row ends, and no new one begins. */
static void open_fault_interval(struct sim_faults *faults, const struct sim_fault_record *record,
                                struct rp_view key, struct rp_view detail, rp_time_ns now_ns)
{
    struct fault_csv_row **link = find_open_interval(&faults->open, record, key);
    if (*link != NULL && !kinds[record->kind].can_overlap) {
        if (record->setting_count == 0 || rp_view_equal((*link)->detail, detail)) {
            return;
        }
        close_fault_interval(link, now_ns);
    }
    if (key.length_bytes != 0 && detail.length_bytes == 0) {
        return;
    }
    struct fault_csv_row *interval = sim_arena_allocate(&faults->arena, sizeof *interval);
    *interval = (struct fault_csv_row){
        .kind = record->kind,
        .id = record->id,
        .node = sim_arena_copy(&faults->arena, record->node),
        .key = sim_arena_copy(&faults->arena, key),
        .detail = sim_arena_copy(&faults->arena, detail),
        .from_ns = now_ns,
        .to_ns = RP_TIME_NEVER,
        .next_open = faults->open,
    };
    *(faults->last == NULL ? &faults->first : &faults->last->next) = interval;
    faults->last = faults->open = interval;
}

/* Opens one row for each setting that a disk or clock fault changes. The row's detail column is the record's text, or
 * "key = value" if it has no text. */
static void open_rows_for_fault_record(struct sim_faults *faults,
                                       const struct sim_fault_record *record, rp_time_ns now_ns)
{
    bool has_text = record->text.length_bytes != 0;
    if (record->setting_count == 0 || record->kind == SIM_FAULT_HOSTILE ||
        record->kind == SIM_FAULT_MEMORY) {
        open_fault_interval(faults, record, rp_view_text(""), record->text, now_ns);
        return;
    }
    for (size_t row = 0; row < record->setting_count; row += 1) {
        struct sim_fault_setting setting = record->settings[row];
        char pair[128];
        (void)snprintf(pair, sizeof pair, "%.*s = %.*s", (int)setting.key.length_bytes,
                       setting.key.bytes, (int)setting.value.length_bytes, setting.value.bytes);
        struct rp_view detail = has_text ? record->text : rp_view_text(pair);
        open_fault_interval(faults, record, setting.key,
                            setting.value.length_bytes == 0 ? setting.value : detail, now_ns);
    }
}

void sim_faults_record(struct sim_faults *faults, const struct sim_fault_record *record,
                       rp_time_ns now_ns)
{
    if (record->is_end || record->kind == SIM_FAULT_KILL) {
        struct fault_csv_row **link = &faults->open;
        while (*(link = find_open_interval(link, record, rp_view_text(""))) != NULL) {
            close_fault_interval(link, now_ns);
            if (kinds[record->kind].can_overlap) {
                break; /* Traces without ids do not say which fault ended. Assume the newest. */
            }
        }
    } else if (kinds[record->kind].is_listed && !faults->is_over) {
        open_rows_for_fault_record(faults, record, now_ns);
    }
}

struct fault_csv_row *sim_faults_add_attack(struct sim_faults *faults, const char *name,
                                            struct rp_view node, rp_time_ns from_ns,
                                            rp_time_ns to_ns)
{
    struct fault_csv_row *row = sim_arena_allocate(&faults->arena, sizeof *row);
    *row = (struct fault_csv_row){.attack = name,
                                  .node = sim_arena_copy(&faults->arena, node),
                                  .from_ns = from_ns,
                                  .to_ns = to_ns};
    *(faults->last == NULL ? &faults->first : &faults->last->next) = row;
    return faults->last = row;
}

void sim_faults_end_attack(struct fault_csv_row *row, const char *answer, rp_time_ns now_ns)
{
    row->to_ns = row->to_ns < now_ns ? row->to_ns : now_ns;
    row->detail = rp_view_text(answer);
}

bool sim_faults_has_attack(const struct sim_faults *faults, rp_time_ns now_ns)
{
    const struct fault_csv_row *row = faults->first;
    while (row != NULL && (row->attack == NULL || row->to_ns <= now_ns)) {
        row = row->next;
    }
    return row != NULL;
}

void sim_faults_end(struct sim_faults *faults, rp_time_ns now_ns)
{
    for (struct fault_csv_row *row = faults->first; row != NULL; row = row->next) {
        row->to_ns = row->to_ns < now_ns ? row->to_ns : now_ns;
    }
    faults->open = NULL;
    faults->is_over = true;
}

int sim_faults_write_csv(const struct sim_faults *faults, FILE *file)
{
    (void)fputs("fault,node,detail,from_s,to_s\n", file);
    for (const struct fault_csv_row *row = faults->first; row != NULL; row = row->next) {
        (void)fprintf(file, "%s,",
                      row->attack != NULL ? row->attack : sim_fault_mark(row->kind, false));
        sim_csv_write_escaped_bytes(row->node, file);
        (void)fputc(',', file);
        sim_csv_write_escaped_bytes(row->detail, file);
        (void)fprintf(file, ",%.9f,%.9f\n", (double)row->from_ns / 1e9, (double)row->to_ns / 1e9);
    }
    return ferror(file) ? RP_ERR_IO : 0;
}
