/* Gives Lua the temporary folder in which the clients of `--client` store their files. */
#include <errno.h>
#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/process/atomic_file.h"
#include "sim/base/process/path.h"
#include "sim/base/process/temporary.h"
#include "sim/tools/peer/native_internal.h"

static int open_workspace(lua_State *lua)
{
    struct peer_host *host = peer_host(lua);
    struct sim_builder error = {0};
    if (!folder_guard_start(&host->workspace.guard, &error)) {
        host->spec->warn("%s", error.bytes);
        sim_builder_clear(&error);
        return 0;
    }
    host->workspace.changed_names = json_object();
    host->workspace.watcher = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
    if (host->workspace.watcher < 0) {
        host->spec->warn("cannot watch the client's folder: inotify: %s", strerror(errno));
        return 0;
    }
    return peer_push_view(lua, rp_view_text(host->workspace.guard.path));
}

void peer_workspace_clear(struct peer_workspace *workspace)
{
    if (workspace->guard.path != NULL) {
        (void)close(workspace->watcher);
        json_decref(workspace->changed_names);
        folder_guard_stop(&workspace->guard);
    }
}

static int watch_folder(lua_State *lua)
{
    const struct peer_host *host = peer_host(lua);
    const char *path = luaL_checkstring(lua, 1);
    struct sim_builder error = {0};
    const uint32_t events = IN_MODIFY | IN_DELETE | IN_MOVED_FROM;
    const bool is_watched = atomic_folder_make(path, NULL, &error) &&
                            inotify_add_watch(host->workspace.watcher, path, events) >= 0;
    if (!is_watched) {
        host->spec->warn("cannot watch %s: %s", path, strerror(errno));
    }
    sim_builder_clear(&error);
    lua_pushboolean(lua, is_watched);
    return 1;
}

static int was_changed(lua_State *lua)
{
    const struct peer_workspace *workspace = &peer_host(lua)->workspace;
    char bytes[4096];
    for (ssize_t length; (length = read(workspace->watcher, bytes, sizeof bytes)) > 0;) {
        struct inotify_event event;
        for (size_t at = 0; at < (size_t)length; at += sizeof event + event.len) {
            memcpy(&event, bytes + at, sizeof event);
            json_object_set_new_nocheck(workspace->changed_names,
                                        event.len > 0 ? bytes + at + sizeof event : "",
                                        json_true());
        }
    }
    lua_pushboolean(lua, json_object_del(workspace->changed_names, luaL_checkstring(lua, 1)) == 0);
    return 1;
}

/* Appends to the table at the top of the stack. Symbolic links are skipped, since they may leave the folder. */
static void append_files(lua_State *lua, const char *folder)
{
    struct path_list entries = {0};
    (void)path_list_folder(folder, &entries);
    for (size_t index = 0; index < entries.count; index++) {
        struct stat status = {0};
        (void)lstat(entries.items[index], &status);
        if (S_ISDIR(status.st_mode)) {
            append_files(lua, entries.items[index]);
        } else if (S_ISREG(status.st_mode)) {
            lua_pushstring(lua, entries.items[index]);
            lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
        }
    }
    path_list_clear(&entries);
}

static int list_files(lua_State *lua)
{
    lua_newtable(lua);
    append_files(lua, luaL_checkstring(lua, 1));
    return 1;
}

static int read_file(lua_State *lua)
{
    const char *path = luaL_checkstring(lua, 1);
    const size_t size_bytes = (size_t)luaL_checkinteger(lua, 2);
    char *bytes = lua_newuserdatauv(lua, size_bytes, 0);
    const int file = path_is_file(path) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0) {
        return 0;
    }
    const ssize_t length = read(file, bytes, size_bytes);
    (void)close(file);
    return length < 0 ? 0 : peer_push_view(lua, rp_view_make(bytes, (size_t)length));
}

static int resize_file(lua_State *lua)
{
    lua_pushboolean(lua, truncate(luaL_checkstring(lua, 1), (off_t)luaL_checkinteger(lua, 2)) == 0);
    return 1;
}

static int remove_folder(lua_State *lua)
{
    process_temporary_remove(luaL_checkstring(lua, 1));
    return 0;
}

/* clang-format off */
const luaL_Reg PEER_WORKSPACE_FUNCTIONS[] = {
    {"open_workspace", open_workspace}, {"watch_folder", watch_folder}, {"was_changed", was_changed},
    {"list_files", list_files}, {"read_file", read_file}, {"resize_file", resize_file},
    {"remove_folder", remove_folder}, {NULL, NULL}};
/* clang-format on */
