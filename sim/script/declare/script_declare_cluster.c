/* The `cluster` table, of the scenario's file or of c:cluster. Lua keeps no lines for its values, so
 * errors name the key. */
#include <ctype.h>
#include <stdlib.h>

#include "sim/script/declare/script_declare.h"

#define CLUSTER(member) SCRIPT_MEMBER(struct sim_cluster_spec, member)

static void replace_text(char **text, const char *value)
{
    free(*text);
    *text = sim_copy_text(value);
}

/* It is a name of DNS as well, under which its nodes find each other. */
static void read_name(const struct script_value *value)
{
    const char *name = script_take_name(value->lua, -1, value->what);
    for (const char *at = name; *at != '\0'; at += 1) {
        if (strchr("-._", *at) == NULL && !isalnum((unsigned char)*at)) {
            luaL_error(value->lua,
                       "cluster.name: '%s': letters, digits, \"-\", \".\" and \"_\" only", name);
        }
    }
    replace_text(value->target, name);
}

/* ---- Nodes ------------------------------------------------------------------------------------- */

static void read_node_count(const struct script_value *value)
{
    const uint64_t count = script_read_number(value);
    if (count > SCRIPT_NODE_COUNT_MAX) {
        luaL_error(value->lua, "%s: more than %d nodes", value->what, (int)SCRIPT_NODE_COUNT_MAX);
    }
    *(uint32_t *)value->target = (uint32_t)count;
}

static void read_voters(const struct script_value *value)
{
    const uint64_t count = script_read_number(value);
    *(uint32_t *)value->target = count == 0 ? 1 : (uint32_t)count;
}

/* Reads the id of one of the nodes that the counts make. Nodes that are added later take keys of their own. */
static const char *take_declared_id(const struct script_value *value, int index)
{
    lua_State *lua = value->lua;
    const struct sim_cluster_spec *cluster = value->table->target;
    const char *id = script_take_text(lua, index, value->what);
    lua_pushstring(lua, id);
    lua_pushinteger(lua, cluster->writer_count);
    lua_pushinteger(lua, cluster->compactor_count);
    lua_pushinteger(lua, cluster->reader_count);
    script_call_helper(lua, &script_node_names, "explain_undeclared", 4, 1);
    if (!lua_isnil(lua, -1)) {
        luaL_error(lua, "%s: there is no node '%s'%s", value->what, id, lua_tostring(lua, -1));
    }
    lua_pop(lua, 1);
    return id;
}

static void read_leader(const struct script_value *value)
{
    replace_text(value->target, take_declared_id(value, -1));
}

/* Stores a list of declared nodes as "writer-1,writer-2,". */
static void read_node_list(const struct script_value *value)
{
    lua_State *lua = value->lua;
    size_t count = script_take_list(lua, -1, value->what, "{ \"writer-1\", \"writer-2\" }");
    if (count > SCRIPT_NODE_COUNT_MAX) {
        luaL_error(lua, "%s: more than %d nodes", value->what, (int)SCRIPT_NODE_COUNT_MAX);
    }
    lua_pushliteral(lua, "");
    for (size_t row = 1; row <= count; row += 1) {
        lua_rawgeti(lua, -2, (lua_Integer)row);
        (void)take_declared_id(value, -1);
        lua_pushliteral(lua, ",");
        lua_concat(lua, 3);
    }
    replace_text(value->target, lua_tostring(lua, -1));
}

static struct sim_node_spec *node_exception(struct sim_cluster_spec *cluster, const char *id)
{
    for (size_t index = 0; index < cluster->exception_count; index += 1) {
        if (strcmp(cluster->exceptions[index].id, id) == 0) {
            return &cluster->exceptions[index];
        }
    }
    size_t capacity = cluster->exception_count;
    struct sim_node_spec *node =
        SIM_APPEND_IN(sim_libc_alloc(), cluster->exceptions, cluster->exception_count, capacity);
    node->id = sim_copy_text(id);
    return node;
}

