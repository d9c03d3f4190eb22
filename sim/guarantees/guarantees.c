#include "sim/guarantees/guarantees.h"

#include "sim/base/builder.h"

/* Under a load of slow, overlapping transfers, no node can get within seconds of the writers. So after a start that took
 * longer than this, a node may be this far behind. */
#define LONG_START_NS (300 * RP_NS_PER_S)

/* ---- Breaches --------------------------------------------------------------------------------- */

static const struct {
    enum sim_guarantee guarantee;
    const char *code, *before, *after;
} KINDS[SIM_BREACH_KIND_COUNT] = {
#define BREACH_ROW(name, ...) {__VA_ARGS__},
    SIM_BREACH_TABLE(BREACH_ROW)
#undef BREACH_ROW
};

enum sim_guarantee sim_breach_guarantee(enum sim_breach_kind kind)
{
    return KINDS[kind].guarantee;
}

const char *sim_breach_code(enum sim_breach_kind kind)
{
    return KINDS[kind].code;
}

char *sim_breach_describe(const struct sim_breach *breach)
{
    const char *path = breach->path.length_bytes == 0 ? "" : (const char *)breach->path.bytes;
    return sim_format("%s%.*s%s", KINDS[breach->kind].before, (int)breach->path.length_bytes, path,
                      KINDS[breach->kind].after);
}

/* Of two final breaches the earlier one is kept, since the run may have left the fault model between them. */
static void add_breach(struct sim_breaches *breaches, struct sim_breach breach)
{
    for (size_t row = breaches->count; row-- > 0;) {
        struct sim_breach *known = &breaches->items[row];
        if (known->kind == breach.kind && known->node == breach.node) {
            *known = breach.final_ns < known->final_ns ? breach : *known;
            return;
        }
    }
    *SIM_APPEND(*breaches) = breach;
}

/* Describes a breach by the file in which a client would look for the write. */
static struct sim_breach breach_of(enum sim_breach_kind kind, const struct sim_probed_node *node,
                                   const struct sim_account_write *write)
{
    const struct sim_account_file *file =
        kind == SIM_BREACH_DOUBLED ? NULL : sim_account_listed_holder(write);
    return (struct sim_breach){kind, node->number,
                               (file != NULL ? file : write->origin)->path->text, 0};
}

/* ---- Disks and queries ------------------------------------------------------------------------ */

static struct sim_account_write *write_at(const struct sim_probed_cluster *cluster, size_t index)
{
    return sim_dense_get(&cluster->account->writes, index);
}

/* Returns the next running node after `after` that has a copy, or NULL. Pass NULL to get the first. */
static const struct sim_probed_node *next_holder(const struct sim_probed_cluster *cluster,
                                                 const struct sim_account_write *write,
                                                 const struct sim_probed_node *after)
{
    const struct sim_probed_node *node = after == NULL ? cluster->nodes : after + 1;
    for (; node < cluster->nodes + cluster->node_count; node += 1) {
        if (node->is_running && sim_account_has_copy(write, node->volume)) {
            return node;
        }
    }
    return NULL;
}

uint64_t sim_guarantees_data_bytes(const struct sim_account *account)
{
    uint64_t size_bytes = 0;
    size_t cursor = 0;
    for (const struct sim_account_path *path;
         (path = sim_dense_next(&account->paths, &cursor)) != NULL;) {
        size_bytes += path->listed == NULL ? 0 : path->listed->size_bytes;
    }
    return size_bytes;
}

/* Queries everything on one node, and sets `answer_count` of each write. Returns a path whose bytes no client wrote, or
 * NULL. */
static const struct sim_account_path *query_node(const struct sim_probed_cluster *cluster,
                                                 const struct sim_probed_node *node)
{
    const struct sim_account_path *path, *unwritten = NULL;
    struct sim_account_write *write;
    RP_ASSERT(node->is_running);
    for (size_t index = 0; (write = write_at(cluster, index)) != NULL; index += 1) {
        write->answer_count = 0;
    }
    for (size_t cursor = 0; (path = sim_dense_next(&cluster->account->paths, &cursor)) != NULL;) {
        const struct sim_read read = cluster->query(cluster->context, node->number, path->text);
        for (size_t row = 0; read.file != NULL && row < read.file->write_count; row += 1) {
            read.file->writes[row]->answer_count += 1;
        }
        unwritten = read.is_read && read.file == NULL ? path : unwritten;
    }
    for (size_t cursor = 0;
         (write = cluster->next_private(cluster->context, node->number, &cursor)) != NULL;) {
        write->answer_count += 1;
    }
    return unwritten;
}

