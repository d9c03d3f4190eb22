/* Tests of sim/guarantees on a cluster that consists only of an account and the answers to probes. */
#include "sim/guarantees/guarantees.h"

#include <stdlib.h>

#include "sim/base/alloc.h"
#include "tests/lib/test.h"

/* ---- Fixture ---------------------------------------------------------------------------------- */

enum { NODE_COUNT = 3, PATH_COUNT = 4 };

static const char *const PATHS[PATH_COUNT] = {"a", "b", "c", "d"};
enum { A, B, C, D };

/* Node 0 is the writer. At the start, the files `a` and `b` are registered, and every node has and reads them. */
static struct {
    struct sim_account account;
    struct sim_probed_node nodes[NODE_COUNT];
    struct sim_probed_cluster cluster;
    struct sim_read reads[NODE_COUNT][PATH_COUNT];
    struct sim_account_file *a, *b;
} bench;

static struct sim_read query(void *context, uint64_t node, struct rp_view path)
{
    (void)context;
    return bench.reads[node][path.bytes[0] - 'a'];
}

static struct sim_account_write *next_private(void *context, uint64_t node, size_t *cursor)
{
    (void)context;
    (void)node;
    *cursor += 1;
    return NULL;
}

static rp_time_ns pass_seconds(uint64_t seconds)
{
    bench.cluster.now_ns += seconds * RP_NS_PER_S;
    return bench.cluster.now_ns;
}

static struct sim_read *read_of(const struct sim_account_file *file, uint64_t node)
{
    return &bench.reads[node][file->path->text.bytes[0] - 'a'];
}

/* The writer stores and acknowledges a file with up to two sources. */
static struct sim_account_file *store(size_t path, struct sim_account_file *first,
                                      struct sim_account_file *second)
{
    struct sim_account_file *sources[] = {first, second};
    const struct sim_account_file request = {
        .path = sim_account_path(&bench.account, path, rp_view_text(PATHS[path])),
        .size_bytes = 100,
        .sent_ns = pass_seconds(1),
        .sources = sources,
        .source_count = (uint32_t)(first != NULL) + (uint32_t)(second != NULL),
    };
    struct sim_account_file *file = sim_account_send(&bench.account, &request);
    sim_account_add_copy(&bench.account, file, 0);
    sim_account_acknowledge(file);
    return file;
}

/* Registers the file, which the first `node_count` nodes then have and read. */
static struct sim_account_file *replicate(struct sim_account_file *file, uint64_t node_count)
{
    sim_account_list(file, pass_seconds(1));
    for (uint64_t node = 0; node < node_count; node += 1) {
        sim_account_add_copy(&bench.account, file, node);
        *read_of(file, node) = (struct sim_read){true, file};
    }
    return file;
}

enum cause { BY_NODE, BY_FAULT };

static void remove_copy(struct sim_account_file *file, uint64_t node, enum cause cause)
{
    const rp_time_ns now_ns = pass_seconds(1);
    const struct sim_account_removal removal = {now_ns, now_ns, node,
                                                .is_fault = cause == BY_FAULT};
    sim_account_remove_copy(file, node, &removal);
    *read_of(file, node) = (struct sim_read){0};
}

static void remove_copies(struct sim_account_file *file, enum cause cause)
{
    for (uint64_t node = 0; node < NODE_COUNT; node += 1) {
        remove_copy(file, node, cause);
    }
}

/* Each test has a process of its own, in which the account's memory stays reachable. */
static void set_up(void)
{
    memset(&bench, 0, sizeof bench);
    sim_account_init(&bench.account, sim_libc_alloc());
    for (uint64_t node = 0; node < NODE_COUNT; node += 1) {
        bench.nodes[node] = (struct sim_probed_node){.number = node,
                                                     .volume = node,
                                                     .capacity_bytes = UINT64_MAX,
                                                     .is_running = true,
                                                     .is_ready = true,
                                                     .is_writer = node == 0,
                                                     .accepts_writes = node == 0};
    }
    bench.cluster = (struct sim_probed_cluster){&bench.account, bench.nodes, NODE_COUNT,
                                                .query = query, .next_private = next_private};
    bench.a = replicate(store(A, NULL, NULL), NODE_COUNT);
    bench.b = replicate(store(B, NULL, NULL), NODE_COUNT);
}

