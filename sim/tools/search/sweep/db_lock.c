/* One writer: a lock of the system on a file beside the database.
 *
 * SQLite's own locks cannot say it: they come and go with each transaction, and to hold one for good would shut
 * out the reader's shell. A POSIX record lock dies with its process whatever kills it, is not
 * inherited by forked workers, and tells who holds it. The file is removed by its holder; one that a
 * kill left behind is locked by nobody. */
#define _XOPEN_SOURCE 700 /* realpath */

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/builder.h"
#include "sim/tools/search/sweep/db_internal.h"

static bool refuse(struct sweep_db *db)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    if (fcntl(db->lock_handle, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK && lock.l_pid > 0) {
        return sweep_db_fail(
            db, SWEEP_ERR_LOCKED,
            "another sweep is writing to it (process %ld); name another file, or wait",
            (long)lock.l_pid);
    }
    return sweep_db_fail(db, SWEEP_ERR_LOCKED,
                         "another sweep is writing to it; name another file, or wait");
}

/* Is the file that we locked still the one of that name? Its former holder may have removed it. */
static bool is_current(const struct sweep_db *db)
{
    struct stat locked, named;
    return fstat(db->lock_handle, &locked) == 0 && stat(db->lock_path, &named) == 0 &&
           locked.st_dev == named.st_dev && locked.st_ino == named.st_ino;
}

bool sweep_db_lock(struct sweep_db *db)
{
    /* Two names of one file are one lock: links are followed. */
    char *real = realpath(db->file, NULL);
    db->lock_path = sim_format("%s-lock", real != NULL ? real : db->file);
    free(real);
    for (int attempt = 0; attempt < 100; attempt++) {
        db->lock_handle = open(db->lock_path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0666);
        if (db->lock_handle < 0) {
            return sweep_db_fail(db, SWEEP_ERR_WRITE, "cannot be written: %s", strerror(errno));
        }
        struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
        const bool is_locked = fcntl(db->lock_handle, F_SETLK, &lock) == 0;
        if (is_locked && is_current(db)) {
            return true;
        }
        if (!is_locked && (errno == EACCES || errno == EAGAIN)) {
            (void)refuse(db);
        } else if (!is_locked) {
            (void)sweep_db_fail(db, SWEEP_ERR_WRITE, "cannot be locked: %s", strerror(errno));
        }
        close(db->lock_handle);
        db->lock_handle = -1;
        if (!is_locked) {
            return false;
        }
    }
    return refuse(db);
}

void sweep_db_unlock(struct sweep_db *db)
{
    if (db->lock_handle >= 0) {
        unlink(db->lock_path);
        close(db->lock_handle);
        db->lock_handle = -1;
    }
}
