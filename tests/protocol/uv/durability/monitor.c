#include "tests/protocol/uv/durability/monitor.h"

#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <pthread.h>
#include <sys/resource.h>

#include "tests/lib/scratch.h"

#define GUARD_COUNT_MAX 16

const struct fault FAULTS[FAULT_COUNT] = {
    {CALL_ANY, .error = EIO},
    {CALL_ANY, .error = ENOSPC},
    {CALL_ANY, .error = EINTR},
    {CALL_ANY & ~(CALL_READ | CALL_CLOSE), .error = EIO, .later_kinds = CALL_ANY, .is_kill = true},
    {CALL_WRITE, .is_short = true},
    {CALL_WRITE, .is_short = true, .error = ENOSPC, .later_kinds = CALL_WRITE},
    {CALL_WRITE, .is_short = true, .error = EIO, .later_kinds = CALL_WRITE, .is_transient = true},
    {CALL_WRITE, .error = ENOSPC, .later_kinds = CALL_WRITE | CALL_RESIZE},
    {CALL_WRITE | CALL_SYNC, .error = EDQUOT},
    {CALL_SYNC | CALL_RENAME | CALL_READ, .error = EIO, .later_kinds = CALL_SYNC},
    {CALL_SYNC | CALL_RENAME, .error = EINVAL},
    {CALL_SYNC | CALL_REMOVE, .error = EROFS},
    {CALL_RENAME, .error = ENOENT},
    {CALL_RENAME, .error = ENOENT, .later_kinds = CALL_RENAME},
    {CALL_RENAME, .error = EXDEV, .later_kinds = CALL_RENAME},
};

struct guard {
    char path[256];
    unsigned allowed;
};

static struct {
    struct monitor_options options;
    struct scratch scratch;
    char root[PATH_MAX];
    struct guard guards[GUARD_COUNT_MAX];
    size_t guard_count;
    struct fault fault;
    struct fault_hit hit;
    bool has_unreported_error;
    char violation[1024]; /* the first one */
} monitor;

static bool is_active;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static thread_local unsigned lock_depth;

static void lock(void)
{
    if (lock_depth++ == 0) {
        (void)pthread_mutex_lock(&mutex);
    }
}

static void unlock(void)
{
    if (--lock_depth == 0) {
        (void)pthread_mutex_unlock(&mutex);
    }
}

/* ---- Rules ------------------------------------------------------------------------------------ */

static void record_violation(const char *path, const char *text)
{
    if (monitor.violation[0] == '\0') {
        (void)snprintf(monitor.violation, sizeof monitor.violation, "%s: %s (%s)", path, text,
                       monitor.hit.text);
    }
}

unsigned monitor_crash_states(const char *path)
{
    lock();
    const unsigned states = unsynced_crash_states(path);
    unlock();
    return states;
}

void monitor_expect(const char *path, unsigned allowed)
{
    lock();
    const unsigned forbidden = unsynced_crash_states(path) & ~allowed;
    if ((forbidden & CRASH_ABSENT) != 0) {
        record_violation(path, "it may be missing after a power loss");
    } else if ((forbidden & CRASH_TORN) != 0) {
        record_violation(path, "it may be incomplete after a power loss");
    } else if (forbidden != 0) {
        record_violation(path, "a removed or replaced version may exist after a power loss");
    }
    unlock();
}

void monitor_guard(const char *path, unsigned allowed)
{
    lock();
    size_t index = 0;
    while (index < monitor.guard_count && strcmp(monitor.guards[index].path, path) != 0) {
        index += 1;
    }
    ck_assert_uint_lt(index, GUARD_COUNT_MAX);
    monitor.guard_count += index == monitor.guard_count;
    (void)snprintf(monitor.guards[index].path, sizeof monitor.guards[index].path, "%s", path);
    monitor.guards[index].allowed = allowed;
    unlock();
}

static bool matches(const char *pattern, const char *path)
{
    return pattern != NULL && fnmatch(pattern, path, 0) == 0;
}

static void check_final_name(const char *path)
{
    if (matches(monitor.options.not_final[0], path) ||
        matches(monitor.options.not_final[1], path)) {
        return;
    }
    const struct inode *inode = unsynced_inode_at(AT_FDCWD, path);
    if (inode != NULL && unsynced_has_changes(inode)) {
        record_violation(path, "a final name has unsynced data");
    }
}

void monitor_sync_failed(void)
{
    monitor.has_unreported_error = true;
}

void monitor_error_reported(void)
{
    lock();
    monitor.has_unreported_error = false;
    unlock();
}

static void check_errors_were_reported(void)
{
    if (monitor.has_unreported_error) {
        record_violation(monitor.hit.path, "a sync failed, but no operation did");
    }
    monitor.has_unreported_error = false;
}

bool monitor_take_violation(void)
{
    check_errors_were_reported();
    const bool is_violated = monitor.violation[0] != '\0';
    monitor.violation[0] = '\0';
    return is_violated;
}

/* ---- Faults ----------------------------------------------------------------------------------- */

void monitor_inject(struct fault fault)
{
    lock();
    check_errors_were_reported();
    monitor.fault = fault;
    monitor.hit = (struct fault_hit){.text = "no fault"};
    unlock();
}

void monitor_stop_faults(void)
{
    lock();
    monitor.fault = (struct fault){0};
    unlock();
}

const struct fault_hit *monitor_hit(void)
{
    return &monitor.hit;
}

void monitor_fail_each_call(struct fault fault, void (*run)(struct fault fault))
{
    do {
        run(fault);
        fault.skip_count += 1;
    } while (monitor.hit.kind != 0);
    ck_assert_msg(fault.skip_count > 1 || fault.kinds != CALL_ANY, "no system call was monitored");
}

