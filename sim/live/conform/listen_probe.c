#include <stdio.h>

#include "sim/live/conform/listen_internal.h"

#define CHECK_PAUSE_NS (100 * RP_NS_PER_MS)
#define DOUBT_NS       (2 * RP_NS_PER_S)

uint8_t listen_probe_file_byte_at(const struct listen_probe *probe, size_t at)
{
    return (uint8_t)((at * 31 + probe->index) % 251);
}

void listen_probe_arm_timeout(struct listen_probe *probe, rp_time_ns span_ns)
{
    const struct rp_clock_port *clock = &probe->listener->spec.clock;
    if (!probe->is_judged) {
        clock->arm(clock->state, &probe->timer, listen_now(probe->listener) + span_ns);
    }
}

/* ---- The verdict --------------------------------------------------------------------------------- */

static void report_probe_verdict(struct listen_probe *probe)
{
    struct conform_listener *listener = probe->listener;
    const struct rp_clock_port *clock = &listener->spec.clock;
    const struct conform_item *item = &probe->item->item;
    bool is_known = conform_is_known_weakness(item, listener->traits) && probe->is_other;
    clock->disarm(clock->state, &probe->timer);
    if (probe->skipped != NULL) {
        listen_record_verdict(listener, probe->index, CONFORM_SKIPPED, probe->skipped);
    } else if (probe->fault == NULL) {
        listen_record_verdict(listener, probe->index, CONFORM_HELD, "");
    } else if (is_known) {
        listen_record_verdict(listener, probe->index, CONFORM_WEAK, item->weakness);
    } else {
        listen_record_verdict(listener, probe->index, CONFORM_FAILED, probe->fault);
    }
}

void listen_probe_fail(struct listen_probe *probe, const char *fault, bool is_other)
{
    if (probe->fault == NULL) {
        probe->fault = fault;
        probe->is_other = is_other;
    }
}

/* ---- Does the node have the file? ---------------------------------------------------------------- */

void listen_probe_on_file_verified(struct listen_probe *probe, enum rp_fetch_class class)
{
    probe->is_checking = false;
    if (probe->is_judged) {
        return;
    }
    if (class == RP_FETCH_CLASS_OK) {
        report_probe_verdict(probe);
    } else if (class == RP_FETCH_CLASS_CHECKSUM || class == RP_FETCH_CLASS_SIZE_MISMATCH) {
        probe->fault = "the node keeps wrong bytes, and serves them to others";
        probe->is_other = false;
        report_probe_verdict(probe);
    } else if (!probe->is_answered && probe->fault == NULL) {
        listen_probe_arm_timeout(probe, LISTEN_PATIENCE_NS); /* the node will ask again */
    } else if (!probe->is_answered || listen_now(probe->listener) >= probe->until_ns) {
        listen_probe_fail(probe, "the node does not serve the file, though it was answered rightly",
                          false);
        report_probe_verdict(probe);
    } else {
        listen_probe_arm_timeout(probe,
                                 CHECK_PAUSE_NS); /* the node may be about to publish the file */
    }
}

/* ---- Requests and timeouts ----------------------------------------------------------------------- */

/* Fires when the node has been idle for too long, or when it is time to check whether it has the file. */
static void on_timer(void *context)
{
    struct listen_probe *probe = context;
    bool is_doubted = probe->is_doubted;
    probe->is_doubted = false;
    if (!probe->is_answered && !is_doubted) {
        listen_probe_fail(probe,
                          probe->asked_count == 0
                              ? "the node did not ask for the file within 15 s"
                              : "the node did not ask for the file again within 15 s",
                          true);
    }
    if (!probe->is_checking) {
        probe->is_checking = true;
        listen_verify_node_has_file(probe);
    }
}

void listen_probe_init(struct conform_listener *listener, size_t index)
{
    struct listen_probe *probe = &listener->probes[index];
    struct rp_sha256 *hash = NULL;
    uint8_t bytes[LISTEN_FILE_SIZE];
    *probe = (struct listen_probe){.listener = listener,
                                   .index = index,
                                   .item = listen_item_at(index),
                                   .timer = {.fire = on_timer, .context = probe}};
    (void)snprintf(probe->path, sizeof probe->path, "replisim_conform/puller/%s/%s.parquet",
                   listener->run, probe->item->item.name);
    for (size_t at = 0; at < sizeof bytes; at++) {
        bytes[at] = listen_probe_file_byte_at(probe, at);
    }
    sim_must_succeed(rp_sha256_new(sim_libc_alloc(), &hash));
    rp_sha256_update(hash, rp_view_make(bytes, sizeof bytes));
    rp_sha256_hex(hash, probe->sha256);
    rp_sha256_free(hash);
}

void listen_probe_mark_registered(struct listen_probe *probe)
{
    probe->is_offered = true;
    probe->began_ns = listen_now(probe->listener);
    listen_probe_arm_timeout(probe, LISTEN_PATIENCE_NS);
}

/* For a check of resumed downloads, verifies the byte offset of the node's second fetch. */
static void check_resume_offset(struct listen_probe *probe, int64_t byte_offset)
{
    if (byte_offset == 0) {
        probe->skipped = "the node asks for the whole file again, as it may";
    } else if (byte_offset < 0 || (uint64_t)byte_offset > probe->half_bytes) {
        listen_probe_fail(probe, "the node asks for more than the rest of the file", false);
    }
}

enum listen_answer listen_probe_choose_answer(struct listen_probe *probe, int64_t byte_offset)
{
    const enum listen_answer *answers = probe->item->answers;
    size_t number = 0;
    while (number < probe->asked_count && answers[number] != LISTEN_RIGHT) {
        number += 1;
    }
    if (probe->is_answered) {
        listen_probe_fail(probe, "the node asked again after a right answer", false);
    }
    if (probe->item->needs_resume && probe->asked_count == 1) {
        check_resume_offset(probe, byte_offset);
    } else if (byte_offset != 0 && number > 0 && answers[number - 1] == LISTEN_BAD_OFFSET) {
        listen_probe_fail(probe, "the node asks for the refused offset again", true);
    }
    probe->asked_count += 1;
    probe->is_doubted = false;
    listen_probe_arm_timeout(probe, LISTEN_PATIENCE_NS);
    return probe->skipped != NULL ? LISTEN_RIGHT : answers[number];
}

void listen_probe_on_valid_answer(struct listen_probe *probe)
{
    probe->is_answered = true;
    probe->until_ns = listen_now(probe->listener) + LISTEN_PATIENCE_NS;
    listen_probe_arm_timeout(probe, CHECK_PAUSE_NS);
}

void listen_probe_on_invalid_answer(struct listen_probe *probe)
{
    probe->is_doubted = true;
    listen_probe_arm_timeout(probe, DOUBT_NS);
}
