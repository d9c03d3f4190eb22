/* Checks that runs of scenarios/nemesis/everything.lua really make every call, cause every fault, perform every action,
 * and set every key and limit. The evidence is the recording and the result of each run, whatever its verdict. */
#define _DEFAULT_SOURCE /* for MAP_ANONYMOUS */

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "fault/catalog.h"
#include "protocol/config.h"
#include "protocol/limits.h"
#include "sim/base/lua/host.h"
#include "sim/cluster/world_state.h"
#include "sim/run/run.h"
#include "sim/script/api.h"
#include "sim/script/script.h"
#include "sim/script/values/script_fields.h"
#include "tests/lib/test.h"
#include "tests/sim/tools/search/shrink_lua.h"

#define SEED_COUNT_MAX 200
#define ITEM_COUNT_MAX 400

#define PREVIEW "Only a preview uses it, so it is drawn only with --set release."
#define INGEST  "Ingest is not the protocol under test; sim.clients.random tries it."

/* The calls, faults and keys that the generator does not draw. Keys that no scenario may set need no row. */
static const struct {
    const char *name, *reason;
} undrawn[] = {
    {"c:rotate", "Its wait fails after a lost majority. The action `rollout` replaces the pods."},
    {"rotate", "Only c:rotate counts as this fault."},
    {"disk.no_append", "It is drawn, but affects only resumed downloads of Arc's releases."},
    {"c:settle", "Its wait fails after a lost majority. The final checks wait for the same state."},
    {"c.net:heal", "Each network fault ends at its own time."},
    {"c:fault_at", "It equals c:wait_event followed by a fault."},
    {"clients:move", INGEST},
    {"clients:combine", INGEST},
    {"c:assume_files", "It only slows the walks of Arc's models, and has no effect on `current`."},
    {"ingest.max_buffer_age_ms", INGEST},
    {"ingest.max_buffer_size", INGEST},
    {"wal.enabled", INGEST},
    {"wal.sync_mode", INGEST},
    {"auth.enabled", INGEST},
    {"wal.ack_mode", INGEST},
    {"ingest_fence_after_ms", INGEST},
    {"write_forward_timeout_ms", INGEST},
    {"raft_pre_vote", PREVIEW},
    {"stale_local_sweep", PREVIEW},
    {"stale_local_sweep_max_fraction", PREVIEW},
    {"failover_enabled", PREVIEW},
    {"failover_cooldown", PREVIEW},
    {"coordinator_addr", "Simulated pods have fixed ports."},
    {"raft_bind_addr", "Simulated pods have fixed ports."},
    {"raft_data_dir", "A simulated volume has no folders."},
    {"tls_enabled", "The key `tls` of the cluster stands for it."},
    {"tls_cert_file", "Certificates are not simulated."},
    {"tls_key_file", "Certificates are not simulated."},
    {"tls_ca_file", "Certificates are not simulated."},
};

struct item {
    enum { CALL, KEY, FAULT, ACTION } group;
    char name[64];
    const char *kind; /* the kind of c:nemesis with which the item occurs soonest, or NULL */
    bool is_seen;
};

struct items {
    struct item rows[ITEM_COUNT_MAX];
    size_t count;
};

/* ---- Required features ---- */

static void add_item(struct items *items, struct item item, const char *name)
{
    for (size_t row = 0; row < ROWS(undrawn); row += 1) {
        if (strcmp(undrawn[row].name, name) == 0) {
            return;
        }
    }
    ck_assert_uint_lt(items->count, ITEM_COUNT_MAX);
    (void)snprintf(item.name, sizeof item.name, "%s", name);
    items->rows[items->count++] = item;
}

static void list_actions(struct items *items)
{
    struct sim_builder text = {0};
    char name[64];
    ck_assert_int_eq(sim_lua_render("sim.nemesis.actions", "describe", NULL, &text), 0);
    for (char *line = strtok(text.bytes, "\n"); line != NULL; line = strtok(NULL, "\n")) {
        line += strspn(line, " ");
        (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(line, " "), line);
        add_item(items, (struct item){.group = ACTION}, name);
    }
    sim_builder_clear(&text);
}

