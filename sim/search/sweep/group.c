#include "sim/search/sweep/group.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/arena.h"
#include "sim/base/arguments.h"
#include "sim/base/builder.h"
#include "sim/base/json_value.h"
#include "sim/result/failure_message.h"

/* ---- Errors without their numbers -------------------------------------------------------------- */

/* Bytes of the number at `text`: decimal digits; after "0x", or eight and more with a digit in them,
 * hexadecimal ones. 0: none. */
static size_t number_length(const char *text)
{
    static const char hex_digits[] = "0123456789abcdefABCDEF";
    if (strncmp(text, "0x", 2) == 0 && strspn(text + 2, hex_digits) > 0) {
        return 2 + strspn(text + 2, hex_digits);
    }
    const size_t hex = strspn(text, hex_digits);
    return hex >= 8 && strspn(text, "abcdefABCDEF") < hex ? hex : strspn(text, "0123456789");
}

void sweep_error_kind(const char *error, char kind_out[SWEEP_CAUSE_BYTES])
{
    size_t used = 0;
    while (*error != '\0' && *error != '\n' && *error != '\r' && used < SWEEP_CAUSE_BYTES - 1) {
        size_t length = number_length(error);
        kind_out[used++] = length > 0 ? '#' : *error;
        error += length > 0 ? length : 1;
    }
    /* Cut off, perhaps within a character: its bytes go, up to its first. */
    for (int i = 0; i < 3 && used == SWEEP_CAUSE_BYTES - 1 - (size_t)i &&
                    ((unsigned char)kind_out[used - 1] & 0xC0) == 0x80;
         i++) {
        used -= 1;
    }
    if (used >= SWEEP_CAUSE_BYTES - 4 && ((unsigned char)kind_out[used - 1] & 0xC0) == 0xC0) {
        used -= 1;
    }
    kind_out[used] = '\0';
}

/* ---- Judgements without their nodes ------------------------------------------------------------ */

#define MESSAGE_BYTES 1024

static bool is_name_byte(char byte)
{
    return isalnum((unsigned char)byte) || byte == '_';
}

/* Bytes of the longest name of a node that begins here and ends as a word does; 0: none. */
static size_t node_length(const json_t *nodes, const char *text)
{
    size_t longest = 0;
    for (void *at = json_object_iter((json_t *)(uintptr_t)nodes); at != NULL;
         at = json_object_iter_next((json_t *)(uintptr_t)nodes, at)) {
        const char *name = json_object_iter_key(at);
        size_t length = strlen(name);
        if (length > longest && strncmp(text, name, length) == 0 && !is_name_byte(text[length])) {
            longest = length;
        }
    }
    return longest;
}

void sweep_judgement_kind(const json_t *result, const char *place, const char *detail,
                          char kind_out[SWEEP_CAUSE_BYTES])
{
    static const char node[] = "a node";
    const json_t *nodes = json_object_get(result, "counters");
    char message[MESSAGE_BYTES], general[MESSAGE_BYTES];
    size_t used = 0;
    sim_judgement_message(place, detail, message, sizeof message);
    for (const char *at = message; *at != '\0' && used + sizeof node < sizeof general;) {
        bool is_begin = at == message || !is_name_byte(at[-1]);
        size_t length = is_begin ? node_length(nodes, at) : 0;
        if (length > 0) {
            memcpy(general + used, node, sizeof node - 1);
            used += sizeof node - 1;
            at += length;
        } else {
            general[used++] = *at++;
        }
    }
    general[used] = '\0';
    sweep_error_kind(general, kind_out);
}

/* ---- Groups ------------------------------------------------------------------------------------ */

/* The rank of a run as the example of a group. */
struct example {
    bool is_first;
    uint64_t events;
    double virtual_s;
    const char *path;
    uint64_t seed;
};

struct row {
    struct rp_view key; /* sim_arena_record needs this first. */
    struct sweep_group group;
    struct example rank;
    SIM_ARRAY(const char *) scenarios; /* sorted; the group borrows them */
    uint64_t run_number;               /* the latest run that shows the cause */
};

