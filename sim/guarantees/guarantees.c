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

static void judge_loss(const struct sim_probed_cluster *cluster,
                       const struct sim_account_loss *loss, struct sim_breaches *breaches,
                       struct sim_exemptions *exemptions)
{
    const struct sim_account_removal *removal = &loss->removal;
    if (removal->is_fault) {
        exemptions->timed_out_count += removal->is_out_of_time;
        exemptions->faulted_count += !removal->is_out_of_time;
        return;
    }
    struct sim_breach breach = {SIM_BREACH_LOST_BUFFER, removal->node, rp_view_text(""),
                                removal->at_ns != 0 ? removal->at_ns : cluster->now_ns};
    if (loss->file != NULL) {
        breach.kind = removal->is_stranded ? SIM_BREACH_STRANDED : SIM_BREACH_LOST;
        breach.path = loss->file->path->text;
    }
    add_breach(breaches, breach);
}

/* Judges `kept` for one write, after all nodes were queried. Returns true if only waiting can save the write. */
static bool judge_copies(const struct sim_probed_cluster *cluster, struct sim_account_write *write,
                         size_t node_count, struct sim_breaches *breaches,
                         struct sim_exemptions *exemptions)
{
    struct sim_account_loss loss;
    write->is_unreturned = false;
    const bool is_lost = sim_account_is_lost(write, &loss);
    if (is_lost) {
        judge_loss(cluster, &loss, breaches, exemptions);
    }
    if (write->is_provisional || !sim_account_is_owed(write)) {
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
    } else if (holder == NULL && !is_lost) {
        exemptions->down_count += 1;
    }
    return write->is_unreturned && holder != NULL;
}

/* Judges whether a writer would accept a write. The probe stores nothing, so it cannot show a lack of room. */
static void judge_writers(const struct sim_probed_cluster *cluster, uint64_t data_bytes,
                          struct sim_breaches *breaches, struct sim_exemptions *exemptions)
{
    const struct sim_probed_node *judged = NULL;
    bool has_writer = false, is_accepting = false, can_store = false;
    for (size_t index = 0; index < cluster->node_count; index += 1) {
        const struct sim_probed_node *node = &cluster->nodes[index];
        if (node->is_running && node->is_writer) {
            has_writer = true;
            judged = judged == NULL && node->capacity_bytes >= data_bytes ? node : judged;
            is_accepting |= node->accepts_writes;
            can_store |=
                node->accepts_writes &&
                node->used_bytes + cluster->account->flush_bytes_max <= node->capacity_bytes;
        }
    }
    if (!has_writer) {
        exemptions->has_no_writer = true;
    } else if (judged != NULL && !is_accepting) {
        add_breach(breaches, (struct sim_breach){SIM_BREACH_REFUSING, .node = judged->number});
    } else if (!can_store) {
        exemptions->has_no_room = true;
    }
}

bool sim_guarantees_judge(const struct sim_probed_cluster *cluster, struct sim_breaches *breaches,
                          struct sim_exemptions *exemptions)
{
    const uint64_t data_bytes = sim_guarantees_data_bytes(cluster->account);
    bool is_worth_waiting = false;
    size_t node_count = 0;
    struct sim_account_write *write;
    for (size_t index = 0; (write = write_at(cluster, index)) != NULL; index += 1) {
        write->is_returned &= cluster->keeps_answers;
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
        exemptions->small_count += !has_room;
    }
    judge_writers(cluster, data_bytes, breaches, exemptions);
    for (size_t index = 0; (write = write_at(cluster, index)) != NULL; index += 1) {
        is_worth_waiting |= judge_copies(cluster, write, node_count, breaches, exemptions);
    }
    return is_worth_waiting;
}

static void update_input(struct sim_judgement_inputs *inputs, uint64_t value)
{
    if (inputs->position == inputs->count) {
        *SIM_APPEND(*inputs) = value;
        inputs->has_changed = true;
    }
    inputs->has_changed |= inputs->items[inputs->position] != value;
    inputs->items[inputs->position++] = value;
}

