#include "sim/search/shrink/fold.h"

#include <stdlib.h>
#include <string.h>

#include "sim/script/values/script_literal.h"
#include "sim/search/shrink/lua_tree.h"
#include "sim/search/shrink/text.h"
#include "sim/search/shrink/units.h"
#include "sim/search/shrink/weaken.h"

#define PERIOD_MAX 8 /* statements of one round of a loop */
#define TIMES_MIN  3
#define SAVED_MIN  2 /* lines */
#define ONE        INT64_C(1000000000)

struct code {
    const char *text;
    struct shrink_tree tree;
};

/* ---- Numbers that may differ from round to round ------------------------------------------------ */

/* N in "f[N]". */
static bool is_file_number(const char *text, const struct shrink_node *node)
{
    size_t at = node->begin;
    return node->kind == SHRINK_NUMBER && at >= 2 && text[node->end] == ']' &&
           memcmp(text + at - 2, "f[", 2) == 0 &&
           (at == 2 || strchr(" ({,\n", text[at - 3]) != NULL);
}

/* N in "f[N] = c:flush()". */
static bool is_maker(const char *text, const struct shrink_node *node)
{
    return is_file_number(text, node) && strncmp(text + node->end, "] = ", 4) == 0;
}

static bool is_counted(const struct code *code, size_t row)
{
    return is_file_number(code->text, &code->tree.nodes[row]) ||
           (code->tree.nodes[row].kind == SHRINK_NUMBER &&
            shrink_is_moment(code->text, &code->tree, row));
}

/* The next of them in the statement; SHRINK_NONE: that was the last. */
static size_t next_counted(const struct code *code, size_t statement, size_t row)
{
    for (row += 1; row < code->tree.nodes[statement].after; row += 1) {
        if (is_counted(code, row)) {
            return row;
        }
    }
    return SHRINK_NONE;
}

/* In billionths: moments have nanoseconds. */
static int64_t value_at(const struct code *code, size_t row)
{
    return (int64_t)(strtod(code->text + code->tree.nodes[row].begin, NULL) * 1e9 + 0.5);
}

/* ---- Repetitions -------------------------------------------------------------------------------- */

static bool is_equal_text(const char *text, size_t left, size_t left_end, size_t right,
                          size_t right_end)
{
    return left_end - left == right_end - right &&
           memcmp(text + left, text + right, left_end - left) == 0;
}

/* Equal but for such numbers. */
static bool is_like(const struct code *code, size_t left, size_t right)
{
    const struct shrink_node *nodes = code->tree.nodes;
    size_t left_at = nodes[left].begin, right_at = nodes[right].begin;
    size_t left_row = left, right_row = right;
    for (;;) {
        left_row = next_counted(code, left, left_row);
        right_row = next_counted(code, right, right_row);
        bool is_last = left_row == SHRINK_NONE || right_row == SHRINK_NONE;
        size_t left_end = is_last ? nodes[left].end : nodes[left_row].begin;
        size_t right_end = is_last ? nodes[right].end : nodes[right_row].begin;
        if (!is_equal_text(code->text, left_at, left_end, right_at, right_end)) {
            return false;
        }
        if (is_last) {
            return left_row == right_row;
        }
        left_at = nodes[left_row].end;
        right_at = nodes[right_row].end;
    }
}

/* Of three that are alike: do their numbers go on by equal steps? */
static bool is_even(const struct code *code, size_t first, size_t second, size_t third)
{
    size_t rows[3] = {first, second, third};
    for (;;) {
        rows[0] = next_counted(code, first, rows[0]);
        rows[1] = next_counted(code, second, rows[1]);
        rows[2] = next_counted(code, third, rows[2]);
        if (rows[0] == SHRINK_NONE) {
            return true;
        }
        int64_t value = value_at(code, rows[1]);
        if (value - value_at(code, rows[0]) != value_at(code, rows[2]) - value) {
            return false;
        }
    }
}

/* Statements of one block, and a part of them that is one list `times` times. */
struct repetition {
    size_t *rows; /* owned */
    size_t count, first, period, times;
};

