/* Captures take a copy of what passes, rules change or drop it (docs/reference/scenario-api.md, attackers). What
 * it is, a frame or a consensus message, its own file knows. */
#include "protocol/wire/message.h"
#include "sim/script/attacker/script_attacker.h"
#include "sim/script/attacker/script_message.h"

/* Does it concern this passage, whatever its type? */
static bool is_between(const struct script_selector *selector,
                       const struct sim_net_passage *passage)
{
    return (selector->from == SIM_SITE_NONE || passage->from == selector->from) &&
           (selector->to == SIM_SITE_NONE || passage->to == selector->to);
}

static struct rp_view push_bytes(lua_State *lua, const struct script_passing *passing)
{
    if (passing->type < SCRIPT_RAFT_TYPE) {
        script_push_view(lua, passing->frame);
    } else {
        struct rp_buffer *bytes = script_push_buffer(lua, SIZE_MAX / 2);
        sim_pod_raft_bytes(passing->sender, passing->message, passing->passage->session, bytes);
        script_finish_buffer(lua, bytes);
    }
    return script_view(lua, -1);
}

static void push_fields(lua_State *lua, const struct script_passing *passing)
{
    if (passing->type < SCRIPT_RAFT_TYPE) {
        script_push_message(lua, (uint8_t)passing->type, script_frame_payload(passing->frame));
    } else {
        script_push_raft_fields(lua, push_bytes(lua, passing));
        lua_remove(lua, -2);
    }
}

/* ---- Captures ---------------------------------------------------------------------------------- */

static const char *type_name(uint16_t type)
{
    return type < SCRIPT_RAFT_TYPE
               ? rp_message_type_name((uint8_t)type)
               : rp_raft_kind_name((enum rp_raft_kind)(type - SCRIPT_RAFT_TYPE));
}

/* Argument: what passes. */
static int push_capture(lua_State *lua)
{
    const struct script_passing *passing = lua_touserdata(lua, 1);
    const struct sim_net *net = sim_world_net(script_of(lua)->world);
    lua_createtable(lua, 0, 5);
    (void)push_bytes(lua, passing);
    lua_setfield(lua, -2, "bytes");
    push_fields(lua, passing);
    lua_setfield(lua, -2, "fields");
    script_set_view(lua, "from", sim_net_site_id(net, passing->passage->from));
    script_set_view(lua, "to", sim_net_site_id(net, passing->passage->to));
    script_set_text(lua, "type", type_name(passing->type));
    return 1;
}

/* Without a type it waits for a frame. */
static bool is_for(const struct script_capture *capture, const struct script_passing *passing)
{
    bool is_type = capture->selector.has_type ? capture->selector.type == passing->type
                                              : passing->type < SCRIPT_RAFT_TYPE;
    return is_type && !capture->is_over && is_between(&capture->selector, passing->passage);
}

void script_give_captures(const struct script_passing *passing)
{
    struct script *script = passing->attacker->script;
    struct script_capture *capture = passing->attacker->captures;
    for (; capture != NULL && !script_story_is_dropped(script); capture = capture->next) {
        if (!is_for(capture, passing)) {
            continue;
        }
        capture->is_over = true;
        sim_effect_add(capture->effect);
        if (passing->sender != NULL) {
            sim_pod_note_recording(passing->sender, sim_pod_raft_message(passing->message));
        }
        script_task_complete(capture->task, push_capture, passing);
    }
}

/* Stack: attacker, options, capture, then the result. */
static int capture_ended(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    struct script_attacker *attacker = script_take_attacker(lua);
    struct script_capture **link = &attacker->captures;
    while (*link != lua_touserdata(lua, 3)) {
        link = &(*link)->next;
    }
    *link = (*link)->next;
    return 1;
}

static void read_type(const struct script_value *value)
{
    struct script_selector *selector = value->target;
    const char *name = script_take_text(value->lua, -1, value->what);
    enum rp_raft_kind kind = RP_RAFT_AUX;
    selector->has_type = true;
    if (rp_raft_kind_parse(name, &kind)) {
        selector->type = (uint16_t)(SCRIPT_RAFT_TYPE | (unsigned)kind);
        script_check_live(value->lua, "attacker", "consensus");
    } else {
        selector->type = script_require_message_type(value->lua, value->what, name);
    }
}

static void read_site(const struct script_value *value)
{
    *(sim_site *)value->target = sim_pod_site(script_take_node(value->lua, -1, value->what));
}

#define SITE(type, end)                                                                            \
    SCRIPT_NODE, .to = SCRIPT_MEMBER(type, selector.end), .read = read_site,                       \
                 .label = SCRIPT_LABEL_KEY
