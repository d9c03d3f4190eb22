/* The replicated log, from outside: consensus-safe beyond "one leader a term", no-vain-election, registrations that come
 * twice, and apply-deterministic over a whole run. Votes and logs are read off the disks that they lie on. */
#include "protocol/base/digest.h"
#include "protocol/raft/generation.h"
#include "protocol/release_description.h"
#include "sim/base/arena.h"
#include "sim/checkers/log/log.h"
#include "sim/ports/consensus/consensus_raft.h"

/* Commands kept for the replay; a longer log is not replayed. */
#define LOG_BYTES_MAX ((size_t)16 << 20)
/* Clusters up to this size are asked who has a command when it is applied first. */
#define DURABLE_PODS 16u

struct command {
    struct command *next;
    uint64_t index, term;
    struct rp_view bytes;
};

/* State for the cluster. */
struct log {
    struct rp_table votes;  /* by raft id -> struct vote */
    uint64_t applied_first; /* the highest index that was applied anywhere */
    uint64_t lead_term;     /* the highest in which somebody led */
    uint64_t lost_index;    /* a volume that is lost may have confirmed entries up to this one */
    uint64_t history;       /* that the cluster follows */
    uint64_t left_index;    /* the highest that was committed before it began */
    /* The manifest with which it began (empty: none), and commands as they were applied first. */
    struct rp_view beginning;
    struct command *first, *last;
    struct rp_arena arena; /* owns the commands */
    size_t used_bytes;     /* above LOG_BYTES_MAX, the commands are dropped */
    uint64_t last_index;
    /* Registrations, each as a hash of what makes it this very one. */
    uint64_t *latest; /* by the number of the path; 0: it has none */
    size_t latest_max;
    struct rp_table past; /* that were replaced or deleted -> struct past_registration */
};

/* ---- Votes ------------------------------------------------------------------------------------ */

struct vote {
    struct rp_view raft_id;
    uint64_t term, vote;
    struct check_pod *by; /* the pod that cast this vote */
    uint64_t stood_term;  /* the last in which it voted for itself */
    bool is_called;       /* since then it asked others beforehand, or a leader told it to stand */
    uint32_t unheard_count; /* such terms in a row of which nobody else has heard */
};

/* Votes may be lost on their way. */
#define UNHEARD_MAX 3u

static bool was_heard(const struct log *log, const struct vote *candidate)
{
    size_t cursor = 0;
    const struct vote *other = rp_table_next(&log->votes, &cursor);
    while (other != NULL && (other == candidate || other->term < candidate->stood_term)) {
        other = rp_table_next(&log->votes, &cursor);
    }
    return other != NULL || log->lead_term >= candidate->stood_term;
}

void check_log_called(struct check_pod *pod, uint64_t raft_id)
{
    struct log *log = pod->checks->state[CHECK_LOG];
    struct vote *known =
        check_record(&log->votes, pod->checks->alloc, CHECK_KEY(raft_id), sizeof *known);
    known->is_called = true;
}

/* Returns true if the operator has turned pre-votes off in a release that has the key. */
static bool is_pre_vote_off(const struct check_pod *pod)
{
    return !pod->config->is_raft_pre_vote &&
           !rp_release_key_use(sim_pod_release(pod->pod), "raft_pre_vote").is_ignored;
}

/* properties.md, no-vain-election: a pre-vote or a leader's request excuses only the next election. */
static void check_candidate(struct check_pod *pod, struct vote *candidate, uint64_t term)
{
    const struct log *log = pod->checks->state[CHECK_LOG];
    if (term == candidate->stood_term || is_pre_vote_off(pod)) {
        return;
    }
    check_reached(pod, SIM_PROP_NO_VAIN_ELECTION);
    bool is_vain = candidate->stood_term != 0 && !was_heard(log, candidate);
    candidate->unheard_count = is_vain && !candidate->is_called ? candidate->unheard_count + 1 : 0;
    candidate->is_called = false;
    candidate->stood_term = term;
    if (candidate->unheard_count == UNHEARD_MAX) {
        check_violate(
            pod, SIM_PROP_NO_VAIN_ELECTION, "vote/unheard",
            "the node starts an election in term %llu, although its last %u elections reached "
            "no peer",
            (unsigned long long)term, UNHEARD_MAX);
    }
}