/* Reads exceptions by node id, in the order of `pairs`. The type of the row is that of the table's values. */
static void read_exceptions(const struct script_value *value)
{
    lua_State *lua = value->lua;
    struct sim_cluster_spec *cluster = value->target;
    const int table = lua_gettop(lua);
    script_take_table(lua, table, value->what);
    for (lua_pushnil(lua); script_next(lua, table); lua_settop(lua, table + 1)) {
        struct sim_node_spec *node = node_exception(cluster, take_declared_id(value, -2));
        const char *what = lua_pushfstring(lua, "%s.%s", value->what, node->id);
        if (value->option->type == SCRIPT_RELEASE) {
            node->has_release = true;
            node->release = script_take_release(lua, -2, what);
            node->version = rp_version_parse(script_view(lua, -2));
        } else if (value->option->type == SCRIPT_TEXT) {
            replace_text(&node->zone, script_take_text(lua, -2, what));
        } else if (value->option->type == SCRIPT_SIZE) {
            node->has_capacity = true;
            node->capacity_bytes = script_draw_size(lua, -2, what);
        } else {
            RP_ASSERT(node->config == NULL);
            node->config = sim_calloc(1, sizeof *node->config);
            sim_must_succeed(rp_config_copy(&cluster->config, node->config));
            script_take_config(lua, -2, what, node->config);
        }
    }
}

/* ---- Configuration ----------------------------------------------------------------------------- */

static void mark_env_key(struct sim_cluster_spec *cluster, const char *name)
{
    const struct rp_config_key *key =
        rp_config_key_find(script_plain_config_key(rp_view_text(name)));
    RP_ASSERT(rp_config_key_count() <= SIM_CONFIG_KEYS_MAX);
    for (size_t index = 0; index < rp_config_key_count(); index += 1) {
        cluster->is_env_key[index] |= rp_config_key_at(index) == key;
    }
}

/* Copies the keys of a configuration table, without secrets, to the table on top of the stack. Numbers of the command
 * line are strings, and become numbers. */
static void add_public_keys(lua_State *lua, int table)
{
    const int target = lua_gettop(lua);
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_settop(lua, target + 1)) {
        const struct rp_view key = script_plain_config_key(rp_view_text(lua_tostring(lua, -2)));
        if (!rp_config_is_secret(key)) {
            script_push_view(lua, key);
            if (lua_type(lua, -2) != LUA_TSTRING ||
                lua_stringtonumber(lua, lua_tostring(lua, -2)) == 0) {
                lua_pushvalue(lua, -2);
            }
            lua_rawset(lua, target);
        }
    }
}

/* `env` overrides `config`, and the command line overrides both. The command line skips the keys of a file that `env`
 * sets, as Arc does. */
static void declare_config(const struct script_table *table, struct sim_cluster_spec *cluster)
{
    static const char *const tables[][2] = {{"config", "cluster.config"}, {"env", "cluster.env"}};
    lua_State *lua = table->lua;
    lua_newtable(lua); /* collects the keys for the result */
    const int all = lua_gettop(lua);
    for (size_t row = 0; row < 2; lua_settop(lua, all), row += 1) {
        if (script_get_computed(lua, table->index, tables[row][0], table->params)) {
            script_take_config(lua, all + 1, tables[row][1], &cluster->config);
            for (lua_pushnil(lua); row == 1 && lua_next(lua, all + 1) != 0; lua_pop(lua, 1)) {
                mark_env_key(cluster, lua_tostring(lua, -2));
            }
            lua_settop(lua, all + 1);
            lua_pushvalue(lua, all);
            add_public_keys(lua, all + 1);
        }
    }
    script_take_command_config(lua, &cluster->config);
    if (table->variant == SCRIPT_OWN_CLUSTER) {
        const bool has_command_config = script_push_setting(lua, "config");
        lua_pushvalue(lua, all);
        if (has_command_config) {
            add_public_keys(lua, all + 1);
        }
        script_of(lua)->config_json = script_table_json(lua);
    }
}

/* ---- Inner tables ------------------------------------------------------------------------------ */

static void read_consensus_kind(const struct script_value *value)
{
    struct sim_cluster_spec *cluster = value->target;
    cluster->consensus = script_read_number(value) ? SIM_CONSENSUS_IDEAL : SIM_CONSENSUS_RAFT;
    if (cluster->consensus == SIM_CONSENSUS_IDEAL && cluster->consensus_delay_ns.high == 0) {
        cluster->consensus_delay_ns = (struct sim_range){5 * RP_NS_PER_MS, 50 * RP_NS_PER_MS};
    }
}

static const char *const consensus_kinds[] = {"raft", "ideal", NULL};
static const struct script_option consensus_options[] = {
    {"kind", SCRIPT_EITHER, .read = read_consensus_kind, .words = consensus_kinds,
     .is_required = true, .label = SCRIPT_LABEL_TABLE},
    {"delay", SCRIPT_DURATION_RANGE, .to = CLUSTER(consensus_delay_ns), .by_default = "5ms..50ms",
     .summary = "commit time of ideal consensus"},
    {0},
};

