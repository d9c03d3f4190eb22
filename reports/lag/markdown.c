/* For a pull request. */
#include <stdlib.h>
#include <string.h>

#include "reports/lag/report.h"

/* What GitHub takes as a comment. */
#define CHARACTERS_MAX 65536
/* A command beyond that is of no use in a comment. */
#define COMMAND_MAX 4000
/* One within a sentence. */
#define WORDS_MAX 1000
/* Room for the first warnings, and as much for the others. */
#define WARNINGS_MAX 6000
/* Room for the text between the tables. */
#define TITLES_MAX 4000

/* A table and how much of it is told. */
struct part {
    struct many_table table;
    size_t rows, characters;
    const struct many_group *by; /* borrowed; the first of a table of --by, else NULL */
};

static size_t count_characters(const char *text)
{
    size_t count = 0;
    for (; *text != '\0'; text++) {
        count += ((unsigned char)*text & 0xC0) != 0x80;
    }
    return count;
}

/* SIZE_MAX: no memory. */
static size_t measure(const struct part *part)
{
    char *text = NULL;
    size_t size_bytes, characters = SIZE_MAX;
    FILE *file = open_memstream(&text, &size_bytes);
    if (file != NULL) {
        many_table_markdown(&part->table, part->rows, file);
        characters = fclose(file) == 0 ? count_characters(text) : SIZE_MAX;
    }
    free(text);
    return characters;
}

/* Takes rows from the longest table until all fit. */
static int fit(struct part *parts, size_t count, size_t room)
{
    for (;;) {
        size_t sum = 0, longest = 0;
        for (size_t i = 0; i < count; i++) {
            if (parts[i].characters == SIZE_MAX) {
                return MANY_ERR_NOMEM;
            }
            sum += parts[i].characters;
            longest = parts[i].characters > parts[longest].characters ? i : longest;
        }
        if (sum <= room || parts[longest].rows == 0) {
            return MANY_OK;
        }
        parts[longest].rows -= parts[longest].rows / 8 + 1;
        parts[longest].characters = measure(&parts[longest]);
    }
}

/* Gives the number of tables, or 0: no memory. */
static size_t make_parts(const struct many_report *report, struct part **parts_out)
{
    struct part *parts = calloc(report->set->group_count + 4, sizeof *parts);
    size_t count = 0;
    *parts_out = parts;
    if (parts == NULL) {
        return 0;
    }
    if (report->limits != NULL && report->limits->exceeded > 0) {
        many_limits_table(report, &parts[count++].table);
    }
    if (report->comparison != NULL) {
        many_changes_table(report, &parts[count++].table);
    }
    if (many_has_spread(report)) {
        many_spread_table(report, &parts[count++].table);
    }
    for (size_t i = 0; report->query->by != NULL && i < report->set->group_count;) {
        parts[count].by = &report->set->groups[i];
        i = many_by_table(report, i, &parts[count++].table);
    }
    if (report->query->by == NULL) {
        many_scenarios_table(report, false, &parts[count++].table);
    }
    for (size_t i = 0; i < count; i++) {
        parts[i].rows = many_table_rows(&parts[i].table);
        parts[i].characters = parts[i].table.is_broken ? SIZE_MAX : measure(&parts[i]);
    }
    return count;
}

/* Of results in which nothing was replicated any. */
static const struct many_figures *worst_of(const struct many_report *report)
{
    const struct many_figures *worst = many_next_worst(report, NULL);
    return worst != NULL ? worst : &report->figures[0];
}

static void write_troubles(const struct many_report *report, FILE *file)
{
    struct many_trouble list[MANY_TROUBLES_MAX];
    size_t count = many_troubles(report, NULL, list);
    for (size_t i = 0; i < count; i++) {
        fprintf(file, "**%s** ", list[i].text);
        if (list[i].reason != NULL && strlen(list[i].reason) <= WORDS_MAX) {
            many_markdown_name(list[i].reason, false, file);
            fputs(" ", file);
        }
        if (list[i].repeat != NULL && strlen(list[i].repeat) <= WORDS_MAX) {
            many_markdown_name(list[i].repeat, false, file);
        }
        fputs("\n\n", file);
    }
}