/* properties.md, consensus-safe: an identity votes once a term, over all its lives. */
static void on_voted(struct check_pod *pod, uint64_t raft_id, uint64_t term, uint64_t vote)
{
    struct log *log = pod->checks->state[CHECK_LOG];
    struct vote *known =
        check_record(&log->votes, pod->checks->alloc, CHECK_KEY(raft_id), sizeof *known);
    if (known->term != 0) {
        check_reached(pod, SIM_PROP_CONSENSUS_SAFE);
    }
    struct sim_pod_log other;
    if (term < known->term && known->by != pod && sim_pod_log(known->by->pod, &other) &&
        other.raft_id == raft_id) {
        return; /* A folder and its copy cannot know of each other's terms. */
    }
    known->by = pod;
    if (term < known->term) {
        check_violate(pod, SIM_PROP_CONSENSUS_SAFE, "vote/term",
                      "the node votes in term %llu after it has voted in term %llu",
                      (unsigned long long)term, (unsigned long long)known->term);
    } else if (term == known->term && known->vote != 0 && vote != known->vote) {
        check_violate(pod, SIM_PROP_CONSENSUS_SAFE, "vote/twice",
                      "the node votes twice in term %llu", (unsigned long long)term);
    }
    known->term = term;
    known->vote = vote;
    if (vote == raft_id) {
        check_candidate(pod, known, term);
    }
}

/* An identity whose disk was restored has forgotten its votes. What may come of that is judged as ever: two leaders in a
 * term, or one that lacks what is committed. */
static void on_votes_forgotten(struct check_pod *pod)
{
    struct log *log = pod->checks->state[CHECK_LOG];
    struct sim_pod_log own;
    if (sim_pod_log(pod->pod, &own)) {
        check_forget(&log->votes, CHECK_KEY(own.raft_id));
    }
}

/* A member must not act in a term, vote or confirm an entry that a power loss would make it forget. Confirming an entry
 * that is committed already is harmless. */
static void on_promised(struct check_pod *pod, const struct sim_raft_promise *promise,
                        const struct sim_raft_promise *stored)
{
    const struct log *log = pod->checks->state[CHECK_LOG];
    uint64_t *confirmed_index = pod->state[CHECK_LOG];
    *confirmed_index = promise->index > *confirmed_index ? promise->index : *confirmed_index;
    const char *lost = promise->term > stored->term ? "term" : NULL;
    if (promise->term == stored->term && promise->vote != 0 && promise->vote != stored->vote) {
        lost = "vote";
    } else if (promise->term == stored->term && promise->index > stored->index &&
               promise->index > log->applied_first) {
        lost = "log entry";
    }
    if (lost != NULL && check_is_current(pod)) {
        check_violate(pod, SIM_PROP_CONSENSUS_SAFE, "sent/not-durable",
                      "a message of term %llu vouches for a %s that a power loss would erase",
                      (unsigned long long)promise->term, lost);
    }
}

/* ---- Logs ------------------------------------------------------------------------------------- */

/* properties.md, consensus-safe: what is committed is in the log of every leader of a later term. Whatever
 * a node has applied is committed. Votes that were long on their way may make a leader of a former
 * term beside the present one: it owes nothing, and can commit nothing. */
static void on_leader(struct check_pod *pod, const struct rp_observation *seen)
{
    struct sim_pod_log log;
    struct log *known = pod->checks->state[CHECK_LOG];
    uint64_t committed = sim_truth_last_index(CHECK_TRUTH(pod));
    if (seen->value2 == 0 || seen->value2 < known->lead_term || !sim_pod_log(pod->pod, &log)) {
        return;
    }
    known->lead_term = seen->value2;
    check_require(
        pod, SIM_PROP_CONSENSUS_SAFE, log.last_index >= committed, "leader/log",
        "the log of the leader of term %llu ends at entry %llu, but entry %llu is committed",
        (unsigned long long)seen->value2, (unsigned long long)log.last_index,
        (unsigned long long)committed);
}

