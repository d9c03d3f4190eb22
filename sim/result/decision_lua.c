/* A decision in the words of the scenario API (docs/reference/calls.md): the `lua` of its variant, whose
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

static void say_word(struct sim_builder *text, const struct sim_decision *decision,
                     const char *word)
{
    const int64_t *values = decision->values;
    if (strcmp(word, "node") == 0 || strcmp(word, "left") == 0) {
        say_nodes(text, decision, 0, sim_decision_left(decision));
    } else if (strcmp(word, "right") == 0) {
        say_nodes(text, decision, sim_decision_left(decision), decision->node_count);
    } else if (strcmp(word, "time") == 0) {
        say_ms(text, (int64_t)(decision->duration_ns / RP_NS_PER_MS));
    } else if (strcmp(word, "ms") == 0 || strcmp(word, "back") == 0) {
        say_ms(text, word[0] == 'b' ? -values[0] : values[0]);
    } else if (strcmp(word, "number") == 0 || strcmp(word, "next") == 0) {
        sim_builder_format(text, "%" PRId64, values[strcmp(word, "next") == 0]);
    } else if (strcmp(word, "chance") == 0) {
        say_chance(text, decision);
    } else if (strcmp(word, "path") == 0) {
        sim_literal_string(text, rp_view_text(decision->path));
    } else {
        RP_ASSERT(strcmp(word, "after") == 0);
        if (values[1] >= 0) {
            sim_builder_format(text, ", after_bytes = %" PRId64, values[1]);
        }
    }
}

static void say_call(struct sim_builder *text, const struct sim_decision *decision)
{
    const char *lua = sim_variant_at(decision->kind, decision->variant)->lua;
    while (*lua != '\0') {
        size_t length = strcspn(lua, "$");
        sim_builder_append(text, rp_view_make(lua, length));
        lua += length;
        if (*lua == '$') {
            char word[8];
            length = strspn(lua + 1, "abcdefghijklmnopqrstuvwxyz");
            (void)snprintf(word, sizeof word, "%.*s", (int)length, lua + 1);
            say_word(text, decision, word);
            lua += 1 + length;
        }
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
