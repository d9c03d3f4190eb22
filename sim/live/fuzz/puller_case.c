#include "sim/live/fuzz/puller_case.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#include "sim/engine/rng.h"

#define COUNT(array) (sizeof(array) / sizeof(array)[0])
#define ALL          LISTEN_BYTES_MAX

static const char *const ENDINGS[] = {[LISTEN_CLOSE] = "close",
                                      [LISTEN_RESET] = "reset",
                                      [LISTEN_HOLD] = "hold",
                                      [LISTEN_STALL] = "stall"};

/* ---- Reading steps ----------------------------------------------------------------------------- */

/* clang-format off */
#define DELTA(member)       {#member, offsetof(struct listen_answer, member), INT64_MIN, INT64_MAX}
#define AMOUNT(member, max) {#member, offsetof(struct listen_answer, member), 0, max}
static const struct {
    const char *word;
    size_t offset;
    int64_t min, max;
} NUMBERS[] = {
    DELTA(size_delta), DELTA(offset_delta), DELTA(type_delta), DELTA(length_delta),
    AMOUNT(padding_bytes, ALL), AMOUNT(truncated_bytes, ALL), AMOUNT(omitted_bytes, ALL),
    AMOUNT(extra_bytes, ALL), AMOUNT(corrupt_byte, ALL), AMOUNT(first_bytes, ALL),
    AMOUNT(piece_count, ALL), AMOUNT(piece_bytes, ALL), AMOUNT(pause_ms, 1000),
};
/* clang-format on */

/* Returns the argument of a step that begins with `word`, or NULL. */
static const char *argument_of(const char *step, const char *word)
{
    const size_t length = strlen(word);
    return step != NULL && strncmp(step, word, length) == 0 && step[length] == ' '
               ? step + length + 1
               : NULL;
}

/* The functions that parse return NULL, or what is wrong. */
static const char *parse_number(const char *text, int64_t min, int64_t max, int64_t *number_out)
{
    char *end = NULL;
    errno = 0;
    *number_out = strtoll(text, &end, 10);
    return end == text || *end != '\0'                            ? "expected a number"
           : errno != 0 || *number_out < min || *number_out > max ? "the number is out of range"
                                                                  : NULL;
}

static const char *parse_member(const char *step, struct listen_answer *answer)
{
    const char *text = NULL;
    for (size_t row = 0; row < COUNT(NUMBERS); row++) {
        if ((text = argument_of(step, NUMBERS[row].word)) != NULL) {
            return parse_number(text, NUMBERS[row].min, NUMBERS[row].max,
                                (int64_t *)(void *)((char *)answer + NUMBERS[row].offset));
        }
    }
    if ((text = argument_of(step, "ack")) != NULL) {
        answer->ack = text;
    } else if ((text = argument_of(step, "preface")) != NULL) {
        answer->preface = text;
    }
    return text == NULL ? "unknown step" : NULL;
}

/* `count` is the number of answers begun. Members that precede any "answer" belong to the first. */
static const char *parse_step(const char *step, struct listen_case *test, size_t *count)
{
    const char *text = argument_of(step, "file");
    if (text != NULL) {
        int64_t size_bytes = 0;
        const char *problem = parse_number(text, 0, ALL, &size_bytes);
        test->size_bytes = (size_t)size_bytes;
        return problem;
    }
    if ((text = argument_of(step, "answer")) == NULL) {
        *count += *count == 0;
        return parse_member(step, &test->answers[*count - 1]);
    }
    if (*count == LISTEN_ATTEMPT_COUNT) {
        return "a file has at most 3 answers";
    }
    for (size_t ending = 0; ending < COUNT(ENDINGS); ending++) {
        if (strcmp(text, ENDINGS[ending]) == 0) {
            test->answers[(*count)++].ending = (enum listen_ending)ending;
            return NULL;
        }
    }
    return "expected close, reset, hold or stall";
}

const char *puller_case_parse(const json_t *steps, struct listen_case *test_out, size_t *index_out)
{
    size_t count = 0;
    *test_out = (struct listen_case){.size_bytes = 1000, .excuses_weaknesses = true};
    for (*index_out = 0; *index_out < json_array_size(steps); *index_out += 1) {
        const char *problem =
            parse_step(json_string_value(json_array_get(steps, *index_out)), test_out, &count);
        if (problem != NULL) {
            return problem;
        }
    }
    return NULL;
}

