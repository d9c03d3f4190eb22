/* Consensus messages in the hands of an attacker: whole datagrams, so nothing is to be put together. What
 * it makes of them keeps the MAC that they came with, and what it makes up has one of no member. */
#include "sim/script/attacker/script_attacker.h"
#include "sim/script/attacker/script_message.h"

#define MAC_BYTES   RP_SHA256_HEX
#define KEYS_MAX    64
#define ENTRIES_MAX 10000u

static int collect_slot(lua_State *lua)
{
    sim_raft_message_release(*(struct sim_raft_message **)lua_touserdata(lua, 1));
    return 0;
}

/* Pushes an object that releases the message in its slot, which is NULL so far. */
static struct sim_raft_message **push_slot(lua_State *lua)
{
    return script_push_block(lua, sizeof(void *), collect_slot);
}

/* The message lives as long as the value that this function pushes. */
static struct sim_raft_message *push_decoded(lua_State *lua, struct rp_view bytes, const char *what)
{
    bool is_authentic = false;
    struct sim_raft_message **slot = push_slot(lua);
    if (sim_raft_message_decode(sim_libc_alloc(), bytes, NULL, slot, &is_authentic) != 0) {
        luaL_error(lua, "%s: these bytes are not a consensus message", what);
    }
    return *slot;
}

/* ---- To Lua ------------------------------------------------------------------------------------ */

static void push_entries(lua_State *lua, const struct sim_raft_message *message)
{
    size_t count = sim_raft_entry_count(message);
    lua_createtable(lua, (int)count, 0);
    for (size_t at = 0; at < count; at += 1) {
        struct sim_raft_entry_view entry = sim_raft_entry_at(message, at);
        lua_createtable(lua, 0, 3);
        script_set_integer(lua, "term", entry.term);
        script_set_integer(lua, "type", entry.type);
        script_set_view(lua, "bytes", entry.bytes);
        lua_rawseti(lua, -2, (lua_Integer)at + 1);
    }
}

static bool has_data(const struct sim_raft_message *message)
{
    enum rp_raft_kind kind = sim_raft_message_kind(message);
    return kind == RP_RAFT_SNAPSHOT || kind == RP_RAFT_AUX || kind == RP_RAFT_LEAVE;
}

void script_push_raft_fields(lua_State *lua, struct rp_view bytes)
{
    luaL_checkstack(lua, 8, "message");
    const struct sim_raft_message *message = push_decoded(lua, bytes, "a:capture");
    lua_newtable(lua);
    for (size_t field = 0; field < rp_raft_field_count(&message->wire); field += 1) {
        uint64_t value = rp_raft_field_get(&message->wire, field);
        if (rp_raft_field_is_flag(&message->wire, field)) {
            lua_pushboolean(lua, value != 0);
        } else {
            lua_pushinteger(lua, (lua_Integer)value);
        }
        lua_setfield(lua, -2, rp_raft_field_name(&message->wire, field));
    }
    script_set_view(lua, "cluster_name", message->wire.cluster_name);
    script_set_view(lua, "sender_addr", message->wire.source_address);
    if (sim_raft_message_kind(message) == RP_RAFT_APPEND) {
        push_entries(lua, message);
        lua_setfield(lua, -2, "entries");
    }
    if (has_data(message)) {
        script_set_view(lua, "data", sim_raft_message_data(message));
    }
    lua_remove(lua, -2);
}

/* Pushes the bytes of a message, with the MAC of an empty secret. */
static void push_encoded(lua_State *lua, const struct sim_raft_message *message)
{
    struct rp_buffer *bytes = script_push_buffer(lua, SIZE_MAX / 2);
    sim_raft_message_encode(message, 0, rp_view_text(""), bytes);
    script_finish_buffer(lua, bytes);
}

/* ---- From Lua ---------------------------------------------------------------------------------- */

/* Ids are drawn from all 64 bits, so that half of them look negative here. */
static uint64_t take_number(lua_State *lua, const char *what, const char *name)
{
    size_t length = strlen(name);
    int64_t number = script_take_field_integer(lua, what, name);
    bool is_id = length > 3 && strcmp(name + length - 3, "_id") == 0;
    if (number < 0 && !is_id) {
        luaL_error(lua, "%s: %s: must not be negative", what, name);
    }
    return (uint64_t)number;
}

