/* Turns the steps of a case into bytes. docs/fuzzing.md lists the steps.
 *
 * A request passes through phases, and each step belongs to one. A step of a later phase first completes the earlier
 * ones, so a case names only what differs from a valid request. */
#include <errno.h>
#include <stdlib.h>

#include "sim/live/fuzz/server_internal.h"

#define CONNECTION_BYTES_MAX ((size_t)4 * RP_FRAME_LENGTH_MAX)
#define PAUSE_US_MAX         2000000

enum phase { PHASE_FIELDS, PHASE_SIGNED, PHASE_ENCODED, PHASE_SENT };

struct case_builder {
    const struct fuzz_peer *peer;
    struct fuzz_case *built;
    struct rp_arena arena; /* the texts of the steps */

    enum phase phase;
    struct rp_message request;
    struct sim_request_builder builder;
    struct sim_rng nonces, previous_nonces; /* the streams from which the last two requests draw */
    enum sim_request_flaw flaw;
    enum rp_release release; /* these three members decide how the request is signed */
    struct rp_view secret, cluster;
    struct sim_builder frame;
};

struct arguments {
    const struct rp_json_field *field; /* the key, looked up in the request's type */
    int64_t number;
    struct rp_view text;
};

static struct fuzz_connection *last_connection(const struct case_builder *builder)
{
    return &builder->built->connections.items[builder->built->connections.count - 1];
}

/* Replaces `length` bytes at `offset` with `text`. */
static void splice(struct sim_builder *bytes, size_t offset, size_t length, struct rp_view text)
{
    const size_t rest_bytes = bytes->length_bytes - offset - length;
    (void)sim_builder_extend(bytes, text.length_bytes);
    memmove(bytes->bytes + offset + text.length_bytes, bytes->bytes + offset + length, rest_bytes);
    rp_view_copy(bytes->bytes + offset, text);
    sim_builder_truncate(bytes, offset + text.length_bytes + rest_bytes);
}

/* Moves a text into the arena. */
static struct rp_view keep_text(struct case_builder *builder, struct sim_builder *text)
{
    struct rp_view copy;
    sim_must_succeed(rp_arena_copy(&builder->arena, sim_builder_view(text), &copy));
    sim_builder_clear(text);
    return copy;
}

static bool parse_number(struct rp_view text, int64_t *number_out)
{
    char *copy = sim_copy_view(text), *end = NULL;
    errno = 0;
    *number_out = strtoll(copy, &end, 10);
    const bool is_valid = errno == 0 && end != copy && *end == '\0';
    free(copy);
    return is_valid;
}

/* ---- Phases ------------------------------------------------------------------------------------ */

static void sign_request(struct case_builder *builder)
{
    struct sim_signer signer;
    struct sim_rng nonces = builder->nonces;
    /* Any other request could change the cluster if it were authentic. */
    const bool may_be_authentic = builder->request.type == RP_MSG_FETCH_FILE;
    sim_signer_init(&signer, builder->release, builder->secret, builder->cluster);
    builder->builder.signer = may_be_authentic ? &signer : NULL;
    builder->builder.choices = &nonces;
    sim_request_authenticate(&builder->builder, builder->flaw, &builder->request);
    builder->builder.signer = NULL;
    builder->builder.choices = NULL;
    sim_signer_clear(&signer);
}

/* Encodes the keys of `current` for every release, since a peer must ignore those that it does not know. */
static bool encode_request(struct case_builder *builder)
{
    struct rp_buffer frame;
    rp_buffer_init(&frame, sim_libc_alloc(), RP_FRAME_LENGTH_MAX + 4);
    int error = rp_message_encode(rp_release_traits(RP_RELEASE_CURRENT), &builder->request, &frame);
    sim_builder_truncate(&builder->frame, 0);
    sim_builder_append(&builder->frame, rp_buffer_view(&frame));
    rp_buffer_clear(&frame);
    return error == 0;
}

/* Returns false if the request is past that phase, or cannot be encoded. */
static bool advance_to(struct case_builder *builder, enum phase phase)
{
    for (; builder->phase < phase; builder->phase++) {
        if (builder->phase == PHASE_FIELDS) {
            sign_request(builder);
        } else if (builder->phase == PHASE_ENCODED) {
            sim_builder_append(&last_connection(builder)->bytes, sim_builder_view(&builder->frame));
        } else if (!encode_request(builder)) {
            return false;
        }
    }
    return builder->phase == phase;
}

