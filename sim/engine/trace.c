/* The fingerprint is a hash of records: little-endian numbers and length-prefixed bytes. They are
 * gathered before they are hashed.
 *
 * A record: a length (4 bytes), sort (1), kind (1), 2 zero bytes, time (8), argument (8); an observation
 * goes on with error, size, lsn, value, value2 (8 each) and its texts, a note with its name and bytes. */
#include "sim/engine/trace.h"

#include <inttypes.h>

#define XXH_STATIC_LINKING_ONLY
#include <xxhash.h>

#include "protocol/base/panic.h"
#include "sim/base/memory.h"
#include "sim/engine/fault_record.h"
#include "sim/engine/trace_internal.h"

#define GATHER_BYTES        8192u
#define HEAD_BYTES          24u
#define NUMBER_COUNT        5u
#define NOTE_WORD_MAX       8u
#define NOTE_NAME_BYTES_MAX 256u

enum record_sort { RECORD_EVENT = 1, RECORD_OBSERVATION = 2, RECORD_NOTE = 3 };

struct sim_trace {
    const struct rp_alloc *alloc;
    XXH3_state_t *hash; /* owned */
    uint8_t gathered[GATHER_BYTES];
    size_t gathered_bytes;
    uint64_t count;
    struct sim_trace_listener listeners[SIM_TRACE_LISTENER_MAX];
    size_t listener_count;
    struct sim_trace_listener mark_listener;
    rp_time_ns zero_ns;
    rp_time_ns heard_ns;             /* of the latest record, while anybody listens */
    FILE *sink;                      /* borrowed; NULL if no text is written */
    struct trace_chrome *chrome;     /* owned; NULL if the sink gets lines */
    struct sim_trace_filter *filter; /* borrowed; may be NULL */
    struct sim_builder line;
    /* The listeners' records are reused, since clearing one would cost more than most listeners do. */
    struct sim_trace_record event_record, observation_record, note_record;
};

struct sim_trace *sim_trace_new(const struct rp_alloc *alloc)
{
    struct sim_trace *trace = sim_allocate(alloc, sizeof *trace);
    trace->alloc = alloc;
    trace->hash = sim_must(XXH3_createState());
    XXH3_128bits_reset(trace->hash);
    trace->event_record.sort = SIM_TRACE_EVENT;
    trace->observation_record.sort = SIM_TRACE_OBSERVATION;
    trace->note_record.sort = SIM_TRACE_NOTE;
    return trace;
}

void sim_trace_free(struct sim_trace *trace)
{
    if (trace == NULL) {
        return;
    }
    trace_chrome_free(trace->chrome);
    sim_builder_clear(&trace->line);
    XXH3_freeState(trace->hash);
    rp_release(trace->alloc, trace);
}

void sim_trace_set_zero(struct sim_trace *trace, rp_time_ns zero_ns)
{
    trace->zero_ns = zero_ns;
}

/* ---- Fingerprint ------------------------------------------------------------------------------- */

static void hash_gathered(struct sim_trace *trace)
{
    XXH3_128bits_update(trace->hash, trace->gathered, trace->gathered_bytes);
    trace->gathered_bytes = 0;
}

/* Where the caller writes its next bytes, at most GATHER_BYTES. */
static inline uint8_t *reserve(struct sim_trace *trace, size_t length_bytes)
{
    if (length_bytes > GATHER_BYTES - trace->gathered_bytes) {
        hash_gathered(trace);
    }
    uint8_t *at = trace->gathered + trace->gathered_bytes;
    trace->gathered_bytes += length_bytes;
    return at;
}

static inline void gather(struct sim_trace *trace, struct rp_view bytes)
{
    if (bytes.length_bytes > GATHER_BYTES) {
        hash_gathered(trace);
        XXH3_128bits_update(trace->hash, bytes.bytes, bytes.length_bytes);
    } else if (bytes.length_bytes > 0) {
        memcpy(reserve(trace, bytes.length_bytes), bytes.bytes, bytes.length_bytes);
    }
}

struct sim_fingerprint sim_trace_fingerprint(const struct sim_trace *trace)
{
    XXH3_state_t *copy = sim_must(XXH3_createState());
    XXH3_copyState(copy, trace->hash);
    XXH3_128bits_update(copy, trace->gathered, trace->gathered_bytes);
    XXH128_hash_t hash = XXH3_128bits_digest(copy);
    XXH3_freeState(copy);
    return (struct sim_fingerprint){hash.low64, hash.high64};
}

void sim_fingerprint_text(struct sim_fingerprint fingerprint, char text_out[33])
{
    snprintf(text_out, 33, "%016" PRIx64 "%016" PRIx64, fingerprint.high, fingerprint.low);
}