/* The strings stay in their tables, which the stack holds. */
static void take_entry(lua_State *lua, const char *what, struct sim_raft_entry_view *entry)
{
    static const char *const keys[] = {"term", "type", "bytes", NULL};
    int row = lua_gettop(lua);
    script_check_keys(lua, row, what, keys);
    *entry = (struct sim_raft_entry_view){.type = 1, .bytes = rp_view_make("", 0)};
    if (script_get(lua, row, "term")) {
        entry->term = take_number(lua, what, "entries: term");
    }
    if (script_get(lua, row, "type")) {
        entry->type = take_number(lua, what, "entries: type");
    }
    if (script_get(lua, row, "bytes")) {
        entry->bytes = script_take_field_bytes(lua, what, "entries: bytes");
    }
    lua_settop(lua, row - 1);
}

static void set_entries(lua_State *lua, struct sim_raft_message *message, const char *what)
{
    int list = lua_gettop(lua);
    size_t count = lua_istable(lua, list) ? (size_t)luaL_len(lua, list) : 0;
    script_check_field(lua, lua_istable(lua, list) && count <= ENTRIES_MAX, what, "entries");
    struct sim_raft_entry_view *entries = lua_newuserdatauv(lua, (count + 1) * sizeof *entries, 0);
    for (size_t at = 0; at < count; at += 1) {
        lua_rawgeti(lua, list, (lua_Integer)at + 1);
        take_entry(lua, what, &entries[at]);
    }
    sim_raft_entries_set(message, entries, count);
}

/* Sets the fields that the table names. It may also have the keys of `others`, which ends with NULL. */
static void set_fields(lua_State *lua, struct sim_raft_message *message, int table,
                       const char *what, const char *const *others)
{
    luaL_checkstack(lua, 12, "message");
    table = lua_absindex(lua, table);
    int top = lua_gettop(lua);
    const char *keys[KEYS_MAX + 1] = {NULL};
    size_t count = 0;
    for (; count < rp_raft_field_count(&message->wire); count += 1) {
        keys[count] = rp_raft_field_name(&message->wire, count);
    }
    for (; others != NULL && *others != NULL; others += 1) {
        keys[count++] = *others;
    }
    RP_ASSERT(count < KEYS_MAX);
    keys[count] = sim_raft_message_kind(message) == RP_RAFT_APPEND ? "entries"
                  : has_data(message)                              ? "data"
                                                                   : NULL;
    script_check_keys(lua, table, what, keys);
    for (size_t field = 0; field < rp_raft_field_count(&message->wire); field += 1) {
        const bool is_flag = rp_raft_field_is_flag(&message->wire, field);
        if (script_get(lua, table, keys[field])) {
            script_check_field(lua, !is_flag || lua_isboolean(lua, -1), what, keys[field]);
            rp_raft_field_set(&message->wire, field,
                              is_flag ? (uint64_t)lua_toboolean(lua, -1)
                                      : take_number(lua, what, keys[field]));
        }
        lua_settop(lua, top);
    }
    if (sim_raft_message_kind(message) == RP_RAFT_APPEND && script_get(lua, table, "entries")) {
        set_entries(lua, message, what);
    }
    lua_settop(lua, top);
    if (has_data(message) && script_get(lua, table, "data")) {
        sim_raft_message_set_data(message, script_take_field_bytes(lua, what, "data"));
    }
    lua_settop(lua, top);
}

void script_push_raft_changed(lua_State *lua, struct rp_view bytes, int changes, const char *what)
{
    struct sim_raft_message *message = push_decoded(lua, bytes, what);
    set_fields(lua, message, changes, what, NULL);
    push_encoded(lua, message);
    lua_pushlstring(lua, lua_tostring(lua, -1), lua_rawlen(lua, -1) - MAC_BYTES);
    lua_pushlstring(lua, (const char *)bytes.bytes + bytes.length_bytes - MAC_BYTES, MAC_BYTES);
    lua_concat(lua, 2);
    lua_replace(lua, -3); /* in the slot's place, which the stack held until now */
    lua_pop(lua, 1);
}

void script_check_raft_changes(lua_State *lua, enum rp_raft_kind kind, int changes,
                               const char *what)
{
    struct sim_raft_message **slot = push_slot(lua);
    *slot = sim_raft_message_forge(sim_libc_alloc(), kind, 1, 1, "", "");
    set_fields(lua, *slot, changes, what, NULL);
}

/* ---- What passes ------------------------------------------------------------------------------- */

