#include "sim/cli/common/options.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "protocol/base/nearest.h"
#include "protocol/base/panic.h"
#include "protocol/base/quantity.h"
#include "protocol/release_version.h"
#include "sim/base/release_facts.h"
#include "sim/tools/search/sweep/plan.h"

#define ROW_COUNT_MAX 64
#define SECONDS_MAX   1000000000

/* ---- Values ---------------------------------------------------------------------------------- */

bool cli_parse_u64(const char *text, uint64_t *value_out)
{
    const char *end = sweep_read_number(text, value_out);
    return end != NULL && *end == '\0';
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

bool cli_take_number(const char *name, const char *value, uint64_t min, uint64_t max,
                     uint64_t *number_out)
{
    char bound[24] = "2^64-1";
    if (max < UINT64_MAX) {
        (void)snprintf(bound, sizeof bound, "%" PRIu64, max);
    }
    return (cli_parse_u64(value, number_out) && *number_out >= min && *number_out <= max) ||
           cli_refuse("%s %s: not a whole number from %" PRIu64 " to %s", name, value, min, bound);
}

bool cli_take_seconds(const char *name, const char *value, double *seconds_out)
{
    return cli_parse_seconds(value, seconds_out) ||
           cli_refuse("%s %s: not " RP_QUANTITY_DURATION_FORMS
                      ", above 0; a plain number means seconds",
                      name, value);
}

bool cli_take_release(const char *value, enum rp_release *release_out)
{
    struct rp_nearest nearest;
    char note[RP_RELEASE_NOTE_BYTES];
    const bool is_known = rp_release_resolve(rp_view_text(value), release_out, note);
    if (note[0] != '\0') {
        cli_refuse("%s--release %s: %s", is_known ? "warning: " : "", value, note);
    }
    if (is_known || note[0] != '\0') {
        return is_known;
    }
    rp_nearest_init(&nearest, value);
    RP_FOR_EACH_RELEASE (release) {
        rp_nearest_try(&nearest, rp_release_name(release));
    }
    return cli_refuse("--release %s: unknown release; %s%s", value,
                      nearest.best == NULL ? "see replisim list releases" : "did you mean ",
                      nearest.best == NULL ? "" : nearest.best);
}

bool cli_check_wire(enum rp_release release)
{
    struct sim_builder reason = {0};
    return sim_release_check_wire(release, &reason) || cli_refuse_with(&reason);
}

static bool take_property(const char *name, const char *value, struct cli_properties *properties)
{
    enum sim_property property;
    if (!sim_property_parse(rp_view_text(value), &property)) {
        struct rp_nearest nearest;
        rp_nearest_init(&nearest, value);
        for (int row = 0; row < SIM_PROPERTY_COUNT; row += 1) {
            rp_nearest_try(&nearest, sim_property_name((enum sim_property)row));
        }
        return cli_refuse("%s %s: unknown property%s%s; see replisim list properties", name, value,
                          nearest.best == NULL ? "" : "; did you mean ",
                          nearest.best == NULL ? "" : nearest.best);
    }
    for (size_t i = 0; i < properties->count; i++) {
        if (properties->items[i] == property) {
            return true;
        }
    }
    properties->items[properties->count++] = property;
    return true;
}

bool cli_take_setting(struct live_settings *settings, const char *key, const char *value)
{
    if (key == NULL && !cli_is_pair(value)) {
        if (settings->file_count == LIVE_SETTINGS_MAX) {
            return cli_refuse("more than %d files", LIVE_SETTINGS_MAX);
        }
        settings->files[settings->file_count++] = value;
        return true;
    }
    if (settings->key_count == LIVE_SETTINGS_MAX) {
        return cli_refuse("more than %d settings; write them into a file", LIVE_SETTINGS_MAX);
    }
    settings->keys[settings->key_count] = key != NULL ? key : value;
    settings->values[settings->key_count++] = key != NULL ? value : strchr(value, '=') + 1;
    return true;
}

uint32_t cli_default_jobs(uint32_t max)
{
    long count = sysconf(_SC_NPROCESSORS_ONLN);
    return count < 1 ? 1 : count > (long)max ? max : (uint32_t)count;
}

/* ---- Rows ------------------------------------------------------------------------------------ */

/* Returns the spelling with two dashes, which messages use. */
static const char *long_name(const struct cli_option *row)
{
    return row->name[1] == '-' ? row->name : row->alias;
}

static bool is_option(const struct cli_option *row)
{
    return row->name != NULL && row->name[0] == '-';
}

const struct cli_option *cli_option_find(const struct cli_command *command, struct rp_view name)
{
    for (const struct cli_option *row = command->options; !cli_option_is_end(row); row++) {
        if (is_option(row) &&
            (rp_view_is(name, row->name) || (row->alias != NULL && rp_view_is(name, row->alias)))) {
            return row;
        }
    }
    return NULL;
}

static void record(const struct cli_option *row, const char *value)
{
    const char **text = row->text != NULL ? row->text : row->file != NULL ? row->file : row->folder;
    if (text != NULL) {
        *text = value;
    }
    if (row->flag != NULL) {
        *row->flag = true;
    }
    if (row->list != NULL) {
        *SIM_APPEND(*row->list) = value;
    }
}

/* Keeps output files from replacing a file or folder that another option names. */
static bool claim_input(const struct cli_option *row, const char *value)
{
    if (value == NULL || row->is_output) {
        return true;
    }
    const bool is_path = row->folder != NULL || row->parameters != NULL || row->config != NULL ||
                         strcmp(row->value_name, "FILE") == 0;
    return !is_path || cli_path_claim(long_name(row), value, false);
}

/* `value` is NULL for a flag. */
static bool convert(const struct cli_option *row, const char *value)
{
    const char *name = long_name(row);
    if (row->take != NULL) {
        return row->take(value != NULL ? value : name);
    }
    if (row->settings != NULL) {
        return cli_take_setting(row->settings, row->key, value != NULL ? value : "true");
    }
    if (value == NULL) {
        RP_ASSERT(row->flag != NULL);
        return true;
    }
    if (row->count != NULL) {
        uint64_t number = 0;
        RP_ASSERT(row->max > 0 && row->max <= UINT32_MAX);
        bool is_valid = cli_take_number(name, value, row->min, row->max, &number);
        *row->count = (uint32_t)number;
        return is_valid;
    }
    uint64_t max = row->max != 0 ? row->max : UINT64_MAX;
    return row->number != NULL        ? cli_take_number(name, value, row->min, max, row->number)
           : row->seconds != NULL     ? cli_take_seconds(name, value, row->seconds)
           : row->release != NULL     ? cli_take_release(value, row->release)
           : row->properties != NULL  ? take_property(name, value, row->properties)
           : row->parameters != NULL  ? cli_take_set(value, row->parameters)
           : row->release_set != NULL ? cli_take_release_set(value, row->release_set)
           : row->config != NULL      ? cli_take_config(value, row->config)
           : row->limits != NULL      ? cli_take_limit(value, row->limits)
                                      : true;
}

static struct cli_given given;

const struct cli_given *cli_given_options(void)
{
    return &given;
}

bool cli_has_option(const char *name)
{
    for (size_t index = 0; index < given.count; index++) {
        if (strcmp(given.items[index].name, name) == 0) {
            return true;
        }
    }
    return false;
}

bool cli_give_option(const struct cli_option *row, const char *value)
{
    *SIM_APPEND(given) = (struct cli_given_option){long_name(row), value};
    record(row, value);
    return claim_input(row, value) && convert(row, value);
}

/* ---- Arguments ------------------------------------------------------------------------------- */

struct parser {
    const struct cli_command *command;
    char **next, **end;
    bool has_value[ROW_COUNT_MAX]; /* by row */
};

static bool refuse_unknown(const struct cli_command *command, const char *argument)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, argument);
    for (const struct cli_option *row = command->options; !cli_option_is_end(row); row++) {
        if (is_option(row)) {
            rp_nearest_try(&nearest, long_name(row));
        }
    }
    if (nearest.best != NULL && argument[1] == '-' && strstr(nearest.best, argument) == NULL) {
        /* The two dashes that all options share must not make different words look similar. */
        const char *best = nearest.best;
        rp_nearest_init(&nearest, argument + 2);
        rp_nearest_try(&nearest, best + 2);
        nearest.best = nearest.best != NULL ? best : NULL;
    }
    return nearest.best != NULL
               ? cli_refuse("unknown option %s; did you mean %s?", argument, nearest.best)
               : cli_refuse("unknown option %s; see replisim %s --help", argument, command->name);
}