#define KIND(name) (1U << SIM_BREACH_##name)

/* Returns the set of the kinds in the list, and frees the list. */
static unsigned take_kinds(struct sim_breaches *breaches)
{
    unsigned kinds = 0;
    for (size_t row = 0; row < breaches->count; row += 1) {
        kinds |= 1U << breaches->items[row].kind;
    }
    free(breaches->items);
    return kinds;
}

static size_t lost_count(void)
{
    size_t count = 0;
    for (size_t index = 0; index < bench.account.write_count; index += 1) {
        struct sim_account_loss loss;
        count += sim_account_is_lost(sim_dense_get(&bench.account.writes, index), &loss);
    }
    return count;
}

/* ---- States after the time T ------------------------------------------------------------------ */

static void fault_takes_last_copy(void)
{
    remove_copies(bench.a, BY_FAULT);
}

static void node_removes_last_copy(void)
{
    remove_copy(bench.a, 0, BY_FAULT);
    remove_copy(bench.a, 1, BY_FAULT);
    remove_copy(bench.a, 2, BY_NODE);
}

static void deleted_file_is_read(void)
{
    sim_account_unlist(&bench.account, bench.a->path, true, pass_seconds(1));
}

static void deleted_file_is_removed(void)
{
    deleted_file_is_read();
    remove_copies(bench.a, BY_NODE);
}

static void deleted_file_is_registered_again(void)
{
    deleted_file_is_removed();
    (void)replicate(bench.a, NODE_COUNT);
}

static void lost_file_is_deleted(void)
{
    node_removes_last_copy();
    deleted_file_is_read();
}

static void cluster_deletes_a_file(void)
{
    sim_account_unlist(&bench.account, bench.a->path, false, pass_seconds(1));
    remove_copies(bench.a, BY_NODE);
}

static void deletion_has_no_effect(void)
{
    sim_account_acknowledge_deletion(&bench.account, bench.a->path, pass_seconds(1));
}

static void buffer_is_lost(void)
{
    const struct sim_account_removal removal = {.at_ns = pass_seconds(1)};
    sim_account_lose_buffered(&bench.account, sim_account_buffer(&bench.account), &removal);
}

static void flush_is_not_registered(void)
{
    (void)store(C, NULL, NULL);
}

static void flush_waits_for_stopped_writer(void)
{
    flush_is_not_registered();
    bench.nodes[0].is_running = false;
    bench.nodes[0].may_resume = true;
}

static void earlier_of_overlapping_flushes_wins(void)
{
    struct sim_account_file *earlier = store(C, NULL, NULL);
    remove_copies(store(C, NULL, NULL), BY_NODE);
    (void)replicate(earlier, NODE_COUNT);
}

static void file_is_not_copied(void)
{
    (void)replicate(store(C, NULL, NULL), 1);
}

static void one_node_lacks_a_file(void)
{
    (void)replicate(store(C, NULL, NULL), 2);
}

static void node_without_room_lacks_a_file(void)
{
    one_node_lacks_a_file();
    bench.nodes[2].capacity_bytes = 299;
}

static void source_is_read_with_merged_file(void)
{
    (void)replicate(store(C, bench.a, bench.b), NODE_COUNT);
    remove_copies(bench.a, BY_NODE);
}

static void merged_file_replaces_sources(void)
{
    source_is_read_with_merged_file();
    remove_copies(bench.b, BY_NODE);
}

static void sources_replace_lost_merged_file(void)
{
    remove_copies(replicate(store(C, bench.a, bench.b), 1), BY_FAULT);
}

static void source_is_merged_twice(void)
{
    merged_file_replaces_sources();
    (void)replicate(store(D, bench.a, NULL), NODE_COUNT);
}

static void rewritten_file_is_read(void)
{
    (void)replicate(store(A, bench.a, NULL), 2);
}

static void replaced_file_is_read(void)
{
    (void)replicate(store(A, NULL, NULL), 2);
}

static void damaged_file_is_read(void)
{
    read_of(bench.a, 1)->file = NULL;
}

static void node_is_unready(void)
{
    bench.nodes[1].is_ready = false;
}

static void writer_refuses(void)
{
    bench.nodes[0].accepts_writes = false;
}

