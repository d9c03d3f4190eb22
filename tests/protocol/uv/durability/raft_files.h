/* The files of a Raft folder, for tests that run under monitor.h. */
#ifndef REPLISIM_TESTS_PROTOCOL_UV_DURABILITY_RAFT_FILES_H
#define REPLISIM_TESTS_PROTOCOL_UV_DURABILITY_RAFT_FILES_H

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>

#include "tests/protocol/uv/durability/monitor.h"

#define RAFT_FOLDER "volume/raft"
#define MEMBER      RAFT_FOLDER "/member"
#define SYNCED      RAFT_FOLDER "/synced"

static inline uint64_t read_synced_index(void)
{
    char text[32];
    const ssize_t length = monitor_read_file(SYNCED, text, sizeof text);
    return length <= 0 ? 0 : strtoull(text, NULL, 10);
}

static inline bool has_run_out_of_space(struct fault fault)
{
    return monitor_hit()->kind != 0 && (fault.error == ENOSPC || fault.error == EDQUOT);
}

#endif