static const struct script_option capture_options[] = {
    {"type", SCRIPT_MESSAGE_TYPE, .to = SCRIPT_MEMBER(struct script_capture, selector),
     .read = read_type},
    {"from", SITE(struct script_capture, from)},
    {"to", SITE(struct script_capture, to)},
    {0},
};

static struct script_attacker *on_path(lua_State *lua)
{
    struct script_attacker *attacker = script_take_attacker(lua);
    if (!attacker->is_on_path) {
        luaL_error(lua, "%s: this attacker sees no messages; create it with on_path = {x, y}",
                   script_call_name(lua));
    }
    return attacker;
}

static int attacker_capture(lua_State *lua)
{
    struct script_attacker *attacker = on_path(lua);
    struct script_capture wanted = {{SIM_SITE_NONE, .to = SIM_SITE_NONE},
                                    .task = script_running_task(lua)};
    script_read_options(lua, &wanted);
    wanted.effect = script_expect_effect(lua, NULL, NULL);
    struct script_capture *capture = lua_newuserdatauv(lua, sizeof *capture, 0);
    *capture = wanted;
    struct script_capture **link = &attacker->captures;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = capture;
    return script_yield(lua, 0, capture_ended);
}

/* ---- Rules ------------------------------------------------------------------------------------- */

bool script_rule_concerns(const struct script_rule *rule, const struct script_attacker *attacker,
                          const struct sim_net_passage *passage, int type)
{
    bool is_live = rule->until_ns == 0 || sim_world_now(attacker->script->world) < rule->until_ns;
    return is_live && (!rule->selector.has_type || type < 0 || type == rule->selector.type) &&
           is_between(&rule->selector, passage);
}

/* Arguments: the rule, what passes. Result: the bytes to send instead, "" for none, nil for the old. */
static int judge(lua_State *lua)
{
    const struct script_rule *rule = lua_touserdata(lua, 1);
    const struct script_passing *passing = lua_touserdata(lua, 2);
    lua_rawgeti(lua, LUA_REGISTRYINDEX, rule->reference);
    if (rule->has_match) {
        (void)lua_getiuservalue(lua, 3, 2);
        push_fields(lua, passing);
        lua_call(lua, 1, 1);
        if (!lua_toboolean(lua, -1)) {
            return 0;
        }
    }
    if (rule->is_drop) {
        lua_pushliteral(lua, "");
        return 1;
    }
    (void)lua_getiuservalue(lua, 3, 1);
    const int changes = lua_gettop(lua);
    if (passing->type < SCRIPT_RAFT_TYPE) {
        push_fields(lua, passing);
        script_push_merged(lua, -1, changes);
        script_push_frame(lua, (uint8_t)passing->type, -1, "a:tamper");
    } else {
        script_push_raft_changed(lua, push_bytes(lua, passing), changes, "a:tamper");
    }
    return 1;
}

static void note(const struct script_rule *rule, const struct script_passing *passing)
{
    struct sim_world *world = passing->attacker->script->world;
    const uint64_t words[4] = {passing->attacker->self->number, rule->is_drop,
                               passing->passage->connection, passing->type};
    sim_trace_note_words(sim_world_trace(world), "tamper", words, 4);
    sim_reach_fault(sim_world_reach(world), rule->is_drop ? "drop" : "tamper");
    sim_effect_add(rule->effect);
}

bool script_rule_acts(const struct script_rule *rule, const struct script_passing *passing)
{
    struct script_attacker *attacker = passing->attacker;
    struct script *script = attacker->script;
    if (script->is_over || !script_rule_concerns(rule, attacker, passing->passage, passing->type) ||
        !sim_rng_chance(&attacker->self->rng, rule->chance)) {
        return false;
    }
    bool was_condition = script->is_condition;
    script_rest(script);
    script->is_condition = true; /* a judgement: it changes nothing in the world */
    lua_pushcfunction(script->lua, judge);
    lua_pushlightuserdata(script->lua, (void *)(uintptr_t)rule);
    lua_pushlightuserdata(script->lua, (void *)(uintptr_t)passing);
    bool is_ok = script_pcall(script, 2, 1);
    script->is_condition = was_condition;
    if (!is_ok) {
        script_story_fail(script);
        return false;
    }
    if (lua_isnil(script->lua, -1)) {
        lua_pop(script->lua, 1);
        return false;
    }
    note(rule, passing);
    return true;
}

