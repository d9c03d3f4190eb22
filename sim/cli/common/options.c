#include "sim/cli/common/cli.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/quantity.h"
#include "protocol/release_version.h"

#define OPTION_COUNT_MAX 32
#define SECONDS_MAX      1000000000
#define BYTES_PER_MIB    (UINT64_C(1) << 20)

static bool is_same_option(const struct cli_option *option, const char *text, size_t length)
{
    bool is_name = strlen(option->name) == length && memcmp(option->name, text, length) == 0;
    bool is_alias = option->alias != NULL && strlen(option->alias) == length &&
                    memcmp(option->alias, text, length) == 0;
    return is_name || is_alias;
}

static enum cli_argument unknown_option(const struct cli_arguments *arguments, const char *text)
{
    const char *names[OPTION_COUNT_MAX];
    size_t count = 0;
    for (; count < arguments->option_count && count < OPTION_COUNT_MAX; count++) {
        names[count] = arguments->options[count].name;
    }
    const char *meant = cli_nearest(text, names, count);
    if (meant != NULL) {
        cli_error("replisim %s: unknown option %s; did you mean %s?", arguments->command, text,
                  meant);
    } else {
        cli_error("replisim %s: unknown option %s; see replisim %s --help", arguments->command,
                  text, arguments->command);
    }
    return CLI_ARGUMENT_WRONG;
}

static enum cli_argument take_value(struct cli_arguments *arguments,
                                    const struct cli_option *option, const char *attached,
                                    const char **value_out)
{
    if (!option->has_value) {
        if (attached != NULL) {
            cli_error("replisim %s: %s takes no value", arguments->command, option->name);
            return CLI_ARGUMENT_WRONG;
        }
        return CLI_ARGUMENT_OPTION;
    }
    if (attached == NULL && arguments->next >= arguments->argc) {
        cli_error("replisim %s: %s needs a value", arguments->command, option->name);
        return CLI_ARGUMENT_WRONG;
    }
    *value_out = attached != NULL ? attached : arguments->argv[arguments->next++];
    return CLI_ARGUMENT_OPTION;
}

/* Of an option, whose value may be attached: `--jobs=2`, `-j2`. */
static size_t name_length(const char *text, const char **attached_out)
{
    bool is_short = text[1] != '-';
    const char *equals = is_short ? NULL : strchr(text, '=');
    if (is_short && text[2] != '\0') {
        *attached_out = text + 2;
        return 2;
    }
    *attached_out = equals != NULL ? equals + 1 : NULL;
    return equals != NULL ? (size_t)(equals - text) : strlen(text);
}

enum cli_argument cli_arguments_next(struct cli_arguments *arguments, size_t *option_out,
                                     const char **value_out)
{
    if (arguments->next >= arguments->argc) {
        return CLI_ARGUMENT_END;
    }
    const char *text = arguments->argv[arguments->next++];
    if (!arguments->is_rest && strcmp(text, "--") == 0) {
        arguments->is_rest = true;
        return cli_arguments_next(arguments, option_out, value_out);
    }
    if (arguments->is_rest || text[0] != '-' || text[1] == '\0') {
        *value_out = text;
        return CLI_ARGUMENT_WORD;
    }
    const char *attached = NULL;
    size_t length = name_length(text, &attached);
    for (size_t i = 0; i < arguments->option_count; i++) {
        if (is_same_option(&arguments->options[i], text, length)) {
            *option_out = i;
            return take_value(arguments, &arguments->options[i], attached, value_out);
        }
    }
    return unknown_option(arguments, text);
}

bool cli_parse_u64(const char *text, uint64_t *value_out)
{
    uint64_t value = 0;
    if (*text == '\0') {
        return false;
    }
    for (; *text != '\0'; text++) {
        if (*text < '0' || *text > '9') {
            return false;
        }
        uint64_t digit = (uint64_t)(*text - '0');
        if (value > (UINT64_MAX - digit) / 10) {
            return false;
        }
        value = value * 10 + digit;
    }
    *value_out = value;
    return true;
}

bool cli_parse_seconds(const char *text, double *seconds_out)
{
    int64_t duration_ns = 0;
    if (rp_quantity_duration(rp_view_text(text), RP_NS_PER_S, &duration_ns) != 0 ||
        duration_ns <= 0 || duration_ns > SECONDS_MAX * (int64_t)RP_NS_PER_S) {
        return false;
    }
    *seconds_out = (double)duration_ns / (double)RP_NS_PER_S;
    return true;
}

