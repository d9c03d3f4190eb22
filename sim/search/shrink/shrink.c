#include "sim/search/shrink/shrink.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/builder.h"
#include "sim/script/script.h"
#include "sim/search/shrink/passes.h"

struct search {
    const struct shrink_request *request;
    struct shrink_small *small;
    struct shrink_trials trials;
};

/* ---- The first run ---------------------------------------------------------------------------- */

/* Closes the file and returns its text, which the caller frees. */
static char *take_record(FILE *record)
{
    struct sim_builder text = {0};
    char block[4096];
    rewind(record);
    for (size_t count = 0; (count = fread(block, 1, sizeof block, record)) > 0;) {
        sim_builder_append(&text, rp_view_make(block, count));
    }
    (void)fclose(record);
    return sim_builder_take(&text);
}

static void fail(struct shrink_small *small, enum shrink_end end, const char *text)
{
    small->end = end;
    (void)snprintf(small->error, sizeof small->error, "%s", text);
}

/* False: there is nothing to make small; told. */
static bool judge_first(const struct shrink_request *request, struct shrink_small *small)
{
    const struct shrink_report *first = &small->first;
    if (first->is_complete ? first->end == SCRIPT_END_ERROR || first->end == SCRIPT_END_BROKEN
                           : !first->has_failure) {
        fail(small, SHRINK_ERROR, first->error);
    } else if (first->is_complete && first->end == SCRIPT_END_PASS) {
        fail(small, SHRINK_PASSES, "");
    } else if (!first->has_failure) {
        small->end = SHRINK_ERROR;
        (void)snprintf(small->error, sizeof small->error,
                       "%s: fails with seed %llu, but not by a violation of %s", request->path,
                       (unsigned long long)request->seed, request->property);
    } else if (strcmp(first->failure.place, "expect/not-seen") == 0) {
        fail(small, SHRINK_ERROR,
             "the run fails because an expected violation did not occur, so there is nothing to "
             "remove");
    } else {
        small->failure = first->failure;
        if (!request->is_faults_only) {
            small->failure.file[0] = '\0'; /* A smaller scenario may lose any file. */
        }
        return true;
    }
    return false;
}

static bool run_first(struct search *search)
{
    const struct shrink_request *request = search->request;
    struct shrink_small *small = search->small;
    FILE *record = tmpfile();
    if (record == NULL) {
        fail(small, SHRINK_ERROR, strerror(errno));
        return false;
    }
    double began_s = request->now();
    bool is_run =
        shrink_trial_run(&search->trials, (struct shrink_job){.record = record}, &small->first);
    double took_s = request->now() - began_s;
    const struct shrink_report *first = &small->first;
    bool is_early = first->has_failure && first->time_s > 0 && first->time_s < first->virtual_s;
    search->trials.run_s = took_s * (is_early ? first->time_s / first->virtual_s : 1);
    if (request->timeout_s <= 0) {
        search->trials.timeout_s = 60 + took_s * 20;
    }
    search->trials.record_max = small->first.record_count * 2 + 100000;
    if (!is_run) {
        fail(small, SHRINK_ERROR, small->first.error);
    }
    bool is_failed = is_run && judge_first(request, small);
    small->record = take_record(record);
    search->trials.target = small->failure;
    return is_failed;
}

/* ---- The search. search.lua describes these callbacks as shrink.Trials. ------------------------ */

static int first_failing(lua_State *lua)
{
    struct search *search = shrink_lua_context(lua);
    size_t count = lua_rawlen(lua, 1);
    const char **texts = (const char **)lua_newuserdatauv(lua, count * sizeof *texts, 0);
    for (size_t index = 0; index < count; index += 1) {
        (void)lua_rawgeti(lua, 1, (lua_Integer)index + 1);
        texts[index] = luaL_checkstring(lua, -1); /* The table keeps the string alive. */
        lua_pop(lua, 1);
    }
    size_t first = shrink_trials_first(&search->trials, texts, count);
    lua_pushinteger(lua, (lua_Integer)first + 1);
    return first < count;
}

static int is_over(lua_State *lua)
{
    const struct search *search = shrink_lua_context(lua);
    lua_pushboolean(lua, shrink_trials_are_over(&search->trials));
    return 1;
}

