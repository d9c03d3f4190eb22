/* Finds libfaketime, and detects programs on which it has no effect. runtime.lua sets its variables and its file. */
#define _GNU_SOURCE /* needed for memmem */
#include <fcntl.h>
#include <glob.h>
#include <link.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/live/driver/driver_internal.h"

bool live_driver_enable_clocks(struct live_driver *driver, char note_out[160])
{
    glob_t found = {0};
    if (driver->faketime_library == NULL &&
        glob("{/usr/local,/usr}/{lib,lib64,lib/*-linux-*}/{,lib}faketime/libfaketimeMT.so.1",
             GLOB_BRACE, NULL, &found) == 0) {
        driver->faketime_library = sim_copy_text(found.gl_pathv[0]);
    }
    globfree(&found);
    if (driver->faketime_library == NULL) {
        (void)snprintf(note_out, 160,
                       "clock faults need libfaketime, which is not installed (Debian: faketime)");
    }
    return driver->faketime_library != NULL;
}

static bool has_loaded_library(pid_t process)
{
    char line[512];
    bool is_loaded = false, has_memory = false;
    (void)snprintf(line, sizeof line, "/proc/%d/maps", process);
    FILE *maps = fopen(line, "re");
    while (maps != NULL && !is_loaded && fgets(line, sizeof line, maps) != NULL) {
        is_loaded = strstr(line, "/libfaketime") != NULL;
        has_memory = true;
    }
    if (maps != NULL) {
        (void)fclose(maps);
    }
    return is_loaded || (maps != NULL && !has_memory); /* A process that has ended has no clock. */
}

/* Go reads the clock without libc, even in a program that is linked with it. Its linker names sections `.go.*`. */
static bool is_go_program(pid_t process)
{
    char names[4096];
    ElfW(Ehdr) header;
    ElfW(Shdr) table;
    ssize_t length = 0;
    (void)snprintf(names, sizeof names, "/proc/%d/exe", process);
    const int file = open(names, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return false;
    }
    if (pread(file, &header, sizeof header, 0) == sizeof header &&
        pread(file, &table, sizeof table,
              (off_t)(header.e_shoff + header.e_shstrndx * sizeof table)) == sizeof table) {
        length = pread(file, names, table.sh_size < sizeof names ? table.sh_size : sizeof names,
                       (off_t)table.sh_offset);
    }
    (void)close(file);
    return length > 0 && memmem(names, (size_t)length, ".go.", 4) != NULL;
}

static void find_obstacle(void *context, pid_t process)
{
    const char **obstacle = context;
    if (is_go_program(process)) {
        *obstacle = "it is written in Go";
    } else if (!has_loaded_library(process)) {
        *obstacle = "it is linked statically, or LD_PRELOAD does not reach it";
    }
    (void)supervisor_visit_children(process, find_obstacle, context);
}

bool faketime_is_effective(pid_t process, char note_out[160])
{
    const char *obstacle = NULL;
    find_obstacle((void *)&obstacle, process);
    if (obstacle != NULL) {
        (void)snprintf(note_out, 160,
                       "clock faults are not possible: the driver's program ignores libfaketime, "
                       "because %s",
                       obstacle);
    }
    return obstacle == NULL;
}
