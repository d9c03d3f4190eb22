/* A decision in the words of the scenario API (docs/calls.md): the `lua` of its variant, whose
 * $words are filled in. No floating point: what is printed is read back as exactly the number that was
 * drawn. */
#include <inttypes.h>
#include <stdio.h>

#include "protocol/base/panic.h"
#include "sim/base/literal.h"
#include "sim/result/decision.h"

/* ---- Literals --------------------------------------------------------------------------------- */

static void say_ms(struct sim_builder *text, int64_t duration_ms)
{
    bool is_whole = duration_ms % 1000 == 0;
    sim_builder_format(text, "\"%" PRId64 "%s\"", is_whole ? duration_ms / 1000 : duration_ms,
                       is_whole ? "s" : "ms");
}

/* A single one, or a list; "all" when there are none. */
static void say_nodes(struct sim_builder *text, const struct sim_decision *decision, uint32_t from,
                      uint32_t end)
{
    if (from >= end) {
        sim_builder_text(text, "\"all\"");
        return;
    }
    sim_builder_text(text, end - from > 1 ? "{ " : "");
    for (uint32_t row = from; row < end; row += 1) {
        sim_builder_text(text, row > from ? ", " : "");
        sim_literal_string(text, rp_view_text(decision->nodes[row]));
    }
    sim_builder_text(text, end - from > 1 ? " }" : "");
}

/* ---- Words ------------------------------------------------------------------------------------ */

static void say_left(struct sim_builder *text, const struct sim_decision *decision)
{
    say_nodes(text, decision, 0, sim_decision_left(decision));
}

static void say_right(struct sim_builder *text, const struct sim_decision *decision)
{
    say_nodes(text, decision, sim_decision_left(decision), decision->node_count);
}

static void say_duration(struct sim_builder *text, const struct sim_decision *decision)
{
    say_ms(text, (int64_t)(decision->duration_ns / RP_NS_PER_MS));
}

static void say_number(struct sim_builder *text, const struct sim_decision *decision)
{
    sim_builder_format(text, "%" PRId64, decision->values[0]);
}

static void say_next(struct sim_builder *text, const struct sim_decision *decision)
{
    sim_builder_format(text, "%" PRId64, decision->values[1]);
}

static void say_value_ms(struct sim_builder *text, const struct sim_decision *decision)
{
    say_ms(text, decision->values[0]);
}

static void say_back_ms(struct sim_builder *text, const struct sim_decision *decision)
{
    say_ms(text, -decision->values[0]);
}

/* A multiple of 1/1024 as a decimal fraction, exactly. */
static void say_chance(struct sim_builder *text, const struct sim_decision *decision)
{
    if (decision->values[0] >= 1024) {
        sim_builder_text(text, "1");
        return;
    }
    char digits[24];
    (void)snprintf(digits, sizeof digits, "%010" PRId64, decision->values[0] * INT64_C(9765625));
    size_t length = 10;
    while (length > 1 && digits[length - 1] == '0') {
        length -= 1;
    }
    sim_builder_format(text, "0.%.*s", (int)length, digits);
}

static void say_after(struct sim_builder *text, const struct sim_decision *decision)
{
    if (decision->values[1] >= 0) {
        sim_builder_format(text, ", after_bytes = %" PRId64, decision->values[1]);
    }
}

static void say_path(struct sim_builder *text, const struct sim_decision *decision)
{
    sim_literal_string(text, rp_view_text(decision->path));
}

static const struct {
    const char *word;
    void (*say)(struct sim_builder *text, const struct sim_decision *decision);
} WORDS[] = {
    {"node", say_left},     {"left", say_left},   {"right", say_right}, {"time", say_duration},
    {"number", say_number}, {"next", say_next},   {"ms", say_value_ms}, {"back", say_back_ms},
    {"chance", say_chance}, {"after", say_after}, {"path", say_path},
};

/* Returns what follows the word. */
static const char *say_word(struct sim_builder *text, const struct sim_decision *decision,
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

static void say_call(struct sim_builder *text, const struct sim_decision *decision)
{
    const char *lua = sim_variant_at(decision->kind, decision->variant)->lua;
    while (*lua != '\0') {
        size_t length = strcspn(lua, "$");
        sim_builder_append(text, rp_view_make(lua, length));
        lua += length;
        lua = *lua == '$' ? say_word(text, decision, lua + 1) : lua;
    }
}

char *sim_decision_lua(const struct sim_decision *decision)
{
    struct sim_builder text = {0};
    uint64_t at_ms = decision->at_ns / RP_NS_PER_MS;
    sim_builder_text(&text, "c:at(");
    if (decision->at_ns % RP_NS_PER_MS != 0) {
        sim_literal_duration(&text, (int64_t)decision->at_ns);
    } else if (at_ms % 1000 != 0) {
        sim_builder_format(&text, "%" PRIu64 ".%03" PRIu64, at_ms / 1000, at_ms % 1000);
    } else {
        sim_builder_format(&text, "%" PRIu64, at_ms / 1000);
    }
    sim_builder_text(&text, ", function() ");
    say_call(&text, decision);
    sim_builder_text(&text, " end)");
    return sim_builder_take(&text);
}