uint64_t sim_trace_count(const struct sim_trace *trace)
{
    return trace->count;
}

/* ---- Records ----------------------------------------------------------------------------------- */

/* Little-endian. One store where the machine is so too: compilers do not join all of eight. */
static inline uint8_t *put_long(uint8_t *at, uint64_t value)
{
#if __BYTE_ORDER__ == __ORDER_BIG_ENDIAN__
    value = __builtin_bswap64(value);
#endif
    memcpy(at, &value, sizeof value);
    return at + sizeof value;
}

static inline uint8_t *put_head(uint8_t *at, size_t length_bytes, enum record_sort sort,
                                unsigned kind, rp_time_ns now_ns, uint64_t argument)
{
    at = put_long(at, (length_bytes & UINT32_MAX) | (uint64_t)sort << 32 | (uint64_t)kind << 40);
    at = put_long(at, now_ns);
    return put_long(at, argument);
}

static inline void gather_text(struct sim_trace *trace, struct rp_view text)
{
    uint8_t length[8];
    put_long(length, text.length_bytes);
    memcpy(reserve(trace, 4), length, 4);
    gather(trace, text);
}

static void tell(struct sim_trace *trace, struct sim_trace_record *record, rp_time_ns now_ns)
{
    record->number = trace->count;
    record->time_ns = trace->heard_ns = now_ns;
    record->zero_ns = trace->zero_ns;
    for (size_t index = 0; index < trace->listener_count; index += 1) {
        trace->listeners[index].record(trace->listeners[index].context, record);
    }
}

void sim_trace_event(struct sim_trace *trace, rp_time_ns now_ns, enum sim_event_kind kind,
                     uint64_t argument)
{
    put_head(reserve(trace, HEAD_BYTES), HEAD_BYTES, RECORD_EVENT, (unsigned)kind, now_ns,
             argument);
    if (trace->listener_count > 0) {
        trace->event_record.event_kind = kind;
        trace->event_record.argument = argument;
        tell(trace, &trace->event_record, now_ns);
    }
    trace->count += 1;
}

static inline void gather_observation(struct sim_trace *trace, rp_time_ns now_ns,
                                      struct rp_view node_id,
                                      const struct rp_observation *observation)
{
    uint8_t *at = reserve(trace, HEAD_BYTES + 8 * NUMBER_COUNT);
    at = put_head(at, 0, RECORD_OBSERVATION, (unsigned)observation->kind, now_ns, 0);
    at = put_long(at, (uint64_t)(int64_t)observation->error);
    at = put_long(at, (uint64_t)observation->size_bytes);
    at = put_long(at, observation->lsn);
    at = put_long(at, observation->value);
    put_long(at, observation->value2);
    gather_text(trace, node_id);
    gather_text(trace, observation->path);
    gather_text(trace, observation->sha256);
    gather_text(trace, observation->peer_id);
    gather_text(trace, observation->peer_address);
    gather_text(trace, observation->code);
}

void sim_trace_observation(struct sim_trace *trace, rp_time_ns now_ns, struct rp_view node_id,
                           const struct rp_observation *observation)
{
    if (trace->listener_count > 0) {
        trace->observation_record.node_id = node_id;
        trace->observation_record.observation = *observation;
        tell(trace, &trace->observation_record, now_ns);
    }
    if (observation->kind < RP_OBSERVATION_INFORMATIVE_FIRST) {
        gather_observation(trace, now_ns, node_id, observation);
        trace->count += 1;
    }
}

static void tell_note(struct sim_trace *trace, const char *what, struct rp_view bytes,
                      bool is_words)
{
    if (trace->listener_count > 0) {
        trace->note_record.name = what;
        trace->note_record.data = bytes;
        trace->note_record.is_words = is_words;
        tell(trace, &trace->note_record, trace->heard_ns);
    }
}

/* Writes the head and the name of a note, and returns the room for `reserved_bytes` of its `data_bytes`. */
static inline uint8_t *begin_note(struct sim_trace *trace, const char *what, size_t data_bytes,
                                  size_t reserved_bytes)
{
    const size_t name_bytes = strlen(what);
    RP_ASSERT(name_bytes <= NOTE_NAME_BYTES_MAX);
    uint8_t *at = reserve(trace, HEAD_BYTES + name_bytes + reserved_bytes);
    at = put_head(at, name_bytes, RECORD_NOTE, 0, 0, data_bytes);
    while (*what != '\0') {
        *at++ = (uint8_t)*what++;
    }
    return at;
}

void sim_trace_note(struct sim_trace *trace, const char *what, const void *bytes,
                    size_t length_bytes)
{
    (void)begin_note(trace, what, length_bytes, 0);
    gather(trace, rp_view_make(bytes, length_bytes));
    tell_note(trace, what, rp_view_make(bytes, length_bytes), false);
}

