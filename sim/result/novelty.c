#include "sim/result/novelty.h"

#define XXH_STATIC_LINKING_ONLY
#include <xxhash.h>

#include "protocol/replication/puller.h"
#include "sim/base/arena.h"
#include "sim/base/hash_set.h"
#include "sim/engine/fault_record.h"

#define ACTIVE_MAX 512u
#define WORKER_MAX 256u
#define LINGER_NS  (10 * RP_NS_PER_S) /* of what is done at once */
#define CLASS_SEED 7u

/* What a pull is doing. */
enum phase {
    PHASE_IDLE,
    PHASE_CHECK,   /* begun: is it there already? */
    PHASE_ATTEMPT, /* whom to ask */
    PHASE_RETRY,   /* likewise, not for the first time */
    PHASE_DIAL,
    PHASE_FETCH, /* acknowledged */
    PHASE_PUBLISH,
    PHASE_COUNT
};

struct pull {
    uint64_t path_hash;
    enum phase phase;
};

/* What is known of a node from what was seen of it. */
struct node {
    struct rp_view name;
    uint64_t class_hash;
    unsigned life, role, join, walk;
    bool is_ready, is_stopping, is_paused, is_barrier;
    uint64_t queued_count, serve_count, flush_count;
    uint64_t phases[PHASE_COUNT];
    struct pull pulls[WORKER_MAX]; /* by worker */
    size_t pull_count;             /* workers that were seen at work */
    uint64_t word;                 /* of its state when it was last taken; with the faults: */
    uint32_t faults;
};

/* A fault that is active: of what, and until when. */
struct active {
    uint64_t key;
    rp_time_ns until_ns;
    enum sim_novelty_fault fault;
};

struct sim_novelty {
    const struct rp_alloc *alloc;
    struct rp_arena arena; /* owns the nodes */
    struct rp_table nodes; /* by name */
    struct node *latest;   /* the node of the previous observation, or NULL */
    struct active actives[ACTIVE_MAX];
    size_t active_count;
    rp_time_ns next_end_ns;
    uint32_t faults; /* a bit a kind */
    struct sim_reach scratch;
    uint64_t cells[SIM_NOVELTY_FAULT_COUNT][SIM_REACH_STATE_COUNT];
    struct sim_hash_set known; /* the members of `states` */
    uint64_t states[SIM_NOVELTY_STATE_MAX];
    size_t state_count;
};

/* ---- Names ------------------------------------------------------------------------------------ */

const char *sim_novelty_fault_name(enum sim_novelty_fault fault)
{
    static const char *const NAMES[SIM_NOVELTY_FAULT_COUNT] = {
#define SIM_NOVELTY_FAULT_TEXT(name, text) [name] = text,
        SIM_NOVELTY_FAULT_TABLE(SIM_NOVELTY_FAULT_TEXT)
#undef SIM_NOVELTY_FAULT_TEXT
    };
    RP_ASSERT((unsigned)fault < SIM_NOVELTY_FAULT_COUNT);
    return NAMES[fault];
}

bool sim_novelty_fault_parse(struct rp_view name, enum sim_novelty_fault *fault_out)
{
    for (unsigned fault = 0; fault < SIM_NOVELTY_FAULT_COUNT; fault += 1) {
        if (rp_view_equal(name,
                          rp_view_text(sim_novelty_fault_name((enum sim_novelty_fault)fault)))) {
            *fault_out = (enum sim_novelty_fault)fault;
            return true;
        }
    }
    return false;
}

/* ---- The set of states ------------------------------------------------------------------------ */

static void add_state(struct sim_novelty *novelty, uint64_t state)
{
    state += state == 0;
    if (novelty->state_count < SIM_NOVELTY_STATE_MAX &&
        sim_hash_set_add(&novelty->known, novelty->alloc, state)) {
        novelty->states[novelty->state_count++] = state;
    }
}

