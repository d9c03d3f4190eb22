/* Tests sim/lag/transfers.c, which derives from puller events which node served which. */
#include "sim/lag/transfers.h"

#include <stdio.h>
#include <stdlib.h>

#include "protocol/replication/fetch_client.h"
#include "sim/base/alloc.h"
#include "sim/base/json_value.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

/* ---- Attempts, one by one ---------------------------------------------------------------------------- */

static struct sim_paths paths, pullers; /* `pullers` numbers the pulling nodes */

static void observe_puller_event(struct sim_transfers *transfers, const char *puller,
                                 const struct rp_observation *seen)
{
    const struct sim_path *named = sim_paths_get(&pullers, rp_view_text(puller));
    sim_transfers_see(transfers, named->number, named->text, seen);
}

static void observe_dial(struct sim_transfers *transfers, const char *puller, const char *server,
                         const char *path, uint64_t offset)
{
    const struct rp_observation seen = {.kind = RP_SEE_DIAL,
                                        .path = rp_view_text(path),
                                        .peer_id = rp_view_text(server),
                                        .value2 = offset};
    observe_puller_event(transfers, puller, &seen);
}

static void observe_fetch_end(struct sim_transfers *transfers, const char *puller,
                              const char *server, const char *path, enum rp_fetch_class class,
                              uint64_t bytes)
{
    static const enum rp_fetch_outcome outcomes[] = {
#define OUTCOME(name, text, outcome) [name] = (outcome),
        RP_FETCH_CLASS_TABLE(OUTCOME)
#undef OUTCOME
    };
    const struct rp_observation seen = {.kind = RP_SEE_FETCH_END,
                                        .path = rp_view_text(path),
                                        .peer_id = rp_view_text(server),
                                        .code = rp_view_text(rp_fetch_class_name(class)),
                                        .value = (uint64_t)outcomes[class],
                                        .value2 = bytes};
    observe_puller_event(transfers, puller, &seen);
}

static void observe_publish(struct sim_transfers *transfers, const char *puller, const char *path)
{
    const struct rp_observation seen = {.kind = RP_SEE_PUBLISHED, .path = rp_view_text(path)};
    observe_puller_event(transfers, puller, &seen);
}

static struct sim_transfers *new_transfers_fixture(void)
{
    struct sim_transfers *transfers = NULL;
    sim_paths_init(&paths, sim_libc_alloc());
    sim_paths_init(&pullers, sim_libc_alloc());
    transfers = sim_transfers_new(sim_libc_alloc(), &paths);
    return transfers;
}

static void free_transfers_fixture(struct sim_transfers *transfers)
{
    sim_transfers_free(transfers);
    sim_paths_clear(&paths);
    sim_paths_clear(&pullers);
}

/* `wanted` holds the row's expected counts: files, bytes, wasted bytes, refused fetches, broken transfers, retries. */
static void assert_transfer_row(const struct sim_lag_report *report, size_t row, const char *server,
                                const char *puller, const uint64_t wanted[6])
{
    static const char *const keys[6] = {"files",   "bytes",  "wasted_bytes",
                                        "refused", "broken", "retries"};
    const json_t *found = json_array_get(report->transfers, row);
    ck_assert_uint_eq(json_object_size(found), 8);
    ck_assert_pstr_eq(json_string_value(json_object_get(found, "server")), server);
    ck_assert_pstr_eq(json_string_value(json_object_get(found, "puller")), puller);
    for (size_t key = 0; key < 6; key += 1) {
        ck_assert(json_is_integer(json_object_get(found, keys[key])));
        ck_assert_uint_eq(sim_json_get_count(found, keys[key]), wanted[key]);
    }
}

/* `a` sends 60 bytes. `b` resumes at byte 50 and sends 10 more. Then `c` sends the file from the
 * start. */
TEST(bytes_are_wasted_when_no_later_attempt_goes_on_with_them)
{
    struct sim_transfers *transfers = new_transfers_fixture();
    struct sim_lag_report report = {0};
    observe_dial(transfers, "n", "a", "p", 0);
    observe_fetch_end(transfers, "n", "a", "p", RP_FETCH_CLASS_BODY_STREAM, 60);
    observe_dial(transfers, "n", "b", "p", 50);
    observe_fetch_end(transfers, "n", "b", "p", RP_FETCH_CLASS_OK, 50);
    observe_publish(transfers, "n", "p");
    observe_dial(transfers, "n", "a", "q", 0);
    observe_fetch_end(transfers, "n", "a", "q", RP_FETCH_CLASS_BODY_STREAM, 20);
    observe_dial(transfers, "n", "b", "q", 20);
    observe_fetch_end(transfers, "n", "b", "q", RP_FETCH_CLASS_CHECKSUM, 80);
    observe_dial(transfers, "n", "c", "q", 0);
    observe_fetch_end(transfers, "n", "c", "q", RP_FETCH_CLASS_OK, 100);
    observe_publish(transfers, "n", "q");
    sim_transfers_report(transfers, &report);
    ck_assert_uint_eq(json_array_size(report.transfers), 3);
    assert_transfer_row(&report, 0, "b", "n", (const uint64_t[6]){1, 130, 80, 0, 1, 2});
    assert_transfer_row(&report, 1, "c", "n", (const uint64_t[6]){1, 100, 0, 0, 0, 1});
    assert_transfer_row(&report, 2, "a", "n", (const uint64_t[6]){0, 80, 30, 0, 2, 0});
    sim_lag_report_clear(&report);
    free_transfers_fixture(transfers);
}

