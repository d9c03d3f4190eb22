/* Tests of sim/tools/import: what events and manifests become, and that invalid input causes only an error.
 * tests/cli/test_import_k8s.sh runs the scenarios. */
#include "sim/tools/import/import.h"

#include <lauxlib.h>
#include <stdlib.h>

#include "sim/engine/rng.h"
#include "sim/base/builder.h"
#include "sim/base/lua/host.h"
#include "sim/base/text.h"
#include "sim/tools/import/value.h"
#include "tests/lib/test.h"

#define DATA REPLISIM_SOURCE_DIR "/tests/data/kubernetes/"

/* Each import compiles the importer's Lua modules, so only the argument --long gives the loops all their rounds. */
static bool is_long;

int test_prepare(int argument_count, char **arguments)
{
    is_long = argument_count > 1 && strcmp(arguments[1], "--long") == 0;
    return TEST_RUN;
}

/* ---- Helpers --------------------------------------------------------------------------------- */

static struct import_file open_memory_file(const char *name, struct rp_view text)
{
    FILE *stream = fmemopen(NULL, text.length_bytes + 1, "w+");
    ck_assert_ptr_nonnull(stream);
    ck_assert_uint_eq(fwrite(text.bytes, 1, text.length_bytes, stream), text.length_bytes);
    ck_assert_int_eq(fseek(stream, 0, SEEK_SET), 0);
    return (struct import_file){name, stream};
}

/* Imports `text` as Kubernetes manifests if `pods` is NULL, and as events otherwise. An empty
 * `pods` means that the events come without a pod list. */
static struct import_result import_with_options(struct rp_view text, const char *pods,
                                                struct import_options options)
{
    struct import_result result;
    struct import_file first = open_memory_file("in", text);
    struct import_file second = open_memory_file("pods", rp_view_text(pods == NULL ? "" : pods));
    bool is_imported =
        pods == NULL ? import_manifests(&first, 1, &options, &result)
                     : import_incident(&first, *pods == '\0' ? NULL : &second, &options, &result);
    ck_assert_int_eq(is_imported, result.scenario != NULL);
    ck_assert_int_eq(is_imported, result.error[0] == '\0');
    ck_assert_int_eq(fclose(first.stream), 0);
    ck_assert_int_eq(fclose(second.stream), 0);
    return result;
}

static struct import_result import_with_defaults(const char *text, const char *pods)
{
    return import_with_options(rp_view_text(text), pods,
                               (struct import_options){.container = NULL});
}

static struct sim_text read_sample_file(const char *path)
{
    struct sim_text text;
    ck_assert_int_eq(sim_text_read_any(path, SIM_TEXT_BYTES_MAX, &text), 0);
    return text;
}

/* ---- Quantities and times -------------------------------------------------------------------- */

static const struct {
    const char *text;
    int64_t bytes; /* -1 if the text is refused */
} quantities[] = {
    {"10Gi", INT64_C(10) << 30},
    {"1.5Mi", 1572864},
    {"500M", 500000000},
    {"2k", 2000},
    {"12e6", 12000000},
    {"1E", 1000000000000000000},
    {"1E3", 1000},
    {"+.5Ki", 512},
    {"1288490188800m", 1288490189},
    {"7Ei", INT64_C(7) << 60},
    {"8Ei", -1},
    {"9223372036854775808", -1},
    {"1e99", -1},
    {"99999999999999999999", -1},
    {"10GB", -1},
    {"1K", -1},
    {"1 Gi", -1},
    {"-1", -1},
    {"Gi", -1},
    {"1.2.3", -1},
    {"", -1},
};

static void check_quantity(lua_State *lua, void *context)
{
    const int row = *(int *)context;
    sim_lua_push_function(lua, "sim.tools.import.value", "parse_quantity");
    lua_pushstring(lua, quantities[row].text);
    lua_call(lua, 1, 1);
    ck_assert_int_eq(luaL_optinteger(lua, -1, -1), quantities[row].bytes);
}

TEST(quantities_are_those_of_kubernetes, .end = ROWS(quantities))
{
    struct sim_builder error = {NULL, 0, 0};
    ck_assert_msg(sim_lua_run(check_quantity, &_i, &error) == 0, "%s", error.bytes);
}

