/* Resolves the arguments that name scenarios, and explains those that name none. */
#include "sim/cli/common/cli.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#define RESULT_USE "; replisim report reads the result of a run that is in it"

/* The caller clears the result. */
static struct search_scenarios match(const char *word)
{
    struct search_scenarios matches = {0};
    char bundled[CLI_PATH_MAX];
    cli_data_path("scenarios", bundled);
    search_scenarios_match(word, bundled, &matches);
    return matches;
}

bool cli_scenario_nearest(const char *word, char meant_out[CLI_PATH_MAX])
{
    char bundled[CLI_PATH_MAX];
    cli_data_path("scenarios", bundled);
    return search_scenarios_nearest(word, bundled, meant_out);
}

/* Returns true for a folder that `run --out` wrote. */
static bool has_result(const char *folder)
{
    char path[CLI_PATH_MAX + 16];
    (void)snprintf(path, sizeof path, "%.4095s/result.json", folder);
    return !search_is_missing(path);
}

const char *cli_folder_use(const char *path)
{
    return has_result(path) ? RESULT_USE : "; replisim sweep runs the scenarios of a folder";
}

/* Returns the one match of `word`, or else `word`. */
static const char *only_match(const char *word, char path_out[CLI_PATH_MAX])
{
    struct search_scenarios matches = match(word);
    if (matches.count == 1) {
        (void)snprintf(path_out, CLI_PATH_MAX, "%s", matches.paths[0]);
        word = path_out;
    }
    search_scenarios_clear(&matches);
    return word;
}

const char *cli_scenario_locate(const char *word, char path_out[CLI_PATH_MAX])
{
    if (!search_is_folder(word)) {
        return cli_scenarios_locate(word, path_out);
    }
    /* `run NAME --out NAME` leaves a folder, which is not the scenario of the next run. */
    const char *path = only_match(word, path_out);
    return search_is_folder(path) ? word : path;
}

const char *cli_scenarios_locate(const char *word, char path_out[CLI_PATH_MAX])
{
    return search_is_missing(word) ? only_match(word, path_out) : word;
}

bool cli_scenario_is_ambiguous(const char *word)
{
    struct search_scenarios matches = match(word);
    bool is_ambiguous = matches.count > 1;
    search_scenarios_clear(&matches);
    return is_ambiguous;
}

bool cli_scenario_check(const char *path)
{
    char meant[CLI_PATH_MAX];
    if (!search_is_missing(path)) {
        return true;
    }
    struct search_scenarios matches = match(path);
    if (matches.count > 1) {
        cli_error("%s: %zu scenarios have this name; give the path of one:", path, matches.count);
        for (size_t i = 0; i < matches.count; i++) {
            cli_error("  %s", matches.paths[i]);
        }
    } else if (cli_scenario_nearest(path, meant)) {
        cli_error("%s: No such file or scenario; did you mean %s?", path, meant);
    } else {
        cli_error("%s: No such file or scenario; replisim list scenarios lists the names", path);
    }
    search_scenarios_clear(&matches);
    return false;
}

void cli_scenario_error(const char *path, const char *error)
{
    if (cli_scenario_check(path)) {
        cli_error("%s%s", error, search_is_folder(path) ? cli_folder_use(path) : "");
    }
}

bool cli_scenarios_find(struct search_scenarios *scenarios, const char *word)
{
    char located[CLI_PATH_MAX];
    struct stat about;
    size_t before = scenarios->count;
    const char *path = cli_scenarios_locate(word, located);
    if (!cli_scenario_check(path)) {
        return false;
    }
    if (stat(path, &about) != 0) {
        cli_error("%s: %s", path, strerror(errno));
        return false;
    }
    if (!S_ISDIR(about.st_mode)) {
        search_scenarios_add(scenarios, path);
        return true;
    }
    if (path != word) {
        /* A job that runs in the wrong folder must show that it did not test the user's files. */
        cli_error("%s: no such folder here; using %s", word, path);
    }
    struct sim_builder error = {0};
    if (!search_scenarios_add_folder(scenarios, path, &error)) {
        return cli_fail_with(&error);
    }
    if (scenarios->count == before) {
        path = cli_scenario_locate(word, located);
        if (!search_is_folder(path)) {
            search_scenarios_add(scenarios, path);
            return true;
        }
        cli_error("%s: no scenario (*.lua) in it%s", path, has_result(path) ? RESULT_USE : "");
        return false;
    }
    return true;
}