/* A declaration is seen by what follows, a judgement stays as it is, and a comment belongs to its line. */
static bool is_foldable(const struct code *code, size_t row)
{
    const struct shrink_node *node = &code->tree.nodes[row];
    bool is_plain = node->statement == SHRINK_EXPRESSION || node->statement == SHRINK_ASSIGNMENT ||
                    node->statement == SHRINK_IF || node->statement == SHRINK_LOOP ||
                    node->statement == SHRINK_DO;
    size_t blank = strspn(code->text + node->end, " \t\n");
    return is_plain && !shrink_is_frozen(code->text, &code->tree, row) &&
           strncmp(code->text + node->end + blank, "--", 2) != 0;
}

static bool is_round(const struct code *code, const struct repetition *found, size_t times)
{
    const size_t *rows = found->rows + found->first + times * found->period;
    for (size_t at = 0; at < found->period; at += 1) {
        const size_t *row = rows + at;
        if (!is_foldable(code, *(row - found->period)) ||
            !is_like(code, *(row - found->period), *row) ||
            (times > 1 &&
             !is_even(code, *(row - 2 * found->period), *(row - found->period), *row))) {
            return false;
        }
    }
    return true;
}

static size_t lines_saved(const struct repetition *found)
{
    size_t folded = found->period + 2, all = found->period * found->times;
    return found->times >= TIMES_MIN && all > folded ? all - folded : 0;
}

static void list_statements(const struct code *code, size_t block, struct repetition *list)
{
    list->count = 0;
    for (size_t row = block + 1; row < code->tree.nodes[block].after;
         row = code->tree.nodes[row].after) {
        if (code->tree.nodes[row].kind == SHRINK_STATEMENT) {
            list->rows[list->count++] = row;
        }
    }
}

/* The one that saves most of those that begin there. */
static bool find_at(const struct code *code, struct repetition *list, size_t first)
{
    struct repetition best = *list, tried = *list;
    best.times = 0;
    tried.first = first;
    for (tried.period = 1; tried.period <= PERIOD_MAX; tried.period += 1) {
        bool is_good = first + tried.period <= list->count &&
                       is_foldable(code, list->rows[first + tried.period - 1]);
        if (!is_good) {
            break;
        }
        tried.times = 1;
        while (first + (tried.times + 1) * tried.period <= list->count &&
               is_round(code, &tried, tried.times)) {
            tried.times += 1;
        }
        best = lines_saved(&tried) > lines_saved(&best) ? tried : best;
    }
    *list = best;
    return lines_saved(&best) >= SAVED_MIN;
}

/* Calls `use` for each repetition, until it returns false. */
static void for_each_repetition(const struct code *code, void *context,
                                bool (*use)(void *context, const struct code *code,
                                            const struct repetition *found))
{
    struct repetition list = {.rows = shrink_grow(NULL, (code->tree.count + 1) * sizeof(size_t))};
    bool goes_on = true;
    for (size_t block = 0; block < code->tree.count && goes_on; block += 1) {
        if (code->tree.nodes[block].kind != SHRINK_BLOCK) {
            continue;
        }
        list_statements(code, block, &list);
        for (size_t first = 0; first < list.count && goes_on;) {
            bool is_found = find_at(code, &list, first);
            goes_on = !is_found || use(context, code, &list);
            first += is_found ? list.period * list.times : 1;
        }
    }
    free(list.rows);
}

/* ---- A loop ------------------------------------------------------------------------------------- */

static bool has_word(const char *text, size_t begin, size_t end, char word)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";
    for (size_t at = begin; at < end; at += 1) {
        if (text[at] == word && (at == 0 || strchr(letters, text[at - 1]) == NULL) &&
            strchr(letters, text[at + 1]) == NULL) {
            return true;
        }
    }
    return false;
}

static char counter_of(const char *text, size_t begin, size_t end)
{
    char counter = 'i';
    while (counter < 'z' && has_word(text, begin, end, counter)) {
        counter += 1;
    }
    return counter;
}