static const struct {
    const char *text;
    int64_t unix_s; /* -1 if the text is refused */
} times[] = {
    {"2026-03-14T09:30:00Z", 1773480600},
    {"2026-03-14T09:30:00.999999Z", 1773480600},
    {"2026-03-14T11:00:00+01:30", 1773480600},
    {"2026-03-13T23:30:00-10:00", 1773480600},
    {"2026-03-14 11:00:00+0130", 1773480600},
    {"2026-02-29T09:30:00Z", -1},
    {"2026-03-14T24:00:00Z", -1},
    {"2026-03-14T09:30:00", -1},
    {"2026-03-14T09:30:00+01", -1},
    {"2026-03-14", -1},
};

TEST(times_are_those_of_rfc_3339, .end = ROWS(times))
{
    int64_t unix_s = 0;
    ck_assert_int_eq(import_parse_time(times[_i].text, &unix_s) ? unix_s : -1, times[_i].unix_s);
}

/* ---- Incidents ------------------------------------------------------------------------------- */

/* Times are minutes and seconds after 10:00. */
#define AT(time) "\"2026-03-14T10:" time "Z\""
#define FOLDED(kind, name, uid, reason, message, first, last, count)                               \
    "{\"involvedObject\":{\"kind\":\"" kind "\",\"name\":\"" name "\",\"uid\":\"" uid "\"},"       \
    "\"reason\":\"" reason "\",\"message\":\"" message "\",\"count\":" #count ","                  \
    "\"firstTimestamp\":" AT(first) ",\"lastTimestamp\":" AT(last) "}\n"
#define POD(name, uid, reason, message, time)                                                      \
    FOLDED("Pod", name, uid, reason, message, time, time, 1)
#define MACHINE(reason, time)         FOLDED("Node", "m", "", reason, "", time, time, 1)
#define KILLING(name, uid, time)      POD(name, uid, "Killing", "Stopping container db", time)
#define STARTED(name, uid, time)      POD(name, uid, "Started", "Started container db", time)
#define SCHEDULED(name, uid, time)    POD(name, uid, "Scheduled", "assigned it to m", time)
#define STARTS(first, last, count)    FOLDED("Pod", "db-1", "a", "Started", "", first, last, count)
#define BACK_OFFS(first, last, count) FOLDED("Pod", "db-1", "a", "BackOff", "", first, last, count)
#define KILLS(first, last, count)                                                                  \
    FOLDED("Pod", "db-1", "a", "Killing", "Container db failed liveness probe", first, last, count)
#define AGAIN "replace(new_container)"
#define STATUS(name, volume, status)                                                               \
    "{\"metadata\":{\"name\":\"" name                                                              \
    "\",\"uid\":\"a\"},\"spec\":{\"nodeName\":\"m\",\"volumes\":"                                  \
    "[{\"name\":\"d\"," volume "}],\"containers\":[{\"name\":\"db\",\"volumeMounts\":[{\"name\":"  \
    "\"d\"}]}]},\"status\":{\"containerStatuses\":[{\"name\":\"db\"" status "}]}}\n"
#define CLAIM "\"persistentVolumeClaim\":{}"