/* ---- Steps on fields --------------------------------------------------------------------------- */

static void begin_request(struct case_builder *builder, enum rp_message_type type)
{
    const struct fuzz_peer *peer = builder->peer;
    builder->request = sim_request_harmless(type, rp_view_text(FUZZ_NODE_ID), peer->spec->cluster,
                                            builder->built->now_unix_s);
    builder->phase = PHASE_FIELDS;
    builder->flaw = SIM_FLAW_NONE;
    builder->release = peer->spec->release;
    builder->secret = peer->spec->secret;
    builder->cluster = peer->spec->cluster;
    builder->builder.timestamp_unix_s = builder->built->now_unix_s;
    builder->previous_nonces = builder->nonces;
    sim_rng_init(&builder->nonces, sim_rng_next(&peer->session->nonces), "nonce", rp_view_text(""),
                 0);
}

static bool step_fetch(struct case_builder *builder, struct arguments given)
{
    const struct rp_view path = builder->peer->file.path;
    begin_request(builder, RP_MSG_FETCH_FILE);
    builder->request.as.fetch_file.path = path.length_bytes > 0 ? path : rp_view_text(SIM_NO_FILE);
    return given.text.length_bytes == 0;
}

static bool step_forge(struct case_builder *builder, struct arguments given)
{
    static const enum rp_message_type TYPES[] = {RP_MSG_JOIN_REQUEST, RP_MSG_HEARTBEAT,
                                                 RP_MSG_LEAVE_NOTIFY, RP_MSG_FORWARD_APPLY};
    for (size_t row = 0; row < ROWS(TYPES); row++) {
        if (rp_view_is(given.text, rp_message_type_name((uint8_t)TYPES[row]))) {
            begin_request(builder, TYPES[row]);
            return true;
        }
    }
    return false;
}

/* Returns the field of the request, or NULL if it is of another kind. */
static void *field_of(struct case_builder *builder, struct arguments given, enum rp_json_kind kind)
{
    return given.field->kind == kind ? (char *)&builder->request.as + given.field->offset : NULL;
}

static bool step_set(struct case_builder *builder, struct arguments given)
{
    struct rp_view *text = field_of(builder, given, RP_JSON_TEXT);
    int64_t *number = field_of(builder, given, RP_JSON_INT);
    if (text != NULL) {
        *text = given.text;
    }
    return text != NULL || (number != NULL && parse_number(given.text, number));
}

/* Appends copies of the text until the field has the given length, or cuts the field to it. */
static bool step_resize(struct case_builder *builder, struct arguments given)
{
    struct rp_view *text = field_of(builder, given, RP_JSON_TEXT);
    struct sim_builder resized = {0};
    if (text == NULL || given.number < 0 || given.number > RP_FRAME_LENGTH_MAX ||
        given.text.length_bytes == 0) {
        return false;
    }
    sim_builder_append(&resized, *text);
    while (resized.length_bytes < (size_t)given.number) {
        sim_builder_append(&resized, given.text);
    }
    sim_builder_truncate(&resized, (size_t)given.number);
    *text = keep_text(builder, &resized);
    return true;
}

static bool step_flip(struct case_builder *builder, struct arguments given)
{
    struct rp_view *text = field_of(builder, given, RP_JSON_TEXT);
    if (text != NULL && (uint64_t)given.number < text->length_bytes) {
        struct sim_builder flipped = {0};
        sim_builder_append(&flipped, *text);
        flipped.bytes[given.number] = flipped.bytes[given.number] == '0' ? '1' : '0';
        *text = keep_text(builder, &flipped);
    }
    return text != NULL;
}

static bool step_age(struct case_builder *builder, struct arguments given)
{
    return !__builtin_sub_overflow(builder->built->now_unix_s, given.number,
                                   &builder->builder.timestamp_unix_s);
}

static bool step_reuse_nonce(struct case_builder *builder, struct arguments given)
{
    (void)given;
    builder->nonces = builder->previous_nonces;
    return true;
}

