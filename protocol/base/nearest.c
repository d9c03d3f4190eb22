#include "protocol/base/nearest.h"

#include <stdint.h>
#include <string.h>

#define WORD_LENGTH_MAX 48

static size_t min_of_three(size_t a, size_t b, size_t c)
{
    size_t least = a < b ? a : b;
    return least < c ? least : c;
}

/* Returns the edit distance. Swapping two adjacent letters counts as one edit. */
static size_t edit_distance(const char *left, size_t left_length, const char *right,
                            size_t right_length)
{
    size_t rows[3][WORD_LENGTH_MAX + 1];
    for (size_t column = 0; column <= right_length; column += 1) {
        rows[0][column] = column;
    }
    for (size_t row = 1; row <= left_length; row += 1) {
        size_t *now = rows[row % 3], *above = rows[(row - 1) % 3], *before = rows[(row + 1) % 3];
        now[0] = row;
        for (size_t column = 1; column <= right_length; column += 1) {
            size_t cost = left[row - 1] == right[column - 1] ? 0 : 1;
            now[column] =
                min_of_three(now[column - 1] + 1, above[column] + 1, above[column - 1] + cost);
            bool is_swapped = row > 1 && column > 1 && left[row - 1] == right[column - 2] &&
                              left[row - 2] == right[column - 1];
            if (is_swapped && before[column - 2] + 1 < now[column]) {
                now[column] = before[column - 2] + 1;
            }
        }
    }
    return rows[left_length % 3][right_length];
}

void rp_nearest_init(struct rp_nearest *nearest, const char *word)
{
    nearest->word = word;
    nearest->best = NULL;
    nearest->distance = SIZE_MAX;
}

void rp_nearest_try(struct rp_nearest *nearest, const char *candidate)
{
    size_t word_length = strlen(nearest->word), length = strlen(candidate);
    if (word_length > WORD_LENGTH_MAX || length > WORD_LENGTH_MAX) {
        return;
    }
    /* A candidate matches if at most a third of its letters differ, or if it begins with the word. */
    size_t bound = (length > word_length ? length : word_length) / 3;
    size_t apart = edit_distance(nearest->word, word_length, candidate, length);
    bool is_beginning = word_length >= 3 && strncmp(candidate, nearest->word, word_length) == 0;
    apart = is_beginning && apart > 1 ? 1 : apart;
    size_t far = 2 * apart + !is_beginning; /* a prefix match wins a tie */
    bool is_nearer = far < nearest->distance ||
                     (far == nearest->distance && strcmp(candidate, nearest->best) < 0);
    if (apart > 0 && apart <= (bound < 1 ? 1 : bound) && is_nearer) {
        nearest->best = candidate;
        nearest->distance = far;
    }
}