/* These calls and keys are in rare branches of their actions. The hints only shorten the test. */
static const char *kind_of_rare_item(const char *name)
{
    static const char *const hints[][2] = {
        {"n:evict", "delete_pod"},       {"m:destroy", "host"},    {"m:power_off", "host"},
        {"m:disconnect", "host"},        {"set:undo", "revision"}, {"c:cluster", "wrong_volume"},
        {"cluster_name", "misconfigure"}};
    for (size_t row = 0; row < ROWS(hints); row += 1) {
        if (strcmp(hints[row][0], name) == 0) {
            return hints[row][1];
        }
    }
    return NULL;
}

static void list_items(struct items *items)
{
    const struct script_call *call = NULL;
    char name[64];
    list_actions(items);
    for (size_t row = 0; (call = script_call_at(row)) != NULL; row += 1) {
        if (call->kind == SCRIPT_CALL_FAULT || call->kind == SCRIPT_CALL_WORK ||
            call->kind == SCRIPT_CALL_WAIT) {
            (void)snprintf(name, sizeof name, "%s:%s", script_call_variable(call),
                           script_call_method(call));
            add_item(items, (struct item){.group = CALL, .kind = kind_of_rare_item(name)}, name);
        }
    }
    for (size_t row = 0; row < rp_config_key_count(); row += 1) {
        const char *key = rp_config_key_at(row)->name;
        if (script_config_key_refusal(key) == NULL) {
            add_item(items, (struct item){.group = KEY, .kind = kind_of_rare_item(key)}, key);
        }
    }
#define ADD_LIMIT(member, ...) add_item(items, (struct item){.group = KEY}, #member);
    RP_LIMIT_TABLE(ADD_LIMIT)
    for (size_t row = 0; row < fault_catalog_count(); row += 1) {
        const struct fault_kind *fault = fault_catalog_at(row);
        enum sim_trouble namesake = SIM_TROUBLE_COUNT;
        const char *kind =
            sim_trouble_parse(rp_view_text(fault->name), &namesake) ? fault->name : NULL;
        kind = strncmp(fault->name, "disk.", 5) == 0 ? "bad_disk_restart" : kind;
        kind = strncmp(fault->about, "hostile peer", 12) == 0 ? "hostile" : kind;
        add_item(items, (struct item){.group = FAULT, .kind = kind}, fault->name);
    }
}

/* ---- Observed features ---- */

/* A recording writes receivers as `c`, `c.net`, `attacker_1` or `c:attacker{}`, and `n` or `c:node("a")`. */
static bool has_call(const char *record, const char *name)
{
    const char *method = strchr(name, ':');
    const char *endings = strncmp(name, "c:", 2) == 0   ? "c"
                          : strncmp(name, "c.", 2) == 0 ? "t"
                          : strncmp(name, "a:", 2) == 0 || strncmp(name, "clients:", 8) == 0
                              ? "}0123456789"
                              : "n)";
    for (const char *at = record; (at = strstr(at + 1, method)) != NULL;) {
        if (strchr(endings, at[-1]) != NULL && strchr("({", at[strlen(method)]) != NULL) {
            return true;
        }
    }
    return false;
}

static bool has_key(const char *record, const char *name)
{
    char plain[80], quoted[80];
    (void)snprintf(plain, sizeof plain, " %s = ", name);
    (void)snprintf(quoted, sizeof quoted, "[\"%s\"] = ", name);
    return strstr(record, plain) != NULL || strstr(record, quoted) != NULL;
}