static void strand_last_copy(bool is_out_of_time)
{
    struct sim_account_file *file = replicate(store(C, NULL, NULL), 1);
    const rp_time_ns now_ns = pass_seconds(1);
    const struct sim_account_removal removal = {now_ns, now_ns, .is_fault = is_out_of_time,
                                                .is_out_of_time = is_out_of_time,
                                                .is_stranded = true};
    bench.nodes[0].is_running = false;
    sim_account_remove_copy(file, 0, &removal);
}

static void writer_is_scaled_in(void)
{
    strand_last_copy(false);
}

static void scale_in_runs_out_of_time(void)
{
    strand_last_copy(true);
}

static void refused_rewrite_of_an_overwritten_merge(void)
{
    struct sim_account_file *merged = store(C, bench.a, NULL);
    (void)replicate(store(C, NULL, NULL), NODE_COUNT);
    const struct sim_account_removal removal = {.at_ns = pass_seconds(1)};
    sim_account_remove_copy(store(C, merged, NULL), 0, &removal);
}

static void deletion_that_overtook_a_rewrite_is_undone(void)
{
    struct sim_account_file *rewrite = store(A, bench.a, NULL);
    deleted_file_is_removed();
    remove_copies(rewrite, BY_NODE);
    sim_account_list(bench.a, pass_seconds(1));
}

#define STATE(function, kinds, lost_count)                                                         \
    {                                                                                              \
#function, function, kinds, lost_count                                                     \
    }

static const struct {
    const char *name;
    void (*arrange)(void);
    unsigned kinds;
    size_t lost_count;
} STATES[] = {
    STATE(fault_takes_last_copy, 0, 1),
    STATE(node_removes_last_copy, KIND(LOST), 1),
    STATE(deleted_file_is_read, KIND(DELETED), 0),
    STATE(deleted_file_is_removed, 0, 0),
    STATE(deleted_file_is_registered_again, KIND(DELETED), 0),
    STATE(lost_file_is_deleted, KIND(LOST), 1),
    STATE(cluster_deletes_a_file, KIND(LOST), 1),
    STATE(deletion_has_no_effect, KIND(DELETED), 0),
    STATE(buffer_is_lost, KIND(LOST_BUFFER), 1),
    STATE(flush_is_not_registered, KIND(UNLISTED) | KIND(MISSING), 1),
    STATE(flush_waits_for_stopped_writer, 0, 0),
    STATE(earlier_of_overlapping_flushes_wins, 0, 0),
    STATE(file_is_not_copied, KIND(ONE_COPY) | KIND(MISSING), 0),
    STATE(one_node_lacks_a_file, KIND(MISSING), 0),
    STATE(node_without_room_lacks_a_file, 0, 0),
    STATE(source_is_read_with_merged_file, KIND(DOUBLED), 0),
    STATE(merged_file_replaces_sources, 0, 0),
    STATE(sources_replace_lost_merged_file, 0, 0),
    STATE(source_is_merged_twice, KIND(DOUBLED), 0),
    STATE(rewritten_file_is_read, KIND(MISSING), 0),
    STATE(replaced_file_is_read, KIND(MISSING) | KIND(DELETED), 0),
    STATE(damaged_file_is_read, KIND(MISSING) | KIND(UNWRITTEN), 0),
    STATE(writer_is_scaled_in, KIND(STRANDED), 1),
    STATE(scale_in_runs_out_of_time, 0, 1),
    STATE(refused_rewrite_of_an_overwritten_merge, 0, 0),
    STATE(deletion_that_overtook_a_rewrite_is_undone, 0, 0),
    STATE(node_is_unready, KIND(UNREADY), 0),
    STATE(writer_refuses, KIND(REFUSING), 0),
};

/* ---- Tests ------------------------------------------------------------------------------------ */

TEST(state_has_exactly_its_breaches_and_losses, .end = ROWS(STATES))
{
    struct sim_breaches breaches = {0};
    set_up();
    STATES[_i].arrange();
    (void)sim_guarantees_judge(&bench.cluster, &breaches, &(struct sim_exemptions){0});
    const unsigned kinds = take_kinds(&breaches);
    ck_assert_msg(kinds == STATES[_i].kinds, "%s: the kinds are %#x", STATES[_i].name, kinds);
    ck_assert_msg(lost_count() == STATES[_i].lost_count, "%s: %zu writes are lost", STATES[_i].name,
                  lost_count());
}

