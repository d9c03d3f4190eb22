/* Reads a text file byte by byte, in fixed memory, and normalizes it: UTF-16 becomes UTF-8, byte-order marks are
 * dropped, every line ends with "\n", and invalid UTF-8 becomes "?". The container logs that
 * `kubectl cluster-info dump` prints between its lists are dropped too. */
#ifndef REPLISIM_SIM_IMPORT_READ_INPUT_H
#define REPLISIM_SIM_IMPORT_READ_INPUT_H

#include "sim/base/text.h"
#include "sim/tools/import/job.h"

#define IMPORT_CHUNK_BYTES 16384
#define IMPORT_END         (-1)

/* Set `job`, `stream` and `place`, and leave the rest zero. */
struct import_input {
    struct import_job *job;            /* borrowed; fails when the file cannot be read */
    FILE *stream;                      /* borrowed */
    struct import_file_location place; /* the position of the next byte */
    struct sim_text_decoder decoder;
    bool is_begun, is_drained;
    bool has_dumped_logs; /* the logs of `kubectl cluster-info dump` were dropped */
    size_t pending_bytes; /* the unread bytes of the current UTF-8 character */
    size_t at, end;
    char bytes[3 * IMPORT_CHUNK_BYTES];
};

/* Both functions return the next byte, or IMPORT_END. Only the second consumes the byte. */
int import_input_peek(struct import_input *input);
int import_input_next_byte(struct import_input *input);
/* Consumes and copies printable ASCII, up to the next byte that structures JSON. Returns its length, which may be 0. */
size_t import_input_next_plain_text(struct import_input *input, char *text_out, size_t room_bytes);
/* Returns true if the file begins like JSON. Consumes nothing. */
bool import_input_is_json(struct import_input *input);
/* Returns the next 4,000 bytes or more, or the rest of the file, without consuming them. The text is valid until the
 * next call. */
const char *import_input_peek_text(struct import_input *input);

#endif
