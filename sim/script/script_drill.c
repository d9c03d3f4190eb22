/* The story of a drill, told ahead of time. Its coroutines are resumed in order of time, as in a run; but there is no
 * world, so a story may say what happens when, and nothing else. */
#include "sim/script/script_drill.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "sim/base/printable.h"
#include "sim/script/declare/script_declare.h"
#include "sim/script/record/script_record_text.h"
#include "sim/script/scheduler/script_story.h"

#define TELLER_KEY "script.drill"

struct task {
    struct task *next;
    lua_State *thread;
    int reference;
    rp_time_ns due_ns;
    bool is_main, is_endless, is_begun;
};

/* Functions that wait, and how often all of them go on. */
#define TASK_MAX 10000u
#define TURN_MAX 1000000u

struct teller {
    struct script *script;
    struct script_drill *drill;
    rp_time_ns now_ns;
    struct task *tasks; /* owned; in order of time, then of birth */
    size_t task_count, turn_count;
    size_t step_max;   /* room in the list */
    bool is_told;      /* `run` returned */
    bool is_repeating; /* the function of a c:every has its turn */
};

static struct teller *teller_of(lua_State *lua)
{
    (void)lua_getfield(lua, LUA_REGISTRYINDEX, TELLER_KEY);
    struct teller *teller = lua_touserdata(lua, -1);
    lua_pop(lua, 1);
    return teller;
}

/* ---- Time ---------------------------------------------------------------------------------------- */

static void enqueue(struct teller *teller, struct task *task, rp_time_ns due_ns)
{
    struct task **at = &teller->tasks;
    while (*at != NULL && (*at)->due_ns <= due_ns) {
        at = &(*at)->next;
    }
    task->due_ns = due_ns;
    task->next = *at;
    *at = task;
}

static rp_time_ns later(lua_State *lua, rp_time_ns now_ns, uint64_t span_ns, const char *call)
{
    if (span_ns >= RP_TIME_NEVER - now_ns) {
        luaL_error(lua, "%s: the time is too far away", call);
    }
    return now_ns + span_ns;
}

/* Of the function on top of the stack, which is taken. */
static struct task *new_task(lua_State *lua, rp_time_ns due_ns)
{
    struct teller *teller = teller_of(lua);
    if (teller->task_count == TASK_MAX) {
        luaL_error(lua, "more than %d functions wait for their time", (int)TASK_MAX);
    }
    lua_State *thread = lua_newthread(lua);
    struct task *task = calloc(1, sizeof *task);
    if (task == NULL) {
        luaL_error(lua, "out of memory");
        return NULL;
    }
    enqueue(teller, task, due_ns);
    teller->task_count += 1;
    task->thread = thread;
    task->reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    lua_xmove(lua, thread, 1);
    return task;
}

/* A coroutine gives the scheduler the time at which it goes on. */
static int call_sleep(lua_State *lua)
{
    script_check_sleep(lua, "c:sleep");
    uint64_t span_ns = script_draw_duration(lua, 2, "c:sleep");
    lua_pushinteger(lua, (lua_Integer)later(lua, teller_of(lua)->now_ns, span_ns, "c:sleep"));
    return lua_yield(lua, 1);
}

static int call_now(lua_State *lua)
{
    script_check_self(lua, "c:now");
    lua_pushnumber(lua, (lua_Number)teller_of(lua)->now_ns / (lua_Number)RP_NS_PER_S);
    return 1;
}

static int call_go(lua_State *lua)
{
    script_check_self(lua, "c:go");
    script_take_function(lua, 2, "c:go");
    lua_settop(lua, 2);
    (void)new_task(lua, teller_of(lua)->now_ns);
    return 0;
}

static int call_at(lua_State *lua)
{
    script_check_self(lua, "c:at");
    rp_time_ns now_ns = teller_of(lua)->now_ns;
    uint64_t at_ns = script_draw_duration(lua, 2, "c:at");
    script_take_function(lua, 3, "c:at");
    lua_settop(lua, 3);
    (void)new_task(lua, at_ns < now_ns ? now_ns : at_ns);
    return 0;
}

