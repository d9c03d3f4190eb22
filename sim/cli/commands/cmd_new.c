/* replisim new: writes a scenario to start from, and the settings that let an editor complete its calls. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "sim/cli/commands/commands.h"

#define LETTERS_AND_DIGITS "abcdefghijklmnopqrstuvwxyz0123456789"

static struct cli_words names;

/* Writes a view to a new file. Never replaces a file, and removes its own after an error, which it prints. */
static bool create(const char *path, const char *view, const char *argument)
{
    FILE *file = fopen(path, "wx");
    if (file == NULL) {
        return errno == EEXIST ? cli_refuse("%s already exists; choose another name", path)
                               : cli_refuse("cannot create %s: %s", path, strerror(errno));
    }
    cli_view(file, view, json_string_nocheck(argument));
    const bool is_written = !ferror(file);
    if (fclose(file) != 0 || !is_written) {
        cli_refuse("cannot write %s: %s", path, strerror(errno));
        (void)unlink(path);
        return false;
    }
    return true;
}

static int write_files(const char *path, const char *name, const char *settings)
{
    /* The definitions stay where they are installed, so that they are upgraded with the program. */
    const char *types =
        cli_data_path(path_is_folder(cli_data_path("types")) ? "types" : "docs/types");
    const bool has_settings = !cli_is_missing(settings);
    if (!create(path, "new.scenario", name)) {
        return CLI_EXIT_WRONG;
    }
    if (!has_settings && !create(settings, "new.editor_settings", types)) {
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
    cli_line(stdout, "  %s", cli_run_line(path));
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
    return write_files(path, cli_keep(sim_format("%.*s", (int)length, file)),
                       cli_keep(sim_format("%.*s.luarc.json", folder_length, path)));
}

static const struct cli_option option_rows[] = {{0}};

const struct cli_command cli_new_command = {
    .name = "new",
    .summary = "creates a commented scenario to start from",
    .usage = "[FOLDER/]NAME",
    .prose = "Creates NAME.lua, a commented scenario that passes as it is. NAME consists of a-z, "
             "0-9, - and _. "
             "Existing files are never overwritten.\n\n"
             "It also creates .luarc.json in the same folder. With that file, editors that use "
             "lua-language-server "
             "complete and check the calls of a scenario. It contains a path on this machine.\n",
    .options = option_rows,
    .epilogue = "exit codes:\n"
                "  0  the scenario was created\n"
                "  2  the name is invalid, or the file exists or cannot be written\n\n"
                "example:\n"
                "  replisim new my-rotation && replisim run my-rotation.lua\n",
    .words = &names,
    .complete = cli_complete_folders,
    .run = new_scenario,
};
