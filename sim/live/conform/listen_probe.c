#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/list.h"
#include "sim/live/conform/listen_internal.h"

/* The node may wait this long before it requests a missing file, or serves one that it has received. */
#define PATIENCE_NS (15 * RP_NS_PER_S)
/* A node that need not do anything more is still watched this long, in case it publishes wrong bytes. */
#define WATCH_NS RP_NS_PER_S

#define FAULT_TEXTS(name, expected, observed) {expected, observed},
static const char *const FAULTS[LISTEN_FAULT_COUNT][2] = {LISTEN_FAULT_TABLE(FAULT_TEXTS)};

const char *listen_fault_expected(enum listen_fault fault)
{
    return FAULTS[fault][0];
}

const char *listen_fault_observed(enum listen_fault fault)
{
    return FAULTS[fault][1];
}

/* ---- Known weaknesses ---------------------------------------------------------------------------- */

bool listen_trusts_full_size_part_files(const struct rp_traits *traits)
{
    return traits->presence == RP_PRESENT_SAME_SIZE;
}

bool listen_keeps_part_file_on_mismatch(const struct rp_traits *traits)
{
    return traits->resume != RP_RESUME_NEVER &&
           traits->mismatch_removes == RP_MISMATCH_REMOVES_FINAL;
}

static bool cannot_serve_empty_files(const struct rp_traits *traits)
{
    return traits->offset_rule == RP_OFFSET_BELOW_SIZE;
}

static bool is_excused(const struct listen_probe *probe, bool (*is_weak)(const struct rp_traits *))
{
    return probe->test.excuses_weaknesses && is_weak(probe->listener->traits);
}

/* ---- The verdict --------------------------------------------------------------------------------- */

void listen_probe_fail(struct listen_probe *probe, enum listen_fault fault)
{
    struct listen_outcome *outcome = &probe->outcome;
    if (!outcome->is_judged && (outcome->fault == LISTEN_NO_FAULT || fault == LISTEN_WRONG_BYTES)) {
        outcome->fault = fault;
    }
}

static void judge(struct listen_probe *probe, enum listen_fault fault)
{
    struct listener *listener = probe->listener;
    listen_probe_fail(probe, fault);
    probe->outcome.is_judged = true;
    listen_disarm(listener, &probe->timer);
    listener->spec.stop(listener->spec.loop);
}

/* Returns the fault of a node that lacks the file and does nothing more. */
static enum listen_fault fault_of_inaction(const struct listen_probe *probe)
{
    if (probe->outcome.fault != LISTEN_NO_FAULT) {
        return LISTEN_NO_FAULT; /* A second fault would not be reported. */
    }
    if (probe->may_have_file && probe->test.size_bytes == 0 &&
        is_excused(probe, cannot_serve_empty_files)) {
        return LISTEN_NO_FAULT;
    }
    if (probe->must_have_file) {
        return LISTEN_NOT_SERVED;
    }
    if (probe->outcome.asked_count == 0) {
        return LISTEN_NOT_ASKED;
    }
    const bool may_give_up = probe->outcome.asked_count >= LISTEN_ATTEMPT_COUNT ||
                             (probe->staged_bytes_max == probe->test.size_bytes &&
                              is_excused(probe, listen_trusts_full_size_part_files));
    return may_give_up ? LISTEN_NO_FAULT : LISTEN_NOT_ASKED_AGAIN;
}

/* Repeats the verification at growing intervals, until the node has the file or its time is up. */
static void judge_missing_file(struct listen_probe *probe, rp_time_ns checked_ns)
{
    const enum listen_fault fault = fault_of_inaction(probe);
    const rp_time_ns active_ns = probe->outcome.active_ns;
    const rp_time_ns idle_ns = listen_now(probe->listener) - active_ns;
    if (checked_ns >= active_ns + (fault == LISTEN_NO_FAULT ? WATCH_NS : PATIENCE_NS)) {
        judge(probe, fault);
    } else {
        listen_arm(probe->listener, &probe->timer, idle_ns < WATCH_NS ? idle_ns : WATCH_NS);
    }
}