/* The coroutine of c:every: upvalues are the interval's ends and the function. */
static int tick(lua_State *lua, int status, lua_KContext due_ns);

static int tick_returned(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    rp_time_ns now_ns = teller_of(lua)->now_ns;
    struct sim_range every_ns = {(uint64_t)lua_tointeger(lua, lua_upvalueindex(1)),
                                 (uint64_t)lua_tointeger(lua, lua_upvalueindex(2))};
    rp_time_ns due_ns = script_next_tick(script_of(lua), every_ns, (rp_time_ns)context, now_ns);
    due_ns = later(lua, now_ns, due_ns - now_ns, "c:every");
    lua_pushinteger(lua, (lua_Integer)due_ns);
    return lua_yieldk(lua, 1, (lua_KContext)due_ns, tick);
}

static int tick(lua_State *lua, int status, lua_KContext due_ns)
{
    (void)status;
    lua_settop(lua, 0);
    lua_pushvalue(lua, lua_upvalueindex(3));
    lua_callk(lua, 0, 0, due_ns, tick_returned);
    return tick_returned(lua, LUA_OK, due_ns);
}

static int first_tick(lua_State *lua)
{
    return tick_returned(lua, LUA_OK, (lua_KContext)teller_of(lua)->now_ns);
}

static int call_every(lua_State *lua)
{
    script_check_self(lua, "c:every");
    struct sim_range every_ns = script_take_interval(lua, 2, "c:every");
    script_take_function(lua, 3, "c:every");
    lua_settop(lua, 3);
    lua_pushinteger(lua, (lua_Integer)every_ns.low);
    lua_pushinteger(lua, (lua_Integer)every_ns.high);
    lua_rotate(lua, 3, -1);
    lua_pushcclosure(lua, first_tick, 3);
    new_task(lua, teller_of(lua)->now_ns)->is_endless = true;
    return 0;
}

/* ---- Steps --------------------------------------------------------------------------------------- */

static char *copy_node(lua_State *lua)
{
    (void)lua_getiuservalue(lua, 1, 1);
    char *copy = lua_isnil(lua, -1) ? NULL : script_copy_text(lua, lua_tostring(lua, -1));
    lua_pop(lua, 1);
    return copy;
}

static struct script_drill_step *add_step(lua_State *lua, enum script_drill_kind kind)
{
    struct teller *teller = teller_of(lua);
    struct script_drill *drill = teller->drill;
    if (drill->step_count == SCRIPT_DRILL_STEP_MAX) {
        luaL_error(lua, "a drill has at most %d faults", (int)SCRIPT_DRILL_STEP_MAX);
    }
    if (drill->step_count == teller->step_max) {
        size_t step_max = teller->step_max == 0 ? 16 : 2 * teller->step_max;
        struct script_drill_step *steps = realloc(drill->steps, step_max * sizeof *steps);
        if (steps == NULL) {
            luaL_error(lua, "out of memory");
            return NULL;
        }
        drill->steps = steps;
        teller->step_max = step_max;
    }
    struct script_drill_step *step = &drill->steps[drill->step_count];
    memset(step, 0, sizeof *step);
    drill->step_count += 1;
    step->at_ns = teller->now_ns;
    step->is_repeated = teller->is_repeating;
    step->kind = kind;
    step->node = copy_node(lua);
    return step;
}

/* Without Lua's quotes, which logs would escape. */
static void put_duration(struct record_text *text, int64_t duration_ns)
{
    struct record_text quoted = {NULL, 0, 0, false};
    record_put_duration(&quoted, duration_ns);
    if (!quoted.is_failed) {
        record_put(text, quoted.bytes + 1, quoted.length_bytes - 2);
    }
    text->is_failed = text->is_failed || quoted.is_failed;
    record_text_clear(&quoted);
}

/* The text and " (file.lua:7)" become the step's. */
static void name_step(lua_State *lua, struct script_drill_step *step, struct record_text *text)
{
    char place[128];
    script_write_place(lua, place, sizeof place);
    size_t place_length = strlen(place);
    step->place_at = text->length_bytes + 2;
    record_say(text, " (%.*s)", place_length < 2 ? 0 : (int)place_length - 2, place);
    step->text = text->bytes;
    if (text->is_failed) {
        luaL_error(lua, "out of memory");
    }
}

