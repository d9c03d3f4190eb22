/* The state and the functions that the files of sim/tools/live/volume share. */
#ifndef REPLISIM_SIM_LIVE_VOLUME_VOLUME_INTERNAL_H
#define REPLISIM_SIM_LIVE_VOLUME_VOLUME_INTERNAL_H

#include "sim/base/arena.h"
#include "sim/cluster/world_state.h"
#include "sim/tools/live/volume/volume.h"

struct live_volume {
    struct live_volumes *volumes;
    struct sim_store *store;  /* borrowed: the mirror */
    const char *root, *files; /* the volume's folder, and the folder of its data files */
    struct rp_table mirrored; /* struct mirrored_file by path */
    uint64_t scan_count;
    bool has_removals; /* some removals have been noticed and are not mirrored yet */
};

struct watched_folder {
    struct live_volume *volume;
    const char *prefix; /* the path below the folder of data files, with a final slash; or "" */
};

/* The answer to the first flush shows whether the program chooses the names and contents of files. */
enum live_naming { LIVE_NAMING_UNKNOWN, LIVE_NAMING_BY_SCENARIO, LIVE_NAMING_BY_PROGRAM };

struct live_volumes {
    struct sim_run *run;        /* borrowed */
    struct live_driver *driver; /* borrowed */
    struct rp_arena arena;      /* owns the volumes, their records and all strings */
    const char *folder;
    SIM_ARRAY(struct live_volume *) list;
    int folder_count; /* of volumes and snapshots; it numbers their folders */
    enum live_naming naming;
    bool has_seen_flush; /* a flushed file has appeared under its given name */

    int inotify_fd;        /* negative if inotify is unavailable */
    bool is_watch_missing; /* inotify has refused a folder, so each poll scans all volumes */
    uv_poll_t inotify_poll;
    SIM_ARRAY(struct watched_folder) watches; /* by watch descriptor */
    uv_timer_t scan_timer;
    int handle_count; /* libuv handles that are not closed yet */
};

/* mirror.c */
void live_mirror_start(struct live_volumes *volumes, uv_loop_t *loop);
/* Handles the pending inotify events of all volumes. */
void live_mirror_poll(struct live_volumes *volumes);
/* Compares the whole folder with its mirror, and watches its subfolders. */
void live_mirror_scan(struct live_volume *volume);
/* Mirrors the removals that were noticed by `until_ns`. */
void live_mirror_apply_removals(struct live_volume *volume, rp_time_ns until_ns);

/* load.c; see struct sim_live_volume_port */
void live_load_flush(struct sim_pod *pod, struct rp_flush_request *request, sim_body_key key);
void live_load_delete(struct sim_pod *pod, struct rp_view path,
                      void (*done)(void *context, int error), void *context);

#endif