static int begin_phase(lua_State *lua)
{
    struct search *search = shrink_lua_context(lua);
    (void)snprintf(search->trials.phase, sizeof search->trials.phase, "%s",
                   luaL_checkstring(lua, 1));
    shrink_trials_show_progress(&search->trials);
    return 0;
}

static int set_fault_count(lua_State *lua)
{
    struct search *search = shrink_lua_context(lua);
    search->trials.fault_count = (size_t)luaL_checkinteger(lua, 1);
    return 0;
}

static int accept_any_file(lua_State *lua)
{
    struct search *search = shrink_lua_context(lua);
    lua_pushboolean(lua, search->trials.target.file[0] != '\0');
    search->small->failure.file[0] = search->trials.target.file[0] = '\0';
    shrink_trials_clear(&search->trials); /* The known answers were for the stricter target. */
    return 1;
}

static int add_controls(lua_State *lua)
{
    struct search *search = shrink_lua_context(lua);
    shrink_trials_add_controls(&search->trials, luaL_checkstring(lua, 1));
    return 0;
}

static int confirm(lua_State *lua)
{
    const struct search *search = shrink_lua_context(lua);
    const struct shrink_failure *target = &search->small->failure;
    struct shrink_report *last = &search->small->last;
    struct shrink_trials trials = search->trials;
    trials.record_max = 0;
    trials.is_interruptible = false; /* The result is worthless without this run. */
    FILE *record = tmpfile();
    if (record == NULL) {
        return 0;
    }
    bool is_run = shrink_trial_run(
        &trials, (struct shrink_job){lua_tostring(lua, 1), .record = record}, last);
    char *text = take_record(record);
    lua_pushstring(lua, text);
    free(text);
    return is_run && (target->is_crash ? shrink_is_alike(&last->failure, target)
                                       : last->end == SCRIPT_END_FAIL && last->has_target);
}

static void run_search(struct search *search)
{
    static const luaL_Reg functions[] = {{"first_failing", first_failing},
                                         {"is_over", is_over},
                                         {"begin_phase", begin_phase},
                                         {"set_fault_count", set_fault_count},
                                         {"accept_any_file", accept_any_file},
                                         {"add_controls", add_controls},
                                         {"confirm", confirm},
                                         {NULL, NULL}};
    struct shrink_small *small = search->small;
    json_t *result = shrink_lua_call("sim.search.shrink.search", "run",
                                     shrink_small_json(search->request, small),
                                     &(struct shrink_callbacks){functions, search});
    const char *text = json_string_value(json_object_get(result, "text"));
    const char *error = json_string_value(json_object_get(result, "error"));
    if (text == NULL) {
        fail(small, SHRINK_UNLIKE, error);
    } else {
        small->end =
            json_is_true(json_object_get(result, "is_cut_short")) ? SHRINK_CUT_SHORT : SHRINK_DONE;
        small->text = sim_copy_text(text);
        small->replay = json_incref(json_object_get(result, "replay"));
        small->fault_count = (size_t)json_integer_value(json_object_get(result, "fault_count"));
        small->kept_count = (size_t)json_integer_value(json_object_get(result, "kept_count"));
    }
    json_decref(result);
}

void shrink_make_small(const struct shrink_request *request, struct shrink_small *small_out)
{
    double began_s = request->now();
    memset(small_out, 0, sizeof *small_out);
    struct search search = {.request = request, .small = small_out};
    search.trials = (struct shrink_trials){
        .request = request,
        .is_interruptible = true,
        .is_no_loss = request->is_no_loss,
        .timeout_s = request->timeout_s > 0 ? request->timeout_s : 3600,
        .deadline_s = request->budget_s > 0 ? began_s + request->budget_s : 0,
    };
    if (run_first(&search)) {
        run_search(&search);
    }
    small_out->try_count = search.trials.try_count;
    small_out->run_count = search.trials.run_count;
    small_out->wall_s = request->now() - began_s;
    shrink_trials_clear(&search.trials);
}

void shrink_small_clear(struct shrink_small *small)
{
    free(small->record);
    free(small->text);
    json_decref(small->replay);
    memset(small, 0, sizeof *small);
}
