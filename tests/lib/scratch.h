/* Creates a private folder for a test below $TMPDIR, and removes it with its contents. */
#ifndef REPLISIM_TESTS_LIB_SCRATCH_H
#define REPLISIM_TESTS_LIB_SCRATCH_H

#include <check.h>
#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct scratch {
    char folder[200];
};

static inline void scratch_make(struct scratch *scratch)
{
    const char *above = getenv("TMPDIR");
    (void)snprintf(scratch->folder, sizeof scratch->folder, "%s/replisim-test-XXXXXX",
                   above == NULL ? "/tmp" : above);
    ck_assert_ptr_nonnull(mkdtemp(scratch->folder));
}

static inline void scratch_delete_contents(int folder_fd)
{
    DIR *folder = fdopendir(folder_fd);
    ck_assert_ptr_nonnull(folder);
    for (struct dirent *entry = readdir(folder); entry != NULL; entry = readdir(folder)) {
        if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0 ||
            unlinkat(folder_fd, entry->d_name, 0) == 0) {
            continue;
        }
        scratch_delete_contents(
            openat(folder_fd, entry->d_name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW));
        ck_assert_int_eq(unlinkat(folder_fd, entry->d_name, AT_REMOVEDIR), 0);
    }
    ck_assert_int_eq(closedir(folder), 0);
}

static inline void scratch_remove(struct scratch *scratch)
{
    scratch_delete_contents(open(scratch->folder, O_RDONLY | O_DIRECTORY));
    ck_assert_int_eq(rmdir(scratch->folder), 0);
}

#endif
