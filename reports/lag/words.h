/* The command that repeats a run, taken apart: results keep it as a line for a POSIX shell. */
#ifndef REPLISIM_REPORTS_LAG_WORDS_H
#define REPLISIM_REPORTS_LAG_WORDS_H

#include <stdbool.h>
#include <stddef.h>

#define MANY_WORDS_MAX 256

struct many_words {
    char *text;                      /* owned; the words point into it */
    char *words[MANY_WORDS_MAX + 1]; /* NULL after the last */
    size_t count;
};

/* Plain words and such in single quotes, as replisim writes them. False: the line is anything else, and is no command that
 * may be run. To be cleared in any case. */
bool many_words_read(struct many_words *words, const char *line);
/* The word as such a line has it. */
void many_word_write(const char *word, char *text_out, size_t size_bytes);
void many_words_clear(struct many_words *words);

#endif
