/* Reads scenario files as editors save them. Every command reads scenarios and their modules through this file.
 *
 * Outside strings and comments, Lua accepts only ASCII. Editors and web pages add byte-order marks, UTF-16, foreign
 * line ends and no-break spaces. Where the meaning is clear, the reader converts these and keeps line numbers and
 * the bytes of strings. Anything else stays, and sim_text_explain describes it. */
#ifndef REPLISIM_SIM_BASE_TEXT_H
#define REPLISIM_SIM_BASE_TEXT_H

#include "protocol/base/types.h"

#define SIM_TEXT_BYTES_MAX (UINT32_C(16) << 20)

struct sim_text {
    char *bytes;         /* owned; NUL-terminated */
    size_t length_bytes; /* the text itself may contain zero bytes */
};

/* Reads a scenario. Errors, which leave the text empty: RP_ERR_TOO_LARGE, RP_ERR_IO (see errno). */
RP_MUST_USE int sim_text_read(const char *path, struct sim_text *text_out);
/* Reads a text file that is not a scenario, such as JSON. It only converts to UTF-8, drops the byte-order mark and
 * unifies line ends. */
RP_MUST_USE int sim_text_read_any(const char *path, size_t bytes_max, struct sim_text *text_out);
void sim_text_clear(struct sim_text *text);
/* Returns true if the file is an SQLite database, which a user may have passed in place of a scenario. */
bool sim_text_is_database(const char *path);
/* Returns true if the path names a pipe, a socket or a device. */
bool sim_text_is_special_file(const char *path);

/* Converts UTF-16 to UTF-8 piece by piece, for files too large to read at once. Other encodings pass unchanged. */
struct sim_text_decoder {
    bool is_utf16, is_big_endian;
    uint32_t high; /* a UTF-16 high surrogate left over from the previous piece, or 0 */
};
void sim_text_decoder_init(struct sim_text_decoder *decoder, struct rp_view beginning);
/* Converts a piece and returns the output's length. Every piece but the last has an even length. The output needs
 * room for twice the input plus two bytes. */
size_t sim_text_decode(struct sim_text_decoder *decoder, struct rp_view piece, char *decoded_out);

/* Returns the end of the Lua string or comment that starts at `at`, or `at` if none starts there. An unclosed one
 * extends as far as Lua would read it. */
const char *sim_text_skip_string_or_comment(const char *at, const char *end);

/* Improves Lua's syntax error: names a character that Lua shows only as a number, or points out a missing `return`.
 * The message starts with the location, like Lua's. Returns false if there is nothing to add. */
bool sim_text_explain(struct rp_view text, const char *lua_message, char *note_out,
                      size_t note_bytes);

#endif