json_t *puller_case_split(const json_t *steps, const char *word)
{
    json_t *parts = json_array();
    for (size_t index = 0; index < json_array_size(steps); index++) {
        json_t *step = json_array_get(steps, index);
        if (index == 0 || argument_of(json_string_value(step), word) != NULL) {
            json_array_append_new(parts, json_array());
        }
        json_array_append(json_array_get(parts, json_array_size(parts) - 1), step);
    }
    return parts;
}

/* ---- Choices ----------------------------------------------------------------------------------- */

struct generator {
    struct sim_rng rng;
    json_t *steps;
    int64_t size_bytes;
};

static int64_t between(struct generator *generator, int64_t low, int64_t high)
{
    return high <= low ? low
                       : low + (int64_t)sim_rng_below(&generator->rng, (uint64_t)(high - low) + 1);
}

static bool one_in(struct generator *generator, int64_t count)
{
    return between(generator, 1, count) == 1;
}

#define PICK(generator, array) (array)[between(generator, 0, (int64_t)COUNT(array) - 1)]

/* Returns 1 to `count`, and prefers the two ends. */
static int64_t position(struct generator *generator, int64_t count)
{
    const int64_t ends[] = {1, count > 1 ? count : 1};
    return one_in(generator, 3) ? PICK(generator, ends) : between(generator, 1, count);
}

static void add_number(struct generator *generator, const char *word, int64_t number)
{
    json_array_append_new(generator->steps, json_sprintf("%s %" PRId64, word, number));
}

static void add_text(struct generator *generator, const char *word, const char *text)
{
    json_array_append_new(generator->steps, json_sprintf("%s %s", word, text));
}

/* ---- The JSON of an ack ------------------------------------------------------------------------ */

/* These members are added to a correct ack. Of duplicate keys the last one counts (wire.md 4.1). */
static const char *const MEMBERS[] = {
    /* clang-format off */
    "\"x\":{\"status\":\"error\",\"a\":[1,null,-2.5e300,true,{}]}", "\"\":\"\"", "\"x\":\"%FF%C3\\ud800\\u0000\"",
    "\"x\":\"%01\"", "\"x\":\"\\q\"", "\"x\":[1,]", "\"x\":01", "\"x\":NaN", "\"x\"", "'x':1", " \"x\"%09:%0A1%0D",
    "\"code\":\"not_found\"", "\"code\":\"bad_offset\"", "\"error\":\"file not in manifest\"", "\"code\":7",
    "\"status\":null", "\"status\":\"\"", "\"status\":\"OK\"", "\"status\":\"ok \"", "\"status\":\"ok\\u0000\"",
    "\"status\":\"\\u006fk\"", "\"status\":true", "\"Status\":\"error\"", "\"st\\u0061tus\":\"error\"",
    "\"size_bytes\":null", "\"size_bytes\":0", "\"size_bytes\":-1", "\"size_bytes\":\"$size\"",
    "\"size_bytes\":$size.0", "\"size_bytes\":$sizee0", "\"size_bytes\":0$size", "\"SIZE_BYTES\":$size",
    "\"size_bytes\":9223372036854775807", "\"size_bytes\":9223372036854775808",
    "\"size_bytes\":-9223372036854775808", "\"size_bytes\":18446744073709551616",
    "\"byte_offset\":0", "\"byte_offset\":-1", "\"byte_offset\":$size", "\"byte_offset\":[$offset]",
    "\"sha256\":null", "\"sha256\":\"\"", "\"sha256\":\"$sha2560\"", "\"sha256\":\"$sha256\\u0000\"",
    "\"sha256\":\"sha256:$sha256\"", "\"SHA256\":\"$sha256\"", "\"sha256\":0",
    "\"sha256\":\"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855\"",
    /* clang-format on */
};

/* Puts a hostile member before or after the correct ones. */
static void add_odd_member(struct generator *generator)
{
    static const char CORRECT[] = "\"status\":\"ok\"," LISTEN_ACK_FIELDS;
    const char *member = PICK(generator, MEMBERS);
    const bool is_first = one_in(generator, 4);
    json_array_append_new(generator->steps, json_sprintf("ack {%s,%s}", is_first ? member : CORRECT,
                                                         is_first ? CORRECT : member));
}

