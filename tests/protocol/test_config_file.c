#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/config_arc.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

/* ---- Fixture ----------------------------------------------------------------------------------- */

static struct test_alloc memory;
static struct rp_config config;
static char note[RP_CONFIG_FILE_NOTE_BYTES];

static void setup(void)
{
    test_alloc_init(&memory);
    ck_assert_int_eq(rp_config_init(&config, &memory.alloc), 0);
}

static void teardown(void)
{
    rp_config_clear(&config);
    ck_assert_uint_eq(memory.live_count, 0);
}

static int apply_config_text(const char *text)
{
    return rp_config_file_apply(&config, rp_view_text(text), note);
}

/* ---- Files ------------------------------------------------------------------------------------- */

/* Reads an arc.toml with all cluster settings, and many that replication does not need. */
TEST(file_of_a_database_is_read)
{
    ck_assert_int_eq(apply_config_text("[server]\n"
                                       "port = 8000\n"
                                       "shutdown_timeout = 40\n"
                                       "[storage]\n"
                                       "backend = \"local\"\n"
                                       "local_path = \"/var/lib/arc\"\n"
                                       "[ingest]\n"
                                       "sort_keys = []\n"
                                       "[cluster]\n"
                                       "enabled = true\n"
                                       "node_id = \"writer-1\"\n"
                                       "Role = \"writer\"\n"
                                       "seeds = [\"a:9100\", \"b:9100\"]\n"
                                       "shared_secret = 'hidden'\n"
                                       "failover_enabled = true\n"
                                       "route_timeout = 5000\n"
                                       "replication_enabled = true\n"
                                       "replication_fetch_timeout_ms = 5_000\n"
                                       "replication_catchup_queue_high_water = 0.5\n"
                                       "health_check_interval = \"2s\"\n"
                                       "[cluster.rbac]\n"
                                       "max_cascade_descendants = 7\n"
                                       "[reconciliation]\n"
                                       "enabled = true\n"
                                       "grace_window_seconds = 3600\n"
                                       "schedule = \"5 * * * *\"\n"),
                     0);
    ck_assert(config.is_enabled && config.is_replication_enabled &&
              config.is_reconciliation_enabled);
    ck_assert_str_eq(config.node_id, "writer-1");
    ck_assert_str_eq(config.role, "writer");
    ck_assert_str_eq(config.seeds, "a:9100,b:9100");
    ck_assert_str_eq(config.shared_secret, "hidden");
    ck_assert_str_eq(config.storage_local_path, "/var/lib/arc");
    ck_assert_str_eq(config.reconciliation_schedule, "5 * * * *");
    ck_assert_uint_eq(config.replication_fetch_timeout_ns, 5 * RP_NS_PER_S);
    ck_assert_uint_eq(config.replication_catchup_queue_high_water_ppm, 500000);
    ck_assert_uint_eq(config.health_check_interval_ns, 2 * RP_NS_PER_S);
    ck_assert_uint_eq(config.reconciliation_grace_ns, 3600 * RP_NS_PER_S);
    ck_assert_uint_eq(config.shutdown_timeout_ns, 40 * RP_NS_PER_S);
}

TEST(foreign_sections_may_hold_any_toml)
{
    ck_assert_int_eq(
        apply_config_text("cluster = { role = 'reader', replication_pull_workers = 3 }\n"
                          "reconciliation.\"schedule\" = 'CRON_TZ=Asia/Tokyo 5 1 * * ?'\n"
                          "[[retention]]\n"
                          "since = 2026-01-05T10:00:00Z\n"
                          "tags = [{ name = 'a', values = [[1], []] }]\n"
                          "[[retention]]\n"
                          "role = 'not ours'\n"),
        0);
    ck_assert_str_eq(config.role, "reader");
    ck_assert_uint_eq(config.replication_pull_workers, 3);
    ck_assert_str_eq(config.reconciliation_schedule, "CRON_TZ=Asia/Tokyo 5 1 * * ?");
}

/* A typo is reported, because it would otherwise silently leave the default in effect. */
TEST(slips_are_told_by_line, .end = 12)
{
    static const struct {
        const char *text, *note;
    } rows[] = {
        {"[cluster]\n\nreplication_pull_worker = 8",
         "3: cluster.replication_pull_worker: unknown key (did you mean "
         "'replication_pull_workers'?)"},
        {"[cluster]\nnonsense = 8", "2: cluster.nonsense: unknown key; see: replisim list config"},
        {"[reconciliation]\ngrace_window_second = 8",
         "2: reconciliation.grace_window_second: unknown key (did you mean "
         "'reconciliation.grace_window_seconds'?)"},
        {"role = \"writer\"", "1: role: belongs in [cluster]"},
        {"[clutser]\nrole = \"writer\"", "2: [clutser]: unknown section (did you mean [cluster]?)"},
        {"[cluster]\nseeds = \"a\"\n\nSeeds = \"b\"", "4: seeds: is already set in line 2"},
        {"[cluster]\nshutdown_timeout = 5\n[server]\nshutdown_timeout = 5",
         "4: shutdown_timeout: is already set in line 2"},
        {"[cluster]\nreplication_pull_workers = \"many\"",
         "2: replication_pull_workers: 'many' is not a whole number"},
        {"[cluster]\nshared_secret = hidden",
         "2: expected a value: a string in quotes, a number, true or false"},
        {"[cluster]\nshared_secret = \"hid\\u0000den\"", "2: shared_secret: contains a NUL byte"},
        {"[cluster]\nshared_secret = 'hidden", "2: a string has no closing quote"},
        {"[cluster]\nseeds = [['a']]", "2: seeds: cannot be a list of lists or tables"},
    };
    ck_assert_int_ne(apply_config_text(rows[_i].text), 0);
    ck_assert_str_eq(note, rows[_i].note);
}