static bool has_durably(const struct sim_pod *pod, uint64_t index)
{
    struct sim_pod_log log;
    return sim_pod_log(pod, &log) && log.durable_index >= index;
}

/* Counts the voters that have the command on their disk, synced. */
static size_t count_durable(const struct sim_checks *checks, uint64_t index,
                            const struct check_voters *voters)
{
    size_t count = 0;
    for (const struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        struct sim_pod_log log;
        count += sim_pod_log(pod->pod, &log) && log.durable_index >= index &&
                 check_has_vote(voters, log.raft_id);
    }
    return count;
}

static bool has_majority(const struct sim_checks *checks, uint64_t index,
                         const struct check_voters *voters)
{
    return voters->count > CHECK_VOTERS_MAX ||
           count_durable(checks, index, voters) * 2 > voters->count;
}

/* properties.md, consensus-safe: nothing is acknowledged before it is durable: what is applied
 * anywhere is on the disks of a majority. While the voters change, the leader may count by the new ones, and
 * some or all disks that have the entry tell of the old ones still: a majority of either will do. A volume
 * that was lost or restored since may have confirmed the entries that existed then, so those are not judged. */
static void check_durable(struct check_pod *pod, uint64_t index)
{
    const struct log *log = pod->checks->state[CHECK_LOG];
    struct sim_pod_log own;
    struct check_voters voters;
    if (index <= log->lost_index || !sim_pod_log(pod->pod, &own)) {
        return;
    }
    check_reached(pod, SIM_PROP_CONSENSUS_SAFE);
    for (const struct check_pod *witness = pod->checks->pods; witness != NULL;
         witness = witness->next) {
        voters.count = has_durably(witness->pod, index)
                           ? sim_pod_voters(witness->pod, voters.ids, CHECK_VOTERS_MAX)
                           : 0;
        if (has_majority(pod->checks, index, &voters)) {
            return;
        }
    }
    voters.count = sim_pod_counted_voters(pod->pod, voters.ids, CHECK_VOTERS_MAX);
    if (!has_majority(pod->checks, index, &voters)) {
        check_violate(pod, SIM_PROP_CONSENSUS_SAFE, "applied/durable",
                      "log entry %llu is applied, but only %zu of %zu voters have it on disk",
                      (unsigned long long)index, count_durable(pod->checks, index, &voters),
                      voters.count);
    }
}

static void on_applied(struct check_pod *pod, const struct rp_observation *seen)
{
    struct sim_checks *checks = pod->checks;
    struct log *log = checks->state[CHECK_LOG];
    if (seen->value > log->applied_first && sim_world_pod_count(checks->world) <= DURABLE_PODS) {
        check_durable(pod, seen->value);
    }
    log->applied_first = seen->value > log->applied_first ? seen->value : log->applied_first;
}

static void on_disk_moved(struct check_pod *pod, struct check_pod *successor)
{
    struct log *log = pod->checks->state[CHECK_LOG];
    for (const struct check_pod *each = pod->checks->pods; successor == NULL && each != NULL;
         each = each->next) {
        struct sim_pod_log own;
        if (sim_pod_log(each->pod, &own) && own.last_index > log->lost_index) {
            log->lost_index = own.last_index;
        }
    }
}

/* The leader still counts the confirmations that the pod sent before its volume was restored. */
static void on_disk_restored(struct check_pod *pod)
{
    struct log *log = pod->checks->state[CHECK_LOG];
    const uint64_t confirmed_index = *(const uint64_t *)pod->state[CHECK_LOG];
    log->lost_index = confirmed_index > log->lost_index ? confirmed_index : log->lost_index;
}

/* properties.md, consensus-safe: once a new cluster is forced, no other goes on beside it. Its own first snapshot does
 * not count for one that was forced in vain. */
static void check_one_cluster(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct log *log = pod->checks->state[CHECK_LOG];
    if (rp_history_of(seen->value) < log->history && seen->value > log->left_index &&
        seen->value % RP_HISTORY_INDEXES != 0) {
        check_violate(
            pod, SIM_PROP_CONSENSUS_SAFE, "applied/superseded",
            "split brain: the old cluster commits a change to %.*s after a new one was forced",
            CHECK_TEXT(seen->path));
    }
}