struct sweep_groups {
    struct rp_arena arena; /* Holds the rows and all their texts. */
    struct rp_table by_key;
    SIM_ARRAY(struct row *) rows;
    bool is_sorted;
    uint64_t run_number; /* Counts the runs that did not pass. */
};

struct sweep_groups *sweep_groups_new(void)
{
    struct sweep_groups *groups = sim_calloc(1, sizeof *groups);
    rp_arena_init(&groups->arena, sim_libc_alloc());
    rp_table_init(&groups->by_key, sim_libc_alloc());
    return groups;
}

void sweep_groups_free(struct sweep_groups *groups)
{
    if (groups == NULL) {
        return;
    }
    for (size_t i = 0; i < groups->rows.count; i++) {
        free((void *)groups->rows.items[i]->scenarios.items);
        json_decref(groups->rows.items[i]->group.arguments);
    }
    free((void *)groups->rows.items);
    rp_table_clear(&groups->by_key);
    rp_arena_clear(&groups->arena);
    free(groups);
}

static const char *keep(struct sweep_groups *groups, const char *text)
{
    return sim_arena_text(&groups->arena, text);
}

/* Returns the row of a cause, and adds it if it is new. */
static struct row *find_row(struct sweep_groups *groups, const struct sweep_run *run,
                            const struct sweep_violation *cause, bool is_violation)
{
    char message[SWEEP_CAUSE_BYTES];
    const char *place = is_violation ? cause->place : "";
    sweep_judgement_kind(run->result, place, cause->detail, message);
    struct sim_builder key = {0};
    sim_builder_format(&key, "%d %s%c%s%c%s%c%s", (int)run->end, cause->property, '\0',
                       cause->place, '\0', message, '\0',
                       sim_is_judgement(place) ? run->scenario : "");
    struct row *row =
        sim_arena_record(&groups->arena, &groups->by_key, sim_builder_view(&key), sizeof *row);
    sim_builder_clear(&key);
    if (row->group.run_count == 0) {
        row->group = (struct sweep_group){.end = run->end,
                                          .property = keep(groups, cause->property),
                                          .place = keep(groups, cause->place),
                                          .message = keep(groups, message)};
        *SIM_APPEND(groups->rows) = row;
    }
    return row;
}

static void add_scenario(struct sweep_groups *groups, struct row *row, const char *scenario)
{
    const size_t count = row->scenarios.count;
    size_t at = 0;
    while (at < count && strcmp(row->scenarios.items[at], scenario) < 0) {
        at += 1;
    }
    if (at < count && strcmp(row->scenarios.items[at], scenario) == 0) {
        return;
    }
    (void)SIM_APPEND(row->scenarios);
    const char **list = row->scenarios.items;
    memmove(list + at + 1, list + at, (count - at) * sizeof *list);
    list[at] = keep(groups, scenario);
    row->group.scenarios = list;
    row->group.scenario_count = count + 1;
}

static bool is_better(const struct example *left, const struct example *right)
{
    if (left->is_first != right->is_first) {
        return left->is_first;
    }
    if (left->events != right->events) {
        return left->events < right->events;
    }
    if (left->virtual_s != right->virtual_s) {
        return left->virtual_s < right->virtual_s;
    }
    const int order = strcmp(left->path, right->path);
    return order != 0 ? order < 0 : left->seed < right->seed;
}

/* Counts a run for a cause that it shows. `is_first` says that nothing went wrong in the run before. */
static void count_run(struct sweep_groups *groups, struct row *row, const struct sweep_run *run,
                      const struct sweep_violation *cause, bool is_first)
{
    if (row->run_number == groups->run_number) {
        return; /* A run counts once for each cause. */
    }
    struct sweep_group *group = &row->group;
    row->run_number = groups->run_number;
    group->run_count += 1;
    group->first_count += is_first;
    add_scenario(groups, row, run->scenario);
    /* Runs that never said how many events they had come last. */
    const uint64_t events = sim_json_get_count(run->result, "events");
    const struct example rank = {is_first, events > 0 ? events : UINT64_MAX,
                                 json_number_value(json_object_get(run->result, "virtual_seconds")),
                                 run->path, run->seed};
    if (group->run_count == 1 || is_better(&rank, &row->rank)) {
        row->rank = rank;
        row->rank.path = group->path = keep(groups, run->path);
        group->scenario = keep(groups, run->scenario);
        group->seed = run->seed;
        group->repeat = keep(groups, sim_json_get_text(run->result, "repeat"));
        json_decref(group->arguments);
        group->arguments = sim_arguments_of(run->result);
        group->node = keep(groups, cause->node);
        group->detail = keep(groups, cause->detail);
        group->time_s = cause->time_s;
        group->pod = keep(groups, cause->pod);
        group->is_in_final_checks = cause->is_in_final_checks;
    }
}

