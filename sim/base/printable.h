/* Texts of a run as people and their tools may get them: paths, names and messages of a scenario hold any bytes,
 * while JSON and XML take only some, and a terminal obeys others.
 *
 * UTF-8 stays. A control character other than a tab and a line end, and a byte that is no UTF-8, become \xNN, in
 * hexadecimal. A text that holds `\xNN` itself gets \x5c for its backslash: different texts stay different. */
#ifndef REPLISIM_SIM_BASE_PRINTABLE_H
#define REPLISIM_SIM_BASE_PRINTABLE_H

#include <stdio.h>

#include "protocol/base/types.h"

/* What one byte may become. */
#define SIM_PRINTABLE_GROWTH 4u

/* Writes the printable text, and no zero byte behind it, to room for its length times the growth.
 * Gives its length. */
size_t sim_printable(struct rp_view text, char *printable_out);
/* The same of a text that ends with a zero byte, in which C0 80 stands for one. The caller's to free; NULL: no
 * memory. */
char *sim_printable_copy(const char *text);
/* In the place of a text of malloc. Out of memory is a panic. */
void sim_make_printable(char **text);

/* Writes a text so that it stays on its line, and so that a CI system cannot take it for a command: control characters
 * other than a tab become \xNN, and so does the first byte of a leading "::" and of any "##[". Escapes that the text
 * has already are kept. */
void sim_one_line_write(const char *text, FILE *file);
/* Writes each line of a text in that way, between `before` and a line end. */
void sim_lines_write(const char *before, const char *text, FILE *file);
/* Returns what sim_one_line_write writes, as a string that the caller frees; NULL: no memory. */
char *sim_one_line_copy(const char *text);

#endif
