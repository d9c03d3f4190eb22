/* Remembers the result of a condition, so that its Lua function need not run after every instant.
 *
 * One evaluation is recorded. The result is kept if no Lua function that ran contains an assignment to a table or an
 * upvalue, and every C function that ran has declared what it read. Such an evaluation has no side effects, and
 * depends only on Lua's variables and on the declared inputs. It therefore returns the same result until other Lua
 * code runs or an input changes. All other conditions are evaluated every time. */
#ifndef REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_MEMO_H
#define REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_MEMO_H

#include "sim/script/sandbox/script_state.h"

#define SCRIPT_MEMO_INPUT_MAX 16

/* Reads one fact about a pod, without side effects. */
typedef bool script_input_fn(const struct sim_pod *pod);

/* A zeroed memo holds no result. */
struct script_memo {
    bool has_result, result;
    uint64_t entry_count; /* of the script, when the result was recorded */
    size_t input_count;
    struct script_input {
        script_input_fn *read;
        const struct sim_pod *pod;
        bool value;
    } inputs[SCRIPT_MEMO_INPUT_MAX];
    /* These members are used while recording. */
    lua_Hook limit_hook;   /* the sandbox's hook */
    size_t call_count;     /* of Lua and C functions */
    size_t unproven_count; /* calls that may have side effects or undeclared inputs */
};

/* Returns true if the condition would return `memo->result` again. */
bool script_memo_is_current(const struct script_memo *memo, const struct script *script);
/* Works like script_pcall(script, 0, 1), and keeps the result in the memo if possible. */
bool script_memo_record(struct script_memo *memo, struct script *script);

/* A C function without side effects may call one of the next two functions, once per call. */

/* Declares that the function's results depend only on its arguments. */
void script_memo_declare_constant(lua_State *lua);
/* Declares that the function's results depend only on its arguments and on `read(pod)`, and returns that value. */
bool script_memo_read(lua_State *lua, script_input_fn *read, const struct sim_pod *pod);

#endif
