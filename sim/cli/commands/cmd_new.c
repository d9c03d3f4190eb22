/* replisim new: writes a scenario to start from, and the settings that let an editor complete its calls. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/text.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/import_common.h"
#include "sim/script/script.h"

#define LETTERS_AND_DIGITS "abcdefghijklmnopqrstuvwxyz0123456789"

static struct cli_words names;
static const char *like;

/* Writes a view to a new file, and borrows the document. Never replaces a file, and removes its own after an error,
 * which it prints. */
static bool create(const char *path, const char *view, json_t *document)
{
    if (!cli_file_make_folder(path)) {
        return false;
    }
    FILE *file = fopen(path, "wx");
    if (file == NULL) {
        return errno == EEXIST ? cli_refuse("%s already exists; choose another name", path)
                               : cli_refuse("cannot create %s: %s", path, strerror(errno));
    }
    cli_view(file, view, json_incref(document));
    const bool is_written = !ferror(file);
    if (fclose(file) != 0 || !is_written) {
        cli_refuse("cannot write %s: %s", path, strerror(errno));
        (void)unlink(path);
        return false;
    }
    return true;
}

/* Returns the path of the file `name` in the folder of `path`. */
static const char *beside(const char *path, const char *name)
{
    return cli_keep(sim_format("%.*s%s", (int)(path_name(path) - path), path, name));
}

/* Returns false after printing an error if `source` requires a file that a copy at `path` would not find. */
static bool check_modules(const char *original, const char *source, const char *path)
{
    for (const char *at = strstr(source, "require"); at != NULL; at = strstr(at + 1, "require")) {
        char module[256] = "";
        (void)sscanf(at, "require%*[ (\"']%255[^\"']", module);
        for (char *dot = strchr(module, '.'); dot != NULL; dot = strchr(dot, '.')) {
            *dot = '/';
        }
        const char *name = cli_keep(sim_format("%s.lua", module)), *needed = beside(original, name);
        if (path_is_file(needed) && !cli_is_same_file(needed, beside(path, name))) {
            return cli_refuse("%s requires %s; copy its whole folder instead", original, name);
        }
    }
    return true;
}

/* Adds the scenario of --like to the document of the view. Returns false after printing an error. */
static bool read_original(const char *path, json_t *document)
{
    const char *original = cli_scenario_locate(like);
    struct script_about about;
    struct sim_text text = {0};
    bool is_read = script_read_about(original, &about) == 0;
    if (!is_read) {
        cli_scenario_error(original, about.error);
    } else if (sim_text_read(original, &text) != 0) {
        is_read = cli_refuse("cannot read %s: %s", original, strerror(errno));
    } else {
        json_object_set_new(document, "original",
                            json_pack("{ss so so}", "name", about.name, "file",
                                      json_string_nocheck(path_name(original)), "source",
                                      json_stringn_nocheck(text.bytes, text.length_bytes)));
        is_read = check_modules(original, text.bytes, path);
    }
    sim_text_clear(&text);
    script_about_clear(&about);
    return is_read;
}

/* Writes a renamed copy of the scenario of --like, and keeps it only if it loads under its new name. */
static bool create_copy(const char *path, json_t *document)
{
    if (!read_original(path, document) || !create(path, "new.copy", document)) {
        return false;
    }
    struct script_about about;
    const char *name = json_string_value(json_object_get(document, "name"));
    const bool is_read = script_read_about(path, &about) == 0;
    const bool is_renamed = is_read && strcmp(about.name, name) == 0;
    if (!is_renamed) {
        cli_refuse("cannot copy %s: %s", like,
                   is_read ? "its name is not written as name = \"...\"" : about.error);
        (void)unlink(path);
    }
    script_about_clear(&about);
    return is_renamed;
}