/* Fails the k-th allocation for k = 1, 2, ... until the call succeeds. */
TEST(failed_allocation_is_an_error)
{
    int error = RP_ERR_NOMEM;
    for (uint64_t call = 1; error != 0; call += 1) {
        memory.fail_at = memory.call_count + call;
        error = apply_config_text("[cluster]\nrole = \"writer\"\nnode_id = \"a\"");
        ck_assert(error == 0 || error == RP_ERR_NOMEM);
        ck_assert_uint_lt(call, 20);
    }
    ck_assert_str_eq(config.node_id, "a");
}

/* ---- The environment --------------------------------------------------------------------------- */

static const char *variable, *variable_value;

static char *fake_getenv(const char *name)
{
    static char value[32];
    (void)snprintf(value, sizeof value, "%s", variable_value);
    return strcmp(name, variable) == 0 ? value : NULL;
}

static int apply_environment_variable(const char *name, const char *value)
{
    variable = name;
    variable_value = value;
    return rp_config_environment_apply(&config, fake_getenv, note);
}

TEST(variables_have_the_names_of_the_database)
{
    ck_assert_int_eq(apply_config_text("[cluster]\nshared_secret = 'of the file'"), 0);
    ck_assert_int_eq(apply_environment_variable("ARC_CLUSTER_SHARED_SECRET", ""), 0);
    ck_assert_str_eq(config.shared_secret, "of the file");
    ck_assert_int_eq(apply_environment_variable("ARC_CLUSTER_SHARED_SECRET", "above it"), 0);
    ck_assert_str_eq(config.shared_secret, "above it");
    ck_assert_int_eq(apply_environment_variable("ARC_CLUSTER_SEEDS", "a:1, b:2"), 0);
    ck_assert_str_eq(config.seeds, "a:1, b:2");
    ck_assert_int_eq(apply_environment_variable("ARC_RECONCILIATION_GRACE_WINDOW_SECONDS", "5"), 0);
    ck_assert_uint_eq(config.reconciliation_grace_ns, 5 * RP_NS_PER_S);
    ck_assert_int_eq(apply_environment_variable("ARC_SERVER_SHUTDOWN_TIMEOUT", "7"), 0);
    ck_assert_uint_eq(config.shutdown_timeout_ns, 7 * RP_NS_PER_S);
    ck_assert_int_eq(apply_environment_variable("ARC_STORAGE_LOCAL_PATH", "/data"), 0);
    ck_assert_str_eq(config.storage_local_path, "/data");
    ck_assert_int_ne(apply_environment_variable("ARC_CLUSTER_ENABLED", "maybe"), 0);
    ck_assert_str_eq(note, "ARC_CLUSTER_ENABLED: enabled: 'maybe' is not true or false");
}

/* ---- Parsing as Arc does --------------------------------------------------------------------- */

#define SHOWN_BYTES 512

/* Writes "key=value", and "|warning" if there is one. */
static void format_and_check_setting(void *context, const struct rp_arc_setting *setting)
{
    (void)snprintf(context, SHOWN_BYTES, "%s=%.*s%s%s", setting->key == NULL ? "" : setting->key,
                   (int)setting->value.length_bytes,
                   setting->key == NULL ? "" : (const char *)setting->value.bytes,
                   setting->warning[0] == '\0' ? "" : "|", setting->warning);
    if (setting->key != NULL && rp_config_key_find(rp_view_text(setting->key)) != NULL) {
        ck_assert_int_eq(
            rp_config_set_text(&config, rp_view_text(setting->key), setting->value, note), 0);
    }
}

#define COUNT   "unhealthy_threshold"
#define SHARE   "replication_catchup_queue_high_water"
#define DEFAULT ", which selects the default"

