/* A file as people save it, byte by byte and in fixed memory: UTF-16 becomes UTF-8, a byte-order mark is dropped,
 * every line ends with "\n", and a byte that is no UTF-8 becomes "?". The logs of containers, which
 * `kubectl cluster-info dump` prints between its lists, are dropped. */
#ifndef REPLISIM_SIM_IMPORT_READ_INPUT_H
#define REPLISIM_SIM_IMPORT_READ_INPUT_H

#include "sim/base/text.h"
#include "sim/import/job.h"

#define IMPORT_CHUNK_BYTES 16384
#define IMPORT_END         (-1)

struct import_input {
    struct import_job *job;    /* borrowed; fails when the file cannot be read */
    FILE *stream;              /* borrowed */
    struct import_place place; /* of the byte that comes next */
    struct sim_text_decoder decoder;
    bool is_begun, is_drained;
    bool has_dumped_logs;   /* the logs of `kubectl cluster-info dump` were met, and dropped */
    size_t sign_rest_bytes; /* of a sign whose first byte was taken */
    size_t at, end;
    char bytes[3 * IMPORT_CHUNK_BYTES];
};

/* It lives as long as the job. */
struct import_input *import_input_new(struct import_job *job, const struct import_file *file);
/* The next byte, or IMPORT_END. */
int import_input_peek(struct import_input *input);
int import_input_take(struct import_input *input);
/* Does the file begin as JSON does? Nothing is taken. */
bool import_input_is_json(struct import_input *input);
/* The text that is at hand: 4,000 bytes or more, unless the file ends before. Nothing is taken. Borrowed until the next call. */
const char *import_input_ahead(struct import_input *input);

#endif