static void write_warnings(const struct report_remarks *remarks, bool is_first, FILE *file)
{
    char text[REPORT_REMARK_BYTES];
    size_t used = 0;
    for (size_t index = 0; report_remarks_next(remarks, is_first, &index, text);) {
        used += strlen(text) + 32;
        if (used > WARNINGS_MAX) {
            fputs("**Warning:** `replisim report` shows further warnings.\n\n", file);
            return;
        }
        fputs("**Warning:** ", file);
        many_markdown_name(text, false, file);
        fputs("\n\n", file);
    }
}

static void write_head(const struct many_report *report, FILE *file)
{
    char text[REPORT_REMARK_BYTES];
    write_warnings(&report->set->remarks, true, file);
    many_unfinished_text(report, text);
    fprintf(file, "%s%s", text, text[0] != '\0' ? "\n\n" : "");
    write_troubles(report, file);
    if (report->limits != NULL) {
        many_limits_text(report->limits, text);
        fprintf(file, "**%s**\n\n", text);
    }
    if (report->comparison != NULL) {
        many_verdicts_text(report->comparison, text);
        fprintf(file, "**Replication lag: %s**\n\n", text);
        many_differences_text(report->comparison, text);
        fputs("What differs: ", file);
        many_markdown_name(text, false, file);
        fputs("\n\n", file);
        many_unmatched_text(report->comparison, text);
        fprintf(file, "%s%s", text, text[0] != '\0' ? "\n\n" : "");
        many_answer(report, text);
        fprintf(file, "Now: %s\n\n", text);
    } else {
        many_answer(report, text);
        fprintf(file, "**Replication lag.** %s\n\n", text);
    }
    write_warnings(&report->set->remarks, false, file);
    report_remarks_release(&report->set->remarks, text);
    fputs("release ", file);
    many_markdown_name(text, false, file);
    fputs("\n\n", file);
}

/* Returns all that precedes the tables, which the caller frees; NULL: no memory. */
static char *make_head(const struct many_report *report)
{
    char *text = NULL;
    size_t size_bytes = 0;
    FILE *file = open_memstream(&text, &size_bytes);
    if (file == NULL) {
        return NULL;
    }
    write_head(report, file);
    if (fclose(file) != 0) {
        free(text);
        return NULL;
    }
    return text;
}

/* A block of code, whose fence is longer than any in the command. */
static void write_command(const struct many_report *report, FILE *file)
{
    const struct many_run *run = worst_of(report)->worst;
    const char *command = run != NULL ? run->repeat : NULL;
    if (command != NULL && strlen(command) <= COMMAND_MAX) {
        const char *fence = strstr(command, "```") != NULL ? "~~~~~~~~" : "```";
        fprintf(file, "\nRepeat the worst run:\n\n%s%s\n%s\n%s\n", fence,
                fence[0] == '`' ? "sh" : "", command, fence);
    }
}

int many_markdown(const struct many_report *report, FILE *file)
{
    struct part *parts = NULL;
    size_t count = make_parts(report, &parts);
    char *head = make_head(report);
    int status =
        count > 0 && head != NULL
            ? fit(parts, count, CHARACTERS_MAX - COMMAND_MAX - TITLES_MAX - count_characters(head))
            : MANY_ERR_NOMEM;
    if (status == MANY_OK) {
        fputs(head, file);
        for (size_t i = 0; i < count; i++) {
            fputs(i > 0 ? "\n" : "", file);
            if (parts[i].by != NULL) {
                char name[MANY_NAME_BYTES];
                many_by_name(report, parts[i].by, name);
                many_markdown_name(name, false, file);
                fputs("\n\n", file);
            }
            many_table_markdown(&parts[i].table, parts[i].rows, file);
        }
        write_command(report, file);
    }
    for (size_t i = 0; i < count; i++) {
        many_table_clear(&parts[i].table);
    }
    free(head);
    free(parts);
    return status;
}