static const struct {
    uint64_t start_s,
        age_s; /* how long the node started before the registration, and became ready after it */
    unsigned kinds;
} STARTS[] = {
    {0, 9, 0}, {0, 11, KIND(EARLY)}, {280, 11, KIND(EARLY)}, {300, 11, 0}, {300, 301, KIND(EARLY)}};

TEST(starting_node_may_lack_only_recent_files, .end = ROWS(STARTS))
{
    struct sim_breaches breaches = {0};
    set_up();
    bench.nodes[2].started_ns = pass_seconds(1);
    (void)pass_seconds(STARTS[_i].start_s);
    one_node_lacks_a_file();
    (void)pass_seconds(STARTS[_i].age_s);
    (void)sim_guarantees_judge_start(&bench.cluster, &bench.nodes[2], 0, &breaches);
    ck_assert_uint_eq(take_kinds(&breaches), STARTS[_i].kinds);
}

/* Node 2 starts at once after `c` was registered, and lacks that file. */
static struct sim_account_file *start_without_a_file(void)
{
    struct sim_account_file *file = replicate(store(C, NULL, NULL), 2);
    bench.nodes[2].started_ns = pass_seconds(0);
    return file;
}

static void expect_start(enum sim_start start, unsigned kinds)
{
    struct sim_breaches breaches = {0};
    const struct sim_probed_node *node = &bench.nodes[2];
    ck_assert_int_eq(sim_guarantees_judge_start(&bench.cluster, node, node->started_ns, &breaches),
                     start);
    ck_assert_uint_eq(take_kinds(&breaches), kinds);
}

TEST(earlier_write_is_due_while_any_copy_is_reachable)
{
    set_up();
    (void)start_without_a_file();
    expect_start(SIM_START_JUDGED, KIND(INCOMPLETE));
    bench.nodes[0].is_running = false;
    expect_start(SIM_START_JUDGED, KIND(INCOMPLETE));
    bench.nodes[1].reachable_ns = RP_TIME_NEVER;
    expect_start(SIM_START_EXCUSED, 0);
    bench.nodes[1].reachable_ns = pass_seconds(1);
    (void)pass_seconds(9);
    expect_start(SIM_START_EXCUSED, 0);
    (void)pass_seconds(1);
    expect_start(SIM_START_JUDGED, KIND(INCOMPLETE));
}

TEST(damage_excuses_only_its_own_file_and_start)
{
    set_up();
    sim_account_damage(&bench.account, bench.a, 2, pass_seconds(1));
    sim_account_damage(&bench.account, bench.b, 1, pass_seconds(1));
    bench.nodes[2].started_ns = bench.a->damages->at_ns;
    remove_copy(bench.a, 2, BY_FAULT);
    expect_start(SIM_START_EXCUSED, 0);
    read_of(bench.b, 2)->file = NULL;
    expect_start(SIM_START_JUDGED, KIND(INCOMPLETE));
    read_of(bench.b, 2)->file = bench.b;
    bench.nodes[2].started_ns = pass_seconds(1);
    expect_start(SIM_START_JUDGED, KIND(INCOMPLETE));
}

TEST(starting_node_may_keep_its_own_overlapping_flush)
{
    set_up();
    struct sim_account_file *own = store(C, NULL, NULL);
    (void)start_without_a_file();
    expect_start(SIM_START_JUDGED, KIND(INCOMPLETE));
    sim_account_add_copy(&bench.account, own, 2);
    expect_start(SIM_START_JUDGED, 0);
}

TEST(starting_node_must_not_double_rows)
{
    struct sim_breaches breaches = {0};
    set_up();
    source_is_merged_twice();
    (void)pass_seconds(11);
    (void)sim_guarantees_judge_start(&bench.cluster, &bench.nodes[2], 0, &breaches);
    ck_assert_uint_eq(take_kinds(&breaches), KIND(DOUBLED));
}

TEST(overtaken_rewrite_is_not_owed_when_its_source_is_flushed_again)
{
    set_up();
    const struct sim_account_file *rewrite = store(A, bench.a, NULL);
    ck_assert(sim_account_is_owed(rewrite->own));
    (void)replicate(store(A, NULL, NULL), NODE_COUNT);
    sim_account_resend(&bench.account, bench.a, false, pass_seconds(1));
    (void)replicate(bench.a, NODE_COUNT);
    ck_assert(!sim_account_is_owed(rewrite->own));
}