void sweep_groups_add(struct sweep_groups *groups, const struct sweep_run *run)
{
    if (run->end == SWEEP_END_PASS) {
        return;
    }
    groups->is_sorted = false;
    groups->run_number += 1;
    struct sweep_violation cause;
    bool is_first = true;
    for (size_t at = 0; run->end == SWEEP_END_FAIL && sweep_run_violation(run, &at, &cause);) {
        count_run(groups, find_row(groups, run, &cause, true), run, &cause, is_first);
        is_first = false;
    }
    if (is_first) { /* Without a violation, the error is the cause. */
        char kind[SWEEP_CAUSE_BYTES];
        const char *error = sim_json_get_text(run->result, "error");
        sweep_error_kind(error, kind);
        cause = (struct sweep_violation){
            .property = "", .place = kind, .node = "", .detail = error, .pod = ""};
        count_run(groups, find_row(groups, run, &cause, false), run, &cause, true);
    }
}

size_t sweep_groups_count(const struct sweep_groups *groups)
{
    return groups->rows.count;
}

static int order_of_rows(const void *left_pointer, const void *right_pointer)
{
    const struct sweep_group *left = &(*(struct row *const *)left_pointer)->group;
    const struct sweep_group *right = &(*(struct row *const *)right_pointer)->group;
    if (sweep_end_gravity(left->end) != sweep_end_gravity(right->end)) {
        return sweep_end_gravity(left->end) > sweep_end_gravity(right->end) ? -1 : 1;
    }
    if (left->first_count != right->first_count) {
        return left->first_count > right->first_count ? -1 : 1;
    }
    if (left->run_count != right->run_count) {
        return left->run_count > right->run_count ? -1 : 1;
    }
    int order = (left->end > right->end) - (left->end < right->end);
    order = order != 0 ? order : strcmp(left->property, right->property);
    order = order != 0 ? order : strcmp(left->place, right->place);
    order = order != 0 ? order : strcmp(left->message, right->message);
    return order != 0 ? order : strcmp(left->scenario, right->scenario);
}

const struct sweep_group *sweep_groups_at(struct sweep_groups *groups, size_t index)
{
    if (index >= groups->rows.count) {
        return NULL;
    }
    if (!groups->is_sorted) {
        qsort((void *)groups->rows.items, groups->rows.count, sizeof(struct row *), order_of_rows);
        groups->is_sorted = true;
    }
    return &groups->rows.items[index]->group;
}

void sweep_run_explain(const struct sweep_run *run, char text_out[SWEEP_NOTE_BYTES])
{
    struct sweep_violation first;
    size_t at = 0;
    if (run->end == SWEEP_END_FAIL && sweep_run_violation(run, &at, &first)) {
        snprintf(text_out, SWEEP_NOTE_BYTES, "%.80s at %.120s: %.200s%s%.60s%s", first.property,
                 first.place, first.detail, first.node[0] != '\0' ? " (" : "", first.node,
                 first.node[0] != '\0' ? ")" : "");
        return;
    }
    const char *error = sim_json_get_text(run->result, "error");
    snprintf(text_out, SWEEP_NOTE_BYTES, "%s%s%.*s", sweep_end_name(run->end),
             error[0] != '\0' ? ": " : "",
             (int)(strcspn(error, "\r\n") > 400 ? 400 : strcspn(error, "\r\n")), error);
}
