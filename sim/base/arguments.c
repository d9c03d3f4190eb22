#include "sim/base/arguments.h"

#include <stdlib.h>

#include "protocol/base/panic.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"

#define PROGRAM "replisim "

static const char *required_string_member(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    RP_ASSERT(text != NULL);
    return text;
}

/* Quotes split "##[" and precede "::", because the escapes that keep these out of a CI log would change the word. */
void sim_shell_quote(struct sim_builder *text, struct rp_view word)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                "_-+=./:,@%";
    char *copy = sim_copy_view(word);
    const bool is_plain = copy[0] != '\0' && copy[0] != ':' && copy[strspn(copy, plain)] == '\0';
    const char *quote = is_plain ? "" : "'";
    sim_builder_text(text, quote);
    for (const char *at = copy; *at != '\0'; at++) {
        sim_builder_append(text, *at == '\'' ? rp_view_text("'\\''") : rp_view_make(at, 1));
        sim_builder_text(text, strncmp(at, "##[", 3) == 0 ? "''" : "");
    }
    sim_builder_text(text, quote);
    free(copy);
}

/* Appends `prefix` and the quoted word to the member `text`. */
static void append_shell_quoted_word(json_t *arguments, const char *prefix, const char *word)
{
    struct sim_builder text = {0};
    sim_builder_format(&text, "%s%s", required_string_member(arguments, "text"), prefix);
    sim_shell_quote(&text, rp_view_text(word));
    json_object_set_new(arguments, "text", json_string_nocheck(text.bytes));
    sim_builder_clear(&text);
}

json_t *sim_arguments_new(const char *command, const char *path)
{
    /* A path like "-a.lua" would parse as an option. */
    const char *here = path[0] == '-' ? "./" : "";
    char *safe_path = sim_format("%s%s", here, path);
    json_t *arguments = json_pack("{ss so s[] ss}", "command", command, "path",
                                  json_string_nocheck(safe_path), "options", "text", "");
    append_shell_quoted_word(arguments, here, path);
    free(safe_path);
    return arguments;
}

void sim_arguments_add(json_t *arguments, const char *option, const char *value)
{
    json_array_append_new(json_object_get(arguments, "options"),
                          json_pack("[so*]", option, json_string_nocheck(value)));
    append_shell_quoted_word(arguments, " ", option);
    if (value != NULL) {
        append_shell_quoted_word(arguments, " ", value);
    }
}

char *sim_arguments_line(const json_t *arguments)
{
    return sim_format(PROGRAM "%s %s", required_string_member(arguments, "command"),
                      required_string_member(arguments, "text"));
}

const char **sim_arguments_words(const char *program, const json_t *arguments)
{
    const json_t *options = json_object_get(arguments, "options");
    const char **words = (const char **)sim_calloc(2 * json_array_size(options) + 5, sizeof *words);
    size_t count = 0;
    words[count++] = program;
    words[count++] = required_string_member(arguments, "command");
    for (size_t row = 0; row < json_array_size(options); row += 1) {
        const json_t *option = json_array_get(options, row);
        for (size_t part = 0; part < json_array_size(option); part += 1) {
            words[count++] = json_string_value(json_array_get(option, part));
        }
    }
    words[count++] = "--";
    words[count] = required_string_member(arguments, "path");
    return words;
}

static json_t *printable_copy(const json_t *value)
{
    if (json_is_string(value)) {
        return sim_json_text(json_string_value(value));
    }
    json_t *copy = json_array();
    for (size_t index = 0; index < json_array_size(value); index++) {
        json_array_append_new(copy, printable_copy(json_array_get(value, index)));
    }
    return copy;
}

void sim_arguments_store(const json_t *arguments, json_t *result)
{
    static const char *const keys[] = {"command", "path", "options", "text"};
    json_t *copy = json_object();
    for (size_t index = 0; index < sizeof keys / sizeof keys[0]; index++) {
        json_object_set_new(copy, keys[index],
                            printable_copy(json_object_get(arguments, keys[index])));
    }
    char *line = sim_arguments_line(arguments);
    json_object_set_new(result, "repeat", sim_json_text(line));
    json_object_set_new(result, "arguments", copy);
    free(line);
}

/* Returns the next word without its quotes and advances `line`, or NULL if a shell would do more with the word than
 * remove quotes. */
static json_t *parse_shell_word(const char **line)
{
    struct sim_builder word = {0};
    bool is_quoted = false, is_plain = **line != '\0';
    for (; **line != '\0' && (is_quoted || **line != ' '); *line += 1) {
        if (**line == '\'') {
            is_quoted = !is_quoted;
            continue;
        }
        if (!is_quoted && strncmp(*line, "\\'", 2) == 0) {
            *line += 1;
        }
        is_plain =
            is_plain && (is_quoted || strchr("\t\n\r;&|<>()$`\"*?[]{}~#!\\", **line) == NULL);
        sim_builder_append(&word, rp_view_make(*line, 1));
    }
    *line += **line == ' ';
    char *text = sim_builder_take(&word);
    json_t *value = is_plain && !is_quoted ? json_string_nocheck(text) : NULL;
    free(text);
    return value;
}

bool sim_arguments_is_flag(const char *name)
{
    return strcmp(name, "--no-loss") == 0 || strcmp(name, "--measure-only") == 0;
}

json_t *sim_arguments_parse(const char *repeat)
{
    if (repeat == NULL || strncmp(repeat, PROGRAM, strlen(PROGRAM)) != 0) {
        return NULL;
    }
    const char *line = repeat + strlen(PROGRAM);
    json_t *command = parse_shell_word(&line);
    json_t *arguments = json_pack("{so so}", "command", command, "text", json_string_nocheck(line));
    json_t *path = parse_shell_word(&line), *options = json_array();
    bool is_plain = path != NULL;
    while (is_plain && *line != '\0') {
        json_t *name = parse_shell_word(&line), *option = json_pack("[o]", name);
        is_plain = json_array_append_new(options, option) == 0;
        if (is_plain && *line != '\0' && !sim_arguments_is_flag(json_string_value(name))) {
            is_plain = json_array_append_new(option, parse_shell_word(&line)) == 0;
        }
    }
    if (is_plain) {
        json_object_set(arguments, "path", path);
        json_object_set(arguments, "options", options);
    }
    json_decref(path);
    json_decref(options);
    return arguments;
}

static bool is_well_formed(json_t *arguments)
{
    const char *text = NULL;
    json_t *options = NULL;
    bool is_valid = json_unpack(arguments, "{ss ss ss so}", "command", &text, "path", &text, "text",
                                &text, "options", &options) == 0 &&
                    json_is_array(options);
    for (size_t index = 0; is_valid && index < json_array_size(options); index++) {
        json_t *option = json_array_get(options, index);
        is_valid =
            json_unpack(option, json_array_size(option) == 1 ? "[s]" : "[ss!]", &text, &text) == 0;
    }
    return is_valid;
}

json_t *sim_arguments_of(const json_t *result)
{
    json_t *arguments = json_object_get(result, "arguments");
    return is_well_formed(arguments)
               ? json_incref(arguments)
               : sim_arguments_parse(json_string_value(json_object_get(result, "repeat")));
}