static bool step_sign(struct case_builder *builder, struct arguments given)
{
    if (rp_view_is(given.text, "with another secret")) {
        builder->secret = rp_view_text("not the secret of any cluster");
    } else if (rp_view_is(given.text, "with an empty secret")) {
        builder->secret = rp_view_make("", 1); /* HMAC pads its key with zero bytes */
    } else if (rp_view_is(given.text, "for another cluster")) {
        builder->cluster = rp_view_text("replisim-fuzz-other");
    } else if (rp_view_is(given.text, "for another node")) {
        builder->flaw = SIM_FLAW_FOR_ANOTHER;
    } else if (rp_view_is(given.text, "without the second MAC")) {
        builder->flaw = SIM_FLAW_NO_SECOND_MAC;
    } else if (rp_view_is(given.text, "nothing")) {
        builder->flaw = SIM_FLAW_NO_MAC;
    } else {
        return rp_release_parse(given.text, &builder->release);
    }
    return true;
}

/* ---- Steps on the encoded frame ---------------------------------------------------------------- */

static bool step_length(struct case_builder *builder, struct arguments given)
{
    for (int index = 0; index < 4; index++) {
        builder->frame.bytes[index] = (char)((uint64_t)given.number >> (24 - 8 * index));
    }
    return true;
}

static bool step_misstate(struct case_builder *builder, struct arguments given)
{
    given.number = (int64_t)((uint64_t)given.number + builder->frame.length_bytes - 4);
    return step_length(builder, given);
}

static bool step_type(struct case_builder *builder, struct arguments given)
{
    builder->frame.bytes[FRAME_HEAD_BYTES - 1] = (char)given.number;
    return true;
}

/* Replaces bytes of the JSON, and corrects the length of the frame. */
static bool edit_json(struct case_builder *builder, size_t offset, size_t length,
                      struct rp_view text)
{
    const size_t left_bytes = builder->frame.length_bytes - offset;
    splice(&builder->frame, offset, length < left_bytes ? length : left_bytes, text);
    return step_misstate(builder, (struct arguments){.number = 0}) &&
           builder->frame.length_bytes <= CONNECTION_BYTES_MAX;
}

/* Converts a position in the JSON to an offset in the frame. Negative positions count from the end, which is -1. */
static size_t json_offset(const struct case_builder *builder, int64_t position)
{
    const int64_t count = (int64_t)builder->frame.length_bytes - FRAME_HEAD_BYTES + 1;
    return FRAME_HEAD_BYTES + (size_t)((position % count + count) % count);
}

static bool step_insert(struct case_builder *builder, struct arguments given)
{
    return edit_json(builder, json_offset(builder, given.number), 0, given.text);
}

static bool step_replace(struct case_builder *builder, struct arguments given)
{
    return edit_json(builder, json_offset(builder, given.number), 1, given.text);
}

/* Returns the offset of the value after the first `"key":`, or 0 if the frame has no such key. */
static size_t find_value(const struct case_builder *builder, const struct rp_json_field *field)
{
    const size_t key_bytes = (size_t)field->prefix_length - 1;
    for (size_t at = FRAME_HEAD_BYTES; at + key_bytes < builder->frame.length_bytes; at++) {
        if (memcmp(builder->frame.bytes + at, field->prefix + 1, key_bytes) == 0) {
            return at + key_bytes;
        }
    }
    return 0;
}

static bool step_rename(struct case_builder *builder, struct arguments given)
{
    const size_t offset = find_value(builder, given.field);
    const size_t name_bytes = (size_t)given.field->prefix_length - 4;
    return offset == 0 || edit_json(builder, offset - name_bytes - 2, name_bytes, given.text);
}

static bool step_value(struct case_builder *builder, struct arguments given)
{
    const size_t offset = find_value(builder, given.field);
    return offset == 0 ||
           edit_json(builder, offset, strcspn(builder->frame.bytes + offset, ",}"), given.text);
}

static bool step_escape(struct case_builder *builder, struct arguments given)
{
    const size_t offset = find_value(builder, given.field);
    const char *value = builder->frame.bytes + offset;
    char escape[8];
    if (offset == 0 || value[0] != '"' || (uint64_t)given.number >= strcspn(value + 1, "\"\\")) {
        return true;
    }
    (void)snprintf(escape, sizeof escape, "\\u%04X", (uint8_t)value[1 + given.number]);
    return edit_json(builder, offset + 1 + (size_t)given.number, 1, rp_view_text(escape));
}

