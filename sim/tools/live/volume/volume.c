#include "sim/tools/live/volume/volume.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/process/temporary.h"
#include "sim/tools/live/volume/folder.h"
#include "sim/tools/live/volume/volume_internal.h"

struct live_volumes *live_volumes_new(uv_loop_t *loop, struct sim_world *world,
                                      struct live_driver *driver, const char *folder)
{
    struct live_volumes *volumes = sim_calloc(1, sizeof *volumes);
    volumes->run = world->run;
    volumes->driver = driver;
    rp_arena_init(&volumes->arena, sim_libc_alloc());
    volumes->folder = sim_arena_text(&volumes->arena, folder);
    live_mirror_start(volumes, loop);
    sim_lag_omit_stages(world->run->copies);
    return volumes;
}

static void on_closed(uv_handle_t *handle)
{
    struct live_volumes *volumes = handle->data;
    volumes->handle_count -= 1;
    if (volumes->handle_count > 0) {
        return;
    }
    for (size_t index = 0; index < volumes->list.count; index += 1) {
        rp_table_clear(&volumes->list.items[index]->mirrored);
    }
    free((void *)volumes->list.items);
    free(volumes->watches.items);
    rp_arena_clear(&volumes->arena);
    free(volumes);
}

void live_volumes_free(struct live_volumes *volumes)
{
    if (volumes == NULL) {
        return;
    }
    uv_close((uv_handle_t *)&volumes->scan_timer, on_closed);
    if (volumes->inotify_fd >= 0) {
        uv_close((uv_handle_t *)&volumes->inotify_poll, on_closed);
        (void)close(volumes->inotify_fd);
    }
}

/* Returns the path of a volume or a snapshot, which the caller frees. */
static char *numbered_folder(const struct live_volumes *volumes, int number)
{
    return sim_format("%s/volume-%d", volumes->folder, number);
}

/* Creates the folders of an empty volume, and watches them. If that fails, so does the start of the process. */
static void create_folders(struct live_volume *volume)
{
    char *path = sim_format("%s/", volume->files);
    for (char *slash = path + strlen(volume->root); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(path, 0700);
        *slash = '/';
    }
    free(path);
    live_mirror_scan(volume);
}

static struct live_volume *volume_of(struct live_volumes *volumes, const struct sim_pod *pod)
{
    for (size_t index = 0; index < volumes->list.count; index += 1) {
        if (volumes->list.items[index]->store == pod->store) {
            return volumes->list.items[index];
        }
    }
    struct live_volume *volume = sim_arena_allocate(&volumes->arena, sizeof *volume);
    char *root = numbered_folder(volumes, ++volumes->folder_count);
    char *files = sim_format("%s/%s", root, live_driver_files_folder(volumes->driver));
    *volume = (struct live_volume){volumes, pod->store, sim_arena_text(&volumes->arena, root),
                                   .files = sim_arena_text(&volumes->arena, files)};
    free(root);
    free(files);
    rp_table_init(&volume->mirrored, sim_libc_alloc());
    *SIM_APPEND(volumes->list) = volume;
    create_folders(volume);
    return volume;
}

const char *live_volume_folder(struct live_volumes *volumes, struct sim_pod *pod)
{
    return volume_of(volumes, pod)->root;
}

/* ---- The port -------------------------------------------------------------------------------- */

static void poll_volumes(struct sim_world *world)
{
    live_mirror_poll(world->run->live_volumes);
}

static void refresh(struct sim_pod *pod, rp_time_ns until_ns)
{
    struct live_volumes *volumes = pod->world->run->live_volumes;
    live_mirror_poll(volumes);
    live_mirror_apply_removals(volume_of(volumes, pod), until_ns);
}

void live_volume_refresh(struct live_volumes *volumes, struct sim_pod *pod)
{
    const bool will_report = pod->process != NULL && !pod->is_frozen;
    live_mirror_poll(volumes);
    if (!will_report) {
        live_mirror_scan(volume_of(volumes, pod));
        refresh(pod, RP_TIME_NEVER);
    }
}

static int write_back(struct sim_pod *pod, struct rp_view path, bool is_damage)
{
    if (!live_folder_is_confined(path)) {
        return RP_ERR_INVALID;
    }
    struct live_volume *volume = volume_of(pod->world->run->live_volumes, pod);
    const struct sim_content *content = sim_store_content(pod->store, path);
    char *name = sim_copy_view(path);
    const bool is_done = content == NULL ? live_folder_remove(volume->files, name)
                         : is_damage     ? live_folder_overwrite(volume->files, name, content)
                                         : live_folder_replace(volume->files, name, content);
    free(name);
    refresh(pod, RP_TIME_NEVER);
    return is_done ? 0 : RP_ERR_IO;
}

/* The caller changes the mirror itself, so that the loss is not attributed to the node. */
static struct live_volume *remove_folders(struct sim_pod *pod)
{
    struct live_volume *volume = volume_of(pod->world->run->live_volumes, pod);
    refresh(pod, RP_TIME_NEVER);
    rp_table_clear(&volume->mirrored);
    process_temporary_remove(volume->root);
    live_mirror_poll(volume->volumes);
    return volume;
}

static void wipe(struct sim_pod *pod)
{
    create_folders(remove_folders(pod));
}

/* A running process is paused meanwhile, so that the copy shows the volume at one moment. */
static int take_snapshot(struct sim_pod *pod)
{
    struct live_volumes *volumes = pod->world->run->live_volumes;
    const char *root = live_volume_folder(volumes, pod);
    const bool is_running = pod->process != NULL && !pod->is_frozen;
    const int number = ++volumes->folder_count;
    char *copy = numbered_folder(volumes, number);
    if (is_running) {
        live_process_signal(pod->process, SIM_LIVE_PAUSE);
    }
    const bool is_copied = live_folder_copy(root, copy);
    refresh(pod, RP_TIME_NEVER);
    if (is_running) {
        live_process_signal(pod->process, SIM_LIVE_RESUME);
    }
    free(copy);
    return is_copied ? number : RP_ERR_IO;
}

static int restore_snapshot(struct sim_pod *pod, int snapshot, struct sim_store_image *image)
{
    struct live_volume *volume = remove_folders(pod);
    char *copy = numbered_folder(volume->volumes, snapshot);
    const bool is_copied = live_folder_copy(copy, volume->root);
    free(copy);
    sim_store_restore(pod->store, image);
    create_folders(volume);
    return is_copied ? 0 : RP_ERR_IO;
}

const struct sim_live_volume_port live_volume_port = {
    .poll = poll_volumes,
    .refresh = refresh,
    .write_back = write_back,
    .wipe = wipe,
    .snapshot = take_snapshot,
    .restore = restore_snapshot,
    .flush = live_load_flush,
    .delete_file = live_load_delete,
};