/* Replaces up to two characters of a correct ack with a token. */
static void add_edited_ack(struct generator *generator)
{
    static const char ACK[] = "{\"status\":\"ok\"," LISTEN_ACK_FIELDS "}";
    static const char *const TOKENS[] = {"",   " ",   "\"",  "\\",   ",",        ":",
                                         "{",  "}",   "[",   "-",    "0",        "S",
                                         "{}", "%00", "%FF", "null", "%EF%BB%BF"};
    const int64_t length = (int64_t)sizeof ACK - 1, from = position(generator, length + 1) - 1;
    const int64_t to = between(generator, from, from + 2 < length ? from + 2 : length);
    json_array_append_new(generator->steps, json_sprintf("ack %.*s%s%s", (int)from, ACK,
                                                         PICK(generator, TOKENS), ACK + to));
}

/* The code and the text are drawn separately, so they often disagree (wire.md 7). */
static void add_refusal(struct generator *generator)
{
    static const char *const CODES[] = {"not_found", "manifest",     "bad_offset", "bad_offset",
                                        "backend",   "invalid_path", "auth",       "raft",
                                        "",          "NOT_FOUND",    "unheard_of"};
    static const char *const TEXTS[] = {"file not in manifest",
                                        "file not found on local backend",
                                        "file not in manifest yet",
                                        "bad_offset",
                                        "%25s%25n%0A",
                                        ""};
    const char *code = PICK(generator, CODES), *text = PICK(generator, TEXTS);
    json_array_append_new(
        generator->steps,
        json_sprintf("ack {\"status\":\"error\",\"code\":\"%s\",\"error\":\"%s\"%s}", code, text,
                     one_in(generator, 3) ? "," LISTEN_ACK_FIELDS : ""));
    if (!one_in(generator, 3)) {
        add_number(generator, "omitted_bytes", ALL);
    }
}

static void add_wrong_number(struct generator *generator)
{
    const int64_t size = generator->size_bytes;
    const int64_t deltas[] = {1, -1, -size, -size - 1, size, INT64_C(1) << 32, INT64_MIN};
    const int64_t delta = PICK(generator, deltas);
    add_number(generator, one_in(generator, 2) ? "size_delta" : "offset_delta", delta);
}

/* ---- Frames, bodies and timing ----------------------------------------------------------------- */

static void add_bad_frame(struct generator *generator)
{
    static const char *const PREFACES[] = {"HTTP/1.1 400 Bad Request%0D%0A%0D%0A",
                                           "%00%00%00%00",    /* an empty frame */
                                           "%00%00%00%01!",   /* an ack without JSON */
                                           "%00%00%00%03!{}", /* an ack without members */
                                           "%00%00%00%03%05{}" /* a HeartbeatAck */,
                                           "%00%10%00%01!", /* one byte above the limit */
                                           "%FF%FF%FF%FF!",
                                           "%80%00%00%00!"};
    switch (between(generator, 0, 3)) {
    case 0: add_text(generator, "preface", PICK(generator, PREFACES)); break;
    case 1: add_number(generator, "type_delta", between(generator, -33, 17)); break;
    case 2: add_number(generator, "length_delta", between(generator, -3, 3)); break;
    default: add_number(generator, "truncated_bytes", position(generator, 125)); break;
    }
}

/* Moves the end of the frame to the sizes of usual buffers, and rarely to either side of the limit. */
static void add_padding(struct generator *generator)
{
    static const int64_t SIZES[] = {1024, 1024, 2048, 4096, 16384, 65536};
    const int64_t size_bytes = one_in(generator, 20) ? RP_FRAME_LENGTH_MAX : PICK(generator, SIZES);
    add_number(generator, "padding_bytes", size_bytes - between(generator, 100, 125));
}

static void add_short_body(struct generator *generator)
{
    add_number(generator, "omitted_bytes", position(generator, generator->size_bytes));
}

static void add_long_body(struct generator *generator)
{
    add_number(generator, "extra_bytes", position(generator, 70000));
}

/* Sometimes the ack has the hash of the corrupt body. */
static void add_corrupt_body(struct generator *generator)
{
    add_number(generator, "corrupt_byte", position(generator, generator->size_bytes));
    if (one_in(generator, 3)) {
        add_text(generator, "ack",
                 "{\"status\":\"ok\"," LISTEN_ACK_FIELDS ",\"sha256\":\"$forged\"}");
    }
}