void sim_trace_note_words(struct sim_trace *trace, const char *what, const uint64_t *words,
                          size_t word_count)
{
    RP_ASSERT(word_count <= NOTE_WORD_MAX);
    uint8_t *bytes = begin_note(trace, what, 8 * word_count, 8 * word_count);
    for (size_t index = 0; index < word_count; index += 1) {
        put_long(bytes + 8 * index, words[index]);
    }
    tell_note(trace, what, rp_view_make(bytes, 8 * word_count), true);
}

static void publish_mark(struct sim_trace *trace, struct sim_trace_record record)
{
    record.sort = SIM_TRACE_MARK;
    record.number = trace->count;
    if (trace->mark_listener.record != NULL) {
        trace->mark_listener.record(trace->mark_listener.context, &record);
    }
    if (trace->listener_count > 0) {
        tell(trace, &record, record.time_ns);
    }
}

void sim_trace_mark(struct sim_trace *trace, rp_time_ns now_ns, const char *name,
                    struct rp_view node_id, struct rp_view text)
{
    publish_mark(trace, (struct sim_trace_record){
                            .time_ns = now_ns, .name = name, .node_id = node_id, .data = text});
}

void sim_trace_fault(struct sim_trace *trace, rp_time_ns now_ns,
                     const struct sim_fault_record *fault)
{
    publish_mark(trace,
                 (struct sim_trace_record){.time_ns = now_ns,
                                           .name = sim_fault_mark(fault->kind, fault->is_end),
                                           .node_id = fault->node,
                                           .data = fault->text,
                                           .fault = fault});
}

/* ---- Listeners --------------------------------------------------------------------------------- */

void sim_trace_listen(struct sim_trace *trace, const struct sim_trace_listener *listener)
{
    RP_ASSERT(trace->listener_count < SIM_TRACE_LISTENER_MAX);
    trace->listeners[trace->listener_count++] = *listener;
}

void sim_trace_listen_marks(struct sim_trace *trace, const struct sim_trace_listener *listener)
{
    RP_ASSERT(trace->mark_listener.record == NULL);
    trace->mark_listener = *listener;
}

void sim_trace_unlisten(struct sim_trace *trace, const void *context)
{
    size_t kept_count = 0;
    for (size_t index = 0; index < trace->listener_count; index += 1) {
        if (trace->listeners[index].context != context) {
            trace->listeners[kept_count++] = trace->listeners[index];
        }
    }
    trace->listener_count = kept_count;
}

static void write_line(struct sim_trace *trace, const struct sim_trace_record *record)
{
    sim_trace_line_set(&trace->line, record);
    sim_builder_text(&trace->line, "\n");
    (void)fwrite(trace->line.bytes, 1, trace->line.length_bytes, trace->sink);
}

static void write_record(void *context, const struct sim_trace_record *record)
{
    struct sim_trace *trace = context;
    if (trace->chrome != NULL) {
        trace_chrome_record(trace->chrome, record);
    } else if (trace->filter == NULL ||
               (sim_trace_filter_choose(trace->filter, record) == SIM_TRACE_SELECTED &&
                sim_trace_filter_period(trace->filter, record) == SIM_TRACE_WITHIN)) {
        write_line(trace, record);
    }
}

void sim_trace_sink(struct sim_trace *trace, FILE *file, enum sim_trace_format format,
                    struct sim_trace_filter *filter)
{
    RP_ASSERT(trace->sink == NULL);
    trace->sink = file;
    trace->filter = filter;
    trace->chrome = format == SIM_TRACE_CHROME ? trace_chrome_new(file, filter) : NULL;
    if (format == SIM_TRACE_LINES && filter != NULL) {
        write_line(trace,
                   &(struct sim_trace_record){.sort = SIM_TRACE_MARK,
                                              .name = SIM_TRACE_LIMITED_MARK,
                                              .data = sim_builder_view(&filter->description)});
    }
    sim_trace_listen(trace, &(struct sim_trace_listener){trace, write_record});
}

int sim_trace_sink_end(struct sim_trace *trace)
{
    FILE *file = trace->sink;
    if (file == NULL) {
        return 0;
    }
    sim_trace_unlisten(trace, trace);
    if (trace->chrome != NULL) {
        trace_chrome_end(trace->chrome);
        trace_chrome_free(trace->chrome);
    }
    trace->sink = NULL;
    trace->chrome = NULL;
    if (ferror(file) != 0) { /* One more write sets errno to the cause again. */
        (void)fputc('\n', file);
    }
    return fflush(file) != 0 || ferror(file) != 0 ? RP_ERR_IO : 0;
}
