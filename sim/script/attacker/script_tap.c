/* On the path: frames are found in the streams that pass, whatever pieces they come in, and shown to
 * captures and rules.
 *
 * Not modelled: segments of TCP. An attacker changes what a sender's bytes say and how many they are,
 * and the connection stays in step. Of connections that were there before the attacker, frames are
 * found from the first piece on that begins with one. */
#include <stdlib.h>

#include "protocol/limits.h"
#include "protocol/wire/message.h"
#include "protocol/wire/probe.h"
#include "sim/cluster/live_port.h"
#include "sim/script/attacker/script_attacker.h"
#include "sim/script/attacker/script_message.h"

#define PREFIX_BYTES 4
#define HEADER_BYTES SCRIPT_HEADER_BYTES

/* One direction of a connection. */
struct script_stream {
    uint64_t key;             /* the connection and the direction */
    bool is_raw;              /* a body, or out of step: no frames any more */
    struct rp_buffer partial; /* the beginning of a frame */
    bool is_withheld;         /* and it was not passed on */
};

/* ---- Streams -------------------------------------------------------------------------------------- */

static void stream_forget(struct script_attacker *attacker, struct script_stream *stream)
{
    if (stream != NULL) {
        (void)rp_table_remove(&attacker->streams, rp_view_make(&stream->key, sizeof stream->key));
        rp_buffer_clear(&stream->partial);
        free(stream);
    }
}

static uint64_t key_of(const struct sim_net_passage *passage)
{
    return 2 * passage->connection + passage->is_from_dialer;
}

static struct script_stream *stream_find(const struct script_attacker *attacker,
                                         const struct sim_net_passage *passage)
{
    const uint64_t key = key_of(passage);
    return rp_table_get(&attacker->streams, rp_view_make(&key, sizeof key));
}

static void forget_oldest(struct script_attacker *attacker)
{
    size_t cursor = 0;
    stream_forget(attacker, rp_table_next(&attacker->streams, &cursor));
}

static struct script_stream *stream_of(struct script_attacker *attacker,
                                       const struct sim_net_passage *passage)
{
    struct script_stream *stream = stream_find(attacker, passage);
    if (stream != NULL) {
        return stream;
    }
    stream = sim_calloc(1, sizeof *stream);
    stream->key = key_of(passage);
    rp_buffer_init(&stream->partial, sim_libc_alloc(), RP_FRAME_LENGTH_MAX + PREFIX_BYTES);
    sim_table_put(&attacker->streams, rp_view_make(&stream->key, sizeof stream->key), stream);
    return stream;
}

static size_t frame_length(const uint8_t *bytes)
{
    return PREFIX_BYTES + ((size_t)bytes[0] << 24 | (size_t)bytes[1] << 16 | (size_t)bytes[2] << 8 |
                           (size_t)bytes[3]);
}

static bool is_frame_begin(struct rp_view bytes)
{
    if (bytes.length_bytes < HEADER_BYTES) {
        return true; /* not known yet */
    }
    size_t length = frame_length(bytes.bytes);
    return length > PREFIX_BYTES && length <= PREFIX_BYTES + RP_FRAME_LENGTH_MAX &&
           strcmp(rp_message_type_name(bytes.bytes[PREFIX_BYTES]), "Unknown") != 0;
}

/* ---- Frames --------------------------------------------------------------------------------------- */

/* A frame that has only begun may come to be changed: it cannot be passed on yet. */
static bool is_awaited(const struct script_attacker *attacker,
                       const struct sim_net_passage *passage, struct rp_view begin)
{
    int type = begin.length_bytes < HEADER_BYTES ? -1 : begin.bytes[PREFIX_BYTES];
    const struct script_rule *rule = attacker->rules;
    while (rule != NULL && !script_rule_concerns(rule, attacker, passage, type)) {
        rule = rule->next;
    }
    return rule != NULL;
}

/* ---- What passes ------------------------------------------------------------------------------------------ */

/* One passage, while it is gone through. */
struct passing {
    struct script_attacker *attacker;
    const struct sim_net_passage *passage;
    struct script_stream *stream;
    struct sim_builder out;
    bool is_changed;
};

/* Real nodes probe a peer before they join it, and simulated ones do not. Attackers ignore probes and their answers,
 * so that a scenario captures and drops the same joins in both kinds of run. */