/* Unknown keys and wrong kinds are told at once, not when a message comes. The rule is at index 3. */
static void read_changes(const struct script_value *value)
{
    lua_State *lua = value->lua;
    const char *what = value->what;
    const uint16_t type = ((const struct script_rule *)value->target)->selector.type;
    const int fields = lua_gettop(lua);
    if (type < SCRIPT_RAFT_TYPE) {
        script_push_frame(lua, (uint8_t)type, fields, what);
    } else {
        script_check_raft_changes(lua, (enum rp_raft_kind)(type - SCRIPT_RAFT_TYPE), fields, what);
    }
    lua_pop(lua, 1);
    lua_setiuservalue(lua, 3, 1);
}

static void read_match(const struct script_value *value)
{
    luaL_checktype(value->lua, -1, LUA_TFUNCTION);
    lua_setiuservalue(value->lua, 3, 2);
}

static void read_until(const struct script_value *value)
{
    *(rp_time_ns *)value->target = script_now(value->lua) + script_read_number(value);
}

enum { TAMPER = 1, DROP = 2 };
#define RULE(member) SCRIPT_MEMBER(struct script_rule, member)
static const struct script_option rule_options[] = {
    {"type", SCRIPT_MESSAGE_TYPE, .to = RULE(selector), .read = read_type, .variant = TAMPER,
     .is_required = true},
    {"type", SCRIPT_MESSAGE_TYPE, .to = RULE(selector), .read = read_type, .variant = DROP},
    {"from", SITE(struct script_rule, from)},
    {"to", SITE(struct script_rule, to)},
    {"fields", SCRIPT_TABLE, .read = read_changes, .pass = 2, .variant = TAMPER,
     .if_missing = ": is missing"},
    {"match", SCRIPT_FUNCTION, .given = RULE(has_match), .read = read_match, .pass = 2,
     .summary = "selects messages by their fields"},
    {"for_", SCRIPT_DURATION, .to = RULE(until_ns), .read = read_until, .pass = 1},
    {"p", SCRIPT_CHANCE, .to = RULE(chance), .by_default = "1"},
    {0},
};

/* A blind attacker's rule never acts, so it ends at once. */
static struct fault_csv_row *record_rule(const struct script_attacker *attacker,
                                         const struct script_rule *rule)
{
    struct sim_world *world = attacker->script->world;
    const sim_site to = rule->selector.to;
    const rp_time_ns until_ns = rule->until_ns != 0 ? rule->until_ns : RP_TIME_NEVER;
    return sim_attacker_record(attacker->self, rule->is_drop ? "drop" : "tamper",
                               to == SIM_SITE_NONE ? rp_view_text("")
                                                   : sim_net_site_id(sim_world_net(world), to),
                               attacker->is_blind ? sim_world_now(world) : until_ns);
}

/* a:tamper and a:drop. The rule is anchored and takes its place after the others. */
static int add_rule(lua_State *lua)
{
    struct script_attacker *attacker = on_path(lua);
    lua_settop(lua, 2);
    struct script_table options = script_open_options(lua, NULL);
    struct script_rule *rule = options.target = script_push_block(lua, sizeof *rule, NULL);
    rule->selector.from = rule->selector.to = SIM_SITE_NONE;
    rule->is_drop = options.variant == DROP;
    rule->chance = SIM_CHANCE_ALWAYS;
    script_read_table(&options);
    if (rule->has_match && !rule->selector.has_type) { /* The rule would match consensus too. */
        script_check_live(lua, "attacker", "consensus");
    }
    rule->effect = script_expect_effect(lua, NULL, NULL);
    rule->row = record_rule(attacker, rule);
    lua_pushvalue(lua, 3);
    rule->reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    struct script_rule **link = &attacker->rules;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = rule;
    return 0;
}

void script_rules_stop(struct script_attacker *attacker)
{
    while (attacker->rules != NULL) {
        struct script_rule *rule = attacker->rules;
        attacker->rules = rule->next;
        sim_faults_end_attack(rule->row, "", sim_world_now(attacker->script->world));
        luaL_unref(attacker->script->lua, LUA_REGISTRYINDEX, rule->reference);
    }
}

const struct script_call script_rule_calls[] = {
    SCRIPT_CALL("a:capture", attacker_capture, FAULT, SLEEPS,
                "Waits for a passing message and returns a copy.", .options = capture_options,
                .result = "replisim.Capture",
                .details = "Without `type` it skips consensus messages. The copy has `type`, "
                           "`fields`, `bytes`, `from` and `to`."),
    SCRIPT_CALL("a:tamper", add_rule, FAULT, CHANGES, "Changes fields of passing messages.",
                .options = rule_options, .variant = TAMPER, .needs_options = true),
    SCRIPT_CALL("a:drop", add_rule, FAULT, CHANGES, "Discards passing messages.",
                .options = rule_options, .variant = DROP, .needs_options = true),
    {0},
};
