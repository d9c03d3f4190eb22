/* Resolves the arguments that name scenarios, and explains those that name none. */
#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/memory.h"
#include "sim/cli/common/cli.h"

#define RESULT_USE "; to read the result of the run in it, use replisim report"

/* Returns the scenarios whose names match `word`. The caller clears the result. */
static struct path_list find_matching_scenarios(const char *word)
{
    struct path_list matches = {0};
    search_scenarios_match(word, cli_data_path("scenarios"), &matches);
    return matches;
}

const char *cli_scenario_nearest(const char *word)
{
    return cli_keep(search_scenarios_nearest(word, cli_data_path("scenarios")));
}

/* Returns true for a folder that `run --out` wrote. */
static bool is_run_output_folder(const char *folder)
{
    return !search_is_missing(cli_keep(sim_format("%s/result.json", folder)));
}

/* Returns the path of the scenario that `word` matches if there is exactly one, or else `word` itself. */
static const char *resolve_unique_scenario(const char *word)
{
    struct path_list matches = find_matching_scenarios(word);
    if (matches.count == 1) {
        word = cli_keep(sim_copy_text(matches.items[0]));
    }
    path_list_clear(&matches);
    return word;
}

const char *cli_scenario_locate(const char *word)
{
    if (!path_is_folder(word)) {
        return cli_scenarios_locate(word);
    }
    /* `run NAME --out NAME` leaves a folder of that name, which the next run must not take for the scenario. */
    const char *path = resolve_unique_scenario(word);
    return path_is_folder(path) ? word : path;
}

const char *cli_scenarios_locate(const char *word)
{
    return search_is_missing(word) ? resolve_unique_scenario(word) : word;
}

bool cli_scenario_is_ambiguous(const char *word)
{
    struct path_list matches = find_matching_scenarios(word);
    bool is_ambiguous = matches.count > 1;
    path_list_clear(&matches);
    return is_ambiguous;
}

bool cli_scenario_check(const char *path)
{
    if (!search_is_missing(path)) {
        return true;
    }
    struct path_list matches = find_matching_scenarios(path);
    const char *meant = cli_scenario_nearest(path);
    if (matches.count > 1) {
        cli_error("%s: %zu scenarios have this name; give the path of one:", path, matches.count);
        for (size_t i = 0; i < matches.count; i++) {
            cli_error("  %s", matches.items[i]);
        }
    } else if (meant != NULL) {
        cli_error("%s: No such file or scenario; did you mean %s?", path, meant);
    } else {
        cli_error("%s: No such file or scenario; replisim list scenarios lists the names", path);
    }
    path_list_clear(&matches);
    return false;
}

void cli_scenario_error(const char *path, const char *error)
{
    const char *hint =
        is_run_output_folder(path) ? RESULT_USE : "; replisim sweep runs the scenarios of a folder";
    if (cli_scenario_check(path)) {
        cli_error("%s%s", error, path_is_folder(path) ? hint : "");
    }
}

bool cli_scenarios_find(struct path_list *scenarios, const char *word)
{
    struct stat about;
    size_t before = scenarios->count;
    const char *path = cli_scenarios_locate(word);
    if (!cli_scenario_check(path)) {
        return false;
    }
    if (stat(path, &about) != 0) {
        cli_error("%s: %s", path, strerror(errno));
        return false;
    }
    if (!S_ISDIR(about.st_mode)) {
        path_list_add(scenarios, path);
        return true;
    }
    if (path != word) {
        /* Print a notice, so that a CI job in the wrong directory shows that it did not test the user's files. */
        cli_error("%s: no such folder here; using %s", word, path);
    }
    struct sim_builder error = {0};
    if (!search_scenarios_add_folder(scenarios, path, &error)) {
        return cli_fail_with(&error);
    }
    if (scenarios->count == before) {
        path = cli_scenario_locate(word);
        if (!path_is_folder(path)) {
            path_list_add(scenarios, path);
            return true;
        }
        cli_error("%s: contains no scenario (*.lua)%s", path,
                  is_run_output_folder(path) ? RESULT_USE : "");
        return false;
    }
    return true;
}