static void name_right(lua_State *lua, struct script_drill_step *step, const char *what)
{
    struct record_text text = {NULL, 0, 0, false};
    step->is_right = true;
    record_say(&text, "%s", what);
    name_step(lua, step, &text);
}

/* As it was drawn, where the story gives a range; the value is on top of the stack. */
static void name_disk(lua_State *lua, struct script_drill_step *step)
{
    const struct fault_disk_row *row = &fault_disk_rows[step->disk.kind];
    struct record_text text = {NULL, 0, 0, false};
    record_say(&text, "disk %s", row->key);
    if (step->disk.is_set && row->value != FAULT_VALUE_FLAG) {
        record_say(&text, " = ");
        switch (row->value) {
        case FAULT_VALUE_DURATION:
        case FAULT_VALUE_PERIOD: put_duration(&text, (int64_t)step->disk.value); break;
        case FAULT_VALUE_SIZE:
            record_say(&text, "%llu", (unsigned long long)step->disk.value);
            break;
        default: (void)record_put_value(lua, lua_gettop(lua), 0, NULL, &text); break;
        }
    }
    name_step(lua, step, &text);
}

static void name_clock(lua_State *lua, struct script_drill_step *step,
                       const struct script_clock_change *change)
{
    struct record_text text = {NULL, 0, 0, false};
    record_say(&text, "clock");
    if (change->has_skew) {
        record_say(&text, " skew = ");
        put_duration(&text, change->skew_ns);
    }
    if (change->has_jump) {
        record_say(&text, " jump = ");
        put_duration(&text, change->jump_ns);
    }
    if (change->has_drift) {
        record_say(&text, " drift_ppm = %lld", (long long)change->drift_ppm);
    }
    name_step(lua, step, &text);
}

static void name_hostile(lua_State *lua, struct script_drill_step *step)
{
    struct record_text text = {NULL, 0, 0, false};
    record_say(&text, "hostile %s", fault_hostile_name(step->hostile.kind));
    name_step(lua, step, &text);
}

static void refuse_medium(lua_State *lua, enum fault_disk_kind kind)
{
    if (kind == FAULT_DISK_TORN || kind == FAULT_DISK_LOSE_UNSYNCED ||
        kind == FAULT_DISK_LIE_ABOUT_SYNC) {
        luaL_error(lua,
                   "n:disk: %s: cannot be done to a real disk, as it is about what a kill leaves "
                   "there",
                   fault_disk_rows[kind].key);
    }
}

static int node_disk(lua_State *lua)
{
    struct script_disk_change changes[FAULT_DISK_COUNT];
    script_check_self(lua, "n:disk");
    if (!script_take_disk(lua, changes)) {
        name_right(lua, add_step(lua, SCRIPT_DRILL_DISK), "disk");
    }
    for (int row = 0; row < FAULT_DISK_COUNT; row += 1) {
        if (!changes[row].is_given) {
            continue;
        }
        enum fault_disk_kind kind = (enum fault_disk_kind)row;
        refuse_medium(lua, kind);
        struct script_drill_step *step = add_step(lua, SCRIPT_DRILL_DISK);
        step->disk.kind = kind;
        step->disk.is_set = changes[row].is_set;
        step->disk.value = changes[row].value;
        (void)script_get(lua, 2, fault_disk_rows[row].key);
        name_disk(lua, step);
        lua_settop(lua, 2);
    }
    return 0;
}

static int node_clock(lua_State *lua)
{
    struct script_clock_change change;
    script_check_self(lua, "n:clock");
    lua_settop(lua, 2);
    if (!script_take_clock(lua, &change)) {
        name_right(lua, add_step(lua, SCRIPT_DRILL_CLOCK), "clock");
        return 0;
    }
    struct script_drill_step *step = add_step(lua, SCRIPT_DRILL_CLOCK);
    step->clock.has_skew = change.has_skew;
    step->clock.has_drift = change.has_drift;
    step->clock.skew_ns = change.skew_ns;
    step->clock.jump_ns = change.jump_ns;
    step->clock.drift_ppm = change.drift_ppm;
    name_clock(lua, step, &change);
    return 0;
}

