/* This feature macro exposes realpath. */
#define _XOPEN_SOURCE 700
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>

#include "sim/cli/common/cli.h"
#include "sim/cli/common/version.h"

const char *cli_program_path(void)
{
    /* AT_EXECFN works even where /proc is not mounted. */
    return (const char *)getauxval(AT_EXECFN);
}

/* Returns PREFIX/folder/name, given that the program is in PREFIX/bin. */
static const char *path_in_install_prefix(const char *folder, const char *name)
{
    char *program = realpath(cli_program_path(), NULL);
    for (int i = 0; i < 2 && program != NULL; i++) {
        char *slash = strrchr(program, '/');
        if (slash != NULL) {
            *slash = '\0';
        }
    }
    const char *path =
        cli_keep(sim_format("%s/%s/%s", program != NULL ? program : "", folder, name));
    free(program);
    char *full = realpath(path, NULL);
    return full != NULL ? cli_keep(full) : path;
}

/* In a build, the data folder is a link to the checkout, which has the same layout. */
const char *cli_data_path(const char *name)
{
    return path_in_install_prefix(CLI_DATA, name);
}

const char *cli_helper_path(const char *name)
{
    return path_in_install_prefix(CLI_HELPERS, name);
}

const char *cli_find_folder(const char *name)
{
    return path_is_folder(name) ? name : cli_data_path(name);
}