static bool is_lost_by_fault(const struct sim_account_file *file)
{
    struct sim_account_loss loss;
    ck_assert(sim_account_is_lost(file->own, &loss));
    return loss.removal.is_fault;
}

TEST(rollback_keeps_the_verdict_on_each_earlier_loss)
{
    set_up();
    remove_copies(bench.b, BY_NODE);
    struct sim_account_file *first = store(C, NULL, NULL), *second = store(C, NULL, NULL);
    const rp_time_ns now_ns = pass_seconds(1);
    sim_account_remove_copy(first, 0,
                            &(struct sim_account_removal){now_ns, now_ns, .overwriter = second});
    sim_account_list(first, pass_seconds(1));
    ck_assert(is_lost_by_fault(first));
    sim_account_roll_back(&bench.account, pass_seconds(1));
    sim_account_unlist(&bench.account, first->path, false, bench.cluster.now_ns);
    sim_account_unlist(&bench.account, bench.b->path, false, bench.cluster.now_ns);
    ck_assert(is_lost_by_fault(first));
    ck_assert(!is_lost_by_fault(bench.b));
}

TEST(source_may_be_removed_only_where_the_merged_file_is)
{
    set_up();
    (void)replicate(store(C, bench.a, bench.b), 2);
    remove_copies(bench.a, BY_NODE);
    ck_assert(!sim_guarantees_is_discarded(bench.a, 1));
    ck_assert(sim_guarantees_is_discarded(bench.a, 2));
}

/* ---- The inputs of a judgement ---------------------------------------------------------------- */

static void expect_one_change(const char *name, void (*arrange)(void))
{
    struct sim_judgement_inputs inputs = {0};
    ck_assert(sim_guarantees_update_inputs(&bench.cluster, &inputs));
    arrange();
    ck_assert_msg(sim_guarantees_update_inputs(&bench.cluster, &inputs), "%s is missed", name);
    (void)pass_seconds(100);
    ck_assert_msg(!sim_guarantees_update_inputs(&bench.cluster, &inputs), "%s is repeated", name);
    free(inputs.items);
}

TEST(each_state_changes_the_inputs_once, .end = ROWS(STATES))
{
    set_up();
    expect_one_change(STATES[_i].name, STATES[_i].arrange);
}

/* No query shows the following changes. */

static void copy_is_added(void)
{
    sim_account_add_copy(&bench.account, bench.a, NODE_COUNT);
}

static void copy_is_removed(void)
{
    sim_account_remove_copy(bench.a, 0, &(struct sim_account_removal){.at_ns = pass_seconds(1)});
}

static void file_is_listed(void)
{
    sim_account_list(bench.a, pass_seconds(1));
}

static void file_is_unlisted(void)
{
    sim_account_unlist(&bench.account, bench.a->path, false, pass_seconds(1));
}

static void file_is_acknowledged(void)
{
    sim_account_acknowledge(bench.a);
}

static void file_is_void(void)
{
    sim_account_void(bench.a);
}

static void source_is_forgotten(void)
{
    sim_account_forget_source(bench.a);
}

static void private_copy_arrives(void)
{
    bench.nodes[2].private_version += 1;
}

static void answers_are_counted(void)
{
    bench.nodes[2].answers_version += 1;
}

static void answers_are_kept(void)
{
    bench.cluster.keeps_answers = true;
}

static const struct {
    const char *name;
    void (*arrange)(void);
} CHANGES[] = {
    {"copy_is_added", copy_is_added},
    {"copy_is_removed", copy_is_removed},
    {"file_is_listed", file_is_listed},
    {"file_is_unlisted", file_is_unlisted},
    {"file_is_acknowledged", file_is_acknowledged},
    {"file_is_void", file_is_void},
    {"source_is_forgotten", source_is_forgotten},
    {"private_copy_arrives", private_copy_arrives},
    {"answers_are_counted", answers_are_counted},
    {"answers_are_kept", answers_are_kept},
};

TEST(change_without_other_answers_changes_the_inputs, .end = ROWS(CHANGES))
{
    set_up();
    expect_one_change(CHANGES[_i].name, CHANGES[_i].arrange);
}
