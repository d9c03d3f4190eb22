/* A decision in the words of the scenario API (docs/scenario-api.md): the `lua` of its variant, whose
 * $words are filled in. No floating point: what is printed is read back as exactly the number that was
 * drawn. */
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "protocol/base/buffer.h"
#include "protocol/base/panic.h"
#include "sim/base/alloc.h"
#include "sim/result/decision.h"

struct text {
    struct rp_buffer buffer;
    bool is_failed;
};

static void put(struct text *text, const char *bytes, size_t length_bytes)
{
    int error = rp_buffer_append(&text->buffer, rp_view_make(bytes, length_bytes));
    text->is_failed = text->is_failed || error != 0;
}

__attribute__((format(printf, 2, 3))) static void say(struct text *text, const char *format, ...)
{
    char line[64];
    va_list arguments;
    va_start(arguments, format);
    int length = vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    RP_ASSERT(length >= 0 && (size_t)length < sizeof line);
    put(text, line, (size_t)length);
}

/* ---- Literals --------------------------------------------------------------------------------- */

static void say_string(struct text *text, const char *string)
{
    say(text, "\"");
    for (; *string != '\0'; string += 1) {
        unsigned char byte = (unsigned char)*string;
        if (byte < 0x20 || byte >= 0x7F || byte == '"' || byte == '\\') {
            say(text, "\\%03u", byte);
        } else {
            put(text, string, 1);
        }
    }
    say(text, "\"");
}

static void say_ms(struct text *text, int64_t duration_ms)
{
    bool is_whole = duration_ms % 1000 == 0;
    say(text, "\"%" PRId64 "%s\"", is_whole ? duration_ms / 1000 : duration_ms,
        is_whole ? "s" : "ms");
}

/* A single one, or a list; "all" when there are none. */
static void say_nodes(struct text *text, const struct sim_decision *decision, uint32_t from,
                      uint32_t end)
{
    if (from >= end) {
        say(text, "\"all\"");
        return;
    }
    say(text, end - from > 1 ? "{ " : "");
    for (uint32_t row = from; row < end; row += 1) {
        say(text, row > from ? ", " : "");
        say_string(text, decision->nodes[row]);
    }
    say(text, end - from > 1 ? " }" : "");
}

/* ---- Words ------------------------------------------------------------------------------------ */

static void say_left(struct text *text, const struct sim_decision *decision)
{
    say_nodes(text, decision, 0, sim_decision_left(decision));
}

static void say_right(struct text *text, const struct sim_decision *decision)
{
    say_nodes(text, decision, sim_decision_left(decision), decision->node_count);
}

static void say_duration(struct text *text, const struct sim_decision *decision)
{
    say_ms(text, (int64_t)(decision->duration_ns / RP_NS_PER_MS));
}

static void say_number(struct text *text, const struct sim_decision *decision)
{
    say(text, "%" PRId64, decision->values[0]);
}

static void say_next(struct text *text, const struct sim_decision *decision)
{
    say(text, "%" PRId64, decision->values[1]);
}

static void say_value_ms(struct text *text, const struct sim_decision *decision)
{
    say_ms(text, decision->values[0]);
}

static void say_back_ms(struct text *text, const struct sim_decision *decision)
{
    say_ms(text, -decision->values[0]);
}

/* A multiple of 1/1024 as a decimal fraction, exactly. */
static void say_chance(struct text *text, const struct sim_decision *decision)
{
    if (decision->values[0] >= 1024) {
        say(text, "1");
        return;
    }
    char digits[24];
    (void)snprintf(digits, sizeof digits, "%010" PRId64, decision->values[0] * INT64_C(9765625));
    size_t length = 10;
    while (length > 1 && digits[length - 1] == '0') {
        length -= 1;
    }
    say(text, "0.%.*s", (int)length, digits);
}

static void say_after(struct text *text, const struct sim_decision *decision)
{
    if (decision->values[1] >= 0) {
        say(text, ", after_bytes = %" PRId64, decision->values[1]);
    }
}

static void say_path(struct text *text, const struct sim_decision *decision)
{
    say_string(text, decision->path == NULL ? "" : decision->path);
}

static const struct {
    const char *word;
    void (*say)(struct text *text, const struct sim_decision *decision);
} WORDS[] = {
    {"node", say_left},     {"left", say_left},   {"right", say_right}, {"time", say_duration},
    {"number", say_number}, {"next", say_next},   {"ms", say_value_ms}, {"back", say_back_ms},
    {"chance", say_chance}, {"after", say_after}, {"path", say_path},
};

/* Returns what follows the word. */
static const char *say_word(struct text *text, const struct sim_decision *decision,
                            const char *word)
{
    size_t length = strspn(word, "abcdefghijklmnopqrstuvwxyz"), row = 0;
    while (strlen(WORDS[row].word) != length || memcmp(WORDS[row].word, word, length) != 0) {
        row += 1;
        RP_ASSERT(row < sizeof WORDS / sizeof WORDS[0]);
    }
    WORDS[row].say(text, decision);
    return word + length;
}

static void say_call(struct text *text, const struct sim_decision *decision)
{
    const char *lua = sim_variant_at(decision->kind, decision->variant)->lua;
    while (*lua != '\0') {
        size_t length = strcspn(lua, "$");
        put(text, lua, length);
        lua += length;
        lua = *lua == '$' ? say_word(text, decision, lua + 1) : lua;
    }
}

char *sim_decision_lua(const struct sim_decision *decision)
{
    struct text text = {.is_failed = false};
    uint64_t at_ms = decision->at_ns / RP_NS_PER_MS;
    rp_buffer_init(&text.buffer, sim_libc_alloc(), SIZE_MAX);
    say(&text, "c:at(%" PRIu64, at_ms / 1000);
    if (at_ms % 1000 != 0) {
        say(&text, ".%03" PRIu64, at_ms % 1000);
    }
    say(&text, ", function() ");
    say_call(&text, decision);
    say(&text, " end)");
    put(&text, "", 1);
    if (text.is_failed) {
        rp_buffer_clear(&text.buffer);
        return NULL;
    }
    return (char *)text.buffer.bytes;
}