/* ---- Registrations that come twice ------------------------------------------------------------ */

struct past_registration {
    struct rp_view key;
    uint64_t index; /* of the log entry that replaced or deleted it */
};

static uint64_t identity_of(const struct rp_observation *seen)
{
    struct rp_mixer mixer;
    rp_mixer_begin(&mixer);
    rp_mixer_view(&mixer, seen->path);
    rp_mixer_view(&mixer, seen->sha256);
    rp_mixer_view(&mixer, seen->peer_id);
    rp_mixer_number(&mixer, (uint64_t)seen->stamp_unix_ns);
    rp_mixer_finish(&mixer);
    return mixer.low | 1;
}

/* Older releases do not remember registrations, and commands that a scenario makes up may name one beside others. */
static bool must_be_recognised(const struct check_pod *pod, const struct rp_observation *seen)
{
    return check_are_all_current(pod) && CHECK_VERSION(pod, seen->path, seen->sha256) != NULL;
}

/* properties.md, stays-deleted: a registration that was replaced or deleted is not committed again, however often
 * its sender repeats it, as long as the manifest remembers it. `identity` 0: the file is deleted. */
static void note_latest(struct check_pod *pod, const struct rp_observation *seen, uint64_t identity)
{
    struct sim_checks *checks = pod->checks;
    struct log *log = checks->state[CHECK_LOG];
    const size_t number = check_path_number(pod, seen->path);
    log->latest = sim_dense_reserve(checks->alloc, log->latest, &log->latest_max, number + 1,
                                    sizeof *log->latest);
    const uint64_t former = log->latest[number];
    log->latest[number] = identity;
    if (former != 0 && former != identity) {
        struct past_registration *ended =
            check_record(&log->past, checks->alloc, CHECK_KEY(former), sizeof *ended);
        ended->index = seen->value;
    }
    const struct past_registration *past = rp_table_get(&log->past, CHECK_KEY(identity));
    if (past != NULL && former != identity &&
        past->index > rp_manifest_forgotten_index(check_manifest_of(pod)) &&
        must_be_recognised(pod, seen)) {
        check_violate(pod, SIM_PROP_STAYS_DELETED, "applied/again",
                      "log entry %llu repeats a registration of %.*s that was replaced or deleted",
                      (unsigned long long)seen->value, CHECK_TEXT(seen->path));
    }
}

/* Where the entry is applied first. Only the history that the cluster follows counts. */
static void on_file_changed(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct log *log = pod->checks->state[CHECK_LOG];
    check_one_cluster(pod, seen);
    if (seen->value > log->applied_first && rp_history_of(seen->value) == log->history) {
        note_latest(pod, seen, seen->kind == RP_SEE_FILE_DELETED ? 0 : identity_of(seen));
    }
}

/* ---- The whole log once more ------------------------------------------------------------------ */

static void drop_commands(struct log *log)
{
    rp_arena_clear(&log->arena);
    log->first = log->last = NULL;
}

/* Every index is applied somewhere before it is so anywhere else, and in order there. */
static void on_command(struct check_pod *pod, uint64_t index, uint64_t term, struct rp_view bytes)
{
    struct log *log = pod->checks->state[CHECK_LOG];
    if (index <= log->last_index) {
        return;
    }
    log->last_index = index;
    log->used_bytes += bytes.length_bytes;
    log->arena.alloc = pod->checks->alloc;
    if (log->used_bytes > LOG_BYTES_MAX) {
        drop_commands(log);
        return;
    }
    struct command *command = sim_arena_allocate(&log->arena, sizeof *command);
    *command = (struct command){NULL, index, term, sim_arena_copy(&log->arena, bytes)};
    *(log->last == NULL ? &log->first : &log->last->next) = command;
    log->last = command;
}

/* Returns the highest committed index of the former clusters. An entry in the log of a sole voter is committed, even if
 * the voter applies it only at its next start. */