/* The pauses add up to less than a second. */
static void add_pieces(struct generator *generator)
{
    const int64_t span_bytes = one_in(generator, 3) ? generator->size_bytes + 125 : 130;
    add_number(generator, "first_bytes", position(generator, span_bytes));
    if (one_in(generator, 2)) {
        add_number(generator, "piece_count", between(generator, 1, 20));
        add_number(generator, "piece_bytes", position(generator, one_in(generator, 2) ? 8 : 2000));
    }
    add_number(generator, "pause_ms", between(generator, 1, 20));
}

/* ---- Cases ------------------------------------------------------------------------------------- */

static void add_answer(struct generator *generator, bool is_first_of_several)
{
    static void (*const FLAWS[])(struct generator *) = {
        add_odd_member,   add_odd_member,   add_edited_ack,   add_refusal,      add_refusal,
        add_wrong_number, add_wrong_number, add_bad_frame,    add_bad_frame,    add_padding,
        add_short_body,   add_long_body,    add_corrupt_body, add_corrupt_body, add_pieces};
    static const enum listen_ending WEIGHTED[] = {LISTEN_CLOSE, LISTEN_CLOSE, LISTEN_HOLD,
                                                  LISTEN_HOLD, LISTEN_RESET};
    const enum listen_ending ending = PICK(generator, WEIGHTED);
    add_text(generator, "answer", ENDINGS[ending]);
    /* A short body makes the node resume in the next answer. */
    const bool is_short = is_first_of_several && one_in(generator, 2);
    (is_short ? add_short_body : PICK(generator, FLAWS))(generator);
    if (one_in(generator, 4)) {
        PICK(generator, FLAWS)(generator);
    }
    if (one_in(generator, 4)) {
        add_pieces(generator);
    } else if (ending == LISTEN_RESET) {
        add_number(generator, "pause_ms", between(generator, 0, 20));
    }
}

/* The forms come in turn, since a run has time for only a few. The ack's shorter timeout comes first. */
static void add_slow_answer(struct generator *generator, uint64_t number)
{
    enum { TRICKLING_ACK, SILENCE, PART_OF_ACK, TRICKLING_BODY, PART_OF_BODY, FORM_COUNT };
    const uint64_t form = number % FORM_COUNT;
    add_text(generator, "answer", ENDINGS[LISTEN_STALL]);
    if (form == SILENCE || form == PART_OF_ACK) {
        add_number(generator, "truncated_bytes", form == SILENCE ? ALL : position(generator, 100));
    } else if (form == PART_OF_BODY) {
        add_short_body(generator);
    } else {
        add_number(generator, "first_bytes", form == TRICKLING_ACK ? 1 : 200);
        add_number(generator, "piece_count", ALL);
        add_number(generator, "piece_bytes", 1);
        add_number(generator, "pause_ms", between(generator, 700, 1000));
    }
}

json_t *puller_case_generate(uint64_t seed, uint64_t number, bool is_slow)
{
    static const struct {
        int64_t low, high;
    } SIZES[] = {{0, 0},       {1, 3},        {4, 900},      {900, 1100},    {1100, 5000},
                 {1100, 5000}, {5000, 40000}, {5000, 40000}, {65400, 65600}, {65600, 300000}};
    static const int64_t ANSWER_COUNTS[] = {1, 1, 1, 2, 2, 2, 2, LISTEN_ATTEMPT_COUNT};
    struct generator generator = {.steps = json_array()};
    sim_rng_init(&generator.rng, seed, "puller", rp_view_text(is_slow ? "slow" : ""), number);
    const int64_t row = between(&generator, is_slow ? 3 : 0, (int64_t)COUNT(SIZES) - 1);
    generator.size_bytes = between(&generator, SIZES[row].low, SIZES[row].high);
    add_number(&generator, "file", generator.size_bytes);
    if (is_slow) {
        add_slow_answer(&generator, number);
        return generator.steps;
    }
    const int64_t count = PICK(&generator, ANSWER_COUNTS);
    for (int64_t index = 0; index < count; index++) {
        add_answer(&generator, index == 0 && count > 1);
    }
    return generator.steps;
}