static bool is_probe(const struct script_attacker *attacker, struct rp_view frame)
{
    const uint8_t type = frame.bytes[PREFIX_BYTES];
    if (sim_world_live(attacker->script->world) == NULL ||
        (type != RP_MSG_JOIN_REQUEST && type != RP_MSG_JOIN_RESPONSE)) {
        return false;
    }
    const struct rp_view payload = script_frame_payload(frame);
    struct rp_arena arena;
    struct rp_message message;
    rp_arena_init(&arena, sim_libc_alloc());
    const bool is_found =
        rp_message_decode(rp_release_traits(RP_RELEASE_CURRENT), type, payload, &arena, &message) ==
            0 &&
        (type == RP_MSG_JOIN_REQUEST ? rp_probe_is_request(&message.as.join_request)
                                     : rp_view_is(message.as.join_response.error, RP_PROBE_MARKER));
    rp_arena_clear(&arena);
    return is_found;
}

/* The frame is whole. The first rule that acts decides what the next ones see. */
static void pass_frame(struct passing *passing, struct rp_view bytes, bool is_out)
{
    struct script_attacker *attacker = passing->attacker;
    lua_State *lua = attacker->script->lua;
    int top = lua_gettop(lua);
    struct script_passing seen = {attacker, passing->passage, bytes.bytes[PREFIX_BYTES],
                                  .frame = bytes};
    const bool is_seen = !is_probe(attacker, bytes);
    passing->stream->is_raw =
        seen.type == RP_MSG_FETCH_FILE_ACK || seen.type == RP_MSG_REPLICATE_SYNC_ACK;
    if (is_seen) {
        script_give_captures(&seen);
    }
    const struct script_rule *rule = is_seen ? attacker->rules : NULL;
    for (; rule != NULL && !is_out && seen.frame.length_bytes > 0; rule = rule->next) {
        if (!script_story_is_dropped(attacker->script) && script_rule_acts(rule, &seen)) {
            seen.frame = script_view(lua, -1); /* kept by the stack */
            passing->is_changed = true;
        }
    }
    if (!is_out) {
        sim_builder_append(&passing->out, seen.frame);
    }
    lua_settop(lua, top);
}

/* Returns as much of the next frame's header as the kept bytes and the new ones hold. */
static struct rp_view peek_header(const struct script_stream *stream, struct rp_view bytes,
                                  uint8_t header[HEADER_BYTES])
{
    size_t have = stream->partial.length_bytes, count = 0;
    for (; count < HEADER_BYTES && count < have + bytes.length_bytes; count += 1) {
        header[count] = count < have ? stream->partial.bytes[count] : bytes.bytes[count - have];
    }
    return rp_view_make(header, count);
}

static void keep_partial(struct passing *passing, struct rp_view bytes)
{
    struct script_stream *stream = passing->stream;
    bool was_empty = stream->partial.length_bytes == 0;
    sim_must_succeed(rp_buffer_append(&stream->partial, bytes)); /* at most one frame */
    struct rp_view begin = rp_buffer_view(&stream->partial);
    if (was_empty) {
        stream->is_withheld = is_awaited(passing->attacker, passing->passage, begin);
    }
    passing->is_changed |= stream->is_withheld;
    if (!stream->is_withheld) {
        sim_builder_append(&passing->out, bytes);
    }
}

/* Not a frame after all: what was kept goes on its way. */
static void lose_step(struct passing *passing)
{
    struct script_stream *stream = passing->stream;
    stream->is_raw = true;
    if (stream->is_withheld) {
        sim_builder_append(&passing->out, rp_buffer_view(&stream->partial));
        passing->is_changed = true;
    }
    rp_buffer_clear(&stream->partial);
}