/* Adds an unknown key whose value brings the message to this depth. */
static bool step_nest(struct case_builder *builder, struct arguments given)
{
    const bool is_objects = rp_view_is(given.text, "objects");
    struct sim_builder member = {0};
    if (given.number < 1 || given.number > RP_FRAME_LENGTH_MAX) {
        return false;
    }
    sim_builder_text(&member, "\"deep\":");
    for (int64_t level = 1; level < given.number; level++) {
        sim_builder_text(&member, is_objects ? "{\"a\":" : "[");
    }
    sim_builder_text(&member, "0");
    const size_t closing_bytes = (size_t)given.number - 1;
    memset(sim_builder_extend(&member, closing_bytes), is_objects ? '}' : ']', closing_bytes);
    sim_builder_text(&member, ",");
    return edit_json(builder, json_offset(builder, 1), 0, keep_text(builder, &member));
}

static bool step_pad(struct case_builder *builder, struct arguments given)
{
    const size_t length = builder->frame.length_bytes - 4;
    if ((uint64_t)given.number > CONNECTION_BYTES_MAX) {
        return false;
    }
    const size_t padding_bytes = (size_t)given.number > length ? (size_t)given.number - length : 0;
    memset(sim_builder_extend(&builder->frame, padding_bytes), ' ', padding_bytes);
    return step_misstate(builder, (struct arguments){.number = 0});
}

/* ---- Steps on the connection ------------------------------------------------------------------- */

static bool step_connect(struct case_builder *builder, struct arguments given)
{
    (void)given;
    (void)SIM_APPEND(builder->built->connections);
    return true;
}

static bool step_send(struct case_builder *builder, struct arguments given)
{
    sim_builder_append(&last_connection(builder)->bytes, given.text);
    return true;
}

static bool step_truncate(struct case_builder *builder, struct arguments given)
{
    struct sim_builder *bytes = &last_connection(builder)->bytes;
    if ((uint64_t)given.number < bytes->length_bytes) {
        sim_builder_truncate(bytes, (size_t)given.number);
    }
    return true;
}

static bool step_split(struct case_builder *builder, struct arguments given)
{
    int64_t span_us = 0;
    if (given.number < 0 || !parse_number(given.text, &span_us) ||
        (uint64_t)span_us > PAUSE_US_MAX) {
        return false;
    }
    struct fuzz_connection *connection = last_connection(builder);
    *SIM_APPEND(connection->pauses) =
        (struct fuzz_pause){(size_t)given.number, (rp_time_ns)span_us * 1000};
    return true;
}

static bool step_abandon(struct case_builder *builder, struct arguments given)
{
    (void)given;
    last_connection(builder)->is_abandoned = true;
    return true;
}

/* ---- Parsing ----------------------------------------------------------------------------------- */

/* A step is its name, a key and a number if it takes them, and a text that extends to the end of the line. */
static const struct step_kind {
    const char *name;
    enum phase phase;
    bool has_key, has_number;
    bool (*apply)(struct case_builder *builder, struct arguments given);
} STEP_KINDS[] = {
    {"fetch", PHASE_SENT, false, false, step_fetch},
    {"forge", PHASE_SENT, false, false, step_forge},
    {"set", PHASE_FIELDS, true, false, step_set},
    {"lengthen", PHASE_FIELDS, true, true, step_resize},
    {"age", PHASE_FIELDS, false, true, step_age},
    {"reuse-nonce", PHASE_FIELDS, false, false, step_reuse_nonce},
    {"sign", PHASE_FIELDS, false, false, step_sign},
    {"tamper", PHASE_SIGNED, true, false, step_set},
    {"resize", PHASE_SIGNED, true, true, step_resize},
    {"flip", PHASE_SIGNED, true, true, step_flip},
    {"insert", PHASE_ENCODED, false, true, step_insert},
    {"replace", PHASE_ENCODED, false, true, step_replace},
    {"rename", PHASE_ENCODED, true, false, step_rename},
    {"value", PHASE_ENCODED, true, false, step_value},
    {"escape", PHASE_ENCODED, true, true, step_escape},
    {"nest", PHASE_ENCODED, false, true, step_nest},
    {"pad", PHASE_ENCODED, false, true, step_pad},
    {"type", PHASE_ENCODED, false, true, step_type},
    {"length", PHASE_ENCODED, false, true, step_length},
    {"misstate", PHASE_ENCODED, false, true, step_misstate},
    {"send", PHASE_SENT, false, false, step_send},
    {"truncate", PHASE_SENT, false, true, step_truncate},
    {"split", PHASE_SENT, false, true, step_split},
    {"abandon", PHASE_SENT, false, false, step_abandon},
    {"connect", PHASE_SENT, false, false, step_connect},
};

