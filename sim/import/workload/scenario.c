#include "sim/import/workload/scenario.h"

#include <ctype.h>
#include <inttypes.h>

#define SUBJECT_BYTES_MAX 60
#define FLUSH_EVERY_S     5
#define FLUSHES_MAX       1000 /* longer stories flush less often */
#define LIMIT_SPARE_S     3600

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

void import_lua_put(struct import_job *job, struct import_list *pairs, const char *key,
                    const char *lua)
{
    if (lua != NULL) {
        import_append(job, pairs, import_format(job, "%s = %s", key, lua));
    }
}

const char *import_lua_table(struct import_job *job, const struct import_list *pairs)
{
    return pairs->count == 0 ? NULL
                             : import_format(job, "{ %s }", import_join(job, pairs, SIZE_MAX));
}

const char *import_lua_strings(struct import_job *job, const struct import_list *texts)
{
    struct import_list strings = {NULL, 0, 0};
    for (size_t index = 0; index < texts->count; index += 1) {
        import_append_text(job, &strings, import_lua_string(job, texts->items[index]));
    }
    return import_lua_table(job, &strings);
}

/* Names of scenarios have small letters, digits and "-". */
static const char *scenario_name(struct import_job *job, const char *subject, const char *sort)
{
    char *name = import_format(job, "%.*s-%s", SUBJECT_BYTES_MAX, subject, sort);
    for (char *at = name; *at != '\0'; at += 1) {
        *at = (char)(isalnum((unsigned char)*at) ? tolower((unsigned char)*at) : '-');
    }
    return name + strspn(name, "-");
}

void import_lua_begin(struct import_job *job, const struct import_declaration *declaration)
{
    const size_t *counts = declaration->node_counts;
    int64_t every_s = declaration->span_s / FLUSHES_MAX;
    FILE *lua = job->scenario;
    for (size_t index = 0; index < declaration->configs.count; index += 1) {
        import_print(lua, "%s%s\n%s", index == 0 ? "local configs = {}\n" : "",
                     (char *)declaration->configs.items[index],
                     index + 1 == declaration->configs.count ? "\n" : "");
    }
    import_print(lua, "return {\n  name = \"%s\",\n  about = %s,\n",
                 scenario_name(job, declaration->subject, declaration->sort),
                 import_lua_string(job, declaration->about));
    import_print(lua, "  -- The load is made up: this many files at first, then one more at this "
                      "interval. --set changes it.\n");
    import_print(lua, "  params = { files = 20, every = \"%" PRId64 "s\", bytes = \"64KiB\"%s },\n",
                 every_s < FLUSH_EVERY_S ? FLUSH_EVERY_S : every_s, declaration->params_more);
    import_print(lua, "  cluster = {\n    writers = %zu, readers = %zu", counts[IMPORT_WRITER],
                 counts[IMPORT_READER]);
    if (counts[IMPORT_COMPACTOR] > 0) {
        import_print(lua, ", compactors = %zu", counts[IMPORT_COMPACTOR]);
    }
    for (size_t index = 0; index < declaration->cluster_keys.count; index += 1) {
        import_print(lua, ",\n    %s", (char *)declaration->cluster_keys.items[index]);
    }
    import_print(lua, ",\n  },\n  limit = \"%" PRId64 "h\",\n",
                 1 + (declaration->span_s + LIMIT_SPARE_S) / 3600);
    import_print(lua, "  expect = { lost = 0 }, -- the run fails when more files are lost\n");
    import_print(lua, "  run = function(c)\n");
    for (enum import_section section = IMPORT_FIRST_WARNING; section <= IMPORT_WARNING;
         section += 1) {
        for (size_t index = 0; index < job->notes[section].count; index += 1) {
            import_print(lua, "    c:warn(%s)\n",
                         import_lua_string(job, import_note_text(job, section, index)));
        }
    }
    import_print(
        lua,
        "    c:go(function() c:flush{ files = c.params.files, bytes = c.params.bytes } end)\n");
}

void import_lua_end(struct import_job *job)
{
    import_print(job->scenario, "  end,\n}\n");
}