static bool has_occurred(const struct item *item, const char *record,
                         const struct sim_result *result)
{
    if (item->group == CALL || item->group == KEY) {
        return item->group == CALL ? has_call(record, item->name) : has_key(record, item->name);
    }
    if (item->group == FAULT) {
        const size_t place = sim_reach_fault_place(item->name);
        return sim_reach_row_count_of(&result->reach, SIM_REACH_FAULTS, place) > 0;
    }
    for (size_t row = 0; row < result->reached_count; row += 1) {
        const char *reached = result->reached[row];
        if (strncmp(reached, "action ", 7) == 0 && strcmp(reached + 7, item->name) == 0) {
            return true;
        }
    }
    return false;
}

/* ---- Runs ---- */

/* The final checks draw nothing, so the test saves their time. */
static void interrupt_after_the_scenario(void *context, const struct sim_world *world)
{
    (void)context;
    if (world->run->is_story_done) {
        sim_world_interrupt(world->run->worlds[0]);
    }
}

static void watch_world(void *context, struct sim_world *world)
{
    (void)context;
    world->run->watch.lives = interrupt_after_the_scenario;
}

/* Writes the parameter `faults` for the next run: up to `count_max` kinds that unseen items need, or else the default. */
static void choose_faults(const struct items *items, size_t count_max, struct sim_builder *faults)
{
    size_t count = 0;
    for (size_t row = 0; row < items->count && count < count_max; row += 1) {
        const struct item *item = &items->rows[row];
        const char *kind = item->group == ACTION ? item->name : item->kind;
        if (!item->is_seen && kind != NULL && (count == 0 || strstr(faults->bytes, kind) == NULL)) {
            sim_builder_format(faults, "%s%s", count++ == 0 ? "faults=" : ",", kind);
        }
    }
    sim_builder_text(faults, count == 0 ? "faults=everything" : "");
}

static void observe_run(struct items *items, uint64_t seed)
{
    struct sim_builder faults = {0};
    choose_faults(items, seed % 2 == 0 ? 0 : 5, &faults);
    const char *sets[] = {faults.bytes,
                          seed % 3 == 0 ? "kubernetes=1" : "kubernetes=0",
                          seed % 10 == 1 ? "mixed=1" : "mixed=0",
                          "tiny=0",
                          "busy=0",
                          "siege=0",
                          seed % 4 == 0 ? "within_model=1" : "within_model=0"};
    const struct script_options options = {.path = REPLISIM_SOURCE_DIR
                                           "/scenarios/nemesis/everything.lua",
                                           .sets = sets,
                                           .set_count = ROWS(sets),
                                           .seed = seed,
                                           .world_begins = watch_world,
                                           .record = tmpfile()};
    struct script_outcome outcome;
    ck_assert_ptr_nonnull(options.record);
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    char *record = shrink_take_record(options.record);
    for (size_t row = 0; outcome.is_run && row < items->count; row += 1) {
        struct item *item = &items->rows[row];
        item->is_seen = item->is_seen || has_occurred(item, record, outcome.result);
    }
    free(record);
    sim_builder_clear(&faults);
    script_outcome_clear(&outcome);
}

static const struct item *first_unseen(const struct items *items)
{
    for (size_t row = 0; row < items->count; row += 1) {
        if (!items->rows[row].is_seen) {
            return &items->rows[row];
        }
    }
    return NULL;
}

/* The test ends as soon as everything has occurred. */
TEST(generator_draws_every_call_fault_action_and_key)
{
    struct items *items =
        mmap(NULL, sizeof *items, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    ck_assert_ptr_ne(items, MAP_FAILED);
    list_items(items);
    const struct item *unseen = NULL;
    for (uint64_t seed = 1; (unseen = first_unseen(items)) != NULL; seed += 1) {
        ck_assert_msg(seed <= SEED_COUNT_MAX,
                      "no run drew %s: add it to sim/nemesis/actions.lua or to "
                      "scenarios/nemesis/_*.lua, or give a reason in `undrawn`",
                      unseen->name);
        /* Each run has a process of its own, because a crash is a finding for the sweep and not for this test. */
        const pid_t child = fork();
        if (child == 0) {
            observe_run(items, seed);
            _exit(0);
        }
        ck_assert_int_eq(waitpid(child, NULL, 0), child);
    }
}
