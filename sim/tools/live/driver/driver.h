/* Starts, signals and questions real processes, as a driver describes them (docs/reference/live.md, "Write a driver"). */
#ifndef REPLISIM_SIM_LIVE_DRIVER_DRIVER_H
#define REPLISIM_SIM_LIVE_DRIVER_DRIVER_H

#include <jansson.h>

#include "sim/base/builder.h"
#include "sim/cluster/live_port.h"
#include "sim/tools/live/proxy/proxy.h"

struct live_driver;
struct live_process;

/* Loads a bundled driver by name, or a file. Returns NULL after appending an error with file and line. */
struct live_driver *live_driver_load(const char *name, uv_loop_t *loop,
                                     struct sim_builder *error_out);
/* Frees the driver, after all its processes, and removes the run's folder. Accepts NULL. */
void live_driver_free(struct live_driver *driver);
/* Creates the run's private temporary folder, once and before any process starts. The folder is removed even if this
 * process is killed. Returns its path, or NULL after appending an error. */
const char *live_driver_create_folder(struct live_driver *driver, struct sim_builder *error_out);
/* Preloads libfaketime into the processes that start from now on. Returns false with the reason if it is missing. */
bool live_driver_enable_clocks(struct live_driver *driver, char note_out[160]);
/* Returns true if the driver defines this optional function, such as "delete" or "scrub". */
bool live_driver_has(const struct live_driver *driver, const char *function);
/* Returns the releases that the driver's program can run as, one bit for each. */
uint32_t live_driver_releases(const struct live_driver *driver);
/* Returns the first reason why the run cannot continue, or NULL: an error in the driver, with file and line, or a
 * program that ignores libfaketime. */
const char *live_driver_error(const struct live_driver *driver);
/* Returns the folder of the data files, relative to a node's volume. */
const char *live_driver_files_folder(const struct live_driver *driver);
/* Returns true if this path below that folder is a data file, and not a partial download or a note. */
bool live_driver_is_data_file(struct live_driver *driver, const char *path);

#define LIVE_LOG_NAME "output.log" /* the file in `scratch` that gets the output of a process */

/* Appends the run's random suffix to the secrets of a pod's configuration, since other local users can reach its ports.
 * Equal secrets stay equal, and blank ones stay blank. */
void live_driver_protect_secrets(struct live_driver *driver, struct rp_config *config);

/* Starts the pod's process on the folder `volume`. Its output, clock and other private files go into `scratch`. The
 * process is then polled (sim_pod_reported) until it ends (sim_pod_exited). Returns NULL with the reason in `note_out`. */
struct live_process *live_process_start(struct live_driver *driver, struct sim_pod *pod,
                                        const struct live_addresses *addresses, const char *volume,
                                        const char *scratch, char note_out[160]);
pid_t live_process_id(const struct live_process *process);
/* A pause has taken effect when this function returns. */
void live_process_signal(struct live_process *process, enum sim_live_signal signal);
/* Gives the process the offset of the pod's wall clock. Returns false with the reason if that is not possible. */
bool live_process_set_clock(struct live_process *process, char note_out[160]);
/* Asks for a report and delivers it before returning. A process that does not answer in time keeps its last report. */
void live_process_refresh(struct live_process *process);
/* Kills the process with its descendants, waits for its end, and fails its pending calls. The caller runs the
 * loop afterwards, until its handles are closed. Callbacks of this module may call this function. */
void live_process_free(struct live_process *process);

/* The reason of a failed call begins with one of these, or the node has refused the request for another reason. */
#define LIVE_RETRY_LATER "retry later"
#define LIVE_NO_LEADER   "no leader"
#define LIVE_NO_SPACE    "no space"
#define LIVE_NOT_FOUND   "not found"
#define LIVE_REPEATED    "repeated"
#define LIVE_NO_ANSWER   "no answer" /* the request may have taken effect */

/* Calls a function of the driver with the node and `arguments`, whose reference is taken. Strings may hold any bytes.
 * `done` may be NULL. It is called once, from the loop, with a borrowed result, or with NULL and the reason. */
void live_process_call(struct live_process *process, const char *function, json_t *arguments,
                       void (*done)(void *context, json_t *result, const char *error),
                       void *context);

#endif