void listen_probe_on_verified(struct listen_probe *probe, const struct listen_fetch *fetch)
{
    const struct rp_fetch_ack *ack = rp_fetch_client_ack(fetch->client);
    if (probe->outcome.is_judged) {
        return;
    }
    if (fetch->class == RP_FETCH_CLASS_CHECKSUM || fetch->class == RP_FETCH_CLASS_SIZE_MISMATCH) {
        judge(probe, LISTEN_WRONG_BYTES);
    } else if (ack != NULL && ack->is_ok && !probe->may_have_file) {
        judge(probe, LISTEN_ACCEPTED);
    } else if (probe->outcome.open_count > 0) {
        return; /* The end of the answer starts another verification. */
    } else if (fetch->class == RP_FETCH_CLASS_OK) {
        judge(probe, LISTEN_NO_FAULT);
    } else {
        judge_missing_file(probe, fetch->began_ns);
    }
}

/* ---- The node's fetches -------------------------------------------------------------------------- */

void listen_probe_await_node(struct listen_probe *probe)
{
    const rp_time_ns span_ns = probe->outcome.asked_count == 0 ? PATIENCE_NS
                               : probe->may_have_file          ? 10 * RP_NS_PER_MS
                                                               : 300 * RP_NS_PER_MS;
    probe->outcome.active_ns = listen_now(probe->listener);
    listen_arm(probe->listener, &probe->timer, span_ns);
}

const struct listen_answer *listen_probe_on_fetch(struct listen_probe *probe, int64_t byte_offset)
{
    static const struct listen_answer CORRECT;
    const size_t index = probe->outcome.asked_count++;
    if (probe->must_have_file) {
        listen_probe_fail(probe, LISTEN_ASKED_AGAIN);
    } else if (byte_offset < 0 || (uint64_t)byte_offset > probe->staged_bytes_max) {
        listen_probe_fail(probe, LISTEN_OFFSET_BEYOND);
    } else if (byte_offset > 0 && probe->must_restart &&
               !is_excused(probe, listen_keeps_part_file_on_mismatch)) {
        listen_probe_fail(probe, LISTEN_OFFSET_KEPT);
    }
    probe->must_restart = false;
    probe->outcome.has_resumed |= index == 1 && byte_offset != 0;
    probe->outcome.open_count += 1;
    listen_disarm(probe->listener, &probe->timer);
    return index < LISTEN_ATTEMPT_COUNT ? &probe->test.answers[index] : &CORRECT;
}

/* ---- Life cycle ---------------------------------------------------------------------------------- */

static void on_timer(void *context)
{
    listen_verify(context);
}

struct listen_probe *listen_offer(struct listener *listener, const char *name,
                                  const struct listen_case *test)
{
    RP_ASSERT(test->size_bytes <= LISTEN_BYTES_MAX);
    const size_t number = ++listener->offered_count;
    struct listen_probe *probe = sim_calloc(1, sizeof *probe);
    uint8_t *bytes = NULL;
    *probe = (struct listen_probe){.listener = listener,
                                   .test = *test,
                                   .timer = {.fire = on_timer, .context = probe},
                                   .clean_bytes_min = SIZE_MAX};
    (void)snprintf(probe->path, sizeof probe->path, "replisim_conform/puller/%s/%zu-%s.parquet",
                   listener->run, number, name);
    sim_must_succeed(rp_block_new(sim_libc_alloc(), test->size_bytes, &probe->content, &bytes));
    for (size_t at = 0; at < test->size_bytes; at++) {
        bytes[at] = (uint8_t)((at * 31 + number) % 251);
    }
    listen_sha256(rp_view_make(bytes, test->size_bytes), probe->sha256);
    RP_LIST_ADD(listener->probes, probe);
    return probe;
}

const struct listen_outcome *listen_outcome(const struct listen_probe *probe)
{
    return &probe->outcome;
}

void listen_withdraw(struct listen_probe *probe)
{
    for (struct listen_link *link = probe->listener->links, *next; link != NULL; link = next) {
        next = link->next;
        if (link->probe == probe) {
            listen_link_abort(link);
        }
    }
    listen_disarm(probe->listener, &probe->timer);
    if (probe->stage == LISTEN_OFFERED) {
        listen_probe_free(probe);
    } else {
        probe->stage = LISTEN_WITHDRAWN;
    }
}

void listen_probe_free(struct listen_probe *probe)
{
    listen_disarm(probe->listener, &probe->timer);
    RP_LIST_REMOVE(probe->listener->probes, probe);
    rp_block_release(probe->content);
    free(probe);
}