/* `value` in the first round, `step` more in each: "i", "i + 3", "2 * i - 1", "0.5 + 2 * i". */
static void put_count(struct shrink_text *loop, char counter, int64_t value, int64_t step)
{
    int64_t before = value - step;
    if (before > 0 && step != ONE) {
        shrink_put_seconds(loop, (unsigned long long)before);
        shrink_say(loop, " + ");
    }
    if (step != ONE) {
        shrink_say(loop, step < 0 ? "-" : "");
        shrink_put_seconds(loop, (unsigned long long)(step < 0 ? -step : step));
        shrink_say(loop, " * ");
    }
    shrink_put(loop, &counter, 1);
    if (before != 0 && (before < 0 || step == ONE)) {
        shrink_say(loop, before < 0 ? " - " : " + ");
        shrink_put_seconds(loop, (unsigned long long)(before < 0 ? -before : before));
    }
}

/* With its lines two columns further in. */
static void put_indented(struct shrink_text *loop, const char *text, size_t length)
{
    for (size_t at = 0; at < length; at += 1) {
        shrink_put(loop, text + at, 1);
        shrink_say(loop, text[at] == '\n' ? "  " : "");
    }
}

static void put_round(const struct code *code, const struct repetition *found, size_t at,
                      char counter, struct shrink_text *loop)
{
    const struct shrink_node *nodes = code->tree.nodes;
    size_t first = found->rows[found->first + at];
    size_t second = found->rows[found->first + found->period + at];
    size_t from = nodes[first].begin, next = second;
    for (size_t row = next_counted(code, first, first); row != SHRINK_NONE;
         row = next_counted(code, first, row)) {
        next = next_counted(code, second, next);
        int64_t value = value_at(code, row), step = value_at(code, next) - value;
        if (step != 0) {
            put_indented(loop, code->text + from, nodes[row].begin - from);
            put_count(loop, counter, value, step);
            from = nodes[row].end;
        }
    }
    put_indented(loop, code->text + from, nodes[first].end - from);
}

static bool fold_one(void *context, const struct code *code, const struct repetition *found)
{
    char **folded = context;
    const struct shrink_node *nodes = code->tree.nodes;
    const size_t *rows = found->rows + found->first;
    size_t begin = nodes[rows[0]].begin, end = nodes[rows[found->period * found->times - 1]].end;
    size_t line = begin;
    while (line > 0 && code->text[line - 1] == ' ') {
        line -= 1;
    }
    int indent = (int)(begin - line);
    char counter = counter_of(code->text, begin, end);
    struct shrink_text loop = {.bytes = NULL};
    size_t name = strlen("for ");
    shrink_say(&loop, "for _ = 1, %zu do", found->times);
    for (size_t at = 0; at < found->period; at += 1) {
        shrink_say(&loop, "\n%*s", indent + 2, "");
        put_round(code, found, at, counter, &loop);
    }
    if (has_word(loop.bytes, name + 1, loop.length, counter)) {
        loop.bytes[name] = counter;
    }
    shrink_say(&loop, "\n%*send", indent, "");
    *folded = shrink_splice(code->text, begin, end, loop.bytes);
    free(loop.bytes);
    return false; /* places in the text are others now */
}

static char *fold_all(char *text)
{
    for (;;) {
        struct code code = {.text = text};
        char *folded = NULL;
        if (!shrink_tree_parse(text, &code.tree)) {
            return text;
        }
        for_each_repetition(&code, &folded, fold_one);
        shrink_tree_clear(&code.tree);
        if (folded == NULL) {
            return text;
        }
        free(text);
        text = folded;
    }
}

/* ---- Files of told flushes ---------------------------------------------------------------------- */

/* By number in `f`. */
struct files {
    bool *is_kept; /* owned; somebody names them, or those of its neighbours in a loop */
    size_t count;
};

static size_t number_at(const struct code *code, size_t row)
{
    return (size_t)strtoull(code->text + code->tree.nodes[row].begin, NULL, 10);
}

static bool keep_neighbours(void *context, const struct code *code, const struct repetition *found)
{
    struct files *files = context;
    size_t first = found->rows[found->first];
    size_t after =
        code->tree.nodes[found->rows[found->first + found->period * found->times - 1]].after;
    bool is_kept = false;
    for (int pass = 0; pass < 2; pass += 1) {
        for (size_t row = first; row < after; row += 1) {
            if (is_maker(code->text, &code->tree.nodes[row])) {
                bool *own = &files->is_kept[number_at(code, row)];
                is_kept = is_kept || *own;
                *own = pass == 1 ? is_kept : *own;
            }
        }
    }
    return true;
}