/* ---- The guarantees --------------------------------------------------------------------------- */

/* Judges `readable` and `nothing-else` on one node. */
static void judge_answers(const struct sim_probed_cluster *cluster,
                          const struct sim_probed_node *node, bool has_room,
                          struct sim_breaches *breaches)
{
    const struct sim_account_path *unwritten = query_node(cluster, node);
    const bool is_judged = node->is_ready && has_room;
    struct sim_account_write *write;
    if (is_judged && unwritten != NULL) {
        add_breach(breaches,
                   (struct sim_breach){SIM_BREACH_UNWRITTEN, node->number, unwritten->text, 0});
    }
    for (size_t index = 0; (write = write_at(cluster, index)) != NULL; index += 1) {
        write->is_returned |= write->answer_count > 0;
        if (!is_judged || write->is_void || write->origin == NULL) {
            continue;
        }
        if (write->answer_count > 0 && write->is_deleted) {
            add_breach(breaches, breach_of(SIM_BREACH_DELETED, node, write));
        } else if (write->answer_count > 1) {
            add_breach(breaches, breach_of(SIM_BREACH_DOUBLED, node, write));
        } else if (write->answer_count == 0 && sim_account_is_owed(write) &&
                   next_holder(cluster, write, NULL) != NULL) {
            add_breach(breaches, breach_of(SIM_BREACH_MISSING, node, write));
        }
    }
}

/* Returns a node whose disk has the write, if no query returns it and starting the stopped nodes would not help. */
static const struct sim_probed_node *find_useless_copy(const struct sim_probed_cluster *cluster,
                                                       const struct sim_account_write *write)
{
    const struct sim_probed_node *found = NULL;
    const bool is_wanted = write->registered_ns == 0 || sim_account_listed_holder(write) != NULL;
    for (size_t index = 0; index < cluster->node_count; index += 1) {
        if (sim_account_has_copy(write, cluster->nodes[index].volume)) {
            found = &cluster->nodes[index];
            if (is_wanted && found->may_resume) {
                return NULL;
            }
        }
    }
    return found;
}

/* Judges `kept` for one write, after all nodes were queried. Returns true if only waiting can save the write. */
static bool judge_copies(const struct sim_probed_cluster *cluster, struct sim_account_write *write,
                         size_t node_count, struct sim_breaches *breaches)
{
    struct sim_account_loss loss;
    write->is_unreturned = false;
    if (sim_account_is_lost(write, &loss) && !loss.removal.is_fault) {
        add_breach(breaches, (struct sim_breach){
                                 loss.file == NULL ? SIM_BREACH_LOST_BUFFER : SIM_BREACH_LOST,
                                 loss.removal.node,
                                 loss.file == NULL ? rp_view_text("") : loss.file->path->text,
                                 loss.removal.at_ns != 0 ? loss.removal.at_ns : cluster->now_ns});
    }
    if (!sim_account_is_owed(write)) {
        return false;
    }
    const struct sim_probed_node *holder = next_holder(cluster, write, NULL);
    const struct sim_probed_node *useless =
        write->is_returned ? NULL : find_useless_copy(cluster, write);
    if (useless != NULL) {
        write->is_unreturned = true;
        add_breach(breaches, breach_of(SIM_BREACH_UNLISTED, useless, write));
    } else if (holder != NULL && node_count >= 2 && next_holder(cluster, write, holder) == NULL) {
        add_breach(breaches, breach_of(SIM_BREACH_ONE_COPY, holder, write));
    }
    return write->is_unreturned && holder != NULL;
}