static void take_paths(lua_State *lua, struct script_drill_step *step)
{
    if (!lua_istable(lua, 3)) {
        luaL_error(lua, "n:hostile: paths: a drill takes a list of paths, and no pattern");
    }
    lua_Integer count = luaL_len(lua, 3);
    if (count < 0 || count > SCRIPT_FILE_COUNT_MAX) {
        luaL_error(lua, "n:hostile: paths: more than a million paths");
    }
    step->paths = calloc((size_t)count + 1, sizeof *step->paths);
    if (step->paths == NULL) {
        luaL_error(lua, "out of memory");
        return;
    }
    for (lua_Integer row = 1; row <= count; row += 1) {
        lua_rawgeti(lua, 3, row);
        step->paths[step->path_count] =
            script_copy_text(lua, script_take_text(lua, -1, "n:hostile: paths"));
        step->path_count += 1;
        lua_pop(lua, 1);
    }
}

static int node_hostile(lua_State *lua)
{
    script_check_self(lua, "n:hostile");
    lua_settop(lua, 2);
    if (lua_isnil(lua, 2)) {
        name_right(lua, add_step(lua, SCRIPT_DRILL_HOSTILE), "hostile");
        return 0;
    }
    struct fault_hostile_spec spec;
    uint64_t duration_ns = script_take_hostile(lua, &spec);
    struct script_drill_step *step = add_step(lua, SCRIPT_DRILL_HOSTILE);
    step->hostile = spec;
    step->hostile_ns = duration_ns;
    name_hostile(lua, step);
    if (script_get(lua, 2, "paths")) {
        take_paths(lua, step);
    }
    return 0;
}

/* ---- Objects ------------------------------------------------------------------------------------- */

static const luaL_Reg node_methods[] = {
    {"clock", node_clock}, {"disk", node_disk}, {"hostile", node_hostile}, {NULL, NULL}};

/* c:node(id); without an id: the node that reads the file. */
static int call_node(lua_State *lua)
{
    script_check_self(lua, "c:node");
    lua_settop(lua, 2);
    if (!lua_isnil(lua, 2)) {
        (void)script_take_name(lua, 2, "c:node");
    }
    script_push_object(lua, SCRIPT_NODE_TYPE, node_methods);
    lua_pushvalue(lua, 2);
    (void)lua_setiuservalue(lua, -2, 1);
    return 1;
}

static const luaL_Reg cluster_methods[] = {
    {"sleep", call_sleep}, {"now", call_now},   {"go", call_go}, {"at", call_at},
    {"every", call_every}, {"node", call_node}, {NULL, NULL}};

/* A call that scenarios have: upvalues are its object and name. */
static int refuse_call(lua_State *lua)
{
    return luaL_error(lua,
                      "%s:%s: cannot be done to a real node; a drill has n:clock, n:disk and "
                      "n:hostile, with c:node, c:sleep, c:at, c:every, c:go and c:now",
                      lua_tostring(lua, lua_upvalueindex(1)),
                      lua_tostring(lua, lua_upvalueindex(2)));
}