static struct files find_files(const struct code *code, bool is_all)
{
    struct files files = {NULL, 0};
    for (size_t row = 0; row < code->tree.count; row += 1) {
        if (is_file_number(code->text, &code->tree.nodes[row])) {
            size_t number = number_at(code, row);
            files.count = number >= files.count ? number + 1 : files.count;
        }
    }
    files.is_kept = shrink_grow(NULL, files.count + 1);
    memset(files.is_kept, is_all, files.count + 1);
    for (size_t row = 0; row < code->tree.count && !is_all; row += 1) {
        const struct shrink_node *node = &code->tree.nodes[row];
        if (is_file_number(code->text, node) && !is_maker(code->text, node)) {
            files.is_kept[number_at(code, row)] = true;
        }
    }
    if (!is_all) {
        for_each_repetition(code, &files, keep_neighbours);
    }
    return files;
}

/* New numbers in the order of the text; 0: nobody made them. */
static size_t *number_files(const struct code *code, const struct files *files)
{
    size_t *numbers = shrink_grow(NULL, (files->count + 1) * sizeof *numbers), count = 0;
    memset(numbers, 0, (files->count + 1) * sizeof *numbers);
    for (size_t row = 0; row < code->tree.count; row += 1) {
        if (is_maker(code->text, &code->tree.nodes[row]) && files->is_kept[number_at(code, row)]) {
            numbers[number_at(code, row)] = ++count;
        }
    }
    for (size_t number = 0; number < files->count; number += 1) {
        numbers[number] = numbers[number] == 0 ? ++count : numbers[number];
    }
    return numbers;
}

/* `is_all`: all are kept, and counted anew. Takes the text. */
static char *name_files(char *text, bool is_all)
{
    struct code code = {.text = text};
    struct shrink_text named = {.bytes = NULL};
    if (!shrink_tree_parse(text, &code.tree)) {
        return text;
    }
    struct files files = find_files(&code, is_all);
    size_t *numbers = number_files(&code, &files), at = 0, named_count = 0;
    for (size_t row = 0; row < code.tree.count; row += 1) {
        const struct shrink_node *node = &code.tree.nodes[row];
        if (!is_file_number(text, node)) {
            continue;
        }
        bool is_dropped = is_maker(text, node) && !files.is_kept[number_at(&code, row)];
        shrink_put(&named, text + at, node->begin - at - (is_dropped ? 2 : 0));
        if (!is_dropped) {
            shrink_say(&named, "%zu", numbers[number_at(&code, row)]);
            named_count += 1;
        }
        at = node->end + (is_dropped ? strlen("] = ") : 0);
    }
    shrink_put(&named, text + at, strlen(text + at));
    const char *begin = named_count > 0 ? NULL : strstr(named.bytes, SHRINK_FILES_BEGIN);
    char *result =
        begin == NULL
            ? shrink_copy(named.bytes, named.length)
            : shrink_splice(named.bytes, (size_t)(begin - named.bytes),
                            (size_t)(begin - named.bytes) + sizeof SHRINK_FILES_BEGIN - 1, "");
    free(named.bytes);
    free(numbers);
    free(files.is_kept);
    shrink_tree_clear(&code.tree);
    free(text);
    return result;
}

static bool has_maker(const struct code *code, size_t number)
{
    for (size_t row = 0; row < code->tree.count; row += 1) {
        if (is_maker(code->text, &code->tree.nodes[row]) && number_at(code, row) == number) {
            return true;
        }
    }
    return false;
}

static bool names_lost(const struct code *code, size_t statement)
{
    for (size_t row = statement; row < code->tree.nodes[statement].after; row += 1) {
        if (is_file_number(code->text, &code->tree.nodes[row]) &&
            !has_maker(code, number_at(code, row))) {
            return true;
        }
    }
    return false;
}

