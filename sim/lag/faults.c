#include "sim/lag/faults.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "sim/base/csv.h"

/* By the names of their marks. `cure`: what ends it too, on all nodes when that names none. */
static const struct kind {
    const char *begin, *end, *cure;
    bool is_single; /* a node has it once, however often it is told */
} kinds[] = {
    {"partition", "partition-over", "heal", false},
    {"isolate", "partition-over", "heal", false},
    {"inbound", "inbound-right", "heal", true},
    {"firewall", "firewall-over", "heal", false},
    {"disk", "disk-right", "", true},
    {"clock", "clock-right", "", true},
    {"pause", "thaw", "kill", true},
    {"hostile", "hostile-right", "", true},
};
#define KIND_COUNT (sizeof kinds / sizeof kinds[0])

struct fault {
    const struct kind *kind;
    rp_time_ns from_ns, to_ns; /* NEVER: it lasts */
    struct fault *next;        /* in the order of their beginnings */
    struct fault *next_open;
    size_t node_bytes, text_bytes;
    char words[]; /* node, text */
};

struct sim_faults {
    const struct rp_alloc *alloc; /* borrowed */
    struct fault *first, *last;   /* owned */
    struct fault *open;           /* those that last, latest first */
    bool is_over;
};

int sim_faults_new(const struct rp_alloc *alloc, struct sim_faults **faults_out)
{
    *faults_out = rp_allocate_zeroed(alloc, sizeof **faults_out);
    if (*faults_out == NULL) {
        return RP_ERR_NOMEM;
    }
    (*faults_out)->alloc = alloc;
    return 0;
}

void sim_faults_free(struct sim_faults *faults)
{
    while (faults != NULL && faults->first != NULL) {
        struct fault *next = faults->first->next;
        rp_release(faults->alloc, faults->first);
        faults->first = next;
    }
    if (faults != NULL) {
        rp_release(faults->alloc, faults);
    }
}

static struct rp_view node_of(const struct fault *fault)
{
    return rp_view_make(fault->words, fault->node_bytes);
}

/* The latest of the kind on the node, or with `is_all` every one of the kind that matches. */
static void end(struct sim_faults *faults, const struct kind *kind, struct rp_view node_id,
                bool is_all, rp_time_ns now_ns)
{
    struct fault **place = &faults->open;
    while (*place != NULL) {
        struct fault *fault = *place;
        bool is_meant = fault->kind == kind && (rp_view_equal(node_of(fault), node_id) ||
                                                (is_all && node_id.length_bytes == 0));
        if (!is_meant) {
            place = &fault->next_open;
            continue;
        }
        fault->to_ns = now_ns;
        *place = fault->next_open;
        if (!is_all) {
            return;
        }
    }
}

static bool is_open(const struct sim_faults *faults, const struct kind *kind,
                    struct rp_view node_id)
{
    const struct fault *fault = faults->open;
    while (fault != NULL && (fault->kind != kind || !rp_view_equal(node_of(fault), node_id))) {
        fault = fault->next_open;
    }
    return fault != NULL;
}

static void copy(char *target, struct rp_view text)
{
    if (text.length_bytes != 0) {
        memcpy(target, text.bytes, text.length_bytes);
    }
}

static void begin(struct sim_faults *faults, const struct kind *kind, struct rp_view node_id,
                  struct rp_view text, rp_time_ns now_ns)
{
    if (kind->is_single && is_open(faults, kind, node_id)) {
        return;
    }
    struct fault *fault =
        rp_allocate_zeroed(faults->alloc, sizeof *fault + node_id.length_bytes + text.length_bytes);
    RP_ASSERT(fault != NULL);
    fault->kind = kind;
    fault->from_ns = now_ns;
    fault->to_ns = RP_TIME_NEVER;
    fault->node_bytes = node_id.length_bytes;
    fault->text_bytes = text.length_bytes;
    copy(fault->words, node_id);
    copy(fault->words + node_id.length_bytes, text);
    *(faults->last == NULL ? &faults->first : &faults->last->next) = fault;
    faults->last = fault;
    fault->next_open = faults->open;
    faults->open = fault;
}

void sim_faults_mark(struct sim_faults *faults, const char *name, struct rp_view node_id,
                     struct rp_view text, rp_time_ns now_ns)
{
    for (size_t row = 0; row < KIND_COUNT && !faults->is_over; row += 1) {
        if (strcmp(name, kinds[row].begin) == 0) {
            begin(faults, &kinds[row], node_id, text, now_ns);
        } else if (strcmp(name, kinds[row].end) == 0) {
            end(faults, &kinds[row], node_id, false, now_ns);
        } else if (strcmp(name, kinds[row].cure) == 0) {
            end(faults, &kinds[row], node_id, true, now_ns);
        }
    }
}

void sim_faults_end(struct sim_faults *faults, rp_time_ns now_ns)
{
    for (; faults->open != NULL; faults->open = faults->open->next_open) {
        faults->open->to_ns = now_ns;
    }
    faults->is_over = true;
}

int sim_faults_write(const struct sim_faults *faults, FILE *file)
{
    int error = 0;
    (void)fputs("fault,node,detail,from_s,to_s\n", file);
    for (const struct fault *fault = faults->first; fault != NULL && error == 0;
         fault = fault->next) {
        (void)fprintf(file, "%s,", fault->kind->begin);
        sim_csv_name(node_of(fault), file);
        (void)fputc(',', file);
        sim_csv_name(rp_view_make(fault->words + fault->node_bytes, fault->text_bytes), file);
        (void)fprintf(file, ",%.9f,%.9f\n", (double)fault->from_ns / 1e9,
                      (double)fault->to_ns / 1e9);
    }
    return error != 0 ? error : ferror(file) ? RP_ERR_IO : 0;
}