static struct rp_view take_word(const char **line)
{
    const struct rp_view word = rp_view_make(*line, strcspn(*line, " "));
    *line += word.length_bytes + ((*line)[word.length_bytes] == ' ' ? 1 : 0);
    return word;
}

static const struct rp_json_field *find_field(enum rp_message_type type, struct rp_view key)
{
    const struct rp_json_shape *shape = &rp_message_kind_find((uint8_t)type)->shape;
    for (size_t row = 0; row < shape->field_count; row++) {
        if (rp_view_equal(fuzz_field_key(&shape->fields[row]), key)) {
            return &shape->fields[row];
        }
    }
    return NULL;
}

/* Expands %XX to a byte, and the variables that keep a case independent of the peer. */
static struct rp_view expand_text(struct case_builder *builder, const char *text)
{
    const struct fuzz_peer *peer = builder->peer;
    const struct {
        const char *name;
        struct rp_view value;
    } variables[] = {{"$FILE", peer->file.path},
                     {"$UNREGISTERED", rp_view_text(peer->unregistered)},
                     {"$PEER", rp_view_text(peer->session->peer_id)}};
    struct sim_builder expanded = {0};
    while (*text != '\0') {
        size_t row = 0;
        while (row < ROWS(variables) &&
               strncmp(text, variables[row].name, strlen(variables[row].name)) != 0) {
            row++;
        }
        if (row < ROWS(variables)) {
            sim_builder_append(&expanded, variables[row].value);
            text += strlen(variables[row].name);
        } else if (text[0] == '%' && strspn(text + 1, "0123456789ABCDEFabcdef") >= 2) {
            *sim_builder_extend(&expanded, 1) =
                (char)strtol((char[]){text[1], text[2], 0}, NULL, 16);
            text += 3;
        } else {
            *sim_builder_extend(&expanded, 1) = *text++;
        }
    }
    return keep_text(builder, &expanded);
}

static bool apply_step(struct case_builder *builder, const char *line)
{
    const struct rp_view name = take_word(&line);
    const struct step_kind *kind = STEP_KINDS;
    struct arguments given = {0};
    while (kind < STEP_KINDS + ROWS(STEP_KINDS) && !rp_view_is(name, kind->name)) {
        kind++;
    }
    if (kind == STEP_KINDS + ROWS(STEP_KINDS) || !advance_to(builder, kind->phase)) {
        return false;
    }
    given.field = kind->has_key ? find_field(builder->request.type, take_word(&line)) : NULL;
    if ((kind->has_key && given.field == NULL) ||
        (kind->has_number && !parse_number(take_word(&line), &given.number))) {
        return false;
    }
    given.text = expand_text(builder, line);
    return kind->apply(builder, given);
}

size_t fuzz_case_build(const struct fuzz_peer *peer, const json_t *steps,
                       struct fuzz_case *case_out)
{
    struct case_builder builder = {.peer = peer, .built = case_out, .phase = PHASE_SENT};
    *case_out = (struct fuzz_case){.now_unix_s = fuzz_peer_now_unix_s(peer)};
    (void)SIM_APPEND(case_out->connections);
    builder.builder.addressee = rp_view_text(peer->session->peer_id);
    sim_rng_init(&builder.nonces, sim_rng_next(&peer->session->nonces), "nonce", rp_view_text(""),
                 0);
    rp_arena_init(&builder.arena, sim_libc_alloc());

    size_t invalid = SIZE_MAX;
    for (size_t index = 0; index < json_array_size(steps) && invalid == SIZE_MAX; index++) {
        const char *line = json_string_value(json_array_get(steps, index));
        const bool is_last = index + 1 == json_array_size(steps);
        if (line == NULL || !apply_step(&builder, line) ||
            (is_last && !advance_to(&builder, PHASE_SENT))) {
            invalid = index;
        }
    }
    sim_builder_clear(&builder.frame);
    rp_arena_clear(&builder.arena);
    return invalid;
}

void fuzz_case_clear(struct fuzz_case *built)
{
    for (size_t index = 0; index < built->connections.count; index++) {
        sim_builder_clear(&built->connections.items[index].bytes);
        free(built->connections.items[index].pauses.items);
    }
    free(built->connections.items);
}
