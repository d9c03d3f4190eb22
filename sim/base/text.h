/* The text of a scenario, as people save it: every command reads scenarios and what they require here.
 *
 * Lua takes ASCII around strings and comments. Editors and web pages add more: byte-order marks, UTF-16, the
 * line ends of other systems, no-break spaces between words. What has one meaning is given as Lua takes it,
 * with the same line numbers; strings keep their bytes. The rest stays, and sim_text_explain names it. */
#ifndef REPLISIM_SIM_BASE_TEXT_H
#define REPLISIM_SIM_BASE_TEXT_H

#include "protocol/base/types.h"

#define SIM_TEXT_BYTES_MAX (UINT32_C(16) << 20)

struct sim_text {
    char *bytes;         /* owned; a zero byte stands behind the last */
    size_t length_bytes; /* a zero byte may stand in the text too */
};

/* Errors: RP_ERR_TOO_LARGE, RP_ERR_IO (errno tells). The text is empty then. */
RP_MUST_USE int sim_text_read(const char *path, struct sim_text *text_out);
/* The same of another text, as JSON: as UTF-8 without a mark, with "\n" at the end of lines, else unchanged. */
RP_MUST_USE int sim_text_read_any(const char *path, size_t bytes_max, struct sim_text *text_out);
void sim_text_clear(struct sim_text *text);
/* Did somebody name the results of a sweep for a scenario? */
bool sim_text_is_database(const char *path);

/* UTF-16 to UTF-8 in pieces, for a file that is too large for the above; other bytes stay. */
struct sim_text_decoder {
    bool is_utf16, is_big_endian;
    uint32_t high; /* the first half of a pair, at the end of the last piece; 0: none */
};
void sim_text_decoder_init(struct sim_text_decoder *decoder, struct rp_view beginning);
/* All pieces but the last have an even length. Writes to room for twice the length and two bytes; gives how much. */
size_t sim_text_decode(struct sim_text_decoder *decoder, struct rp_view piece, char *decoded_out);

/* The end of the string or comment that begins at `at`, before `end`; `at` when none does. One that is not closed
 * goes as far as Lua reads it. */
const char *sim_text_skip(const char *at, const char *end);

/* Says more than Lua's message about a text that it does not take: which sign it is that Lua only gives as a
 * number, or that a `return` is missing. Begins with the place, as Lua's does. False: nothing to add. */
bool sim_text_explain(struct rp_view text, const char *lua_message, char *note_out,
                      size_t note_bytes);

#endif