static bool has_method(const luaL_Reg *methods, const char *name)
{
    for (; methods->name != NULL; methods += 1) {
        if (strcmp(methods->name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* Adds to the methods of the object on top of the stack those that a drill lacks. */
static void add_refusals(lua_State *lua, const char *object, const luaL_Reg *own)
{
    (void)luaL_getmetafield(lua, -1, "__index");
    (void)lua_getupvalue(lua, -1, 1);
    for (const struct script_method_table *row = script_method_tables; row->object != NULL;
         row += 1) {
        for (const luaL_Reg *method = row->methods;
             strcmp(row->object, object) == 0 && method->name != NULL; method += 1) {
            if (!has_method(own, method->name)) {
                lua_pushstring(lua, object);
                lua_pushstring(lua, method->name);
                lua_pushcclosure(lua, refuse_call, 2);
                lua_setfield(lua, -2, method->name);
            }
        }
    }
    lua_pop(lua, 2);
}

static void set_field(lua_State *lua, const char *name)
{
    (void)luaL_getmetafield(lua, -2, "__index");
    (void)lua_getupvalue(lua, -1, 1);
    lua_pushvalue(lua, -3);
    lua_setfield(lua, -2, name);
    lua_pop(lua, 3);
}

/* Stack: the parameters, which are taken; the cluster comes in their place. */
static void push_cluster(lua_State *lua)
{
    static const luaL_Reg none[] = {{NULL, NULL}};
    script_push_object(lua, SCRIPT_NODE_TYPE, node_methods);
    add_refusals(lua, "n", node_methods);
    lua_pop(lua, 1);
    script_push_object(lua, SCRIPT_CLUSTER_TYPE, cluster_methods);
    add_refusals(lua, "c", cluster_methods);
    lua_rotate(lua, -2, 1);
    set_field(lua, "params");
    script_push_rng(lua);
    set_field(lua, "rng");
    script_push_object(lua, SCRIPT_NET_TYPE, none);
    add_refusals(lua, "c.net", none);
    set_field(lua, "net");
}

/* ---- The story ----------------------------------------------------------------------------------- */

/* Stack: the file's table, the parameters. */
static int begin(lua_State *lua)
{
    if (!script_get(lua, 1, "run") || !lua_isfunction(lua, -1)) {
        return luaL_error(lua, "run: expected a function, got %s", luaL_typename(lua, -1));
    }
    struct task *task = new_task(lua, 0);
    task->is_main = true;
    push_cluster(lua);
    lua_xmove(lua, task->thread, 1);
    return 0;
}

static void free_task(struct teller *teller, struct task *task)
{
    luaL_unref(teller->script->lua, LUA_REGISTRYINDEX, task->reference);
    free(task);
    teller->task_count -= 1;
}

/* False: the script's error is set. */
static bool resume(struct teller *teller, struct task *task)
{
    struct script *script = teller->script;
    int result_count = 0;
    script_rest(script);
    teller->is_repeating = task->is_endless;
    int status =
        lua_resume(task->thread, script->lua, task->is_main && !task->is_begun, &result_count);
    task->is_begun = true;
    if (status == LUA_YIELD && !script->is_over) {
        rp_time_ns due_ns = (rp_time_ns)lua_tointeger(task->thread, -1);
        lua_pop(task->thread, result_count);
        enqueue(teller, task, due_ns);
        return true;
    }
    if (status == LUA_ERRMEM) {
        script_out_of_memory(script, task->thread);
    } else if (status != LUA_OK) {
        script_take_error(script, task->thread);
    }
    teller->is_told = teller->is_told || task->is_main;
    free_task(teller, task);
    return status == LUA_OK && !script->is_over;
}

/* What the end of the story cuts off would never happen, and nobody would notice. */
static bool check_rest(const struct teller *teller)
{
    for (const struct task *task = teller->tasks; task != NULL; task = task->next) {
        if (!task->is_endless) {
            char text[SCRIPT_TEXT_MAX], place[160];
            script_write_place(task->thread, place, sizeof place);
            if (!task->is_begun) {
                lua_Debug function;
                lua_pushvalue(task->thread, 1);
                (void)lua_getinfo(task->thread, ">S", &function);
                (void)snprintf(place, sizeof place, "%s:%d: ", function.short_src,
                               function.linedefined);
            }
            (void)snprintf(text, sizeof text,
                           "%sthis would come after the end of the story, which `run` reaches at "
                           "%.6g s; let it c:sleep until then",
                           place, (double)teller->now_ns / (double)RP_NS_PER_S);
            script_place_error(teller->script, text);
            return false;
        }
    }
    return true;
}

static bool begins_fault(const struct script_drill_step *step)
{
    struct fault_disk_spec disk = {.free_bytes = 0};
    switch (step->kind) {
    case SCRIPT_DRILL_DISK:
        fault_disk_change(&disk, step->disk.kind, step->disk.is_set, step->disk.value);
        return !step->is_right && fault_disk_has(&disk, step->disk.kind);
    case SCRIPT_DRILL_CLOCK:
        return step->clock.skew_ns != 0 || step->clock.jump_ns != 0 || step->clock.drift_ppm != 0;
    default: return !step->is_right;
    }
}

/* A fault that begins where the story ends would be over at once. What c:every does then is no mistake. */
static bool check_last_faults(const struct teller *teller)
{
    const struct script_drill *drill = teller->drill;
    for (size_t index = drill->step_count; index > 0; index -= 1) {
        const struct script_drill_step *step = &drill->steps[index - 1];
        if (step->at_ns < drill->end_ns) {
            return true;
        }
        if (!step->is_repeated && begins_fault(step)) {
            char text[SCRIPT_TEXT_MAX];
            const char *place = step->text + step->place_at;
            int place_length = (int)strlen(place) - 1;
            (void)snprintf(text, sizeof text,
                           "%.*s%s%.*s: the story ends here, and all faults with it; let `run` "
                           "c:sleep for as long as this one is to last",
                           place_length, place, place_length == 0 ? "" : ": ",
                           (int)step->place_at - 2, step->text);
            script_place_error(teller->script, text);
            return false;
        }
    }
    return true;
}

/* The parameters are on the stack, above the file's table. */
static bool tell(struct teller *teller)
{
    struct script *script = teller->script;
    lua_pushcfunction(script->lua, begin);
    lua_insert(script->lua, -3);
    if (!script_call(script, 2, 0)) {
        return false;
    }
    while (!teller->is_told) {
        struct task *task = teller->tasks;
        RP_ASSERT(task != NULL); /* `run` itself is among them */
        teller->tasks = task->next;
        teller->now_ns = task->due_ns;
        teller->turn_count += 1;
        if (teller->turn_count > TURN_MAX) {
            script_place_error(script, "run: a drill has an end, after a million sleeps at most");
            free_task(teller, task);
            return false;
        }
        if (!resume(teller, task)) {
            return false;
        }
    }
    teller->drill->end_ns = teller->now_ns;
    return check_rest(teller) && check_last_faults(teller);
}

static int set_teller(lua_State *lua)
{
    lua_setfield(lua, LUA_REGISTRYINDEX, TELLER_KEY);
    return 0;
}

static bool read_file(struct teller *teller)
{
    struct script *script = teller->script;
    struct script_declaration declaration;
    memset(&declaration, 0, sizeof declaration);
    lua_pushcfunction(script->lua, set_teller);
    lua_pushlightuserdata(script->lua, teller);
    bool is_ok = script_call(script, 1, 0) && script_open_file(script) &&
                 script_declare_head(script, NULL, 0, &declaration) && tell(teller);
    script_declaration_clear(&declaration);
    return is_ok;
}

int script_drill_read(const char *path, uint64_t seed, FILE *log, struct script_drill *drill_out,
                      char error_out[SCRIPT_TEXT_MAX])
{
    struct teller teller = {.drill = drill_out};
    memset(drill_out, 0, sizeof *drill_out);
    int error = script_new(path, seed, log, &teller.script);
    if (error != 0) {
        return error;
    }
    if (!read_file(&teller)) {
        char *printable = sim_printable_copy(teller.script->error);
        (void)snprintf(error_out, SCRIPT_TEXT_MAX, "%s",
                       printable == NULL ? "out of memory" : printable);
        free(printable);
        error = RP_ERR_INVALID;
        script_drill_clear(drill_out);
    }
    while (teller.tasks != NULL) {
        struct task *next = teller.tasks->next;
        free(teller.tasks);
        teller.tasks = next;
    }
    script_free(teller.script);
    return error;
}

void script_drill_clear(struct script_drill *drill)
{
    for (size_t index = 0; index < drill->step_count; index += 1) {
        struct script_drill_step *step = &drill->steps[index];
        for (size_t row = 0; row < step->path_count; row += 1) {
            free(step->paths[row]);
        }
        free(step->paths);
        free(step->node);
        free(step->text);
    }
    free(drill->steps);
    memset(drill, 0, sizeof *drill);
}