static void go_through(struct passing *passing, struct rp_view bytes)
{
    struct script_stream *stream = passing->stream;
    while (bytes.length_bytes > 0 && !stream->is_raw) {
        uint8_t copy[HEADER_BYTES];
        const struct rp_view header = peek_header(stream, bytes, copy);
        if (!is_frame_begin(header)) {
            lose_step(passing);
            break;
        }
        const size_t missing = header.length_bytes < HEADER_BYTES
                                   ? SIZE_MAX
                                   : frame_length(copy) - stream->partial.length_bytes;
        if (missing > bytes.length_bytes) {
            keep_partial(passing, bytes);
            return;
        }
        if (stream->partial.length_bytes > 0) {
            keep_partial(passing, rp_view_make(bytes.bytes, missing));
            pass_frame(passing, rp_buffer_view(&stream->partial), !stream->is_withheld);
            rp_buffer_clear(&stream->partial);
            stream->is_withheld = false;
        } else {
            pass_frame(passing, rp_view_make(bytes.bytes, missing), false);
        }
        bytes = rp_view_make(bytes.bytes + missing, bytes.length_bytes - missing);
    }
    sim_builder_append(&passing->out, bytes);
}

static void replace(struct rp_chunk *chunk, struct rp_view bytes)
{
    struct rp_block *block = NULL;
    if (bytes.length_bytes == 0) {
        chunk->length_bytes = 0;
        return;
    }
    sim_must_succeed(rp_block_copy(sim_libc_alloc(), bytes, &block));
    *chunk = rp_chunk_of(block);
}

/* A connection that is older than the attacker is taken up where a piece begins with a frame. */
static bool is_taken_up(struct script_attacker *attacker, const struct sim_net_passage *passage,
                        struct rp_view bytes)
{
    return passage->offset_bytes == 0 || stream_find(attacker, passage) != NULL ||
           (bytes.length_bytes >= HEADER_BYTES && is_frame_begin(bytes));
}

/* The consensus stream of real processes cannot be read, so a drop without a type discards whole pieces of it. */
static void pass_consensus(struct script_attacker *attacker, const struct sim_net_passage *passage,
                           struct rp_chunk *chunk)
{
    const struct script_passing passing = {attacker, passage, .type = SCRIPT_RAFT_TYPE};
    const struct script_rule *rule = attacker->rules;
    for (; rule != NULL && chunk->length_bytes > 0; rule = rule->next) {
        if (!rule->selector.has_type && script_rule_acts(rule, &passing)) {
            lua_pop(attacker->script->lua, 1);
            chunk->length_bytes = 0;
        }
    }
}

static void see_passage(void *context, const struct sim_net_passage *passage,
                        struct rp_chunk *chunk)
{
    struct script_attacker *attacker = context;
    if (script_story_is_dropped(attacker->script)) {
        return;
    }
    if (passage->connection == 0) {
        script_tap_datagram(attacker, passage, chunk);
        return;
    }
    if (passage->is_consensus) {
        pass_consensus(attacker, passage, chunk);
        return;
    }
    if (passage->is_end) {
        stream_forget(attacker, stream_find(attacker, passage));
        return;
    }
    const struct script_stream *known = stream_find(attacker, passage);
    if (known != NULL && known->is_raw) { /* Viewing a body would generate its bytes. */
        return;
    }
    const struct rp_view bytes = rp_chunk_view(*chunk);
    if (bytes.length_bytes == 0 || !is_taken_up(attacker, passage, bytes)) {
        return;
    }
    struct passing passing = {attacker, passage, stream_of(attacker, passage), {0}, false};
    if (passing.stream->is_raw) {
        return;
    }
    go_through(&passing, bytes);
    if (passing.is_changed) {
        replace(chunk, sim_builder_view(&passing.out));
    }
    sim_builder_clear(&passing.out);
}

/* ---- Life ------------------------------------------------------------------------------------------------------- */

void script_tap_begin(struct script_attacker *attacker)
{
    rp_table_init(&attacker->streams, sim_libc_alloc());
    if (attacker->is_blind) {
        return; /* nothing intelligible passes: captures wait for ever, rules meet nothing */
    }
    attacker->tap.context = attacker;
    attacker->tap.passes = see_passage;
    attacker->tap.sees_consensus = true;
    sim_net_tap(sim_world_net(attacker->script->world), &attacker->tap);
}

void script_tap_end(struct script_attacker *attacker)
{
    if (attacker->tap.passes == NULL) {
        return;
    }
    sim_net_untap(sim_world_net(attacker->script->world), &attacker->tap);
    while (rp_table_count(&attacker->streams) > 0) {
        forget_oldest(attacker);
    }
    rp_table_clear(&attacker->streams);
}