static void read_consensus(const struct script_value *value)
{
    if (lua_istable(value->lua, -1)) {
        const struct script_table nested = script_open_nested(value);
        script_read_table(&nested);
    } else {
        read_consensus_kind(value);
    }
}

static const struct script_option license_options[] = {
    {"clustering", SCRIPT_FLAG, .to = CLUSTER(has_clustering_license), .by_default = "true",
     .summary = "with false, nodes run standalone"},
    {0},
};

static const struct script_option files_options[] = {
    {"count", SCRIPT_DRAWN_COUNT, .to = CLUSTER(file_count), .max = SCRIPT_FILE_COUNT_MAX,
     .if_missing = ": is missing"},
    {"bytes", SCRIPT_FILE_SIZE, .to = CLUSTER(file_bytes), .by_default = "64KiB"},
    {0},
};

static void read_files(const struct script_value *value)
{
    struct sim_cluster_spec *cluster = value->target;
    cluster->file_bytes = (struct sim_range){65536, 65536};
    script_read_value(value);
    script_of(value->lua)->file_count += cluster->file_count;
}

#define LIMIT_OPTION(member, usual, least, about)                                                  \
    {#member,           SCRIPT_COUNT,   .to = CLUSTER(traits[0].limits.member),                    \
     .min = (least),    .max = (usual), .if_smaller = ": must be at least " #least,                \
     .summary = (about)},
static const struct script_option limit_options[] = {RP_LIMIT_TABLE(LIMIT_OPTION){0}};

/* All releases get the same limits, since some of them shape the replicated state. */
static void read_limits(const struct script_value *value)
{
    struct sim_cluster_spec *cluster = value->target;
    script_read_value(value);
    for (size_t release = 1; release < RP_RELEASE_COUNT; release += 1) {
        cluster->traits[release].limits = cluster->traits[0].limits;
    }
}

static void read_without(const struct script_value *value)
{
    lua_State *lua = value->lua;
    struct sim_cluster_spec *cluster = value->target;
    const char *names[RP_DEFECT_COUNT_MAX + 1] = {NULL};
    for (size_t index = 0; rp_defect_at(index) != NULL; index += 1) {
        names[index] = rp_defect_at(index)->name;
    }
    size_t count = script_take_list(lua, -1, value->what, "{ \"registration-not-retried\" }");
    for (size_t row = 1; row <= count; lua_pop(lua, 1), row += 1) {
        lua_rawgeti(lua, -1, (lua_Integer)row);
        cluster->without |= RP_DEFECT_BIT(script_take_word(lua, -1, value->what, names));
    }
    RP_FOR_EACH_RELEASE (release) {
        rp_defects_fix_traits(cluster->without, release, &cluster->traits[release]);
    }
}

static void read_restart(const struct script_value *value)
{
    script_of(value->lua)->restart_ns = script_read_number(value);
}

/* ---- The table --------------------------------------------------------------------------------- */

#define COMPUTED .may_be_function = true
#define BY_NODE(annotated)                                                                         \
    .read = read_exceptions, .pass = 5, COMPUTED, .annotation = "table<string, " annotated ">"

