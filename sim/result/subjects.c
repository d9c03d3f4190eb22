#include "sim/result/subjects.h"

#include <stdlib.h>

#include "protocol/base/panic.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"

static void mention(struct sim_mentions *mentions, struct rp_view text)
{
    if (text.length_bytes != 0 && mentions->count < SIM_MENTION_MAX) {
        mentions->texts[mentions->count++] = text;
    }
}

void sim_mentions_add_arguments(struct sim_mentions *mentions, const char *format,
                                va_list arguments)
{
    for (const char *at = strchr(format, '%'); at != NULL; at = strchr(at + 1, '%')) {
        at += 1 + strspn(at + 1, "0123456789.+- #");
        const int precision = *at == '*' ? va_arg(arguments, int) : -1;
        const size_t modifier_bytes = strspn(at, "*lz");
        at += modifier_bytes;
        RP_ASSERT(*at != '\0' && strchr("%sfgcdux", *at) != NULL);
        /* NOLINTBEGIN(bugprone-branch-clone): the branches skip arguments of different types. */
        if (*at == 's') {
            const char *text = va_arg(arguments, const char *);
            mention(mentions, rp_view_make(text, precision < 0 ? 0 : (size_t)precision));
        } else if (*at == 'f' || *at == 'g') {
            (void)va_arg(arguments, double);
        } else if (at[-1] == 'l' && at[-2] == 'l') {
            (void)va_arg(arguments, unsigned long long);
        } else if (at[-1] == 'l' || at[-1] == 'z') {
            (void)va_arg(arguments, size_t);
        } else if (*at != '%') {
            (void)va_arg(arguments, unsigned);
        }
        /* NOLINTEND(bugprone-branch-clone) */
    }
}

void sim_mentions_add_observation(struct sim_mentions *mentions, const struct rp_observation *seen)
{
    struct rp_field_value values[RP_OBSERVATION_FIELD_MAX];
    for (size_t row = rp_observation_values(seen, values); row-- > 0;) {
        if (strcmp(values[row].field->name, "index") == 0) {
            mentions->log_index = values[row].number;
        }
    }
    mention(mentions, seen->path);
    mention(mentions, seen->peer_id);
}

void sim_subjects_add(char *list[SIM_SUBJECT_MAX + 1], struct rp_view name)
{
    size_t row = 0;
    while (list[row] != NULL && !rp_view_is(name, list[row])) {
        row += 1;
    }
    if (row < SIM_SUBJECT_MAX && list[row] == NULL && name.length_bytes != 0) {
        list[row] = sim_copy_view(name);
    }
}

void sim_subjects_clear(struct sim_subjects *subjects)
{
    for (size_t row = 0; row < SIM_SUBJECT_MAX; row += 1) {
        free(subjects->files[row]);
        free(subjects->nodes[row]);
    }
}

json_t *sim_subjects_json(const struct sim_subjects *subjects, json_t *(*make_text)(const char *))
{
    json_t *files = json_array(), *nodes = json_array(), *entries = json_array();
    for (char *const *file = subjects->files; *file != NULL; file += 1) {
        json_array_append_new(files, make_text(*file));
    }
    for (char *const *node = subjects->nodes; *node != NULL; node += 1) {
        json_array_append_new(nodes, make_text(*node));
    }
    if (subjects->log_index != 0) {
        json_array_append_new(entries, sim_json_count(subjects->log_index));
    }
    return json_pack("{so so so}", "files", files, "nodes", nodes, "log_entries", entries);
}
