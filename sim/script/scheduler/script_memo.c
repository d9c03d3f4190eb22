#include "sim/script/scheduler/script_memo.h"

#define CALL_COUNT_MAX 256 /* limits the cost of recording */

/* ---- Finding assignments in bytecode ----------------------------------------------------------- */

/* Lua's API cannot report assignments, so they are found in the output of lua_dump. The constants are those of
 * ldump.c and lopcodes.h, which all releases of Lua 5.4 share. */
_Static_assert(LUA_VERSION_NUM == 504, "the bytecode format must be that of Lua 5.4");
#define DUMP_HEADER_BYTES (16 + sizeof(lua_Integer) + sizeof(lua_Number))
#define OPCODE_MASK       0x7fu
enum { OP_SETUPVAL = 10, OP_SETTABUP = 15, OP_SETTABLE, OP_SETI, OP_SETFIELD };

struct dump {
    uint8_t bytes[2048]; /* the beginning of the output */
    size_t length_bytes, position;
};

static int append_to_dump(lua_State *lua, const void *bytes, size_t length_bytes, void *context)
{
    struct dump *dump = context;
    const size_t room_bytes = sizeof dump->bytes - dump->length_bytes;
    const size_t taken_bytes = length_bytes < room_bytes ? length_bytes : room_bytes;
    (void)lua;
    rp_view_copy(dump->bytes + dump->length_bytes, rp_view_make(bytes, taken_bytes));
    dump->length_bytes += taken_bytes;
    return taken_bytes < length_bytes;
}

/* Reads a big-endian number of 7-bit groups, whose last byte has the high bit set. */
static size_t read_number(struct dump *dump)
{
    size_t number = 0;
    uint8_t byte = 0;
    while ((byte & 0x80) == 0) {
        RP_ASSERT(dump->position < dump->length_bytes);
        byte = dump->bytes[dump->position++];
        number = number << 7 | (byte & 0x7fu);
    }
    return number;
}

/* Returns false if the Lua function on top of the stack assigns only to its own local variables. A function that is too
 * long to examine counts as assigning. */
static bool may_assign(lua_State *lua)
{
    struct dump dump = {.position = DUMP_HEADER_BYTES};
    (void)lua_dump(lua, append_to_dump, &dump, true);
    const size_t source_bytes = read_number(&dump);
    RP_ASSERT(source_bytes == 0); /* The dump is stripped. */
    (void)read_number(&dump);     /* the first line */
    (void)read_number(&dump);     /* the last line */
    dump.position += 3;           /* the parameter count, the vararg flag and the stack size */
    for (size_t count = read_number(&dump); count > 0; count -= 1) {
        uint32_t instruction = 0;
        if (dump.length_bytes - dump.position < sizeof instruction) {
            return true;
        }
        memcpy(&instruction, dump.bytes + dump.position, sizeof instruction);
        dump.position += sizeof instruction;
        const uint32_t opcode = instruction & OPCODE_MASK;
        if (opcode == OP_SETUPVAL || (opcode >= OP_SETTABUP && opcode <= OP_SETFIELD)) {
            return true;
        }
    }
    return false;
}

/* ---- Recording --------------------------------------------------------------------------------- */

/* Lua calls this hook at the start of every function, including metamethods and tail calls. */
static void recording_hook(lua_State *lua, lua_Debug *activation)
{
    struct script_memo *memo = script_of(lua)->recording_memo;
    if (activation->event == LUA_HOOKCOUNT) {
        memo->limit_hook(lua, activation);
        return;
    }
    memo->call_count += 1;
    (void)lua_getinfo(lua, "f", activation);
    if (memo->call_count > CALL_COUNT_MAX || lua_iscfunction(lua, -1) || may_assign(lua)) {
        memo->unproven_count += 1;
    }
    lua_pop(lua, 1);
}

void script_memo_declare_constant(lua_State *lua)
{
    struct script_memo *memo = script_of(lua)->recording_memo;
    if (memo != NULL) {
        memo->unproven_count -= 1;
    }
}

bool script_memo_read(lua_State *lua, script_input_fn *read, const struct sim_pod *pod)
{
    struct script_memo *memo = script_of(lua)->recording_memo;
    const bool value = read(pod);
    if (memo != NULL && memo->input_count < SCRIPT_MEMO_INPUT_MAX) {
        memo->inputs[memo->input_count++] = (struct script_input){read, pod, value};
        memo->unproven_count -= 1;
    }
    return value;
}

bool script_memo_record(struct script_memo *memo, struct script *script)
{
    lua_State *lua = script->lua;
    const int mask = lua_gethookmask(lua), count = lua_gethookcount(lua);
    *memo =
        (struct script_memo){.entry_count = script->entry_count, .limit_hook = lua_gethook(lua)};
    script->recording_memo = memo;
    lua_sethook(lua, recording_hook, mask | LUA_MASKCALL, count);
    const bool is_ok = script_pcall(script, 0, 1);
    if (lua_gethook(lua) == recording_hook) { /* An exceeded limit installs its own hook. */
        lua_sethook(lua, memo->limit_hook, mask, count);
    }
    script->recording_memo = NULL;
    if (is_ok && memo->unproven_count == 0) {
        memo->has_result = true;
        memo->result = lua_toboolean(lua, -1) != 0;
        /* No variable has changed, so the memos of other conditions stay current. */
        script->entry_count = memo->entry_count;
    }
    return is_ok;
}

bool script_memo_is_current(const struct script_memo *memo, const struct script *script)
{
    bool is_current = memo->has_result && memo->entry_count == script->entry_count;
    for (size_t index = 0; index < memo->input_count && is_current; index += 1) {
        const struct script_input *input = &memo->inputs[index];
        is_current = input->read(input->pod) == input->value;
    }
    return is_current;
}