static bool parse_option(struct parser *parser, const char *argument)
{
    const struct cli_command *command = parser->command;
    bool is_short = argument[1] != '-';
    size_t length = is_short ? 2 : strcspn(argument, "=");
    const char *value = argument[length] == '\0' ? NULL : argument + length + !is_short;
    const struct cli_option *row = cli_option_find(command, rp_view_make(argument, length));
    if (row == NULL) {
        return refuse_unknown(command, argument);
    }
    if (row->value_name == NULL && value != NULL) {
        return cli_refuse("%s takes no value", long_name(row));
    }
    if (row->value_name != NULL && value == NULL) {
        if (parser->next == parser->end) {
            return cli_refuse("%s needs a value", long_name(row));
        }
        value = *parser->next++;
    }
    ptrdiff_t index = row - command->options;
    RP_ASSERT(index < ROW_COUNT_MAX);
    if (command->refuses_repeats && parser->has_value[index] && row->list == NULL) {
        return cli_refuse("%s is given twice", long_name(row));
    }
    parser->has_value[index] = value != NULL;
    return cli_give_option(row, value);
}

static bool parse_word(const struct cli_command *command, const char *word)
{
    if (command->words != NULL) {
        *SIM_APPEND(*command->words) = word;
        return true;
    }
    return command->take_word != NULL
               ? command->take_word(word)
               : cli_refuse("%s: takes options only; see replisim %s --help", word, command->name);
}

