/* A build of the program with defects. The linker puts these functions in the place of the simulator's
 * (--wrap); REPLISIM_PLANT says which defect it is:
 *
 * event, note   The clock is read once, in the middle of a run, and matters: --check-determinism and diff have to
 *               name that very event. What was planted is told on standard error. Only the first run of a process
 *               is disturbed, so a difference is there once and never again.
 * crash         The program aborts when a node is paused: for shrink and explain.
 * digest        The remembered hashes of bodies are wrong, for nodes and truth alike: only --check-hashes can tell.
 * gap, repeat   The second node that hashes a file skips a byte, or feeds its first half twice. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "sim/cluster/pod.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/trace.h"
#include "sim/ports/store/hasher.h"

#define PLANTED_CALL 200u

sim_event __real_sim_event_queue_add(struct sim_event_queue *queue, rp_time_ns at_ns,
                                     enum sim_event_kind kind, sim_event_fn run, void *context,
                                     uint64_t argument);
sim_event __wrap_sim_event_queue_add(struct sim_event_queue *queue, rp_time_ns at_ns,
                                     enum sim_event_kind kind, sim_event_fn run, void *context,
                                     uint64_t argument);
void __real_sim_trace_note_words(struct sim_trace *trace, const char *what, const uint64_t *words,
                                 size_t word_count);
void __wrap_sim_trace_note_words(struct sim_trace *trace, const char *what, const uint64_t *words,
                                 size_t word_count);

void __real_sim_pod_pause(struct sim_pod *pod, rp_time_ns duration_ns);
void __wrap_sim_pod_pause(struct sim_pod *pod, rp_time_ns duration_ns);

void __real_sim_body_sha256(struct sim_bodies *bodies, sim_body_key key, uint64_t length_bytes,
                            char hex_out[64]);
void __wrap_sim_body_sha256(struct sim_bodies *bodies, sim_body_key key, uint64_t length_bytes,
                            char hex_out[64]);
struct rp_hash_port __real_sim_hasher_port(struct sim_hasher *hasher);
struct rp_hash_port __wrap_sim_hasher_port(struct sim_hasher *hasher);

static unsigned call_count;

static bool is_asked(const char *defect)
{
    const char *asked = getenv("REPLISIM_PLANT");
    return asked != NULL && strcmp(asked, defect) == 0;
}

static bool is_planted(const char *place)
{
    if (!is_asked(place)) {
        return false;
    }
    call_count += 1;
    return call_count == PLANTED_CALL;
}

void __wrap_sim_pod_pause(struct sim_pod *pod, rp_time_ns duration_ns)
{
    if (is_asked("crash")) {
        abort();
    }
    __real_sim_pod_pause(pod, duration_ns);
}

/* 1 to 1000. */
static uint64_t clock_reading(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (uint64_t)now.tv_nsec % 1000 + 1;
}

sim_event __wrap_sim_event_queue_add(struct sim_event_queue *queue, rp_time_ns at_ns,
                                     enum sim_event_kind kind, sim_event_fn run, void *context,
                                     uint64_t argument)
{
    if (kind == SIM_EVENT_NET && at_ns > sim_event_queue_now(queue) && is_planted("event")) {
        uint64_t late_ns = clock_reading();
        fprintf(stderr, "planted: net event of %" PRIu64 " ns at %" PRIu64 " ns\n", at_ns,
                at_ns + late_ns);
        at_ns += late_ns;
    }
    return __real_sim_event_queue_add(queue, at_ns, kind, run, context, argument);
}

void __wrap_sim_trace_note_words(struct sim_trace *trace, const char *what, const uint64_t *words,
                                 size_t word_count)
{
    uint64_t changed[8];
    if (word_count <= 8 && strcmp(what, "net") == 0 && is_planted("note")) {
        memcpy(changed, words, word_count * sizeof *words);
        changed[0] += clock_reading();
        fprintf(stderr, "planted: note before event %" PRIu64 "\n", sim_trace_count(trace));
        words = changed;
    }
    __real_sim_trace_note_words(trace, what, words, word_count);
}

/* ---- Hashes ------------------------------------------------------------------------------------ */

void __wrap_sim_body_sha256(struct sim_bodies *bodies, sim_body_key key, uint64_t length_bytes,
                            char hex_out[64])
{
    __real_sim_body_sha256(
        bodies, is_asked("digest") ? sim_body_key_make(key, rp_view_text("other"), 0, false) : key,
        length_bytes, hex_out);
}

static const struct rp_hash_calls *honest_calls;
static struct rp_hash_calls careless_calls;

/* Of files that come in one piece. */
static void update_carelessly(struct rp_hash *hash, struct rp_chunk chunk)
{
    call_count += 1;
    if (call_count != 2) {
        honest_calls->update(hash, chunk);
    } else if (is_asked("gap")) {
        honest_calls->update(hash, rp_chunk_slice(chunk, 0, chunk.length_bytes - 2));
        honest_calls->update(hash, rp_chunk_slice(chunk, chunk.length_bytes - 1, 1));
    } else {
        honest_calls->update(hash, rp_chunk_slice(chunk, 0, chunk.length_bytes / 2));
        honest_calls->update(hash, rp_chunk_slice(chunk, 0, chunk.length_bytes / 2));
    }
}

static int open_careless(void *state, struct rp_hash **hash_out)
{
    int error = __real_sim_hasher_port(state).open(state, hash_out);
    if (error == 0) {
        honest_calls = (*hash_out)->calls;
        careless_calls = *honest_calls;
        careless_calls.update = update_carelessly;
        (*hash_out)->calls = &careless_calls;
    }
    return error;
}

struct rp_hash_port __wrap_sim_hasher_port(struct sim_hasher *hasher)
{
    struct rp_hash_port port = __real_sim_hasher_port(hasher);
    if (is_asked("gap") || is_asked("repeat")) {
        port.open = open_careless;
    }
    return port;
}