static const struct {
    const char *name, *events, *pods;
    const char *calls; /* each call with its time; "~" marks an estimate */
} incidents[] = {
    {"starts between the first and the last wait 10 s doubling to 5 min",
     STARTS("00:00", "15:45", 8), "",
     "59:59~kill 00:00 start 00:05~kill 00:15~start 00:20~kill 00:40~start 00:45~kill 01:25~start "
     "01:30~kill 02:50~start 02:55~kill 05:35~start 05:40~kill 10:40~start 10:45~kill 15:45 start"},
    {"the first restart comes at once where the time demands it", STARTS("00:00", "00:36", 4), "",
     "59:59~kill 00:00 start 00:02~kill 00:02~start 00:04~kill 00:14~start 00:16~kill 00:36 start"},
    {"after a long run the restart comes at once", STARTS("00:00", "40:20", 3), "",
     "59:59~kill 00:00 start 20:10~kill 20:10~start 40:20~kill 40:20 start"},
    {"BackOff alone", BACK_OFFS("00:00", "01:16", 4), "",
     "00:00 kill 00:10~start 00:12~kill 00:32~start 00:34~kill 01:14~start 01:16~kill 01:26~start"},
    {"the count of BackOff is no count of crashes", BACK_OFFS("00:00", "00:40", 500), "",
     "00:00 kill 00:10~start 00:15~kill 00:35~start 00:40~kill 00:50~start"},
    {"the last run before BackOff is as long as the others",
     STARTS("00:00", "01:10", 3) BACK_OFFS("00:20", "02:00", 9), "",
     "59:59~kill 00:00 start 00:20 kill 00:30~start 00:50~kill 01:10 start 01:30~kill 02:10~start"},
    {"a BackOff late in the wait is no sign of one more restart",
     STARTS("00:00", "01:10", 3) BACK_OFFS("00:20", "02:05", 9), "",
     "59:59~kill 00:00 start 00:20 kill 00:30~start 00:50~kill 01:10 start 01:30~kill 02:15~start"},
    {"the last BackOff before the last start is not the crash",
     STARTS("00:00", "01:10", 3) BACK_OFFS("00:20", "01:05", 9), "",
     "59:59~kill 00:00 start 00:20 kill 00:30~start 00:50~kill 01:10 start"},
    {"the crash lies within one wait of the last BackOff",
     STARTS("00:00", "01:10", 3) BACK_OFFS("00:20", "05:00", 3), "",
     "59:59~kill 00:00 start 00:20 kill 00:30~start 00:50~kill 01:10 start 04:20~kill 05:10~start"},
    {"--watch tells the times between",
     STARTS("00:00", "00:00", 1) STARTS("00:00", "03:00", 3) STARTS("00:00", "00:17", 2)
         STARTS("00:00", "03:00", 3),
     "", "59:59~kill 00:00 start 00:07~kill 00:17 start 02:40~kill 03:00 start"},
    {"the status of a pod tells its last crash", STARTS("00:00", "01:40", 4),
     STATUS("db-1", CLAIM,
            ",\"restartCount\":3,\"state\":{\"running\":{\"startedAt\":" AT(
                "01:39") "}},"
                         "\"lastState\":{\"terminated\":{\"startedAt\":" AT(
                             "00:50") ",\"finishedAt\":" AT("00:58") "}}"),
     "59:59~kill 00:00 start 00:10~kill 00:20~start 00:30~kill 00:50 start 00:58 kill 01:40 start"},
    {"a liveness probe that kills again and again",
     FOLDED("Pod", "db-1", "a", "Killing", "Container db failed liveness probe", "00:00", "01:30",
            3),
     "",
     "00:00 stop 00:10~replace(new_container) 00:40~stop 01:00~replace(new_container) 01:30 stop "
     "02:00~replace(new_container)"},
    {"each Killing has its Started", KILLS("00:20", "02:40", 3) STARTS("00:25", "02:45", 3), "",
     "00:20 stop 00:25 " AGAIN " 01:30~stop 01:35~" AGAIN " 02:40 stop 02:45 " AGAIN},
    {"also when the stop takes longer than the run",
     KILLS("00:00", "02:00", 3) STARTS("00:45", "02:45", 3), "",
     "00:00 stop 00:45 " AGAIN " 01:00~stop 01:45~" AGAIN " 02:00 stop 02:45 " AGAIN},
    {"the last Killing has no Started yet", KILLS("00:20", "02:40", 3) STARTS("00:25", "01:35", 2),
     "", "00:20 stop 00:25 " AGAIN " 01:30~stop 01:35 " AGAIN " 02:40 stop 03:10~" AGAIN},
    {"crashes before a Killing", KILLS("02:00", "02:00", 1) STARTS("00:00", "02:05", 3), "",
     "59:59~kill 00:00 start 00:55~kill 01:05~start 02:00 stop 02:05 " AGAIN},
    {"crashes after the last Killing", KILLS("00:00", "01:00", 2) STARTS("00:05", "05:00", 3), "",
     "00:00 stop 00:05 " AGAIN " 01:00 stop 01:05~" AGAIN " 04:20~kill 05:00 start"},
    {"a BackOff between two Killings makes no crash of one",
     KILLS("00:20", "02:00", 3) STARTS("00:30", "02:40", 3) BACK_OFFS("01:10", "02:35", 5), "",
     "00:20 stop 00:30 " AGAIN " 01:10~stop 01:30~" AGAIN " 02:00 stop 02:40 " AGAIN},
    {"nor does a BackOff that comes earlier than the estimate",
     STARTS("00:00", "03:10", 4) KILLS("00:20", "02:30", 3) BACK_OFFS("00:50", "03:05", 5), "",
     "59:59~kill 00:00 start 00:20 stop 00:30~" AGAIN " 00:50~stop 01:40~" AGAIN
     " 02:30 stop 03:10 " AGAIN},
    {"a start lies between a crash and a Killing",
     STARTS("00:00", "05:00", 3) BACK_OFFS("00:20", "00:25", 2) KILLS("01:00", "01:00", 1), "",
     "59:59~kill 00:00 start 00:20 kill 00:30~start 01:00 stop 05:00 " AGAIN},
    {"the exit in the second of a Killing is no crash", KILLS("00:20", "00:20", 1),
     STATUS("db-1", CLAIM, ",\"lastState\":{\"terminated\":{\"finishedAt\":" AT("00:20") "}}"),
     "00:20 stop 00:50~" AGAIN},
    {"no restart lies within the run that the status tells",
     STARTS("00:00", "01:00", 2) BACK_OFFS("00:50", "03:05", 9),
     STATUS("db-1", CLAIM,
            ",\"restartCount\":9,\"lastState\":{\"terminated\":{\"startedAt\":" AT(
                "01:00") ",\"finishedAt\":" AT("03:00") "}}"),
     "59:59~kill 00:00 start 00:50 kill 01:00 start 03:00 kill 03:15~start"},
    {"events without uids",
     KILLING("db-1", "", "00:00") SCHEDULED("db-1", "", "00:05") STARTED("db-1", "", "00:09"), "",
     "00:00 stop 00:09 replace(new_pod)"},
    {"all in one second",
     STARTED("db-1", "b", "00:00") POD("db-1", "a", "Unhealthy", "", "00:00") FOLDED(
         "Pod", "db-1", "a", "Killing", "", "00:00", "00:00", 1) SCHEDULED("db-1", "b", "00:00"),
     "", "00:00 compare 00:00 stop 00:00 replace(new_pod)"},
    {"a deletion that was not seen",
     POD("db-1", "a", "Unhealthy", "", "00:00") SCHEDULED("db-1", "b", "00:05")
         STARTED("db-1", "b", "00:09"),
     "", "00:00 compare 00:05~stop 00:09 replace(new_pod)"},
    {"an emptyDir goes with its pod",
     KILLING("db-1", "old", "00:00") SCHEDULED("db-1", "a", "00:05") STARTED("db-1", "a", "00:09"),
     STATUS("db-1", "\"emptyDir\":{}", ""), "00:00 stop 00:09 replace(new_pod_empty)"},
    {"a Deployment hands its claim on",
     KILLING("db-5d8c7b9f64-aaaaa", "x", "00:00") SCHEDULED("db-69c4f7b8d-bbbbb", "a", "00:05")
         STARTED("db-69c4f7b8d-bbbbb", "a", "00:09"),
     STATUS("db-69c4f7b8d-bbbbb", CLAIM, ""), "00:00 stop 00:09 replace(new_name)"},
    {"scaling up, and down for good",
     SCHEDULED("db-1", "a", "00:00") STARTED("db-1", "a", "00:05") KILLING("db-1", "a", "01:00"),
     "", "00:05 add 01:00 stop"},
    {"a machine that is back", MACHINE("NodeNotReady", "00:00") MACHINE("NodeReady", "01:00"),
     STATUS("db-1", CLAIM, ""), "00:00 isolate"},
    {"a machine that has rebooted",
     MACHINE("NodeNotReady", "00:00") MACHINE("Rebooted", "01:00") MACHINE("NodeReady", "01:00")
         STARTED("db-1", "a", "01:10"),
     STATUS("db-1", CLAIM, ""), "00:00 kill{ host = true } 01:10 start"},
    {"the old pod of a lost machine is stopped late",
     POD("db-1", "a", "NodeNotReady", "", "00:00") SCHEDULED("db-1", "b", "05:00")
         STARTED("db-1", "b", "05:09") KILLING("db-1", "a", "07:00"),
     "", "00:00 isolate 05:09 replace(new_pod)"},
    {"a sidecar is not the node",
     POD("db-1", "a", "Started", "Started container istio-proxy", "00:00")
         KILLING("db-1", "a", "00:10"),
     "", "00:10 stop"},
    {"the first restart of a new pod comes at once",
     SCHEDULED("db-1", "a", "00:00") STARTS("00:00", "01:00", 4), "",
     "00:00 add 00:10~kill 00:10~start 00:20~kill 00:30~start 00:40~kill 01:00 start"},
    {"the first BackOff of a new pod follows its second crash",
     SCHEDULED("db-1", "a", "00:00") STARTS("00:00", "00:30", 3) BACK_OFFS("00:20", "00:25", 2), "",
     "00:00 add 00:10~kill 00:10~start 00:20 kill 00:30 start"},
    {"events without a uid that are older than the pod of the status",
     KILLING("db-1", "", "00:00") SCHEDULED("db-1", "", "00:00") STARTED("db-1", "", "00:09"),
     "{\"metadata\":{\"name\":\"db-1\",\"uid\":\"b\",\"creationTimestamp\":" AT(
         "00:00") "},\"spec\":{\"containers\":[{\"name\":\"db\"}]}}",
     "00:00 stop 00:09 replace(new_pod_empty)"},
    {"a taint without a uid precedes all other events",
     POD("db-1", "", "TaintManagerEviction", "", "00:00") KILLING("db-1", "a", "00:04")
         SCHEDULED("db-1", "b", "00:05") STARTED("db-1", "b", "00:09"),
     "", "00:04 stop 00:09 replace(new_pod)"},
};