bool cli_read(const struct cli_reader *reader, int argc, char **argv)
{
    struct cli_arguments arguments = {
        .command = reader->command,
        .options = reader->options,
        .option_count = reader->option_count,
        .argc = argc,
        .argv = argv,
        .next = 1,
    };
    for (;;) {
        size_t option = 0;
        const char *value = NULL;
        switch (cli_arguments_next(&arguments, &option, &value)) {
        case CLI_ARGUMENT_WRONG: return false;
        case CLI_ARGUMENT_OPTION:
            if (!reader->take_option(reader->context, option, value)) {
                return false;
            }
            break;
        case CLI_ARGUMENT_WORD:
            if (!reader->take_word(reader->context, value)) {
                return false;
            }
            break;
        case CLI_ARGUMENT_END: return true;
        }
    }
}

/* ---- Values ---------------------------------------------------------------------------------- */

bool cli_take_number(const char *command, const char *name, const char *value, uint64_t low,
                     uint64_t high, uint64_t *number_out)
{
    char bound[24] = "2^64-1";
    if (cli_parse_u64(value, number_out) && *number_out >= low && *number_out <= high) {
        return true;
    }
    if (high < UINT64_MAX) {
        (void)snprintf(bound, sizeof bound, "%" PRIu64, high);
    }
    cli_error("replisim %s: %s %s: not a whole number from %" PRIu64 " to %s", command, name, value,
              low, bound);
    return false;
}

bool cli_take_seconds(const char *command, const char *name, const char *value, double *seconds_out)
{
    if (!cli_parse_seconds(value, seconds_out)) {
        cli_error("replisim %s: %s %s: not " RP_QUANTITY_DURATION_FORMS
                  ", above 0; a plain number counts seconds",
                  command, name, value);
        return false;
    }
    return true;
}

bool cli_take_mebibytes(const char *command, const char *name, const char *value, uint64_t low,
                        uint64_t *mebibytes_out)
{
    uint64_t bytes = 0;
    if (rp_quantity_size(rp_view_text(value), BYTES_PER_MIB, &bytes) != 0 ||
        bytes / BYTES_PER_MIB < low) {
        cli_error("replisim %s: %s %s: not " RP_QUANTITY_SIZE_FORMS ", %" PRIu64
                  " MiB or more; a plain number counts MiB",
                  command, name, value, low);
        return false;
    }
    *mebibytes_out = bytes / BYTES_PER_MIB;
    return true;
}

bool cli_take_pair(const char *command, const char *name, const char *value, const char **pairs,
                   size_t *count)
{
    if (strchr(value, '=') == NULL || value[0] == '=') {
        cli_error("replisim %s: %s %s: is no KEY=VALUE, as in %s release=arc", command, name, value,
                  name);
        return false;
    }
    pairs[(*count)++] = value;
    return true;
}

bool cli_take_release(const char *command, const char *value, enum rp_release *release_out)
{
    const char *names[RP_RELEASE_COUNT];
    char note[RP_RELEASE_NOTE_BYTES];
    const bool is_known = rp_release_resolve(rp_view_text(value), release_out, note);
    if (note[0] != '\0') {
        cli_error("replisim %s: %s--release %s: %s", command, is_known ? "warning: " : "", value,
                  note);
    }
    if (is_known || note[0] != '\0') {
        return is_known;
    }
    for (int i = 0; i < RP_RELEASE_COUNT; i++) {
        names[i] = rp_release_name((enum rp_release)i);
    }
    const char *meant = cli_nearest(value, names, RP_RELEASE_COUNT);
    cli_error("replisim %s: --release %s: no release of that name%s%s", command, value,
              meant == NULL ? "; see replisim list releases" : "; did you mean ",
              meant == NULL ? "" : meant);
    return false;
}

bool cli_take_without(const char *command, const char *value, enum sim_property *withouts,
                      size_t *count)
{
    enum sim_property property;
    if (!sim_property_parse(rp_view_text(value), &property)) {
        const char *names[SIM_PROPERTY_COUNT];
        for (int row = 0; row < SIM_PROPERTY_COUNT; row += 1) {
            names[row] = sim_property_name((enum sim_property)row);
        }
        const char *meant = cli_nearest(value, names, SIM_PROPERTY_COUNT);
        cli_error("replisim %s: --without %s: no property of that name%s%s; see replisim list "
                  "properties",
                  command, value, meant == NULL ? "" : "; did you mean ",
                  meant == NULL ? "" : meant);
        return false;
    }
    for (size_t i = 0; i < *count; i++) {
        if (withouts[i] == property) {
            return true;
        }
    }
    withouts[(*count)++] = property;
    return true;
}

bool cli_has_ending(const char *path, const char *ending)
{
    size_t length = strlen(path), ending_length = strlen(ending);
    return length > ending_length && strcmp(path + length - ending_length, ending) == 0;
}
