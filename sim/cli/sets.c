/* --set and --config, as a run takes them. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/error.h"
#include "protocol/config_file.h"
#include "sim/cli/cli.h"
#include "sim/engine/alloc.h"
#include "sim/script/script.h"
#include "sim/engine/text.h"

#define FILE_BYTES_MAX (UINT32_C(1) << 20)
#define PAIR_BYTES_MAX 4096

/* ---- The list ---------------------------------------------------------------------------------- */

static bool make_room(struct cli_sets *sets)
{
    size_t room = sets->count < sets->room ? sets->room : 2 * sets->room + 8;
    const char **list = realloc(sets->list, room * sizeof *list);
    sets->list = list == NULL ? sets->list : list;
    char **texts = realloc(sets->texts, room * sizeof *texts);
    sets->texts = texts == NULL ? sets->texts : texts;
    sets->room = list == NULL || texts == NULL ? sets->room : room;
    return sets->count < sets->room;
}

static bool add(const char *command, struct cli_sets *sets, const char *text)
{
    char *copy = make_room(sets) ? strdup(text) : NULL;
    if (copy == NULL) {
        cli_error("replisim %s: out of memory", command);
        return false;
    }
    sets->texts[sets->count] = copy;
    sets->list[sets->count++] = copy;
    return true;
}

void cli_sets_end(struct cli_sets *sets)
{
    for (size_t i = 0; i < sets->count; i++) {
        free(sets->texts[i]);
    }
    free(sets->texts);
    free(sets->list);
    *sets = (struct cli_sets){.list = NULL};
}

/* ---- Files, of both options ---------------------------------------------------------------------- */

/* No key has a slash: "./a=b.toml" is a file. */
static bool is_pair(const char *value)
{
    size_t length = strcspn(value, "=/");
    return length > 0 && value[length] == '=';
}

/* The text is the caller's to clear. `example` is a pair that the option takes. */
static bool read_file(const char *command, const char *option, const char *path,
                      const char *example, struct sim_text *text_out)
{
    errno = 0;
    int error = sim_text_read_any(path, FILE_BYTES_MAX, text_out);
    if (error != 0) {
        cli_error("replisim %s: %s %s: is no KEY=VALUE, as in %s %s, and no file: %s", command,
                  option, path, option, example,
                  error == RP_ERR_IO ? strerror(errno) : rp_strerror(error));
    }
    return error == 0;
}

/* ---- --set --------------------------------------------------------------------------------------- */

struct set_file {
    const char *command;
    struct cli_sets *sets;
};

/* Adds an assignment as if it were given by itself. */
static int add_entry(void *context, const struct rp_toml_entry *entry, char note_out[160])
{
    const struct set_file *file = context;
    char text[PAIR_BYTES_MAX];
    int length = snprintf(text, sizeof text, "%.*s=%.*s", (int)entry->key.length_bytes,
                          (const char *)entry->key.bytes, (int)entry->value.length_bytes,
                          (const char *)entry->value.bytes);
    if (length >= (int)sizeof text || entry->kind == RP_TOML_NESTED) {
        (void)snprintf(note_out, 160, "%s",
                       entry->kind == RP_TOML_NESTED
                           ? "a parameter cannot be a list of lists or tables"
                           : "is too long");
        return RP_ERR_TYPE;
    }
    return add(file->command, file->sets, text) ? 0 : RP_ERR_NOMEM;
}

bool cli_take_set(const char *command, const char *value, struct cli_sets *sets)
{
    struct sim_text text;
    if (is_pair(value)) {
        return add(command, sets, value);
    }
    if (!read_file(command, "--set", value, "release=arc", &text)) {
        return false;
    }
    struct set_file file = {command, sets};
    char note[RP_TOML_NOTE_BYTES];
    int error = rp_toml_read(rp_view_make(text.bytes, text.length_bytes), sim_libc_alloc(),
                             add_entry, &file, note);
    if (error != 0) {
        cli_error("replisim %s: --set %s:%s", command, value, note);
    }
    sim_text_clear(&text);
    return error == 0;
}

/* ---- --config ---------------------------------------------------------------------------------- */

/* A file that is read for the nodes of a simulation. */
struct reading {
    const char *command;
    struct cli_sets *sets;
    struct rp_config scratch; /* so that a bad value is told with its line */
};

static int take_key(void *context, const char *name, const struct rp_toml_entry *entry,
                    char note_out[160])
{
    const struct rp_view key = rp_view_text(name), value = entry->value;
    struct reading *reading = context;
    char text[PAIR_BYTES_MAX];
    int error = rp_config_file_set(&reading->scratch, name, entry, note_out);
    if (error != 0 || rp_config_is_of_one_node(key)) {
        return error;
    }
    int length =
        snprintf(text, sizeof text, SCRIPT_SET_CONFIG "%.*s=%.*s", (int)key.length_bytes,
                 (const char *)key.bytes, (int)value.length_bytes, (const char *)value.bytes);
    if (length >= (int)sizeof text) {
        (void)snprintf(note_out, 160, "%.*s: is too long", (int)key.length_bytes,
                       (const char *)key.bytes);
        return RP_ERR_TOO_LARGE;
    }
    return add(reading->command, reading->sets, text) ? 0 : RP_ERR_NOMEM;
}

static bool take_text(const char *command, const char *path, struct rp_view text,
                      struct cli_sets *sets)
{
    struct reading reading = {.command = command, .sets = sets};
    char note[RP_CONFIG_FILE_NOTE_BYTES] = "out of memory";
    int error = rp_config_init(&reading.scratch, sim_libc_alloc());
    if (error == 0) {
        error = rp_config_file_read(text, sim_libc_alloc(), take_key, &reading, note);
        rp_config_clear(&reading.scratch);
    }
    if (error != 0) {
        cli_error("replisim %s: --config %s:%s", command, path, note);
    }
    return error == 0;
}

static bool take_file(const char *command, const char *path, struct cli_sets *sets)
{
    struct sim_text text;
    if (!read_file(command, "--config", path,
                   "replication_pull_workers=8 (replisim list config lists the keys)", &text)) {
        return false;
    }
    bool is_taken = take_text(command, path, rp_view_make(text.bytes, text.length_bytes), sets);
    sim_text_clear(&text);
    return is_taken;
}

static bool take_key_value(const char *command, const char *value, struct cli_sets *sets)
{
    char text[PAIR_BYTES_MAX], error[SCRIPT_TEXT_MAX];
    if (snprintf(text, sizeof text, SCRIPT_SET_CONFIG "%s", value) >= (int)sizeof text) {
        cli_error("replisim %s: --config %.64s...: is too long", command, value);
        return false;
    }
    if (script_check_config(text, error) != 0) {
        cli_error("replisim %s: %s", command, error);
        return false;
    }
    return add(command, sets, text);
}

bool cli_take_config(const char *command, const char *value, struct cli_sets *sets)
{
    return is_pair(value) ? take_key_value(command, value, sets) : take_file(command, value, sets);
}