/* Downloaded bytes that never become a stored file count as wasted. A refused fetch does not count
 * as a broken transfer. */
TEST(an_attempt_ends_in_one_way)
{
    struct sim_transfers *transfers = new_transfers_fixture();
    struct sim_lag_report report = {0};
    static const enum rp_fetch_class ends[] = {
        RP_FETCH_CLASS_NOT_ON_PEER, RP_FETCH_CLASS_REJECTED, RP_FETCH_CLASS_BAD_OFFSET,
        RP_FETCH_CLASS_DIAL,        RP_FETCH_CLASS_CHECKSUM,
    };
    for (size_t row = 0; row < sizeof ends / sizeof ends[0]; row += 1) {
        observe_dial(transfers, "staging/n", "a", "p", 0);
        observe_fetch_end(transfers, "staging/n", "a", "p", ends[row],
                          ends[row] == RP_FETCH_CLASS_CHECKSUM);
    }
    sim_transfers_report(transfers, &report);
    ck_assert_uint_eq(json_array_size(report.transfers), 1);
    assert_transfer_row(&report, 0, "staging/a", "staging/n",
                        (const uint64_t[6]){0, 1, 1, 3, 2, 4});
    sim_lag_report_clear(&report);
    free_transfers_fixture(transfers);
}

/* The report keeps a row for each of the (serving node, pulling node) pairs that moved the most
 * bytes. All other pairs are summed in one row. */
TEST(pairs_beyond_the_largest_are_one_row)
{
    struct sim_transfers *transfers = new_transfers_fixture();
    struct sim_lag_report report = {0};
    uint64_t bytes = 0;
    for (uint64_t number = 1; number <= SIM_TRANSFER_ROWS_MAX + 3; number += 1) {
        char server[32];
        (void)snprintf(server, sizeof server, "s%llu", (unsigned long long)number);
        observe_dial(transfers, "n", server, "p", 0);
        observe_fetch_end(transfers, "n", server, "p", RP_FETCH_CLASS_OK, number);
        observe_publish(transfers, "n", "p");
    }
    sim_transfers_report(transfers, &report);
    ck_assert_uint_eq(json_array_size(report.transfers), SIM_TRANSFER_ROWS_MAX + 1);
    assert_transfer_row(&report, SIM_TRANSFER_ROWS_MAX, "", "",
                        (const uint64_t[6]){3, 6, 0, 0, 0, 0});
    for (size_t row = 0; row < json_array_size(report.transfers); row += 1) {
        bytes += sim_json_get_count(json_array_get(report.transfers, row), "bytes");
    }
    ck_assert_uint_eq(bytes, (SIM_TRANSFER_ROWS_MAX + 3) * (SIM_TRANSFER_ROWS_MAX + 4) / 2);
    sim_lag_report_clear(&report);
    free_transfers_fixture(transfers);
}

/* ---- Whole runs ---------------------------------------------------------------------------------------- */

/* Cases of tests/sim/stories/behind.lua, and what the writer sent to reader-1 in each. */
static const struct {
    const char *story;
    uint64_t files, wasted_bytes_min, wasted_bytes_max, broken_min;
} rows[] = {
    {"rewritten", 55, 0, 0, 0},
    {"broken_off", 1, 0, 0, 1},
    {"wrong_bytes", 1, 1 << 20, UINT64_MAX, 1},
};

/* Every downloaded byte is attributed to a serving node and a pulling node. */
TEST(bytes_add_up_to_those_of_the_run, .end = ROWS(rows))
{
    char word[64];
    const char *sets[1] = {word};
    struct script_options options;
    struct script_outcome outcome;
    memset(&options, 0, sizeof options);
    (void)snprintf(word, sizeof word, "story=%s", rows[_i].story);
    options.path = REPLISIM_SOURCE_DIR "/tests/sim/stories/behind.lua";
    options.sets = sets;
    options.set_count = 1;
    options.seed = 1;
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.result != NULL, "%s: %s", rows[_i].story, outcome.error);
    const json_t *transfers = outcome.result->lag.transfers, *pair = NULL;
    uint64_t bytes = 0;
    for (size_t row = 0; row < json_array_size(transfers); row += 1) {
        const json_t *found = json_array_get(transfers, row);
        bytes += sim_json_get_count(found, "bytes");
        if (strcmp(sim_json_get_text(found, "server"), "writer-1") == 0 &&
            strcmp(sim_json_get_text(found, "puller"), "reader-1") == 0) {
            pair = found;
        }
    }
    ck_assert_uint_eq(bytes, outcome.result->bytes_replicated);
    ck_assert_ptr_nonnull(pair);
    const uint64_t wasted_bytes = sim_json_get_count(pair, "wasted_bytes");
    ck_assert_msg(sim_json_get_count(pair, "files") == rows[_i].files &&
                      wasted_bytes >= rows[_i].wasted_bytes_min &&
                      wasted_bytes <= rows[_i].wasted_bytes_max &&
                      sim_json_get_count(pair, "broken") >= rows[_i].broken_min,
                  "%s: %s", rows[_i].story, json_dumps(pair, 0));
    script_outcome_clear(&outcome);
}