const struct script_option script_cluster_options[] = {
    {"name", SCRIPT_NAME, .to = CLUSTER(name), .read = read_name, .by_default = "prod"},
    {"writers", SCRIPT_DRAWN_COUNT, .to = CLUSTER(writer_count), .read = read_node_count,
     .by_default = "1"},
    {"readers", SCRIPT_DRAWN_COUNT, .to = CLUSTER(reader_count), .read = read_node_count,
     .by_default = "3"},
    {"compactors", SCRIPT_DRAWN_COUNT, .to = CLUSTER(compactor_count), .read = read_node_count,
     .by_default = "0"},
    {"consensus", SCRIPT_EITHER, .read = read_consensus, .pass = 3, .words = consensus_kinds,
     .options = consensus_options, COMPUTED, .by_default = "raft",
     .summary = "\"ideal\" is a simple log, for very large clusters"},
    {"voters", SCRIPT_DRAWN_COUNT, .to = CLUSTER(voter_max), .given = CLUSTER(is_voter_max_set),
     .read = read_voters, .pass = 1, .max = 1000, .by_default = "5",
     .summary = "writers vote first, then compactors, then readers. Arc's releases ignore this "
                "key: all nodes vote, or from `arc-26.09` on all writers"},
    {"config", SCRIPT_CONFIG, .is_manual = true, COMPUTED,
     .summary = "[configuration keys](config.md); a plain number is in the key's unit. `--config` "
                "overrides them"},
    {"release", SCRIPT_RELEASE, .is_manual = true, .by_default = "current",
     .summary = "or a version of Arc, such as \"26.09.4\""},
    {"releases", SCRIPT_RELEASE, BY_NODE("string"), .summary = "by node id"},
    {"configs", SCRIPT_CONFIG, BY_NODE("replisim.Config"), .summary = "by node id"},
    {"zones", SCRIPT_TEXT, BY_NODE("string"), .summary = "the key `zone`, by node id"},
    {"tls", SCRIPT_FLAG, .to = CLUSTER(is_tls), .pass = 4, .by_default = "false",
     .summary = "hides messages from attackers"},
    {"license", SCRIPT_TABLE, .options = license_options, .pass = 4, COMPUTED},
    {"leader", SCRIPT_TEXT, .to = CLUSTER(leader), .read = read_leader, .pass = 1,
     .by_default = "writer-1", .summary = "the first leader, which must be a voter"},
    {"files", SCRIPT_TABLE, .read = read_files, .options = files_options, .pass = 4,
     .variant = SCRIPT_OWN_CLUSTER, COMPUTED,
     .summary = "files that all nodes have at the start, which cause no lag. Contents repeat after "
                "1024 files. In `current`, `leader` must be a writer"},
    {"restart", SCRIPT_DURATION, .read = read_restart, .pass = 2, .variant = SCRIPT_OWN_CLUSTER,
     .by_default = "0",
     .summary = "time that a process takes to exit and start, added to `down` and `start_delay`"},
    {"share_secret", SCRIPT_FLAG, .is_manual = true, .variant = SCRIPT_FURTHER_CLUSTER,
     .by_default = "true", .summary = "uses the secret of `c`"},
    {"capacities", SCRIPT_SIZE, BY_NODE("replisim.Size"), .summary = "volume sizes by node id"},
    {"seeds", SCRIPT_LIST, .to = CLUSTER(seeds), .read = read_node_list, .pass = 1, COMPUTED,
     .summary = "nodes whose DNS names are the seed addresses; by default the headless Service, "
                "and in Arc's releases first the writers"},
    {"bootstrap", SCRIPT_LIST, .to = CLUSTER(bootstrap), .read = read_node_list, .pass = 1,
     COMPUTED, .summary = "nodes that have `raft_bootstrap = true` at every start"},
    {"advertise", SCRIPT_WORD, .to = CLUSTER(advertises_names), .pass = 1,
     .words = SCRIPT_WORDS("address", "name"), .by_default = "address",
     .summary = "a pod's IP address, or its DNS name as in Arc's charts"},
    {"env", SCRIPT_CONFIG, .is_manual = true, COMPUTED,
     .summary = "configuration keys as variables of the pods. They override `config` and `--config "
                "FILE`, but not `--config KEY=VALUE`"},
    {"limits", SCRIPT_TABLE, .read = read_limits, .options = limit_options, .pass = 4, COMPUTED,
     .summary = "lowers compiled-in limits, so that a short run reaches them. `deletion_memory` "
                "must cover the inputs of the largest merge, and `receipts` must be at least "
                "`registrar_queue`"},
    {"without", SCRIPT_LIST, .read = read_without, .pass = 4, COMPUTED,
     .summary =
         "names of Arc's defects to remove from its models, as `replisim check` prints them"},
    {0},
};

void script_declare_cluster(lua_State *lua, int index, unsigned variant,
                            struct sim_cluster_spec *cluster)
{
    const char *name = variant == SCRIPT_OWN_CLUSTER ? "cluster" : "c:cluster";
    struct script_table table = {lua,     index,   name, script_cluster_options,
                                 cluster, variant, true, 3};
    script_check_table(&table);
    table.what = "cluster";
    script_read_passes(&table, 0, 0);
    uint64_t node_count = (uint64_t)cluster->writer_count + cluster->reader_count;
    if (node_count + cluster->compactor_count > SCRIPT_NODE_COUNT_MAX || node_count == 0) {
        luaL_error(lua, "cluster: must have from 1 to %d nodes", (int)SCRIPT_NODE_COUNT_MAX);
    }
    script_read_passes(&table, 1, 3);
    declare_config(&table, cluster);
    if (lua_pushstring(lua, script_of(lua)->release) != NULL) {
        cluster->release = script_take_release(lua, -1, "--set release");
        cluster->version = rp_version_parse(script_view(lua, -1));
    } else if (script_get(lua, index, "release")) {
        cluster->release = script_take_release(lua, -1, "cluster.release");
        cluster->version = rp_version_parse(script_view(lua, -1));
    }
    script_read_passes(&table, 4, 5);
}