bool cli_parse(const struct cli_command *command, int argc, char **argv)
{
    RP_ASSERT(argc >= 1);
    struct parser parser = {.command = command, .next = argv + 1, .end = argv + argc};
    bool is_valid = true, has_options_ended = false;
    given.command = command;
    given.count = 0;
    while (is_valid && parser.next < parser.end) {
        const char *argument = *parser.next++;
        if (has_options_ended && command->claim_trailing != NULL &&
            command->claim_trailing(argument)) {
            continue;
        }
        if (has_options_ended || argument[0] != '-' || argument[1] == '\0') {
            is_valid = parse_word(command, argument);
        } else if (strcmp(argument, "--") == 0) {
            has_options_ended = true;
        } else {
            is_valid = parse_option(&parser, argument);
        }
    }
    return is_valid;
}

static bool prepare_output_files(const struct cli_command *command)
{
    for (const struct cli_option *row = command->options; !cli_option_is_end(row); row++) {
        const char *path = row->is_output ? *row->file : NULL;
        if (path != NULL &&
            !(cli_file_make_folder(path) && cli_path_claim(row->name, path, true) &&
              (row->mark == NULL || cli_report_check(row->name, path, row->mark)))) {
            return false;
        }
    }
    return true;
}

int cli_execute(const struct cli_command *command, int argc, char **argv)
{
    cli_command_name = command->name;
    return cli_execute_inner(command, argc, argv);
}

int cli_execute_inner(const struct cli_command *command, int argc, char **argv)
{
    bool is_parsed = (command->parse != NULL ? command->parse : cli_parse)(command, argc, argv);
    return is_parsed && prepare_output_files(command) ? command->run() : CLI_EXIT_WRONG;
}