static int write_files(const char *path, json_t *document)
{
    const char *settings = beside(path, ".luarc.json");
    /* The definitions stay where they are installed, so that they are upgraded with the program. */
    const char *types =
        cli_data_path(path_is_folder(cli_data_path("types")) ? "types" : "docs/types");
    const bool has_settings = !cli_is_missing(settings);
    json_object_set_new(document, "types", json_string_nocheck(types));
    if (!(like != NULL ? create_copy(path, document) : create(path, "new.scenario", document))) {
        return CLI_EXIT_WRONG;
    }
    if (!has_settings && !create(settings, "new.editor_settings", document)) {
        (void)unlink(path);
        return CLI_EXIT_WRONG;
    }
    cli_line(stdout, "Created %s.", path);
    if (has_settings) {
        cli_line(stdout, "Kept %s. For completion, its workspace.library must include %s.",
                 settings, types);
    } else {
        cli_line(stdout,
                 "Created %s, which enables completion in editors that use lua-language-server.",
                 settings);
    }
    if (!path_is_folder(types)) {
        cli_refuse("warning: completion needs the share folder of the installation");
    }
    puts("\nNext:");
    cli_line(stdout, "  %s%s", cli_run_line(path),
             like != NULL && strstr(cli_scenario_locate(like), "/" CLI_TEMPLATES "/") != NULL
                 ? " --manifests MANIFESTS.yaml"
                 : "");
    return CLI_EXIT_PASS;
}

static int new_scenario(void)
{
    if (names.count != 1) {
        return cli_error("replisim new: give one name, as in replisim new my-rotation");
    }
    const char *word = names.items[0];
    const char *path = cli_has_ending(word, ".lua") ? word : cli_keep(sim_format("%s.lua", word));
    const int folder_length = (int)(path_name(word) - word);
    const char *file = path + folder_length;
    const size_t length = strlen(file) - strlen(".lua");
    if (strspn(file, LETTERS_AND_DIGITS) == 0 || strspn(file, LETTERS_AND_DIGITS "-_") != length) {
        return cli_error("replisim new: invalid name \"%s\"; use a-z, 0-9, - and _, and start with "
                         "a letter or digit",
                         word + folder_length);
    }
    char *name = sim_format("%.*s", (int)length, file);
    for (char *at = strchr(name, '_'); at != NULL; at = strchr(at, '_')) {
        *at = '-';
    }
    json_t *document = json_pack("{ss ss}", "file", file, "name", cli_keep(name));
    const int code = write_files(path, document);
    json_decref(document);
    return code;
}

static const struct cli_option option_rows[] = {
    {"--like", "SCENARIO", .text = &like, .complete = cli_complete_scenarios,
     .help = "starts from a copy of this scenario, such as model-rollout, model-replay or "
             "model-hostile-peer. The templates for --manifests are model-k8s-rollout, "
             "model-k8s-writer-crash and model-k8s-lost-volume"},
    {0},
};

const struct cli_command cli_new_command = {
    .name = "new",
    .summary = "creates a commented scenario to start from",
    .usage = "[FOLDER/]NAME [--like SCENARIO]",
    .prose = "Creates NAME.lua, a commented scenario that passes as it is. NAME consists of a-z, "
             "0-9, - and _. "
             "Existing files are never overwritten.\n\n"
             "It also creates .luarc.json in the same folder. With that file, editors that use "
             "lua-language-server "
             "complete and check the calls of a scenario. It contains a path on this machine.\n",
    .examples = "examples:\n"
                "  replisim new my-rotation && replisim run my-rotation.lua\n"
                "  replisim new my-replay --like model-replay\n"
                "  replisim new my-rollout --like model-k8s-rollout\n",
    .options = option_rows,
    .common_options = "--like",
    .epilogue = "exit codes:\n"
                "  0  the scenario was created\n"
                "  2  the name is invalid, the file exists or cannot be written, or SCENARIO "
                "cannot be copied\n",
    .words = &names,
    .complete = cli_complete_folders,
    .run = new_scenario,
};
