#include "reports/lag/words.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Those that end a word or act in a shell are plain in quotes only. */
static bool is_plain(char sign)
{
    return strchr(" \t\n\r;&|<>()$`\"*?[]{}~#!\\", sign) == NULL;
}

/* One word, moved to `*to` without its quotes. False: malformed. */
static bool take_word(const char **from, char **to)
{
    bool is_quoted = false;
    for (; **from != '\0' && (is_quoted || **from != ' '); *from += 1) {
        if (**from == '\'') {
            is_quoted = !is_quoted;
        } else if (!is_quoted && strncmp(*from, "\\'", 2) == 0) {
            *(*to)++ = '\'';
            *from += 1;
        } else if (is_quoted || is_plain(**from)) {
            *(*to)++ = **from;
        } else {
            return false;
        }
    }
    *(*to)++ = '\0';
    return !is_quoted;
}

bool many_words_read(struct many_words *words, const char *line)
{
    *words = (struct many_words){.text = malloc(strlen(line) + 2)};
    char *to = words->text;
    while (to != NULL && *line != '\0' && words->count < MANY_WORDS_MAX) {
        words->words[words->count] = to;
        if (!take_word(&line, &to)) {
            return false;
        }
        words->count += 1;
        line += *line == ' ';
    }
    return to != NULL && *line == '\0';
}

void many_word_write(const char *word, char *text_out, size_t size_bytes)
{
    bool is_quoted = word[0] == '\0';
    for (const char *at = word; *at != '\0'; at++) {
        is_quoted = is_quoted || !is_plain(*at) || *at == '\'';
    }
    size_t used = (size_t)snprintf(text_out, size_bytes, "%s", is_quoted ? "'" : "");
    for (; *word != '\0' && used + 6 < size_bytes; word++) {
        used += (size_t)snprintf(text_out + used, size_bytes - used, *word == '\'' ? "'\\''" : "%c",
                                 *word);
    }
    snprintf(text_out + used, size_bytes - used, "%s", is_quoted ? "'" : "");
}

void many_words_clear(struct many_words *words)
{
    free(words->text);
    *words = (struct many_words){0};
}
