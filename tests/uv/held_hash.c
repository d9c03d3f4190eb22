/* The linker routes the program's SHA-256 updates through this file, for hashing.sh. An update of more than 16 KiB
 * aborts the process if it runs on the event loop. On another thread it waits for as long as the file `hold` exists in
 * the working folder, and creates the file `held` to say so. */
#define _GNU_SOURCE /* gettid */
#include <fcntl.h>
#include <time.h>
#include <unistd.h>

#include "protocol/base/panic.h"
#include "protocol/wire/sha256.h"

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
void __real_rp_sha256_update(struct rp_sha256 *hash, struct rp_view bytes);
void __wrap_rp_sha256_update(struct rp_sha256 *hash, struct rp_view bytes);
void __wrap_rp_sha256_update(struct rp_sha256 *hash, struct rp_view bytes)
{
    if (bytes.length_bytes > 16384) {
        bool is_event_loop = gettid() == getpid();
        RP_ASSERT(!is_event_loop);
        while (access("hold", F_OK) == 0) {
            (void)close(open("held", O_WRONLY | O_CREAT | O_CLOEXEC, 0666));
            (void)nanosleep(&(struct timespec){.tv_nsec = 10000000}, NULL);
        }
    }
    __real_rp_sha256_update(hash, bytes);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