/* The statement, or the c:at that does nothing else. */
static size_t whole_of(const struct code *code, size_t statement)
{
    const struct shrink_node *nodes = code->tree.nodes;
    size_t at = nodes[statement].parent;
    while (at != SHRINK_NONE && nodes[at].kind != SHRINK_STATEMENT) {
        at = nodes[at].parent;
    }
    bool is_alone = at != SHRINK_NONE && strncmp(code->text + nodes[at].begin, "c:at(", 5) == 0 &&
                    nodes[at].end - nodes[statement].end == strlen(" end)") &&
                    memcmp(code->text + nodes[statement].begin - strlen("function() "),
                           "function() ", strlen("function() ")) == 0;
    return is_alone ? at : statement;
}

char *shrink_drop_lost(const char *text)
{
    struct code code = {.text = text};
    if (!shrink_tree_parse(text, &code.tree)) {
        return shrink_copy(text, strlen(text));
    }
    struct shrink_span *lost = shrink_grow(NULL, (code.tree.count + 1) * sizeof *lost);
    size_t count = 0;
    for (size_t row = 0; row < code.tree.count; row += 1) {
        if (shrink_is_guard(text, &code.tree.nodes[row]) && names_lost(&code, row)) {
            const struct shrink_node *whole = &code.tree.nodes[whole_of(&code, row)];
            lost[count++] = (struct shrink_span){whole->begin, whole->end, whole->begin};
        }
    }
    bool *kept = shrink_grow(NULL, count + 1);
    memset(kept, 0, count + 1);
    char *live = shrink_without(text, lost, kept, count);
    free(kept);
    free(lost);
    shrink_tree_clear(&code.tree);
    return live;
}

char *shrink_fold(const char *text)
{
    char *folded = shrink_copy(text, strlen(text));
    if (strstr(text, SHRINK_FILES_BEGIN) != NULL) {
        folded = name_files(name_files(folded, true), false);
        folded = name_files(folded, true);
    }
    return fold_all(folded);
}

/* ---- Sleeps ------------------------------------------------------------------------------------- */

/* Of c:sleep("2s"); 0: it is another statement. */
static uint64_t sleep_at(const struct code *code, size_t row)
{
    static const char opening[] = "c:sleep(\"", closing[] = "\")";
    const struct shrink_node *node = &code->tree.nodes[row];
    const char *text = code->text + node->begin;
    size_t length = node->end - node->begin, around = sizeof opening + sizeof closing - 2;
    int64_t duration_ns = 0;
    if (node->kind != SHRINK_STATEMENT || length <= around ||
        strncmp(text, opening, sizeof opening - 1) != 0 ||
        strncmp(text + length - (sizeof closing - 1), closing, sizeof closing - 1) != 0 ||
        script_literal_duration(rp_view_make(text + sizeof opening - 1, length - around),
                                SCRIPT_SIGNED, &duration_ns) != 0) {
        return 0;
    }
    return duration_ns > 0 ? (uint64_t)duration_ns : 0;
}

static char *join_one(const char *text)
{
    struct code code = {.text = text};
    char *joined = NULL;
    if (!shrink_tree_parse(text, &code.tree)) {
        return NULL;
    }
    for (size_t row = 0; row < code.tree.count && joined == NULL; row += 1) {
        uint64_t duration_ns = sleep_at(&code, row);
        size_t next = code.tree.nodes[row].after, last = row;
        while (duration_ns > 0 && next < code.tree.count &&
               code.tree.nodes[next].parent == code.tree.nodes[row].parent &&
               sleep_at(&code, next) > 0 && is_foldable(&code, last)) {
            duration_ns += sleep_at(&code, next);
            last = next;
            next = code.tree.nodes[next].after;
        }
        if (last != row) {
            struct shrink_text one = {.bytes = NULL};
            shrink_say(&one, "c:sleep(");
            shrink_put_duration(&one, duration_ns);
            shrink_say(&one, ")");
            joined = shrink_splice(text, code.tree.nodes[row].begin, code.tree.nodes[last].end,
                                   one.bytes);
            free(one.bytes);
        }
    }
    shrink_tree_clear(&code.tree);
    return joined;
}

char *shrink_join_sleeps(const char *text)
{
    char *joined = shrink_copy(text, strlen(text));
    for (char *next; (next = join_one(joined)) != NULL;) {
        free(joined);
        joined = next;
    }
    return joined;
}