static const struct {
    const char *text, *shown;
} arc_rows[] = {
    {"cluster." COUNT " = 7", COUNT "=7"},
    {"Cluster.Unhealthy_Threshold = '7.00'", COUNT "=7"},
    {"cluster." COUNT " = 1e2", COUNT "=100"},
    {"cluster." COUNT " = '1e+06'", COUNT "=0|" COUNT ": Arc reads \"1e+06\" as 0" DEFAULT},
    {"cluster." COUNT " = '5s'", COUNT "=0|" COUNT ": Arc reads \"5s\" as 0" DEFAULT},
    {"cluster." COUNT " = ' 5'", COUNT "=0|" COUNT ": Arc reads \" 5\" as 0" DEFAULT},
    {"cluster." COUNT " = '09'", COUNT "=0|" COUNT ": Arc reads \"09\" as 0" DEFAULT},
    {"cluster." COUNT " = '2.5'", COUNT "=0|" COUNT ": Arc reads \"2.5\" as 0" DEFAULT},
    {"cluster." COUNT " = '1__0'", COUNT "=0|" COUNT ": Arc reads \"1__0\" as 0" DEFAULT},
    {"cluster." COUNT " = [5]", COUNT "=0|" COUNT ": Arc reads a list as 0" DEFAULT},
    {"cluster." COUNT " = '017'", COUNT "=15|" COUNT ": Arc reads \"017\" as 15"},
    {"cluster." COUNT " = '0x1_0'", COUNT "=16|" COUNT ": Arc reads \"0x1_0\" as 16"},
    {"cluster." COUNT " = 3.9", COUNT "=3|" COUNT ": Arc reads 3.9 as 3"},
    {"cluster." COUNT " = true", COUNT "=1|" COUNT ": Arc reads true as 1"},
    {"cluster." SHARE " = 5e-1", SHARE "=0.5"},
    {"cluster." SHARE " = '50%'", SHARE "=0|" SHARE ": Arc reads \"50%\" as 0" DEFAULT},
    {"cluster.enabled = 'True'", "enabled=true"},
    {"cluster.enabled = 2", "enabled=true|enabled: Arc reads 2 as true"},
    {"cluster.enabled = 'tRUE'", "enabled=false|enabled: Arc reads \"tRUE\" as false"},
    {"cluster.enabled = 'yes'", "enabled=false|enabled: Arc reads \"yes\" as false"},
    {"cluster.seeds = 'a:1,b:1'", "seeds=a:1,b:1"},
    {"cluster.seeds = []", "seeds="},
    {"cluster.shared_secret = ['hidden']",
     "shared_secret=|shared_secret: Arc reads a list as an empty string"},
    {"storage = { backend = 's3' }", "storage.backend=s3"},
    {"server.shutdown_timeout = 40", "shutdown_timeout=40"},
    {"server.port = 8000", ""},
    {"cluster.failover_enabled = true", "failover_enabled=true"},
    {"cluster.scrub_interval = 1", "=|scrub_interval: Arc has no such key, and ignores it"},
    {"cluster.sedes = 'a'", "=|cluster.sedes: unknown key (did you mean 'seeds'?); Arc ignores it"},
    {"reconciliation.schedule = 'TZ=UTC 0 3 * * *'", "reconciliation.schedule=TZ=UTC 0 3 * * *"},
    {"reconciliation.schedule = 'TZ=EST 0 3 * * *'",
     "reconciliation.schedule=TZ=EST 0 3 * * *|reconciliation.schedule: replisim ignores the time "
     "zone and uses UTC"},
    {"reconciliation.schedule = '0 3 * * 7'",
     "reconciliation.schedule=0 0 30 2 *|reconciliation.schedule: Arc rejects this schedule (its "
     "days of the week end at 6) and never reconciles"},
};

/* The expected values follow from ToIntE, ToBoolE, ToFloat64E and ToStringE of spf13/cast 1.6.0. */
TEST(file_is_read_as_arc_reads_it, .end = ROWS(arc_rows))
{
    char shown[SHOWN_BYTES] = "";
    ck_assert_int_eq(rp_arc_read_config_file(rp_view_text(arc_rows[_i].text), &memory.alloc,
                                             format_and_check_setting, shown, note),
                     0);
    ck_assert_str_eq(shown, arc_rows[_i].shown);
}

TEST(variables_are_read_as_arc_reads_them)
{
    struct rp_arc_setting setting;
    char shown[SHOWN_BYTES];
    ck_assert(!rp_arc_read_env_variable("ARC_CLUSTER_ENABLED", rp_view_text(""), &setting));
    ck_assert(!rp_arc_read_env_variable("ARC_LOG_LEVEL", rp_view_text("info"), &setting));
    ck_assert(
        rp_arc_read_env_variable("ARC_CLUSTER_SHARED_STORAGE_MODE", rp_view_text("1"), &setting));
    format_and_check_setting(shown, &setting);
    ck_assert_str_eq(shown, "shared_storage_mode=true");
    ck_assert(rp_arc_read_env_variable("ARC_CLUSTER_ENABLED", rp_view_text("on"), &setting));
    format_and_check_setting(shown, &setting);
    ck_assert_str_eq(shown, "enabled=false|enabled: Arc reads \"on\" as false");
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