static void record_hit(const struct call *call)
{
    static const char *const NAMES[] = {"open",      "read",  "write", "resize", "sync",
                                        "writeback", "close", "mkdir", "rename", "removal"};
    const char *effect = monitor.fault.is_short ? "short write" : strerror(monitor.fault.error);
    monitor.hit.kind = call->kind;
    memcpy(monitor.hit.path, call->path, sizeof call->path);
    (void)snprintf(monitor.hit.text, sizeof monitor.hit.text, "fault at the %s of %s: %s",
                   NAMES[__builtin_ctz(call->kind)], call->path,
                   monitor.fault.is_kill ? "killed" : effect);
}

static void apply_fault(struct call *call)
{
    const struct fault fault = monitor.fault;
    const bool is_first = monitor.hit.kind == 0;
    const unsigned kinds = is_first ? fault.kinds : fault.later_kinds;
    if ((call->kind & kinds) == 0 ||
        (fault.pattern != NULL && !matches(fault.pattern, call->path))) {
        return;
    }
    if (fault.skip_count > 0) {
        monitor.fault.skip_count -= 1;
        return;
    }
    if (is_first) {
        record_hit(call);
    } else if (fault.is_transient) {
        monitor.fault.later_kinds = 0;
    }
    call->is_short = is_first && fault.is_short;
    call->error = call->is_short ? 0 : fault.error;
    call->is_killed = fault.is_kill;
    if (fault.pause != NULL) {
        unlock();
        fault.pause();
        lock();
    }
}

/* ---- Calls ------------------------------------------------------------------------------------ */

/* Writes the call's path relative to the root. Returns false if it is outside. */
static bool resolve_path(struct call *call, int fd, const char *name)
{
    char link[32], path[PATH_MAX] = "";
    if (name == NULL || name[0] != '/') {
        (void)snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
        if (readlink(fd == AT_FDCWD ? "/proc/self/cwd" : link, path, sizeof path - 1) < 0) {
            return false;
        }
    }
    if (name != NULL) {
        const size_t length = strlen(path);
        (void)snprintf(path + length, sizeof path - length, "%s%s", length > 0 ? "/" : "",
                       strncmp(name, "./", 2) == 0 ? name + 2 : name);
    }
    const size_t root_length = strlen(monitor.root);
    if (strncmp(path, monitor.root, root_length) != 0) {
        return false;
    }
    (void)snprintf(call->path, sizeof call->path, "%.255s",
                   path[root_length] == '\0' ? "." : path + root_length + 1);
    return true;
}

bool monitor_enter(struct call *call_out, unsigned kind, int fd, const char *name)
{
    *call_out = (struct call){.kind = kind, .former_errno = errno};
    if (lock_depth > 0) {
        return false;
    }
    lock();
    if (!is_active || !resolve_path(call_out, fd, name)) {
        unlock();
        return false;
    }
    apply_fault(call_out);
    return true;
}

int monitor_leave(const struct call *call, int result)
{
    const int error = call->error != 0 ? call->error : errno;
    if (call->has_changed_disk) {
        check_final_name(call->path);
        for (size_t index = 0; index < monitor.guard_count; index += 1) {
            monitor_expect(monitor.guards[index].path, monitor.guards[index].allowed);
        }
        if (monitor.options.after_change != NULL) {
            monitor.options.after_change();
        }
    }
    unlock();
    errno = result < 0 ? error : call->former_errno;
    return result;
}

const struct monitor_options *monitor_options(void)
{
    return &monitor.options;
}

/* ---- The folder ------------------------------------------------------------------------------- */

void monitor_create_file(const char *path, const char *text)
{
    lock();
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        char folder[PATH_MAX];
        (void)snprintf(folder, sizeof folder, "%.*s", (int)(slash - path), path);
        (void)mkdir(folder, 0700);
    }
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL, 0600);
    ck_assert_int_eq(write(fd, text, strlen(text)), (ssize_t)strlen(text));
    unsynced_sync(unsynced_inode_of(fd));
    (void)close(fd);
    unlock();
}

ssize_t monitor_read_file(const char *path, char *text_out, size_t capacity_bytes)
{
    lock();
    ssize_t length = -1;
    const int fd = open(path, O_RDONLY);
    if (fd >= 0) {
        length = read(fd, text_out, capacity_bytes - 1);
        (void)close(fd);
    }
    text_out[length < 0 ? 0 : length] = '\0';
    unlock();
    return length;
}

/* The model keeps a descriptor for each inode. */
static void raise_open_file_limit(void)
{
    struct rlimit limit;
    ck_assert_int_eq(getrlimit(RLIMIT_NOFILE, &limit), 0);
    limit.rlim_cur = limit.rlim_max;
    (void)setrlimit(RLIMIT_NOFILE, &limit);
}

void monitor_begin(struct monitor_options options)
{
    lock();
    raise_open_file_limit();
    memset(&monitor, 0, sizeof monitor);
    monitor.options = options;
    monitor_inject((struct fault){0});
    /* The tests create thousands of folders, which is much faster in memory. */
    if (access("/dev/shm", W_OK) == 0) {
        (void)setenv("TMPDIR", "/dev/shm", 0);
    }
    scratch_make(&monitor.scratch);
    ck_assert_int_eq(chdir(monitor.scratch.folder), 0);
    ck_assert_ptr_nonnull(getcwd(monitor.root, sizeof monitor.root));
    is_active = true;
    errno = 0;
    unlock();
}

void monitor_end(void)
{
    lock();
    is_active = false;
    check_errors_were_reported();
    unsynced_clear();
    ck_assert_int_eq(chdir(".."), 0);
    scratch_remove(&monitor.scratch);
    unlock();
    ck_assert_msg(monitor.violation[0] == '\0', "%s", monitor.violation);
}