bool sim_guarantees_update_inputs(const struct sim_probed_cluster *cluster,
                                  struct sim_judgement_inputs *inputs)
{
    inputs->position = 0;
    inputs->has_changed = false;
    update_input(inputs, cluster->account->change_count);
    update_input(inputs, cluster->keeps_answers);
    update_input(inputs, cluster->node_count);
    for (size_t index = 0; index < cluster->node_count; index += 1) {
        const struct sim_probed_node *node = &cluster->nodes[index];
        /* Comparing bytes cannot miss a member. Padding can at worst cause a needless judgement. */
        for (size_t offset = 0; offset < sizeof *node; offset += 1) {
            update_input(inputs, ((const uint8_t *)node)[offset]);
        }
        /* Answers whose changes nothing counts must be read again. */
        const struct sim_account_path *path;
        size_t cursor = 0;
        while (node->is_running && node->answers_version == 0 &&
               (path = sim_dense_next(&cluster->account->paths, &cursor)) != NULL) {
            const struct sim_read read = cluster->query(cluster->context, node->number, path->text);
            update_input(inputs, read.file != NULL ? (uintptr_t)read.file : read.is_read);
        }
    }
    return inputs->has_changed;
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

/* ---- Starts ----------------------------------------------------------------------------------- */

/* Returns the time that lies `age_ns` in the past, or the node's start if that is later. */
static rp_time_ns since_start(const struct sim_probed_cluster *cluster,
                              const struct sim_probed_node *node, rp_time_ns age_ns)
{
    RP_ASSERT(node->started_ns <= cluster->now_ns);
    return cluster->now_ns - node->started_ns > age_ns ? cluster->now_ns - age_ns
                                                       : node->started_ns;
}

/* Returns true if the node has a copy, or has had time to notice that it can reach one. */
static bool has_reachable_copy(const struct sim_probed_cluster *cluster,
                               const struct sim_probed_node *node,
                               const struct sim_account_write *write)
{
    const rp_time_ns noticed_ns = since_start(cluster, node, SIM_ACCOUNT_NOTICE_NS);
    const struct sim_probed_node *holder = next_holder(cluster, write, NULL);
    while (holder != NULL && holder != node && holder->reachable_ns > noticed_ns) {
        holder = next_holder(cluster, write, holder);
    }
    return holder != NULL;
}

/* Returns true if the node has stored a client's change of the file's path, which is not registered. If it overlapped
 * the registered change, either may still win, so the node must not overwrite it. */
static bool is_overwritten(const struct sim_probed_node *node, const struct sim_account_file *held)
{
    const struct sim_account_file *file = held->path->files;
    while (file != NULL && !sim_account_is_stored(file, node->volume)) {
        file = file->next;
    }
    if (file == NULL || file == held) {
        return false;
    }
    return file->kind == SIM_ACCOUNT_FLUSH
               ? file->pending_count > 0
               : file->kind == SIM_ACCOUNT_REWRITE && file->listed_ns == 0;
}

/* Judges the file that was listed at `due_ns`, and the later ones, of which the node need not know yet. */
static bool is_contested(const struct sim_probed_node *node, const struct sim_account_write *write,
                         rp_time_ns due_ns)
{
    for (const struct sim_account_holder *each = write->holders; each != NULL; each = each->older) {
        const rp_time_ns listed_ns = each->file->listed_ns;
        if (listed_ns != 0 && is_overwritten(node, each->file)) {
            return true;
        }
        if (listed_ns != 0 && listed_ns <= due_ns) {
            break;
        }
    }
    return false;
}

enum sim_start sim_guarantees_judge_start(const struct sim_probed_cluster *cluster,
                                          const struct sim_probed_node *node,
                                          rp_time_ns first_attempt_ns,
                                          struct sim_breaches *breaches)
{
    RP_ASSERT(node->is_ready);
    RP_ASSERT(first_attempt_ns <= node->started_ns);
    if (node->capacity_bytes < sim_guarantees_data_bytes(cluster->account)) {
        return SIM_START_UNJUDGED;
    }
    const bool is_long = cluster->now_ns - node->started_ns > LONG_START_NS;
    const rp_time_ns due_ns =
        since_start(cluster, node, is_long ? LONG_START_NS : SIM_ACCOUNT_NOTICE_NS);
    enum sim_start start = SIM_START_JUDGED;
    const struct sim_account_write *write;
    (void)query_node(cluster, node);
    for (size_t index = 0; (write = write_at(cluster, index)) != NULL; index += 1) {
        if (write->answer_count == 1 || !is_settled(write, due_ns) ||
            is_contested(node, write, due_ns)) {
            continue;
        }
        if (write->answer_count == 0 &&
            (!has_reachable_copy(cluster, node, write) ||
             sim_account_was_damaged(write, node->volume, first_attempt_ns))) {
            start = SIM_START_EXCUSED;
            continue;
        }
        const enum sim_breach_kind missing =
            write->registered_ns <= node->started_ns ? SIM_BREACH_INCOMPLETE : SIM_BREACH_EARLY;
        struct sim_breach breach =
            breach_of(write->answer_count == 0 ? missing : SIM_BREACH_DOUBLED, node, write);
        breach.final_ns = cluster->now_ns;
        add_breach(breaches, breach);
        return SIM_START_JUDGED;
    }
    return start;
}