static uint64_t mix(uint64_t word)
{
    word = (word ^ word >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    word = (word ^ word >> 27) * UINT64_C(0x94d049bb133111eb);
    return word ^ word >> 31;
}

/* What is under way counts as one bit: with numbers almost every run would be new, and nothing would
 * tell one run from another. */
static uint64_t word_of(const struct node *node)
{
    uint64_t word = node->life;
    word = word * 4 + node->role;
    word = word * 4 + node->join;
    word = word * 8 + node->walk;
    word = word * 16 + ((uint64_t)node->is_ready | (uint64_t)node->is_stopping << 1 |
                        (uint64_t)node->is_paused << 2 | (uint64_t)node->is_barrier << 3);
    word = word * 8 + ((uint64_t)(node->queued_count > 0) | (uint64_t)(node->serve_count > 0) << 1 |
                       (uint64_t)(node->flush_count > 0) << 2);
    for (unsigned phase = PHASE_CHECK; phase < PHASE_COUNT; phase += 1) {
        word = word * 2 + (node->phases[phase] > 0);
    }
    return word;
}

/* One state with each kind of fault that is active: all of them together would be new forever. */
static void add_states(struct sim_novelty *novelty, uint64_t node_state)
{
    if (novelty->faults == 0) {
        add_state(novelty, mix(node_state));
    }
    for (unsigned fault = 1; novelty->faults >> fault != 0; fault += 1) {
        if ((novelty->faults >> fault & 1) != 0) {
            add_state(novelty, mix(node_state + fault));
        }
    }
}

static void take_state(struct sim_novelty *novelty, struct node *node)
{
    uint64_t word = word_of(node);
    if (word != node->word || novelty->faults != node->faults) {
        node->word = word;
        node->faults = novelty->faults;
        add_states(novelty, mix(mix(word) ^ node->class_hash));
    }
}

/* ---- Faults ----------------------------------------------------------------------------------- */

/* Drops the faults that have ended by `now_ns`, and sums up the others. With 0, only those marked as ended go. */
static void update_active(struct sim_novelty *novelty, rp_time_ns now_ns)
{
    novelty->faults = 0;
    novelty->next_end_ns = RP_TIME_NEVER;
    for (size_t index = novelty->active_count; index > 0; index -= 1) {
        struct active *active = &novelty->actives[index - 1];
        if (active->until_ns <= now_ns) {
            *active = novelty->actives[--novelty->active_count];
            continue;
        }
        novelty->faults |= UINT32_C(1) << active->fault;
        if (active->until_ns < novelty->next_end_ns) {
            novelty->next_end_ns = active->until_ns;
        }
    }
}

static uint64_t key_of(struct rp_view node, struct rp_view text)
{
    return mix(XXH3_64bits(node.bytes, node.length_bytes)) +
           XXH3_64bits(text.bytes, text.length_bytes);
}

static void end_fault(struct sim_novelty *novelty, enum sim_novelty_fault fault, uint64_t key)
{
    for (size_t index = 0; index < novelty->active_count; index += 1) {
        if (novelty->actives[index].fault == fault && novelty->actives[index].key == key) {
            novelty->actives[index].until_ns = 0;
            update_active(novelty, 0);
            return;
        }
    }
}

/* Of several at a time of one kind and key (cuts), each has its end. */
static void begin_fault(struct sim_novelty *novelty, enum sim_novelty_fault fault, uint64_t key,
                        rp_time_ns until_ns, bool is_counted)
{
    if (!is_counted) {
        end_fault(novelty, fault, key);
    }
    if (novelty->active_count < ACTIVE_MAX) {
        novelty->actives[novelty->active_count++] = (struct active){key, until_ns, fault};
        update_active(novelty, 0);
    }
}

static void heal_net(struct sim_novelty *novelty)
{
    for (size_t index = novelty->active_count; index > 0; index -= 1) {
        enum sim_novelty_fault fault = novelty->actives[index - 1].fault;
        if (fault == SIM_NOVELTY_PARTITION || fault == SIM_NOVELTY_ISOLATE ||
            fault == SIM_NOVELTY_LINK || fault == SIM_NOVELTY_REFUSE) {
            novelty->actives[index - 1].until_ns = 0;
        }
    }
    update_active(novelty, 0);
}

/* Maps the kinds of fault records. A brief fault has no end of its own, and lingers for a while. */
static const struct {
    enum sim_novelty_fault fault;
    bool is_keyed_by_text, is_brief;
} FAULT_KINDS[SIM_FAULT_KIND_COUNT] = {
    [SIM_FAULT_PARTITION] = {.fault = SIM_NOVELTY_PARTITION},
    [SIM_FAULT_ISOLATE] = {.fault = SIM_NOVELTY_ISOLATE},
    [SIM_FAULT_LINK] = {SIM_NOVELTY_LINK, .is_keyed_by_text = true},
    [SIM_FAULT_FIREWALL] = {.fault = SIM_NOVELTY_LINK},
    [SIM_FAULT_STALL] = {SIM_NOVELTY_LINK, .is_keyed_by_text = true, .is_brief = true},
    [SIM_FAULT_INBOUND] = {.fault = SIM_NOVELTY_REFUSE},
    [SIM_FAULT_STOP] = {.fault = SIM_NOVELTY_STOP},
    [SIM_FAULT_KILL] = {.fault = SIM_NOVELTY_KILL},
    [SIM_FAULT_PAUSE] = {.fault = SIM_NOVELTY_PAUSE},
    [SIM_FAULT_CLOCK] = {.fault = SIM_NOVELTY_CLOCK},
    [SIM_FAULT_DISK] = {.fault = SIM_NOVELTY_DISK},
    [SIM_FAULT_MEMORY] = {.fault = SIM_NOVELTY_DISK},
    [SIM_FAULT_HOSTILE] = {.fault = SIM_NOVELTY_HOSTILE},
    [SIM_FAULT_CORRUPT] = {SIM_NOVELTY_CORRUPT, .is_keyed_by_text = true, .is_brief = true},
    [SIM_FAULT_REMOVE] = {SIM_NOVELTY_REMOVE, .is_keyed_by_text = true, .is_brief = true},
};

/* Kinds of random trouble that set no mark of their own. */
static void see_decision(struct sim_novelty *novelty, const struct sim_trace_record *record)
{
    static const struct {
        const char *begins;
        enum sim_novelty_fault fault;
    } KINDS[] = {
        {"leader/", SIM_NOVELTY_LEADER},   {"snapshot/", SIM_NOVELTY_SNAPSHOT},
        {"segment/", SIM_NOVELTY_SEGMENT}, {"late/", SIM_NOVELTY_LATE},
        {"handles/", SIM_NOVELTY_HANDLES}, {"stale_dns/", SIM_NOVELTY_STALE_DNS},
        {"flood/", SIM_NOVELTY_ATTACKER},  {"rogue/", SIM_NOVELTY_ATTACKER},
    };
    for (size_t row = 0; row < sizeof KINDS / sizeof KINDS[0]; row += 1) {
        size_t length = strlen(KINDS[row].begins);
        if (record->data.length_bytes > length &&
            memcmp(record->data.bytes, KINDS[row].begins, length) == 0) {
            begin_fault(novelty, KINDS[row].fault, 0, record->time_ns + LINGER_NS, false);
        }
    }
}

static void see_fault(struct sim_novelty *novelty, const struct sim_fault_record *record,
                      rp_time_ns now_ns)
{
    enum sim_novelty_fault fault = FAULT_KINDS[record->kind].fault;
    uint64_t key =
        key_of(record->node,
               FAULT_KINDS[record->kind].is_keyed_by_text ? record->text : rp_view_make(NULL, 0));
    if (record->kind == SIM_FAULT_NETWORK) {
        heal_net(novelty);
    } else if (record->is_end) {
        end_fault(novelty, fault, key);
    } else {
        bool is_cut = fault == SIM_NOVELTY_PARTITION || fault == SIM_NOVELTY_ISOLATE;
        begin_fault(novelty, fault, key,
                    FAULT_KINDS[record->kind].is_brief ? now_ns + LINGER_NS : RP_TIME_NEVER,
                    is_cut);
    }
}

/* ---- Nodes ------------------------------------------------------------------------------------ */

/* "staging/reader-12" is a "reader". */
static uint64_t class_of(struct rp_view name)
{
    size_t from = 0;
    for (size_t at = 0; at < name.length_bytes; at += 1) {
        from = name.bytes[at] == '/' ? at + 1 : from;
    }
    size_t end = from;
    while (end < name.length_bytes && name.bytes[end] != '-') {
        end += 1;
    }
    return XXH3_64bits_withSeed(name.bytes + from, end - from, CLASS_SEED);
}

static struct node *node_of(struct sim_novelty *novelty, struct rp_view name)
{
    struct node *node = rp_table_get(&novelty->nodes, name);
    if (node == NULL && name.length_bytes != 0) {
        node = sim_arena_record(&novelty->arena, &novelty->nodes, name, sizeof *node);
        node->class_hash = class_of(name);
    }
    return node;
}

static void life_changes(struct sim_novelty *novelty, struct rp_view name, bool is_begun)
{
    struct node *node = node_of(novelty, name);
    struct rp_view none = {NULL, 0};
    if (node == NULL) {
        return;
    }
    *node = (struct node){node->name, node->class_hash, .life = is_begun, .word = node->word};
    end_fault(novelty, SIM_NOVELTY_PAUSE, key_of(name, none));
    if (is_begun) {
        end_fault(novelty, SIM_NOVELTY_STOP, key_of(name, none));
        end_fault(novelty, SIM_NOVELTY_KILL, key_of(name, none));
    }
    take_state(novelty, node);
}

static struct pull *pull_of(struct node *node, struct rp_view path)
{
    uint64_t hash = XXH3_64bits(path.bytes, path.length_bytes);
    for (size_t worker = 0; worker < node->pull_count; worker += 1) {
        struct pull *pull = &node->pulls[worker];
        if (pull->phase != PHASE_IDLE && pull->path_hash == hash) {
            return pull;
        }
    }
    return NULL;
}

static void set_phase(struct node *node, struct pull *pull, enum phase phase)
{
    if (pull != NULL) {
        node->phases[pull->phase] -= node->phases[pull->phase] > 0;
        pull->phase = phase;
        node->phases[phase] += 1;
    }
}

static void see_pull_begin(struct node *node, const struct rp_observation *seen)
{
    node->queued_count -= node->queued_count > 0;
    if (seen->value < WORKER_MAX) {
        struct pull *pull = &node->pulls[seen->value];
        node->pull_count = node->pull_count > seen->value ? node->pull_count : seen->value + 1;
        pull->path_hash = XXH3_64bits(seen->path.bytes, seen->path.length_bytes);
        set_phase(node, pull, PHASE_CHECK);
    }
}

static void see_pull_end(struct node *node, const struct rp_observation *seen)
{
    struct pull *pull = pull_of(node, seen->path);
    if (pull == NULL) {
        node->queued_count -= node->queued_count > 0;
    }
    set_phase(node, pull, PHASE_IDLE);
}

/* False: nothing in its state is of that. */
static bool see_node(struct node *node, const struct rp_observation *seen)
{
    switch (seen->kind) {
    case RP_SEE_ANNOUNCED:
        node->queued_count +=
            seen->value == RP_ANNOUNCE_QUEUED || seen->value == RP_ANNOUNCE_REPLACED;
        return true;
    case RP_SEE_PULL_BEGIN: see_pull_begin(node, seen); return true;
    case RP_SEE_ATTEMPT_BEGIN:
        set_phase(node, pull_of(node, seen->path), seen->value > 1 ? PHASE_RETRY : PHASE_ATTEMPT);
        return true;
    case RP_SEE_DIAL: set_phase(node, pull_of(node, seen->path), PHASE_DIAL); return true;
    case RP_SEE_ACK:
        if (seen->value2 != 0) {
            set_phase(node, pull_of(node, seen->path), PHASE_FETCH);
        }
        return true;
    case RP_SEE_FETCH_END: set_phase(node, pull_of(node, seen->path), PHASE_RETRY); return true;
    case RP_SEE_PUBLISH_BEGIN:
        set_phase(node, pull_of(node, seen->path), PHASE_PUBLISH);
        return true;
    case RP_SEE_PULL_END: see_pull_end(node, seen); return true;
    case RP_SEE_PULL_PAUSED:
        node->queued_count += 1;
        set_phase(node, pull_of(node, seen->path), PHASE_IDLE);
        return true;
    case RP_SEE_LEADER: node->role = seen->value2 != 0 ? 2 : seen->value != 0; return true;
    case RP_SEE_STARTED: node->life = 2; return true;
    case RP_SEE_CRASHED: node->life = 3; return true;
    case RP_SEE_STOP_BEGIN: node->is_stopping = true; return true;
    case RP_SEE_READY: node->is_ready = seen->value != 0; return true;
    case RP_SEE_JOIN_BEGIN: node->join = 1; return true;
    case RP_SEE_JOIN_END: node->join = seen->error == 0 ? 2 : 3; return true;
    case RP_SEE_BARRIER_BEGIN: node->is_barrier = true; return true;
    case RP_SEE_BARRIER_END:
        node->is_barrier = false;
        node->walk = seen->error == 0 ? 1 : 2;
        return true;
    case RP_SEE_WALK_BEGIN: node->walk = 3; return true;
    case RP_SEE_WALK_END: node->walk = seen->value2 != 0 ? 4 : 5; return true;
    case RP_SEE_SERVE_BEGIN: node->serve_count += 1; return true;
    case RP_SEE_SERVE_END: node->serve_count -= node->serve_count > 0; return true;
    case RP_SEE_FLUSH_QUEUED: node->flush_count += seen->error == 0; return true;
    case RP_SEE_REGISTER_DONE: node->flush_count -= node->flush_count > 0; return true;
    default: return false;
    }
}

static void count_cells(struct sim_novelty *novelty, const struct rp_observation *seen)
{
    novelty->scratch.latest = SIM_REACH_STATE_COUNT;
    sim_reach_observe(&novelty->scratch, seen);
    enum sim_reach_state state = novelty->scratch.latest;
    if (state >= SIM_REACH_STATE_COUNT) {
        return;
    }
    uint32_t faults = novelty->faults;
    if (faults == 0) {
        novelty->cells[SIM_NOVELTY_NONE][state] += 1;
    }
    for (unsigned fault = 1; faults >> fault != 0; fault += 1) {
        novelty->cells[fault][state] += faults >> fault & 1;
    }
}

/* ---- The listener ------------------------------------------------------------------------------ */

static void see_mark(struct sim_novelty *novelty, const struct sim_trace_record *record)
{
    struct node *node = rp_table_get(&novelty->nodes, record->node_id);
    if (strcmp(record->name, "decision") == 0) {
        see_decision(novelty, record);
        return;
    }
    const struct sim_fault_record *fault = record->fault;
    if (fault != NULL) {
        see_fault(novelty, fault, record->time_ns);
    }
    if (node != NULL) {
        node->is_paused =
            fault != NULL && fault->kind == SIM_FAULT_PAUSE ? !fault->is_end : node->is_paused;
        take_state(novelty, node);
    }
}

static void see_note(struct sim_novelty *novelty, const struct sim_trace_record *record)
{
    if (record->name[0] == 't' && strcmp(record->name, "tamper") == 0) {
        begin_fault(novelty, SIM_NOVELTY_ATTACKER, 0, record->time_ns + LINGER_NS, false);
    } else if (record->name[0] == 'l' && strncmp(record->name, "life-", 5) == 0) {
        life_changes(novelty, record->data, strcmp(record->name, "life-begins") == 0);
    }
}

static void on_record(void *context, const struct sim_trace_record *record)
{
    struct sim_novelty *novelty = context;
    if (record->sort == SIM_TRACE_EVENT ||
        (record->sort == SIM_TRACE_OBSERVATION &&
         record->observation.kind >= RP_OBSERVATION_INFORMATIVE_FIRST)) {
        return;
    }
    if (record->time_ns >= novelty->next_end_ns) {
        update_active(novelty, record->time_ns);
    }
    if (record->sort == SIM_TRACE_NOTE) {
        see_note(novelty, record);
    } else if (record->sort == SIM_TRACE_MARK) {
        see_mark(novelty, record);
    } else {
        struct node *node = novelty->latest;
        if (node == NULL || !rp_view_equal(node->name, record->node_id)) {
            node = novelty->latest = node_of(novelty, record->node_id);
        }
        if (node != NULL && see_node(node, &record->observation)) {
            take_state(novelty, node);
        }
        count_cells(novelty, &record->observation);
    }
}

struct sim_novelty *sim_novelty_new(const struct rp_alloc *alloc)
{
    struct sim_novelty *novelty = sim_allocate(alloc, sizeof *novelty);
    novelty->alloc = alloc;
    novelty->next_end_ns = RP_TIME_NEVER;
    rp_arena_init(&novelty->arena, alloc);
    rp_table_init(&novelty->nodes, alloc);
    return novelty;
}

void sim_novelty_free(struct sim_novelty *novelty)
{
    if (novelty == NULL) {
        return;
    }
    sim_hash_set_clear(&novelty->known, novelty->alloc);
    rp_arena_clear(&novelty->arena);
    rp_table_clear(&novelty->nodes);
    rp_release(novelty->alloc, novelty);
}

void sim_novelty_listen(struct sim_novelty *novelty, struct sim_trace *trace)
{
    const struct sim_trace_listener listener = {novelty, on_record};
    sim_trace_listen(trace, &listener);
}

size_t sim_novelty_states(const struct sim_novelty *novelty, const uint64_t **states_out)
{
    *states_out = novelty->states;
    return novelty->state_count;
}

uint64_t sim_novelty_cell(const struct sim_novelty *novelty, enum sim_novelty_fault fault,
                          enum sim_reach_state state)
{
    RP_ASSERT((unsigned)fault < SIM_NOVELTY_FAULT_COUNT);
    RP_ASSERT((unsigned)state < SIM_REACH_STATE_COUNT);
    return novelty->cells[fault][state];
}