bool sim_guarantees_judge(const struct sim_probed_cluster *cluster, struct sim_breaches *breaches)
{
    const uint64_t data_bytes = sim_guarantees_data_bytes(cluster->account);
    const struct sim_probed_node *writer = NULL;
    bool is_accepting = false, is_worth_waiting = false;
    size_t node_count = 0;
    struct sim_account_write *write;
    for (size_t index = 0; (write = write_at(cluster, index)) != NULL; index += 1) {
        write->is_returned = false;
    }
    for (size_t index = 0; index < cluster->node_count; index += 1) {
        const struct sim_probed_node *node = &cluster->nodes[index];
        if (!node->is_running) {
            continue;
        }
        const bool has_room = node->capacity_bytes >= data_bytes;
        judge_answers(cluster, node, has_room, breaches);
        if (has_room && !node->is_ready) {
            add_breach(breaches, (struct sim_breach){SIM_BREACH_UNREADY, .node = node->number});
        }
        node_count += has_room;
        writer = writer == NULL && has_room && node->is_writer ? node : writer;
        is_accepting |= node->accepts_writes;
    }
    if (writer != NULL && !is_accepting) {
        add_breach(breaches, (struct sim_breach){SIM_BREACH_REFUSING, .node = writer->number});
    }
    for (size_t index = 0; (write = write_at(cluster, index)) != NULL; index += 1) {
        is_worth_waiting |= judge_copies(cluster, write, node_count, breaches);
    }
    return is_worth_waiting;
}

/* Returns true if the write is owed and registered, and no change of its files is pending or came after `by_ns`. */
static bool is_settled(const struct sim_account_write *write, rp_time_ns by_ns)
{
    for (const struct sim_account_holder *each = write->holders; each != NULL; each = each->older) {
        const struct sim_account_path *path = each->file->path;
        if (path->changed_ns > by_ns ||
            (path->newest->kind != SIM_ACCOUNT_MERGE && path->newest->listed_ns == 0 &&
             sim_account_is_pending(path->newest))) {
            return false;
        }
    }
    return write->registered_ns != 0 && sim_account_is_owed(write);
}

bool sim_guarantees_is_discarded(const struct sim_account_file *file, uint64_t volume)
{
    RP_ASSERT(!sim_account_is_stored(file, volume));
    for (size_t row = 0; file->listed_ns != 0 && row < file->write_count; row += 1) {
        if (!sim_account_has_copy(file->writes[row], volume) &&
            is_settled(file->writes[row], file->listed_ns)) {
            return true;
        }
    }
    return false;
}

/* Returns true if the write is old enough, and a node that has a copy has run since this one started. */
static bool is_due_at_start(const struct sim_probed_cluster *cluster,
                            const struct sim_probed_node *node,
                            const struct sim_account_write *write)
{
    const rp_time_ns lag_max_ns =
        cluster->now_ns - node->started_ns > LONG_START_NS ? LONG_START_NS : SIM_ACCOUNT_NOTICE_NS;
    if (cluster->now_ns <= lag_max_ns || !is_settled(write, cluster->now_ns - lag_max_ns)) {
        return false;
    }
    const struct sim_probed_node *holder = next_holder(cluster, write, NULL);
    while (holder != NULL && holder->started_ns > node->started_ns) {
        holder = next_holder(cluster, write, holder);
    }
    return holder != NULL;
}

void sim_guarantees_judge_start(const struct sim_probed_cluster *cluster,
                                const struct sim_probed_node *node, struct sim_breaches *breaches)
{
    const struct sim_account_write *write;
    RP_ASSERT(node->is_ready);
    if (node->capacity_bytes < sim_guarantees_data_bytes(cluster->account)) {
        return;
    }
    (void)query_node(cluster, node);
    for (size_t index = 0; (write = write_at(cluster, index)) != NULL; index += 1) {
        if (write->answer_count != 1 && is_due_at_start(cluster, node, write)) {
            struct sim_breach breach = breach_of(
                write->answer_count == 0 ? SIM_BREACH_EARLY : SIM_BREACH_DOUBLED, node, write);
            breach.final_ns = cluster->now_ns;
            add_breach(breaches, breach);
            return;
        }
    }
}
