#include "sim/import/workload/scenario.h"

#include <ctype.h>
#include <inttypes.h>

#define NAME_BYTES_MAX 60
#define FLUSH_EVERY_S  5
#define FLUSHES_MAX    1000 /* longer scenarios flush less often */
#define LIMIT_SPARE_S  3600

const char *import_lua_string(struct import_job *job, const char *text)
{
    char *literal = import_allocate(job, 2 * strlen(text) + 3), *to = literal;
    *to++ = '"';
    for (; *text != '\0'; text += 1) {
        if (*text == '"' || *text == '\\') {
            *to++ = '\\';
        }
        *to++ = *text;
    }
    *to = '"';
    return literal;
}

const char *import_lua_duration(struct import_job *job, int64_t duration_ms)
{
    int64_t hours = duration_ms / 3600000, minutes = duration_ms / 60000 % 60;
    int64_t seconds = duration_ms / 1000 % 60, tenths = duration_ms / 100 % 10;
    const char *text = hours > 0 ? import_format(job, "%" PRId64 "h", hours) : "";
    if (minutes > 0) {
        text = import_format(job, "%s%" PRId64 "m", text, minutes);
    }
    if (tenths > 0) {
        return import_format(job, "%s%" PRId64 ".%" PRId64 "s", text, seconds, tenths);
    }
    return seconds > 0 || *text == '\0' ? import_format(job, "%s%" PRId64 "s", text, seconds)
                                        : text;
}

void import_lua_add_pair(struct import_job *job, import_texts *pairs, const char *key,
                         const char *lua)
{
    if (lua != NULL) {
        *IMPORT_APPEND(job, *pairs) = import_format(job, "%s = %s", key, lua);
    }
}

const char *import_lua_table(struct import_job *job, const import_texts *pairs, const char *empty)
{
    return pairs->count == 0 ? empty
                             : import_format(job, "{ %s }", import_join(job, pairs, SIZE_MAX));
}

const char *import_lua_strings(struct import_job *job, const import_texts *texts)
{
    import_texts strings = {0};
    for (size_t index = 0; index < texts->count; index += 1) {
        *IMPORT_APPEND(job, strings) = import_lua_string(job, texts->items[index]);
    }
    return import_lua_table(job, &strings, NULL);
}

/* The name of a scenario consists of lowercase letters, digits and "-". */
static const char *scenario_name(struct import_job *job,
                                 const struct import_scenario_header *heading)
{
    char *name =
        import_format(job, "%.*s-%s", NAME_BYTES_MAX, heading->application, heading->purpose);
    for (char *at = name; *at != '\0'; at += 1) {
        *at = (char)(isalnum((unsigned char)*at) ? tolower((unsigned char)*at) : '-');
    }
    return name + strspn(name, "-");
}

void import_begin_scenario(struct import_job *job, const struct import_cluster *cluster,
                           const struct import_scenario_header *heading)
{
    const size_t *counts = cluster->node_counts;
    struct sim_builder *lua = &job->scenario;
    sim_builder_text(lua, "\n");
    for (size_t index = 0; index < cluster->configs.count; index += 1) {
        sim_builder_format(lua, "%s%s\n%s", index == 0 ? "local configs = {}\n" : "",
                           cluster->configs.items[index],
                           index + 1 == cluster->configs.count ? "\n" : "");
    }
    sim_builder_format(lua,
                       "return {\n"
                       "  name = \"%s\",\n"
                       "  about = %s,\n"
                       "  -- The load is synthetic: `files` at first, then one more at the "
                       "interval `every`. Change it with --set.\n"
                       "  params = { files = 20, every = \"%" PRId64 "s\", bytes = \"64KiB\"%s },\n"
                       "  cluster = {\n"
                       "    writers = %zu, readers = %zu",
                       scenario_name(job, heading), import_lua_string(job, heading->about),
                       import_max(FLUSH_EVERY_S, heading->span_s / FLUSHES_MAX),
                       heading->more_params, counts[IMPORT_WRITER], counts[IMPORT_READER]);
    if (counts[IMPORT_COMPACTOR] > 0) {
        sim_builder_format(lua, ", compactors = %zu", counts[IMPORT_COMPACTOR]);
    }
    for (size_t index = 0; index < cluster->keys.count; index += 1) {
        sim_builder_format(lua, ",\n    %s", cluster->keys.items[index]);
    }
    sim_builder_format(lua,
                       ",\n"
                       "  },\n"
                       "  limit = \"%" PRId64 "h\",\n"
                       "  expect = { lost = 0 }, -- the run fails if a file is lost\n"
                       "  run = function(c)\n",
                       1 + (heading->span_s + LIMIT_SPARE_S) / 3600);
    for (enum import_section section = IMPORT_SEVERE; section <= IMPORT_WARNING; section += 1) {
        for (size_t index = 0; index < job->notes[section].count; index += 1) {
            sim_builder_format(
                lua, "    c:warn(%s)\n",
                import_lua_string(job, import_get_summary_note(job, section, index)));
        }
    }
    sim_builder_text(
        lua,
        "    c:go(function() c:flush{ files = c.params.files, bytes = c.params.bytes } end)\n");
}
