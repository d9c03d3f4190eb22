#include "sim/lag/transfers.h"

#include <stdlib.h>

#include "protocol/replication/fetch_client.h"
#include "sim/base/arena.h"

struct server_transfer_totals {
    struct rp_view server_id;
    struct sim_lag_transfer sums; /* its `server` and `puller` names are not set */
};

/* The byte range of a file that one attempt delivered. */
struct received_range {
    struct server_transfer_totals *from;
    uint64_t begin, end;
};

/* A file that a node has asked for and not published yet. */
struct unfinished_download {
    struct received_range *pieces; /* owned; each begins where the one before it ends */
    size_t piece_count, piece_capacity;
    uint64_t begin; /* offset at which the current attempt starts */
};

struct puller_transfers {
    struct rp_table pairs;  /* struct server_transfer_totals by server id */
    struct sim_dense pulls; /* owns a struct unfinished_download for each path number */
    struct rp_view label;
};

struct sim_transfers {
    const struct rp_alloc *alloc; /* borrowed */
    struct sim_paths *paths;      /* borrowed */
    struct rp_arena arena;        /* owns the per-node and per-server totals, and the names */
    struct sim_dense pullers;     /* struct puller_transfers by node number */
};

struct sim_transfers *sim_transfers_new(const struct rp_alloc *alloc, struct sim_paths *paths)
{
    struct sim_transfers *transfers = sim_allocate(alloc, sizeof *transfers);
    transfers->alloc = alloc;
    transfers->paths = paths;
    rp_arena_init(&transfers->arena, alloc);
    return transfers;
}

static void free_unfinished_download(const struct sim_transfers *transfers,
                                     struct unfinished_download *pull)
{
    if (pull != NULL) {
        rp_release(transfers->alloc, pull->pieces);
        rp_release(transfers->alloc, pull);
    }
}

static void clear_puller(const struct sim_transfers *transfers, struct puller_transfers *puller)
{
    size_t cursor = 0;
    rp_table_clear(&puller->pairs);
    for (struct unfinished_download *pull;
         (pull = sim_dense_next(&puller->pulls, &cursor)) != NULL;) {
        rp_release(transfers->alloc, pull->pieces);
    }
    sim_dense_release_all(transfers->alloc, &puller->pulls);
}

void sim_transfers_free(struct sim_transfers *transfers)
{
    if (transfers == NULL) {
        return;
    }
    size_t cursor = 0;
    for (struct puller_transfers *puller;
         (puller = sim_dense_next(&transfers->pullers, &cursor)) != NULL;) {
        clear_puller(transfers, puller);
    }
    rp_release(transfers->alloc, (void *)transfers->pullers.items);
    rp_arena_clear(&transfers->arena);
    rp_release(transfers->alloc, transfers);
}

/* ---- Observations ---------------------------------------------------------------------------- */

static struct puller_transfers *get_or_create_puller(struct sim_transfers *transfers,
                                                     uint64_t number, struct rp_view label)
{
    struct puller_transfers *puller = sim_dense_get(&transfers->pullers, number);
    if (puller == NULL) {
        puller = sim_arena_allocate(&transfers->arena, sizeof *puller);
        puller->label = sim_arena_copy(&transfers->arena, label);
        rp_table_init(&puller->pairs, transfers->alloc);
        sim_dense_put(transfers->alloc, &transfers->pullers, number, puller);
    }
    return puller;
}

static uint32_t path_number(const struct sim_transfers *transfers,
                            const struct rp_observation *seen)
{
    return sim_paths_get(transfers->paths, seen->path)->number;
}

static struct server_transfer_totals *totals_for_server(struct sim_transfers *transfers,
                                                        struct puller_transfers *puller,
                                                        struct rp_view server)
{
    return sim_arena_record(&transfers->arena, &puller->pairs, server,
                            sizeof(struct server_transfer_totals));
}

/* Discards the received bytes from offset `end` on, and counts them as wasted. */
static void discard_bytes_from_offset(struct unfinished_download *pull, uint64_t end)
{
    while (pull->piece_count != 0) {
        struct received_range *last = &pull->pieces[pull->piece_count - 1];
        uint64_t kept_end = last->end < end ? last->end : end;
        kept_end = kept_end > last->begin ? kept_end : last->begin;
        last->from->sums.wasted_bytes += last->end - kept_end;
        last->end = kept_end;
        if (last->end > last->begin) {
            return;
        }
        pull->piece_count -= 1;
    }
}

static void record_fetch_attempt_start(struct sim_transfers *transfers,
                                       struct puller_transfers *puller,
                                       const struct rp_observation *seen)
{
    uint32_t path = path_number(transfers, seen);
    struct unfinished_download *pull = sim_dense_get(&puller->pulls, path);
    if (pull != NULL) { /* An earlier attempt has failed. */
        totals_for_server(transfers, puller, seen->peer_id)->sums.retries += 1;
    } else {
        pull = sim_allocate(transfers->alloc, sizeof *pull);
        sim_dense_put(transfers->alloc, &puller->pulls, path, pull);
    }
    pull->begin = seen->value2;
}

static bool is_refusal(const struct rp_observation *seen)
{
    return seen->value == RP_FETCH_NOT_ON_PEER || seen->value == RP_FETCH_BAD_OFFSET ||
           rp_view_equal(seen->code, rp_view_text(rp_fetch_class_name(RP_FETCH_CLASS_REJECTED)));
}

