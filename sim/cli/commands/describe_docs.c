/* What the manual says of a word, and of figures that reports can limit. The manual names calls, options and keys in headings, in the first column of tables, and at
 * the head of list items. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "reports/lag/many.h"
#include "sim/cli/common/cli.h"
#include "sim/cli/commands/describe.h"

#define PASSAGES_MAX 8
#define LINE_LETTERS 96

static const char *const pages[] = {"scenario-api.md", "results.md", "running.md", "invariants.md"};

struct reading {
    const char *name, *page;
    char title[160]; /* of the section */
    bool is_title_told;
    bool is_section; /* the whole section is about the name */
    bool is_item;    /* the list item is */
    size_t column;   /* of the output */
    size_t found_count;
};

/* ---- Words ----------------------------------------------------------------------------------- */

static bool is_letter(char letter)
{
    return isalnum((unsigned char)letter) || strchr("_-.:", letter) != NULL;
}

/* "settle" is the word `c:settle` too, and "lost" is "Lost". */
static bool is_word(const char *word, size_t length, const char *name)
{
    size_t name_length = strlen(name);
    while (length > 0 && strchr(".:", word[length - 1]) != NULL) {
        length -= 1;
    }
    const char *end = word + length;
    bool is_whole =
        length == name_length ||
        (length > name_length && strchr(".:", end[-(ptrdiff_t)name_length - 1]) != NULL);
    return is_whole && name_length > 0 && strncasecmp(end - name_length, name, name_length) == 0;
}

/* Is the word among the first `length` bytes? */
static bool names(const char *text, size_t length, const char *name)
{
    size_t at = 0;
    while (at < length) {
        size_t begin = at;
        while (at < length && is_letter(text[at])) {
            at += 1;
        }
        if (at > begin && is_word(text + begin, at - begin, name)) {
            return true;
        }
        at += at == begin;
    }
    return false;
}

/* ---- Output ---------------------------------------------------------------------------------- */

static const char *find(const char *text, const char *end, const char *part)
{
    const char *at = strstr(text, part);
    return at != NULL && at < end ? at : NULL;
}

/* Without what marks it as bold, and of a link its words alone. */
static void print_word(const char *word, const char *end)
{
    for (; word < end; word += 1) {
        if (strncmp(word, "](", 2) == 0) {
            word += strcspn(word, ")");
        } else if (*word != '[' && *word != '*') {
            (void)putchar(*word);
        }
    }
}

/* Lines are filled anew. */
static void print_text(struct reading *reading, const char *text, const char *end)
{
    for (const char *word = text; word < end; word += strcspn(word, " ") + 1) {
        size_t length = strcspn(word, " ");
        const char *word_end = word + length < end ? word + length : end;
        if (word == word_end) {
            continue;
        }
        reading->column += (size_t)(word_end - word) + 1;
        if (reading->column > LINE_LETTERS) {
            (void)printf("\n   ");
            reading->column = 3 + (size_t)(word_end - word) + 1;
        }
        (void)putchar(' ');
        print_word(word, word_end);
    }
}

static void begin_passage(struct reading *reading)
{
    if (reading->found_count == 0) {
        cli_describe_heading(reading->name, "in the manual");
    }
    if (!reading->is_title_told) {
        (void)printf("  %s (docs/%s)\n", reading->title, reading->page);
        reading->is_title_told = true;
    }
    reading->column = 3;
    reading->found_count += 1;
}

/* ---- Parts of a page -------------------------------------------------------------------------- */

static void read_title(struct reading *reading, const char *line)
{
    (void)snprintf(reading->title, sizeof reading->title, "%s", line + strspn(line, "# "));
    reading->is_title_told = false;
    reading->is_section = names(line, strlen(line), reading->name);
    if (reading->is_section) {
        begin_passage(reading);
    }
}

/* The first column names, the others tell. */
static void read_row(struct reading *reading, const char *line)
{
    const char *end = line + strlen(line), *cell = line + 1, *bar = find(cell, end, " |");
    if (bar == NULL || !names(cell, (size_t)(bar - cell), reading->name)) {
        return;
    }
    static const char dash[] = " - ";
    begin_passage(reading);
    (void)printf("   ");
    print_text(reading, cell, bar);
    while ((bar = find(cell = bar + 2, end, " |")) != NULL) {
        print_text(reading, dash, dash + sizeof dash - 1);
        print_text(reading, cell, bar);
    }
    (void)putchar('\n');
}

static void read_item(struct reading *reading, const char *line)
{
    const char *end = line + strlen(line), *colon = find(line, end, ": ");
    reading->is_item = names(line, (size_t)((colon != NULL ? colon : end) - line), reading->name);
    if (reading->is_item) {
        begin_passage(reading);
        (void)printf("   ");
        print_text(reading, line + 2, end);
    }
}

static void read_line(struct reading *reading, const char *line)
{
    bool is_more = line[0] == ' '; /* of an item */
    if (reading->is_item && !is_more) {
        (void)putchar('\n');
        reading->is_item = false;
    }
    if (line[0] == '#') {
        read_title(reading, line);
    } else if (reading->is_section) {
        (void)printf("%s%s\n", line[0] == '\0' ? "" : "    ", line);
    } else if (strncmp(line, "| `", 3) == 0) {
        read_row(reading, line);
    } else if (strncmp(line, "- `", 3) == 0) {
        read_item(reading, line);
    } else if (reading->is_item) {
        print_text(reading, line, line + strlen(line));
    }
}

static void read_page(struct reading *reading, FILE *page)
{
    char *line = NULL;
    size_t max = 0;
    while (reading->found_count < PASSAGES_MAX && getline(&line, &max, page) > 0) {
        line[strcspn(line, "\n")] = '\0';
        read_line(reading, line);
    }
    read_line(reading, "# "); /* ends what is open */
    free(line);
}

bool cli_describe_docs(const char *name)
{
    struct reading reading = {.name = name};
    for (size_t row = 0; row < sizeof pages / sizeof pages[0]; row += 1) {
        char relative[64], path[CLI_PATH_MAX];
        (void)snprintf(relative, sizeof relative, "docs/%s", pages[row]);
        cli_data_path(relative, path);
        FILE *page = fopen(path, "r");
        if (page != NULL) {
            reading.page = pages[row];
            read_page(&reading, page);
            (void)fclose(page);
        }
    }
    return reading.found_count > 0;
}

/* ---- Figures of `report` ----------------------------------------------------------------------- */

bool cli_describe_figure(const char *name)
{
    static const char *const changes[] = {
        [SIM_UNIT_SECONDS] = "5%", [SIM_UNIT_BYTES] = "5%", [SIM_UNIT_COUNT] = "0"};
    static const char *const limits[] = {
        [SIM_UNIT_SECONDS] = "10s", [SIM_UNIT_BYTES] = "10GiB", [SIM_UNIT_COUNT] = "0"};
    for (int i = 0; i < SIM_MEASURE_COUNT; i++) {
        enum sim_measure what = (enum sim_measure)i;
        if (strcmp(sim_measure_name(what), name) == 0) {
            const char *about = sim_measure_about(what);
            struct reading reading = {.column = 1};
            cli_describe_heading(name, "figure of replisim report");
            (void)putchar(' ');
            print_text(&reading, about, about + strlen(about));
            (void)printf(
                "\n  must not get worse   replisim report new.db --against old.db --gate %s=%s\n"
                "  limit for each run   replisim report new.db --at-most %s=%s\n",
                name, changes[sim_measure_unit(what)], name, limits[sim_measure_unit(what)]);
            return true;
        }
    }
    return false;
}
