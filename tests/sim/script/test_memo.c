/* A condition with a memo ends its wait at the same instant as one that is evaluated every time. */
#include <stdio.h>

#include "sim/script/scheduler/script_memo.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

/* ---- Which evaluations are kept ----------------------------------------------------------------- */

static const struct {
    const char *name;
    const char *body; /* of the condition; `x`, `t` and `change` are upvalues */
    bool is_kept;
} bodies[] = {
    {"an upvalue is read", "return x > 0", true},
    {"locals are assigned", "local sum = 0 for i = 1, 3 do sum = sum + t[1] end return sum", true},
    {"a function without assignments is called", "return (function(...) return x end)(1)", true},
    {"an upvalue is assigned", "x = 0", false},
    {"a global is assigned", "y = 0", false},
    {"a field is assigned", "local u = t u.a = 0", false},
    {"an element is assigned", "local u = t u[1] = 0", false},
    {"a computed key is assigned", "local u = t u[x] = 0", false},
    {"a called function assigns", "change() return false", false},
    {"a tail call assigns", "return change()", false},
    {"a vararg function assigns", "(function(...) x = 0 end)() return false", false},
    {"a metamethod assigns", "return t.missing", false},
    {"a C function is called", "rawset(t, 1, 0) return false", false},
    {"a C function is called last", "return math.random(2)", false},
    {"a long function assigns at its end", "return long()", false},
};

TEST(only_evaluations_without_side_effects_are_kept, .end = ROWS(bodies))
{
    char text[512];
    struct script_memo memo;
    struct script *script = script_new("case.lua", 1, NULL);
    (void)snprintf(text, sizeof text,
                   "local x = 1 local function change() x = 0 end\n"
                   "local t = setmetatable({1}, {__index = change})\n"
                   "local long = load('local a = 0 ' .. ('a = a + 1 '):rep(1000) .. 'y = a')\n"
                   "return function() %s end",
                   bodies[_i].body);
    ck_assert(script_load_text(script->lua, "case.lua", rp_view_text(text)));
    ck_assert(script_pcall(script, 0, 1));
    lua_pushvalue(script->lua, -1);
    ck_assert(script_memo_record(&memo, script));
    ck_assert_msg(script_memo_is_current(&memo, script) == bodies[_i].is_kept, "%s",
                  bodies[_i].name);
    lua_pop(script->lua, 1);
    ck_assert(script_pcall(script, 0, 0));
    ck_assert(!script_memo_is_current(&memo, script));
    script_free(script);
}

TEST(the_instruction_limit_applies_while_recording)
{
    struct script_memo memo;
    struct script *script = script_new("case.lua", 1, NULL);
    ck_assert(script_load_text(script->lua, "case.lua", rp_view_text("while true do end")));
    ck_assert(!script_memo_record(&memo, script));
    ck_assert_ptr_nonnull(strstr(script->error, "50 million instructions"));
    ck_assert(!script_memo_is_current(&memo, script));
    script_free(script);
}

/* ---- Whole runs --------------------------------------------------------------------------------- */

/* Each condition calls `mark`, which either does nothing or prevents memos by an assignment. */
static const struct {
    const char *name, *body;
} scenarios[] = {
    {"a replaced pod", "c:every('1s', function() c:flush{} end)\n"
                       "local n = r:replace{identity = 'stable', start_delay = '10s'}\n"
                       "c:wait(function() mark() return not n:up() end)\n"
                       "c:wait(function() mark() return n:up() and n:ready() end)"},
    {"missing files", "c.net:isolate(r, {for_ = '10s'}) c:flush{} c:sleep('2s')\n"
                      "c:wait(function() mark() return r:holds_all() end)"},
    {"a variable of another coroutine", "local is_done c:at('20s', function() is_done = true end)\n"
                                        "c:wait(function() mark() return is_done end)"},
    {"a variable of another condition",
     "local is_late c:always('x', function() is_late = c:now() > 20 return true end, {every = 7})\n"
     "c:wait(function() mark() return is_late end)"},
    {"an input that only a later evaluation reads",
     "local n = c:add{} c:at('20s', function() r:stop{} end)\n"
     "c:wait(function() mark() return n:ready() and not r:up() end)"},
    {"more inputs than a memo holds",
     "c:at('20s', function() r:stop{} end)\n"
     "c:wait(function() mark() for _ = 1, 20 do w:up() end return not r:up() end)"},
    {"an undeclared input", "c:wait(function() mark() return r:up() and c:now() > 20 end)"},
    {"a failing invariant", "c:always('up', function() mark() return r:up() end)\n"
                            "c:sleep('20s') r:stop{}"},
};

static void run_scenario(const char *body, const char *mark, struct script_outcome *outcome)
{
    char text[1024];
    (void)snprintf(text, sizeof text,
                   "return { name = 'x', closing = 'short', run = function(c)\n"
                   "local function mark() %s end\n"
                   "local w, r = c:node('writer-1'), c:node('reader-1')\n%s\nend }",
                   mark, body);
    const struct script_options options = {.path = "case.lua", .text = text, .seed = 1};
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
    ck_assert_msg(outcome->is_run && outcome->end != SCRIPT_END_ERROR, "%s", outcome->error);
}

TEST(a_memo_saves_evaluations_and_changes_no_event, .end = ROWS(scenarios))
{
    struct script_outcome plain, memoized;
    run_scenario(scenarios[_i].body, "marked = true", &plain);
    run_scenario(scenarios[_i].body, "", &memoized);
    ck_assert_int_eq(memoized.end, plain.end);
    ck_assert_msg(memcmp(&memoized.result->fingerprint, &plain.result->fingerprint,
                         sizeof plain.result->fingerprint) == 0,
                  "%s", scenarios[_i].name);
    if (_i == 0) {
        ck_assert_uint_lt(memoized.script->entry_count * 5, plain.script->entry_count);
    }
    script_outcome_clear(&plain);
    script_outcome_clear(&memoized);
}
