/* Sorts the groups and their contents, and checks that they hold what the query asks for. */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/many_internal.h"

/* Compares numbers within the strings by value: "2" comes before "10". */
static int compare_in_natural_order(const char *left, const char *right)
{
    while (*left != '\0' && *right != '\0') {
        if (isdigit((unsigned char)*left) && isdigit((unsigned char)*right)) {
            char *left_end, *right_end;
            double left_number = strtod(left, &left_end), right_number = strtod(right, &right_end);
            if (left_number != right_number) {
                return left_number < right_number ? -1 : 1;
            }
            left = left_end;
            right = right_end;
        } else if (*left != *right) {
            return (unsigned char)*left < (unsigned char)*right ? -1 : 1;
        } else {
            left++;
            right++;
        }
    }
    return (*left != '\0') - (*right != '\0');
}

static int compare_groups(const void *left_pointer, const void *right_pointer)
{
    const struct many_run_group *left = left_pointer, *right = right_pointer;
    int order = strcmp(left->path, right->path);
    order = order != 0 ? order : compare_in_natural_order(left->params, right->params);
    order = order != 0 ? order
                       : strcmp(left->commit_time != NULL ? left->commit_time : "",
                                right->commit_time != NULL ? right->commit_time : "");
    return order != 0 ? order
                      : compare_in_natural_order(left->value != NULL ? left->value : "",
                                                 right->value != NULL ? right->value : "");
}

static int compare_nodes_by_name(const void *left, const void *right)
{
    return compare_in_natural_order(((const struct many_node_totals *)left)->name,
                                    ((const struct many_node_totals *)right)->name);
}

static int compare_transfers_by_bytes(const void *left_pointer, const void *right_pointer)
{
    const struct many_transfer_totals *left = left_pointer, *right = right_pointer;
    bool is_left_rest = *left->server == '\0', is_right_rest = *right->server == '\0';
    if (is_left_rest != is_right_rest || left->bytes != right->bytes) {
        return is_left_rest != is_right_rest ? is_left_rest - is_right_rest
               : left->bytes > right->bytes  ? -1
                                             : 1;
    }
    int order = strcmp(left->server, right->server);
    return order != 0 ? order : strcmp(left->puller, right->puller);
}

static void sort_array(void *list, size_t count, size_t item_bytes,
                       int (*order)(const void *left, const void *right))
{
    if (count > 1) {
        qsort(list, count, item_bytes, order);
    }
}

/* Updates each run to the new index of its group, and gives each group its range of runs. */
static void assign_runs_to_groups(struct many_result_set *set)
{
    size_t *new_indices = sim_calloc(set->group_count + 1, sizeof *new_indices);
    for (size_t i = 0; i < set->group_count; i++) {
        new_indices[set->groups[i].unsorted_index] = i;
    }
    for (size_t i = 0; i < set->run_count; i++) {
        set->runs[i].group = new_indices[set->runs[i].group];
    }
    free(new_indices);
    many_sort_runs(set);
    for (size_t i = set->run_count; i-- > 0;) {
        struct many_run_group *group = &set->groups[set->runs[i].group];
        group->first_run = i;
        group->run_count += 1;
    }
}

/* Makes node names printable. They stay raw while reading, because they are compared with database rows. */
static void make_names_printable(struct many_result_set *set, struct many_run_group *group)
{
    for (size_t i = 0; i < group->node_count; i++) {
        group->nodes[i].name = many_copy_printable(set, group->nodes[i].name);
    }
    for (size_t i = 0; i < group->transfer_count; i++) {
        group->transfers[i].server = many_copy_printable(set, group->transfers[i].server);
        group->transfers[i].puller = many_copy_printable(set, group->transfers[i].puller);
    }
}

/* The groups that share the name of a scenario. Each array is indexed by `is_traced`. */
struct same_name_scenarios {
    struct rp_view name;
    const char *paths[2]; /* the file path of one scenario with this name, or NULL */
    bool has_several_paths[2];
};

static bool has_other_path(const struct same_name_scenarios *all, bool is_traced, const char *path)
{
    return all->has_several_paths[is_traced] ||
           (all->paths[is_traced] != NULL && strcmp(all->paths[is_traced], path) != 0);
}

static void mark_duplicate_scenario_names(struct many_result_set *set)
{
    struct rp_table by_name;
    rp_table_init(&by_name, sim_libc_alloc());
    for (size_t i = 0; i < set->group_count; i++) {
        const struct many_run_group *group = &set->groups[i];
        struct same_name_scenarios *all =
            sim_arena_record(&set->arena, &by_name, rp_view_text(group->scenario), sizeof *all);
        all->has_several_paths[group->is_traced] =
            has_other_path(all, group->is_traced, group->path);
        all->paths[group->is_traced] = group->path;
    }
    for (size_t i = 0; i < set->group_count; i++) {
        struct many_run_group *group = &set->groups[i];
        const struct same_name_scenarios *all =
            rp_table_get(&by_name, rp_view_text(group->scenario));
        group->has_namesake = all->has_several_paths[group->is_traced];
        group->is_also_simulated = group->is_traced && has_other_path(all, false, group->path);
    }
    rp_table_clear(&by_name);
}

static int check_query(const struct many_result_set *set, const struct many_query *query,
                       char note_out[REPORT_NOTE_BYTES])
{
    bool has_value = query->by == NULL, has_window = query->window == NULL;
    int windows = (int)strlen(set->windows) - 2, params = (int)strlen(set->params) - 2;
    for (size_t i = 0; i < set->group_count; i++) {
        has_value = has_value || set->groups[i].value != NULL;
        has_window = has_window || set->groups[i].bin_count > 0;
    }
    if (set->run_count == 0) {
        snprintf(note_out, REPORT_NOTE_BYTES, "%.300s: no run has finished with a result yet",
                 set->first_source_path);
    } else if (!has_value) {
        snprintf(note_out, REPORT_NOTE_BYTES, "--by %.60s: no parameter of that name; there %s%.*s",
                 query->by, params > 0 ? "are: " : "is none", params > 0 ? params : 0, set->params);
    } else if (!has_window && windows <= 0) {
        snprintf(note_out, REPORT_NOTE_BYTES,
                 "--window %.60s: the scenarios name no windows (c:window)", query->window);
    } else if (!has_window) {
        snprintf(note_out, REPORT_NOTE_BYTES,
                 "--window %.60s: nothing was committed in a window of that name; there are: %.*s",
                 query->window, windows, set->windows);
    } else {
        return REPORT_OK;
    }
    return REPORT_ERR_READ;
}

int many_sort_and_validate(struct many_result_set *set, const struct many_query *query,
                           char note_out[REPORT_NOTE_BYTES])
{
    RP_ASSERT(set->source_count > 0);
    for (size_t i = 0; i < set->group_count; i++) {
        struct many_run_group *group = &set->groups[i];
        group->unsorted_index = i;
        make_names_printable(set, group);
        sort_array(group->nodes, group->node_count, sizeof *group->nodes, compare_nodes_by_name);
        sort_array(group->transfers, group->transfer_count, sizeof *group->transfers,
                   compare_transfers_by_bytes);
    }
    sort_array(set->groups, set->group_count, sizeof *set->groups, compare_groups);
    assign_runs_to_groups(set);
    mark_duplicate_scenario_names(set);
    return check_query(set, query, note_out);
}