/* Replaces the chunk by these bytes, or drops it if there are none. Returns false if no further rule applies. */
static bool replace(struct rp_chunk *chunk, struct rp_block *original, struct sim_pod *receiver,
                    struct rp_view bytes)
{
    struct rp_chunk fresh = {original, 0, 0};
    if (bytes.length_bytes > 0 && sim_pod_raft_chunk(receiver, bytes, &fresh) != 0) {
        return false;
    }
    if (chunk->block != original) { /* Nobody else has a reference to what an earlier rule made. */
        rp_block_release(chunk->block);
    }
    *chunk = fresh;
    return bytes.length_bytes > 0;
}

void script_tap_datagram(struct script_attacker *attacker, const struct sim_net_passage *passage,
                         struct rp_chunk *chunk)
{
    struct script *script = attacker->script;
    const struct sim_net *net = sim_world_net(script->world);
    struct sim_pod *sender = sim_world_labelled(script->world, sim_net_site_id(net, passage->from));
    struct sim_pod *receiver = sim_world_labelled(script->world, sim_net_site_id(net, passage->to));
    const struct sim_raft_message *message = sim_pod_raft_message(*chunk);
    if (message == NULL || sender == NULL || receiver == NULL) {
        return;
    }
    struct rp_block *original = chunk->block;
    const uint16_t type = (uint16_t)(SCRIPT_RAFT_TYPE | (unsigned)sim_raft_message_kind(message));
    struct script_passing passing = {attacker, passage, type, .message = *chunk, .sender = sender};
    const int top = lua_gettop(script->lua);
    script_give_captures(&passing);
    bool is_on = true;
    for (const struct script_rule *rule = attacker->rules;
         rule != NULL && is_on && !script_story_is_dropped(script); rule = rule->next) {
        if (script_rule_acts(rule, &passing)) {
            is_on = replace(chunk, original, receiver, script_view(script->lua, -1));
            passing.message = *chunk;
        }
        lua_settop(script->lua, top);
    }
}

/* ---- Sent by hand ------------------------------------------------------------------------------ */

/* The bytes on top of the stack, in a datagram. Nobody answers: pushes nil. */
static int send_top(lua_State *lua, struct script_attacker *attacker, struct sim_pod *pod,
                    const char *call)
{
    struct sim_endpoint *endpoint = NULL;
    const struct rp_view bytes = script_view(lua, -1);
    int error = sim_attacker_attach(attacker->self, &endpoint);
    if (error == 0) {
        error = sim_pod_send_raft(pod, endpoint, bytes);
        sim_net_detach(endpoint, SIM_NET_PROCESS_ENDED);
    }
    if (error == RP_ERR_INVALID) {
        return luaL_error(lua, "%s: these bytes are not a consensus message", call);
    }
    if (error != 0) {
        return luaL_error(lua, "%s: %s", call, rp_strerror(error));
    }
    struct json_t *effect = script_expect_effect(lua, NULL, pod);
    sim_effect_add(sim_pod_is_up(pod) ? effect : NULL);
    (void)sim_attacker_record(attacker->self, script_call_method(script_running_call(lua)),
                              sim_pod_label(pod), script_now(lua));
    lua_pushnil(lua);
    return 1;
}

int script_send_raft(lua_State *lua, struct script_attacker *attacker, struct sim_pod *pod,
                     enum rp_raft_kind kind)
{
    static const char *const others[] = {"type", "as", NULL};
    const struct sim_pod *source = sim_world_leader(sim_pod_world(pod));
    if (script_get(lua, 3, "as")) {
        source = script_take_node(lua, -1, "a:send: as");
    }
    struct sim_raft_message **slot = push_slot(lua);
    *slot = sim_pod_forge_raft(pod, source == NULL ? pod : source, sim_libc_alloc(), (int)kind);
    set_fields(lua, *slot, 3, "a:send", others);
    push_encoded(lua, *slot);
    return send_top(lua, attacker, pod, "a:send");
}

int script_replay_raft(lua_State *lua, struct script_attacker *attacker, struct sim_pod *pod)
{
    if (!script_get(lua, 2, "bytes")) {
        return luaL_error(lua, "a:replay: the first argument is not a capture");
    }
    const struct rp_view bytes = script_view(lua, -1);
    if (script_get(lua, 3, "fields")) {
        luaL_checktype(lua, -1, LUA_TTABLE);
        script_push_raft_changed(lua, bytes, lua_gettop(lua), "a:replay: fields");
    } else {
        lua_pop(lua, 1);
    }
    return send_top(lua, attacker, pod, "a:replay");
}
