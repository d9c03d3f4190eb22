/* Checks durability at the system calls below a temporary folder, and makes those calls fail. Nothing is really synced.
 * Paths are relative to that folder, and patterns are those of fnmatch. Any thread may make system calls.
 *
 * The rules:
 * 1. A file under a final name never has unsynced data. It is not written in place, nor renamed before its sync.
 * 2. A power loss after any call would leave each guarded path in an allowed state (monitor_guard).
 * 3. What the code acknowledges is durable at that moment (monitor_expect).
 * 4. A failed sync of unsynced changes makes an operation fail (monitor_error_reported). Only EINTR may be retried. */
#ifndef REPLISIM_TESTS_PROTOCOL_UV_DURABILITY_MONITOR_H
#define REPLISIM_TESTS_PROTOCOL_UV_DURABILITY_MONITOR_H

#include <check.h>

#include "tests/protocol/uv/durability/unsynced.h"

/* ---- Rules ------------------------------------------------------------------------------------ */

struct monitor_options {
    const char *not_final[2]; /* patterns of the names that are exempt from rule 1 */
    void (*after_change)(
        void);          /* checks a rule of the test after each call that changes the disk */
    long file_system;   /* the type that fstatfs reports for folders; 0 selects ext4 */
    bool is_full;       /* fstatvfs reports no free space */
    bool is_old_kernel; /* openat2 and the flags of renameat2 are not supported */
};

/* Creates the folder, and makes it the working directory. */
void monitor_begin(struct monitor_options options);
/* Removes the folder, and fails the test if a rule was violated. */
void monitor_end(void);

/* `allowed` is a set of enum crash_state. A guard replaces the earlier one of its path. */
void monitor_guard(const char *path, unsigned allowed);
void monitor_expect(const char *path, unsigned allowed);
unsigned monitor_crash_states(const char *path);
void monitor_error_reported(void);
/* Returns true if a rule was violated, and forgets that violation. */
bool monitor_take_violation(void);

/* Creates a file and its folders, all durable. */
void monitor_create_file(const char *path, const char *text);
/* Reads a file without faults, and appends a NUL. Returns its length, or -1 if it is absent. */
ssize_t monitor_read_file(const char *path, char *text_out, size_t capacity_bytes);

/* ---- Faults ----------------------------------------------------------------------------------- */

enum call_kind {
    CALL_OPEN = 1,
    CALL_READ = 2, /* also lookups and listings */
    CALL_WRITE = 4,
    CALL_RESIZE = 8,
    CALL_SYNC = 16,
    CALL_WRITEBACK = 32,
    CALL_CLOSE = 64, /* of a file that is open for writing */
    CALL_MKDIR = 128,
    CALL_RENAME = 256, /* also links */
    CALL_REMOVE = 512,
    CALL_ANY = 1023
};

struct fault {
    unsigned kinds;      /* a set of enum call_kind */
    unsigned skip_count; /* this many matching calls succeed first */
    const char *pattern; /* NULL matches every path */
    int error;
    unsigned later_kinds; /* all later calls of these kinds fail with `error` too */
    bool is_short;        /* the call writes half of its bytes, and does not fail */
    bool is_transient;    /* only one later call fails */
    bool is_kill;         /* failed calls have no effect at all, as if the process had ended */
    void (*pause)(void);  /* runs before the call, while other threads continue */
};

struct fault_hit {
    unsigned kind; /* of the first call that got the fault, or 0 */
    char path[256];
    char text[400]; /* describes that call, for messages */
};

#define FAULT_COUNT       15
#define FAULT_BASIC_COUNT 3 /* the first ones fail any single call with EIO, ENOSPC or EINTR */
extern const struct fault FAULTS[FAULT_COUNT];

void monitor_inject(struct fault fault);
void monitor_stop_faults(void);
/* Returns the result of the last monitor_inject. */
const struct fault_hit *monitor_hit(void);
/* Calls `run` with the fault at the first matching call, then at the second, and so on until no call is left. */
void monitor_fail_each_call(struct fault fault, void (*run)(struct fault fault));

/* Asserts a condition, and names the injected fault if it is false. */
#define EXPECT(condition)                                                                          \
    ck_assert_msg(condition, "%s is false (%s)", #condition, monitor_hit()->text)

/* ---- For syscalls.c --------------------------------------------------------------------------- */

struct call {
    unsigned kind;
    char path[256];
    int error; /* the injected errno, or 0 */
    int former_errno;
    bool is_short, is_killed;
    bool has_changed_disk; /* set by the wrapper */
};

/* Resolves `name`, or the descriptor itself if that is NULL. Returns false if the call is not monitored. Otherwise it
 * takes the lock, and this thread's own system calls are not monitored until monitor_leave. */
bool monitor_enter(struct call *call_out, unsigned kind, int fd, const char *name);
/* Checks the rules, and returns `result`. Sets errno to the injected error, if there is one. */
int monitor_leave(const struct call *call, int result);
const struct monitor_options *monitor_options(void);
void monitor_sync_failed(void);

#endif
