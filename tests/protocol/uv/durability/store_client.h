/* Drives the real store under monitor.h. Each completion callback checks that its result would survive a power loss. */
#ifndef REPLISIM_TESTS_PROTOCOL_UV_DURABILITY_STORE_CLIENT_H
#define REPLISIM_TESTS_PROTOCOL_UV_DURABILITY_STORE_CLIENT_H

#include "protocol/uv/ports/store.h"
#include "tests/protocol/uv/durability/monitor.h"

#define DATA_FOLDER "volume/data"

/* A path in the store. Its versions have different sizes, and the size determines the content. */
struct object {
    char name[64], path[128]; /* in the store, and for the monitor */
    struct rp_store_request request;
    rp_store_handle writer;
    size_t size_bytes;    /* of the version that is being written */
    ssize_t former_bytes; /* of the version that it replaces, or -1 */
    bool is_pending;
    int error; /* of the last call */
};

struct store_client {
    uv_loop_t loop;
    struct real_store *store; /* NULL while it is closed */
    struct rp_store_port port;
    struct rp_hash *hash; /* the hint for writes, or NULL */
    bool can_undo;        /* a failed publish must leave the former version visible */
    bool has_guards;      /* published files are guarded */
    unsigned error_count;
};
extern struct store_client client;

/* Starts the monitor, without opening the store. */
void client_begin(struct monitor_options options);
void client_end(void);
/* Opens the store as a new process would, after closing the former one. Returns false if that fails. */
bool client_restart(void);
void client_close(void);
void client_wait(void);

void object_init(struct object *object, const char *name);
/* Returns the request for a call that has no durable result. */
struct rp_store_request *object_request(struct object *object);
/* Writes a range of the object's version. Retries one failed write, and returns false after the second. */
bool object_write(struct object *object, size_t offset_bytes, size_t end_bytes);
/* Stages the first `end_bytes` of a version. On failure, the object has no writer. */
void object_stage(struct object *object, size_t size_bytes, size_t end_bytes,
                  enum rp_stage_mode mode);
void object_expect_content(const struct object *object, ssize_t size_bytes);
/* Stages and publishes a version, and returns the error. */
int object_put(struct object *object, size_t size_bytes);

/* These calls do not wait, so up to four consecutive ones share a batch. */
void object_begin_publish(struct object *object);
void object_begin_remove(struct object *object);
void object_begin_stat(struct object *object);
void object_begin_read(struct object *object);

#endif
