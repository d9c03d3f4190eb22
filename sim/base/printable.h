/* Escapes text for output. The paths, names and messages of a scenario may contain any bytes, but JSON and XML
 * accept only some, and a terminal interprets others.
 *
 * Valid UTF-8 is kept. Control characters other than tab and newline, and invalid bytes, become \xNN. If the text
 * itself contains `\xNN`, its backslash becomes \x5c, so that different texts stay different. */
#ifndef REPLISIM_SIM_BASE_PRINTABLE_H
#define REPLISIM_SIM_BASE_PRINTABLE_H

#include <stdio.h>

#include "protocol/base/types.h"

/* Escaping turns one byte into at most this many bytes. */
#define SIM_PRINTABLE_GROWTH 4u

/* Writes the escaped text without a terminator and returns its length. The output needs room for
 * SIM_PRINTABLE_GROWTH times the length of the input. In the input, the bytes C0 80 stand for a zero byte. */
size_t sim_printable(struct rp_view text, char *printable_out);
/* These functions return the escaped text as a string that the caller frees. */
char *sim_printable_view(struct rp_view text);
char *sim_printable_copy(const char *text);
/* Replaces an allocated string with its escaped form. NULL stays NULL. */
void sim_make_printable(char **text);

/* Writes a text so that it stays on its line, and so that a CI system cannot take it for a command: control characters
 * other than a tab become \xNN, and so does the first byte of a leading "::" and of any "##[". Escapes that the text
 * has already are kept. */
void sim_one_line_write(const char *text, FILE *file);
/* Writes each line of a text as sim_one_line_write does, between `before` and a line end. */
void sim_lines_write(const char *before, const char *text, FILE *file);
/* Returns what sim_one_line_write writes, as a string that the caller frees. */
char *sim_escape_to_one_line(const char *text);

#endif