static uint64_t former_commit_index(const struct sim_checks *checks, uint64_t history)
{
    const struct log *log = checks->state[CHECK_LOG];
    uint64_t index = log->applied_first;
    for (const struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        struct sim_pod_log own;
        uint64_t voter = 0;
        if (sim_pod_log(pod->pod, &own) && own.last_index > index &&
            rp_history_of(own.last_index) < history && sim_pod_voters(pod->pod, &voter, 1) == 1 &&
            voter == own.raft_id) {
            index = own.last_index;
        }
    }
    return index;
}

static void on_history_changed(struct check_pod *pod, const struct rp_manifest *manifest)
{
    struct log *log = pod->checks->state[CHECK_LOG];
    struct rp_block *snapshot = NULL;
    sim_must_succeed(rp_manifest_snapshot(manifest, &snapshot));
    uint8_t *bytes = sim_allocate(pod->checks->alloc, snapshot->length_bytes);
    log->beginning = rp_view_place(&bytes, rp_view_make(snapshot->bytes, snapshot->length_bytes));
    rp_block_release(snapshot);
    drop_commands(log);
    log->used_bytes = 0;
    /* A cluster that has gone back to an earlier log may repeat the registrations that it lacks. */
    check_forget_all(&log->past);
    for (size_t number = 0; number < log->latest_max; number += 1) {
        log->latest[number] = 0;
    }
    log->left_index =
        former_commit_index(pod->checks, rp_history_of(rp_manifest_applied_index(manifest)));
    log->applied_first = log->last_index = rp_manifest_applied_index(manifest);
    log->history = rp_history_of(log->last_index);
    log->lead_term = log->history * RP_HISTORY_TERMS;
}

static struct rp_manifest *replayed(struct sim_checks *checks, enum rp_release release,
                                    struct rp_entry_pool *pool)
{
    const struct log *log = checks->state[CHECK_LOG];
    struct rp_manifest *fresh = NULL;
    struct rp_manifest_events events = {0};
    sim_must_succeed(rp_manifest_new(sim_world_traits(checks->world, release), checks->alloc, pool,
                                     &events, &fresh));
    if (log->beginning.length_bytes != 0) {
        sim_must_succeed(rp_manifest_restore(fresh, log->beginning, 0));
    }
    for (const struct command *command = log->first; command != NULL; command = command->next) {
        int error = rp_manifest_apply(fresh, command->index, command->term, command->bytes);
        (void)error; /* a refusal, there as here */
    }
    return fresh;
}

/* properties.md, apply-deterministic: a fresh state machine is brought to the same state by the log
 * alone. Several releases in one run judge commands differently. */
static void finish_all(struct sim_checks *checks)
{
    const struct log *log = checks->state[CHECK_LOG];
    bool is_one_release = (checks->releases & (checks->releases - 1)) == 0;
    const struct check_digest *known = check_manifest_digest(checks, log->last_index);
    if (!is_one_release || log->first == NULL || known == NULL) {
        return;
    }
    struct rp_entry_pool *pool = NULL;
    sim_must_succeed(rp_entry_pool_new(checks->alloc, &pool));
    struct rp_manifest *fresh = replayed(checks, sim_pod_release(known->by->pod), pool);
    check_require(known->by, SIM_PROP_APPLY_DETERMINISTIC,
                  check_is_same_digest(rp_manifest_digest(fresh), known->digest), "end/replay",
                  "replaying the log up to entry %llu does not give the node's manifest",
                  (unsigned long long)log->last_index);
    rp_manifest_free(fresh);
    rp_entry_pool_free(pool);
}

const struct checker checker_log = {
    .pod_bytes = sizeof(uint64_t), /* the highest index that the pod has confirmed */
    .cluster_bytes = sizeof(struct log),
    .on[RP_SEE_LEADER] = on_leader,
    .on[RP_SEE_APPLIED] = on_applied,
    .on[RP_SEE_FILE_REGISTERED] = on_file_changed,
    .on[RP_SEE_FILE_DELETED] = on_file_changed,
    .finish_all = finish_all,
    .disk_moved = on_disk_moved,
    .disk_restored = on_disk_restored,
    .votes_forgotten = on_votes_forgotten,
    .command = on_command,
    .history_changed = on_history_changed,
    .voted = on_voted,
    .promised = on_promised,
};