static void print_call_summary(FILE *calls, const char *line)
{
    static const char *const words[] = {"kill{ host = true }",
                                        "kill",
                                        "start",
                                        "stop",
                                        "add",
                                        "isolate",
                                        "compare",
                                        "replace(new_pod)",
                                        "replace(new_pod_empty)",
                                        "replace(new_container)",
                                        "replace(new_name)"};
    int row = 0;
    while (row < ROWS(words) && strstr(line, words[row]) == NULL) {
        row += 1;
    }
    ck_assert_msg(row < ROWS(words), "%s", line);
    (void)fprintf(calls, " %.5s%s%s", strstr(line, "-- ") + strlen("-- 10:"),
                  strstr(line, "estimated") != NULL ? "~" : " ", words[row]);
}

TEST(events_become_calls, .end = ROWS(incidents))
{
    struct import_result result = import_with_defaults(incidents[_i].events, incidents[_i].pods);
    ck_assert_msg(result.scenario != NULL, "%s: %s", incidents[_i].name, result.error);
    char text[1024] = "  ";
    FILE *calls = fmemopen(text, sizeof text, "w");
    for (char *rest = NULL, *line = strtok_r(result.scenario, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        if (import_starts_with(line, "    c:at(")) {
            print_call_summary(calls, line);
        }
    }
    ck_assert_int_eq(fclose(calls), 0);
    ck_assert_msg(strcmp(text + 1, incidents[_i].calls) == 0, "%s:%s", incidents[_i].name, text);
    import_result_clear(&result);
}

/* ---- Errors ---------------------------------------------------------------------------------- */

#define SET(spec) "kind: StatefulSet\nmetadata: {name: db}\nspec:\n" spec
#define TEMPLATE  "  template: {spec: {containers: [{name: db}]}}\n"
#define TEN(alias)                                                                                 \
    "[" alias "," alias "," alias "," alias "," alias "," alias "," alias "," alias "," alias      \
    "," alias "]\n"
#define DEEP    "[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[["
#define SHALLOW "]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]"

static const struct {
    const char *text, *pods;
    const char *error; /* a prefix of the message */
} errors[] = {
    {"", "", "in: the file is empty"},
    {"{\"items\": []}", "", "in: has no pod events"},
    {"{\"items\": [\n{\"a\":\n1,}]}", "", "in:3: not valid JSON: string or '}' expected"},
    {"{\"items\": [\n{\"a\": \"b", "", "in:2: the JSON is incomplete"},
    {"{\"items\": 7}", "", "in:1: not valid JSON: the list of `items` expected"},
    {"[\n7]", NULL, "in:2: this is not a Kubernetes object"},
    {STARTED("db-0", "", "00:00") "Error from server", "", "in:2: not valid JSON: '{' or the end"},
    {"LAST SEEN   TYPE\n5m   Normal\n", "",
     "in: this is a table of `kubectl get` that cannot be read"},
    {"\x1f\x8b\x08", "", "in:1: not JSON or YAML text"},
    {"{\"kind\": \"Pod\", \"metadata\": {\"name\": \"a\"}}", "",
     "in:1: this object has the kind Pod; --events takes"},
    {STARTED("db-0", "", "00:00"), "\n{\"kind\": \"Event\"}",
     "pods:2: this object has the kind Event"},
    {"Warning: v1 Event is deprecated\n{\n\"items\": []}", NULL,
     "in:1: this is a message from kubectl"},
    {"\nE1225 19:00:00.123456 123 memcache.go:287] a: b: c\nitems: []\n", "",
     "in:2: this is a message from kubectl"},
    {"error: You must be logged in\n", NULL, "in:1: this is a message from kubectl"},
    {"{\"level\": \"info\"}", "", "in:1: neither this nor a later line has the kind Event"},
    {"$ kubectl get deployments -o json\n{\n\"items\": []}", NULL,
     "in:1: this text precedes the JSON"},
    {"# saved today\n{\n\"items\": [7]}", "", "in:3: this is not a Kubernetes object"},
    {"kind: Pod\n", NULL, "in: has no StatefulSet and no Deployment; read its pods with --pods"},
    {"{\"regarding\": {}}", "", "in:1: the event has no time"},
    {"\n" STARTED("db-0", "", "61:00"), "", "in:2: firstTimestamp is not a time"},
    {STARTS("00:00", "01:00", -1), "", "in:1: count is not a whole number"},
    {STARTS("00:00", "01:00", 2000000000), "", "in:1: Started has the count 2000000000"},
    {STARTS("00:00", "59:00", 50000), "", "in: the scenario would have more than 20000 events"},
    {STARTS("01:00", "00:00", 2), "", "in:1: the last time of Started is before its first"},
    {"{\"regarding\":{\"kind\":\"Pod\",\"name\":\"db-0\"},\"reason\":\"BackOff\",\"eventTime\":"
     "\"1999-01-01T00:00:00Z\",\"series\":{\"count\":9,\"lastObservedTime\":" AT("00:00") "}}",
     "",
     "in:1: BackOff at 1999-01-01T00:00:00Z is more than 24 hours before the last event; the "
     "last hour is --since 2026-03-14T09:00:00Z"},
    {STARTED("db-0", "", "00:00") STARTED("queue-0", "", "00:00"), "",
     "in: choose which of these form the cluster"},
    {"a: 1\n b: 2\n", NULL, "in:2: not valid YAML"},
    {"replicaCount: 3\n", NULL, "in:1: not a manifest"},
    {"kind: Event\n", NULL,
     "in: has no StatefulSet and no Deployment; read its events with --events"},
    {"{{- if .Values.on }}\nkind: StatefulSet\n", NULL, "in:1: this is a template of Helm"},
    {SET("  replicas: {{ .Values.count }}\n"), NULL, "in:4: this is a template of Helm"},
    {SET(TEMPLATE "  replicas: \"{{ .Values.count }}\"\n"), NULL,
     "in:5: this is a template of Helm"},
    {SET(TEMPLATE "  replicas: three\n"), NULL,
     "in:5: StatefulSet db: spec.replicas is not a whole number"},
    {SET(TEMPLATE "  replicas: 1001\n"), NULL,
     "in:5: StatefulSet db: spec.replicas gives more than 1000"},
    {SET(TEMPLATE "  replicas: 0\n"), NULL, "in: has no pods"},
    {SET("  replicas: 1\n"), NULL,
     "in:3: StatefulSet db: spec.template.spec.containers has no container"},
    {SET(TEMPLATE "  updateStrategy: OnDelete\n"), NULL,
     "in:5: StatefulSet db: spec.updateStrategy is not a mapping"},
    {SET(TEMPLATE "  podManagementPolicy: parallel\n"), NULL,
     "in:5: StatefulSet db: spec.podManagementPolicy is neither"},
    {SET(TEMPLATE
         "  volumeClaimTemplates:\n  - spec:\n      resources: {requests: {storage: 10GB}}\n"),
     NULL,
     "in:7: StatefulSet db: spec.volumeClaimTemplates[0].spec.resources.requests.storage is not "
     "a Kubernetes quantity"},
    {"a: &a [*a]\n", NULL, "in:1: not valid YAML: an alias refers to an anchor that"},
    {"a: &a " TEN("1") "b: &b " TEN("*a") "c: &c " TEN("*b") "d: &d " TEN("*c") "e: &e " TEN(
         "*d") "f: " TEN("*e"),
     NULL, "in:1: the object that begins here has more than"},
    {"a: " DEEP DEEP, NULL, "in:1: nested more than 100 levels"},
    {"a: &a " DEEP SHALLOW "\nb: " DEEP "*a" SHALLOW, NULL, "in:2: nested more than 100 levels"},
};

TEST(errors_name_file_line_and_cause, .end = ROWS(errors))
{
    struct import_result result = import_with_defaults(errors[_i].text, errors[_i].pods);
    ck_assert_msg(import_starts_with(result.error, errors[_i].error), "%s", result.error);
}

/* A truncated list is never mistaken for a complete one. */
TEST(every_truncation_is_refused)
{
    struct sim_text text = read_sample_file(DATA "crash_loop.events.json");
    for (size_t length = 1; length + 1 < text.length_bytes; length += is_long ? 3 : 47) {
        struct import_result result = import_with_options(
            rp_view_make(text.bytes, length), "", (struct import_options){.container = NULL});
        ck_assert_msg(strstr(result.error, "the file is truncated") != NULL, "%zu: %s", length,
                      result.error);
    }
    sim_text_clear(&text);
}

/* The importer's memory is limited to 256 MiB for manifests. Each Service has 1,111 copies of a
 * text of 7,000 bytes, so 40 exceed the limit. */
TEST(kept_objects_are_limited)
{
    struct sim_builder text = {NULL, 0, 0};
    for (int count = 0; count < 40; count += 1) {
        sim_builder_text(&text, "---\nkind: Service\na: &a ");
        memset(sim_builder_extend(&text, 7000), 'x', 7000);
        sim_builder_text(&text, "\nb: &b " TEN("*a") "c: &c " TEN("*b") "d: " TEN("*c"));
    }
    struct import_result result = import_with_defaults(text.bytes, NULL);
    ck_assert_msg(import_starts_with(result.error, "in:") &&
                      strstr(result.error, "more than 256 MiB") != NULL,
                  "%s", result.error);
    sim_builder_clear(&text);
}

/* Events of all namespaces are mostly about other applications. Those of 100,000 pods need more than 128 MiB. */
TEST(events_of_a_large_cluster_are_accepted, .is_left_out = !is_long)
{
    struct sim_builder text = {NULL, 0, 0};
    for (int pod = 0; pod < 100000; pod += 1) {
        sim_builder_format(&text,
                           "{\"regarding\": {\"kind\": \"Pod\", \"name\": \"app%d-0\"}, "
                           "\"reason\": \"Killing\", \"eventTime\": \"2026-03-14T10:00:00Z\"}\n",
                           pod);
    }
    const struct import_options options = {.selections = (const char *[]){"app7"},
                                           .selection_count = 1};
    struct import_result result = import_with_options(sim_builder_view(&text), "", options);
    ck_assert_str_eq(result.error, "");
    ck_assert_ptr_nonnull(strstr(result.summary, "99999 events of other applications"));
    import_result_clear(&result);
    sim_builder_clear(&text);
}

/* The JSON parser's nesting limit of 2,048 levels applies twice: to each field of a pod as it is
 * read, and later to the whole pod. */
TEST(pod_at_the_nesting_limit_is_refused)
{
    struct sim_builder pod = {NULL, 0, 0};
    sim_builder_text(&pod, "{\"metadata\": {\"name\": \"db-0\"}, "
                           "\"spec\": {\"containers\": [{\"name\": \"db\"}], \"x\": ");
    memset(sim_builder_extend(&pod, 2047), '[', 2047);
    memset(sim_builder_extend(&pod, 2047), ']', 2047);
    sim_builder_text(&pod, "}}");
    struct import_result result =
        import_with_defaults("{\"regarding\": {\"kind\": \"Pod\", \"name\": \"db-0\"}, "
                             "\"reason\": \"Killing\", \"eventTime\": \"2026-03-14T10:00:00Z\"}",
                             pod.bytes);
    ck_assert_str_eq(result.error, "pods:1: the pod is nested too deeply");
    sim_builder_clear(&pod);
}

/* ---- Mutations ------------------------------------------------------------------------------- */

/* The fuzz test substitutes these for a quoted string or a word of the input. The code injection
 * attempts among them call ESCAPED(). */
static const char *const intruders[] = {"\"\\\"..ESCAPED()..\\\"-1\"",
                                        "\"x\\nESCAPED()--\"",
                                        "\"x\\rESCAPED()--\"",
                                        "\"\\\\\\\" ESCAPED()\"",
                                        "\"[[ ]] ESCAPED() %s%n-2\"",
                                        "\"\\u001b[2J\\u0000\"",
                                        "\"\"",
                                        "null",
                                        "[]",
                                        "{}",
                                        "true",
                                        "0",
                                        "-1",
                                        "2147483647",
                                        "1e99",
                                        "\"100%\"",
                                        "\"Killing\"",
                                        "\"Started\"",
                                        "\"BackOff\"",
                                        "\"Scheduled\"",
                                        "\"NodeNotReady\"",
                                        "\"Node\"",
                                        "\"arc-7\"",
                                        "\"2026-03-14T23:59:00Z\"",
                                        "\"9999-12-31T23:59:59Z\"",
                                        "\"0001-01-01T00:00:00Z\"",
                                        "*labels",
                                        "\xff",
                                        ""};

static const struct {
    const char *path, *other; /* if `path` has pods, `other` has their events */
    bool is_manifest;
} samples[] = {
    {DATA "crash_loop.events.json", NULL, false},
    {DATA "node_drain.events.json", NULL, false},
    {DATA "node_drain.pods.json", DATA "node_drain.events.json", false},
    {DATA "qdrant.yaml", NULL, true},
    {DATA "roles.yaml", NULL, true},
    {DATA "arc.yaml", NULL, true},
};

/* Replaces a value, or sometimes an arbitrary piece. The buffer must have room for the replacement. */
static void mutate_input_text(struct sim_rng *rng, char *text)
{
    char *at = text + sim_rng_next(rng) % strlen(text);
    size_t length = sim_rng_next(rng) % 8;
    if (length > 0 && strstr(at, ": ") != NULL) {
        at = strstr(at, ": ") + 2;
        length = *at == '"' ? strcspn(at + 1, "\"") + 2 : strcspn(at, ",}\n");
    }
    length = strnlen(at, length);
    const char *intruder = intruders[sim_rng_next(rng) % (uint64_t)ROWS(intruders)];
    size_t own_length = strlen(intruder);
    memmove(at + own_length, at + length, strlen(at + length) + 1);
    for (size_t index = 0; index < own_length; index += 1) {
        at[index] = intruder[index];
    }
}

static void assert_scenario_is_safe_lua(const char *scenario)
{
    lua_State *lua = luaL_newstate();
    /* Only the scenario's `run` function uses the modules that it requires, and it is not called. */
    int error = luaL_dostring(lua, "function require() end") || luaL_dostring(lua, scenario);
    ck_assert_msg(error == 0 && lua_istable(lua, -1), "%s", lua_tostring(lua, -1));
    lua_close(lua);
    for (const char *at = scenario, *end = at + strlen(at); at < end;) {
        const char *behind = sim_text_skip_string_or_comment(at, end);
        if (behind == at && import_starts_with(at, "ESCAPED")) {
            ck_abort_msg("text has become code: %.80s", at);
        }
        at = behind == at ? at + 1 : behind;
    }
    ck_assert_ptr_null(strpbrk(scenario, "\r\x1b"));
    ck_assert_ptr_null(strstr(scenario, "hunter2"));
}

/* A warning in the scenario quotes the container's workingDir, which must not become Lua code. */
TEST(working_directory_cannot_break_the_scenario)
{
    struct import_result result = import_with_defaults(
        SET("  template:\n    spec:\n      volumes: [{name: c, configMap: {name: c}}]\n"
            "      containers:\n      - image: arc:26.09.1\n"
            "        workingDir: \"/x\\nESCAPED()\\e\"\n"
            "        volumeMounts: [{name: c, mountPath: /conf}]\n"
            "---\nkind: ConfigMap\nmetadata: {name: c}\ndata: {arc.toml: '# empty'}\n"),
        NULL);
    ck_assert_msg(result.scenario != NULL, "%s", result.error);
    ck_assert_ptr_nonnull(strstr(result.scenario, "It reads only /x ESCAPED()"));
    assert_scenario_is_safe_lua(result.scenario);
    import_result_clear(&result);
}

TEST(mutations_give_a_scenario_or_one_error, .end = ROWS(samples))
{
    struct sim_text text = read_sample_file(samples[_i].path);
    struct sim_text events =
        read_sample_file(samples[_i].other == NULL ? samples[_i].path : samples[_i].other);
    char *mutated = malloc(text.length_bytes + 256);
    ck_assert_ptr_nonnull(mutated);
    struct sim_rng rng;
    sim_rng_init(&rng, (uint64_t)_i, "mutations", rp_view_text(""), 0);
    int rounds = is_long ? 400 : 60, imported_count = 0;
    for (int round = 0; round < rounds; round += 1) {
        memcpy(mutated, text.bytes, text.length_bytes + 1);
        for (int count = 0; count <= round % 3; count += 1) {
            mutate_input_text(&rng, mutated);
        }
        struct import_result result =
            samples[_i].other != NULL
                ? import_with_defaults(events.bytes, mutated)
                : import_with_defaults(mutated, samples[_i].is_manifest ? NULL : "");
        if (result.scenario != NULL) {
            assert_scenario_is_safe_lua(result.scenario);
            imported_count += 1;
        }
        ck_assert_ptr_null(strpbrk(result.error, "\n\r\x1b"));
        ck_assert_ptr_null(strstr(result.error, "hunter2"));
        ck_assert_msg(strstr(result.error, "internal error") == NULL, "%s", result.error);
        import_result_clear(&result);
    }
    ck_assert_int_gt(imported_count, rounds / 10);
    ck_assert_int_lt(imported_count, rounds);
    free(mutated);
    sim_text_clear(&text);
    sim_text_clear(&events);
}
