/* For realpath. */
#define _XOPEN_SOURCE 700
#include "sim/cli/common/cli.h"

#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/stat.h>

#include "sim/cli/common/version.h"

/* Writes PREFIX/folder/name, given that the program is in PREFIX/bin. */
static void path_below_prefix(const char *folder, const char *name, char path_out[CLI_PATH_MAX])
{
    /* AT_EXECFN works even where /proc is not mounted. */
    char *program = realpath((const char *)getauxval(AT_EXECFN), NULL);
    for (int i = 0; i < 2 && program != NULL; i++) {
        char *slash = strrchr(program, '/');
        if (slash != NULL) {
            *slash = '\0';
        }
    }
    (void)snprintf(path_out, CLI_PATH_MAX, "%.3800s/%.80s/%.200s", program != NULL ? program : "",
                   folder, name);
    free(program);
    char *full = realpath(path_out, NULL);
    if (full != NULL) {
        (void)snprintf(path_out, CLI_PATH_MAX, "%s", full);
    }
    free(full);
}

/* In a build, the data folder is a link to the checkout, which has the same layout. */
void cli_data_path(const char *name, char path_out[CLI_PATH_MAX])
{
    path_below_prefix(CLI_DATA, name, path_out);
}

void cli_helper_path(const char *name, char path_out[CLI_PATH_MAX])
{
    path_below_prefix(CLI_HELPERS, name, path_out);
}

void cli_find_folder(const char *name, char path_out[CLI_PATH_MAX])
{
    struct stat about;
    if (stat(name, &about) == 0 && S_ISDIR(about.st_mode)) {
        (void)snprintf(path_out, CLI_PATH_MAX, "%s", name);
    } else {
        cli_data_path(name, path_out);
    }
}
