/* Signed requests to the control address of a node, with retries (protocol/uv/control/control_auth.h). */
#ifndef REPLISIM_SIM_NODE_SIGNED_H
#define REPLISIM_SIM_NODE_SIGNED_H

#include "protocol/config.h"
#include "sim/tools/node/control_client.h"

struct live_signed_request {
    const char *node;               /* "host:port" */
    const struct rp_config *config; /* has the secret and the name of the cluster */
    const char *route, *path;       /* The request goes to /ROUTE/PATH. */
    const char *subject;            /* names the request in the caller's messages */
    int body_fd;                    /* -1 if there is no body */
    uint64_t body_bytes;
    const char *body_sha256;
    /* skip the Raft barrier for a new file; see protocol/uv/control/request.h */
    bool skips_barrier;
    unsigned retry_s; /* how long to repeat the request while the node answers 503 */
    /* Called before the first retry. */
    void (*on_retry)(const struct live_signed_request *request, const char *reason);
};

enum live_signed_result {
    LIVE_SIGNED_DONE,
    LIVE_SIGNED_REPLACED, /* success; the upload replaced an existing file */
    LIVE_SIGNED_NOT_FOUND,
    LIVE_SIGNED_FAILED
};
/* Signs and sends the request. `reason_out` explains the results NOT_FOUND and FAILED. */
enum live_signed_result live_signed_send(const struct live_signed_request *request,
                                         char reason_out[LIVE_REASON_BYTES]);

#define LIVE_PATH_BYTES 4096

/* A local file that is to be uploaded to a node (flushed). */
struct live_file {
    const char *name; /* The caller sets `name`, and zeroes the other members. */
    int fd;
    char path[LIVE_PATH_BYTES]; /* the file's path in the cluster */
    uint64_t size_bytes;
    char sha256[RP_SHA256_HEX + 1];
};
/* These two functions return NULL, or the reason why the file cannot be used. The caller closes the file in either
 * case. `file->path` is set to database/measurement/year/month/day/hour/name for the current hour, as in a database. */
const char *live_file_open(struct live_file *file, const char *database, const char *measurement);
const char *live_file_hash(struct live_file *file);
void live_file_close(const struct live_file *file);

#endif