static void record_fetch_end(struct sim_transfers *transfers, struct puller_transfers *puller,
                             const struct rp_observation *seen)
{
    struct server_transfer_totals *pair = totals_for_server(transfers, puller, seen->peer_id);
    struct unfinished_download *pull = sim_dense_get(&puller->pulls, path_number(transfers, seen));
    pair->sums.bytes += seen->value2;
    if (seen->value == RP_FETCH_OK) {
        pair->sums.files += 1;
    } else if (is_refusal(seen)) {
        pair->sums.refused += 1;
    } else {
        pair->sums.broken += 1;
    }
    if (pull != NULL && seen->value2 != 0) {
        discard_bytes_from_offset(pull, pull->begin);
        *SIM_APPEND_IN(transfers->alloc, pull->pieces, pull->piece_count, pull->piece_capacity) =
            (struct received_range){pair, pull->begin, pull->begin + seen->value2};
    }
}

void sim_transfers_see(struct sim_transfers *transfers, uint64_t number, struct rp_view label,
                       const struct rp_observation *seen)
{
    if (seen->kind == RP_SEE_DIAL) {
        record_fetch_attempt_start(transfers, get_or_create_puller(transfers, number, label), seen);
    } else if (seen->kind == RP_SEE_FETCH_END) {
        record_fetch_end(transfers, get_or_create_puller(transfers, number, label), seen);
    } else if (seen->kind == RP_SEE_PUBLISHED && seen->error == 0) {
        struct puller_transfers *puller = get_or_create_puller(transfers, number, label);
        free_unfinished_download(transfers,
                                 sim_dense_take(&puller->pulls, path_number(transfers, seen)));
    }
}

/* ---- The report ------------------------------------------------------------------------------ */

/* Returns the serving node's name in results. It is in the same cluster as the pulling node, so it gets the same
 * "cluster/" prefix. */
static char *server_label(const struct puller_transfers *puller,
                          const struct server_transfer_totals *pair, struct sim_lag_report *report)
{
    size_t prefix_bytes = puller->label.length_bytes;
    while (prefix_bytes != 0 && puller->label.bytes[prefix_bytes - 1] != '/') {
        prefix_bytes -= 1;
    }
    char *label = sim_lag_report_alloc_rows(report, prefix_bytes + pair->server_id.length_bytes, 1);
    memcpy(label, puller->label.bytes, prefix_bytes);
    memcpy(label + prefix_bytes, pair->server_id.bytes, pair->server_id.length_bytes);
    return label;
}

/* Fills one row for each server that the puller has contacted, and returns the number of rows. */
static size_t fill_puller_transfer_rows(const struct puller_transfers *puller,
                                        struct sim_lag_transfer *rows,
                                        struct sim_lag_report *report)
{
    size_t cursor = 0, count = 0;
    for (struct unfinished_download *pull;
         (pull = sim_dense_next(&puller->pulls, &cursor)) != NULL;) {
        discard_bytes_from_offset(pull, 0);
    }
    cursor = 0;
    char *label = sim_lag_report_copy_text(report, puller->label);
    for (const struct server_transfer_totals *pair;
         (pair = rp_table_next(&puller->pairs, &cursor)) != NULL;) {
        rows[count] = pair->sums;
        rows[count].puller = label;
        rows[count++].server = server_label(puller, pair, report);
    }
    return count;
}

static int compare_transfers_by_bytes(const void *left_pointer, const void *right_pointer)
{
    const struct sim_lag_transfer *left = left_pointer, *right = right_pointer;
    if (left->bytes != right->bytes) {
        return left->bytes > right->bytes ? -1 : 1;
    }
    int order = strcmp(left->server, right->server);
    return order != 0 ? order : strcmp(left->puller, right->puller);
}

/* Merges the `count` rows at `rest` into the first of them, and clears that row's node names. */
static void merge_remaining_rows(struct sim_lag_transfer *rest, size_t count,
                                 struct sim_lag_report *report)
{
    for (const struct sim_lag_transfer *more = rest + 1; more < rest + count; more += 1) {
        rest->files += more->files;
        rest->bytes += more->bytes;
        rest->wasted_bytes += more->wasted_bytes;
        rest->refused += more->refused;
        rest->broken += more->broken;
        rest->retries += more->retries;
    }
    rest->server = rest->puller = sim_lag_report_copy_text(report, rp_view_text(""));
}

void sim_transfers_report(struct sim_transfers *transfers, struct sim_lag_report *report)
{
    size_t cursor = 0, count = 0;
    for (struct puller_transfers *puller;
         (puller = sim_dense_next(&transfers->pullers, &cursor)) != NULL;) {
        count += rp_table_count(&puller->pairs);
    }
    struct sim_lag_transfer *rows = sim_lag_report_alloc_rows(report, count, sizeof *rows);
    cursor = count = 0;
    for (struct puller_transfers *puller;
         (puller = sim_dense_next(&transfers->pullers, &cursor)) != NULL;) {
        count += fill_puller_transfer_rows(puller, rows + count, report);
    }
    qsort(rows, count, sizeof *rows, compare_transfers_by_bytes);
    if (count > SIM_TRANSFER_ROWS_MAX) {
        merge_remaining_rows(rows + SIM_TRANSFER_ROWS_MAX, count - SIM_TRANSFER_ROWS_MAX, report);
        count = SIM_TRANSFER_ROWS_MAX + 1;
    }
    report->transfers = rows;
    report->transfer_count = count;
}
