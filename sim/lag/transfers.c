#include "sim/lag/transfers.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/base/table.h"
#include "protocol/replication/fetch_client.h"
#include "sim/base/dense.h"

struct pair {
    struct sim_lag_transfer sums; /* without names */
    size_t server_bytes;
    char server[]; /* its id */
};

/* Bytes that one attempt brought, in their place of the file. */
struct piece {
    struct pair *from;
    uint64_t begin, end;
};

/* A file that a node has asked for and not published yet. */
struct pull {
    struct piece *pieces; /* owned; each begins where the one before it ends */
    size_t piece_count;
    uint64_t begin; /* of the attempt under way */
};

struct puller {
    struct rp_table pairs;  /* by id of the server; owned */
    struct sim_dense pulls; /* by number of the path; owned */
    size_t label_bytes;
    char label[];
};

struct sim_transfers {
    const struct rp_alloc *alloc; /* borrowed */
    struct sim_paths *paths;      /* borrowed */
    struct sim_dense pullers;     /* by number; owned */
    size_t pair_count;
};

int sim_transfers_new(const struct rp_alloc *alloc, struct sim_paths *paths,
                      struct sim_transfers **transfers_out)
{
    struct sim_transfers *transfers = rp_allocate_zeroed(alloc, sizeof *transfers);
    *transfers_out = transfers;
    if (transfers == NULL) {
        return RP_ERR_NOMEM;
    }
    transfers->alloc = alloc;
    transfers->paths = paths;
    return 0;
}

static void free_pull(const struct sim_transfers *transfers, struct pull *pull)
{
    if (pull != NULL) {
        rp_release(transfers->alloc, pull->pieces);
        rp_release(transfers->alloc, pull);
    }
}

static void clear_puller(const struct sim_transfers *transfers, struct puller *puller)
{
    size_t cursor = 0;
    for (void *pair; (pair = rp_table_next(&puller->pairs, &cursor)) != NULL;) {
        rp_release(transfers->alloc, pair);
    }
    rp_table_clear(&puller->pairs);
    cursor = 0;
    for (struct pull *pull; (pull = sim_dense_next(&puller->pulls, &cursor)) != NULL;) {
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
    for (struct puller *puller; (puller = sim_dense_next(&transfers->pullers, &cursor)) != NULL;) {
        clear_puller(transfers, puller);
    }
    sim_dense_release_all(transfers->alloc, &transfers->pullers);
    rp_release(transfers->alloc, transfers);
}

/* ---- Watching ---------------------------------------------------------------------------------- */

static struct puller *puller_of(struct sim_transfers *transfers, uint64_t number,
                                struct rp_view label)
{
    struct puller *puller = sim_dense_get(&transfers->pullers, number);
    if (puller == NULL) {
        puller = rp_allocate_zeroed(transfers->alloc, sizeof *puller + label.length_bytes);
        RP_ASSERT(puller != NULL);
        rp_table_init(&puller->pairs, transfers->alloc);
        puller->label_bytes = label.length_bytes;
        memcpy(puller->label, label.bytes, label.length_bytes);
        sim_dense_put(transfers->alloc, &transfers->pullers, number, puller);
    }
    return puller;
}

static uint32_t path_number(const struct sim_transfers *transfers,
                            const struct rp_observation *seen)
{
    return sim_paths_get(transfers->paths, seen->path)->number;
}

static struct pair *pair_of(struct sim_transfers *transfers, struct puller *puller,
                            struct rp_view server)
{
    struct pair *pair = rp_table_get(&puller->pairs, server);
    if (pair == NULL) {
        pair = rp_allocate_zeroed(transfers->alloc, sizeof *pair + server.length_bytes);
        RP_ASSERT(pair != NULL);
        pair->server_bytes = server.length_bytes;
        if (server.length_bytes != 0) {
            memcpy(pair->server, server.bytes, server.length_bytes);
        }
        server = rp_view_make(pair->server, server.length_bytes);
        RP_ASSERT(rp_table_put(&puller->pairs, server, pair, NULL) == 0);
        transfers->pair_count += 1;
    }
    return pair;
}

/* What the attempt that brings the next bytes does not go on with came in vain. */
static void cut_pieces(struct pull *pull, uint64_t end)
{
    while (pull->piece_count != 0) {
        struct piece *last = &pull->pieces[pull->piece_count - 1];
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

static void see_dial(struct sim_transfers *transfers, struct puller *puller,
                     const struct rp_observation *seen)
{
    uint32_t path = path_number(transfers, seen);
    struct pull *pull = sim_dense_get(&puller->pulls, path);
    if (pull != NULL) { /* an earlier attempt came to nothing */
        pair_of(transfers, puller, seen->peer_id)->sums.retries += 1;
    } else {
        pull = rp_allocate_zeroed(transfers->alloc, sizeof *pull);
        RP_ASSERT(pull != NULL);
        sim_dense_put(transfers->alloc, &puller->pulls, path, pull);
    }
    pull->begin = seen->value2;
}

static void add_piece(const struct sim_transfers *transfers, struct pull *pull, struct pair *from,
                      uint64_t size_bytes)
{
    pull->pieces =
        rp_resize(transfers->alloc, pull->pieces, (pull->piece_count + 1) * sizeof *pull->pieces);
    RP_ASSERT(pull->pieces != NULL);
    pull->pieces[pull->piece_count++] = (struct piece){from, pull->begin, pull->begin + size_bytes};
}

static bool is_refusal(const struct rp_observation *seen)
{
    return seen->value == RP_FETCH_NOT_ON_PEER || seen->value == RP_FETCH_BAD_OFFSET ||
           rp_view_equal(seen->code, rp_view_text(rp_fetch_class_name(RP_FETCH_CLASS_REJECTED)));
}

static void see_end(struct sim_transfers *transfers, struct puller *puller,
                    const struct rp_observation *seen)
{
    struct pair *pair = pair_of(transfers, puller, seen->peer_id);
    struct pull *pull = sim_dense_get(&puller->pulls, path_number(transfers, seen));
    pair->sums.bytes += seen->value2;
    if (seen->value == RP_FETCH_OK) {
        pair->sums.files += 1;
    } else if (is_refusal(seen)) {
        pair->sums.refused += 1;
    } else {
        pair->sums.broken += 1;
    }
    if (pull != NULL && seen->value2 != 0) {
        cut_pieces(pull, pull->begin);
        add_piece(transfers, pull, pair, seen->value2);
    }
}

void sim_transfers_see(struct sim_transfers *transfers, uint64_t number, struct rp_view label,
                       const struct rp_observation *seen)
{
    if (seen->kind == RP_SEE_DIAL) {
        see_dial(transfers, puller_of(transfers, number, label), seen);
    } else if (seen->kind == RP_SEE_FETCH_END) {
        see_end(transfers, puller_of(transfers, number, label), seen);
    } else if (seen->kind == RP_SEE_PUBLISHED && seen->error == 0) {
        struct puller *puller = puller_of(transfers, number, label);
        free_pull(transfers, sim_dense_take(&puller->pulls, path_number(transfers, seen)));
    }
}

/* ---- Reading ------------------------------------------------------------------------------------ */

static char *copy_text(struct rp_view before, struct rp_view text)
{
    char *copy = malloc(before.length_bytes + text.length_bytes + 1);
    RP_ASSERT(copy != NULL);
    memcpy(copy, before.bytes, before.length_bytes);
    if (text.length_bytes != 0) {
        memcpy(copy + before.length_bytes, text.bytes, text.length_bytes);
    }
    copy[before.length_bytes + text.length_bytes] = '\0';
    return copy;
}

/* Nodes that talk to each other are of one cluster, so the server's name begins as the puller's. */
static void name_pair(const struct puller *puller, const struct pair *pair,
                      struct sim_lag_transfer *row)
{
    struct rp_view label = rp_view_make(puller->label, puller->label_bytes), cluster = label;
    while (cluster.length_bytes != 0 && cluster.bytes[cluster.length_bytes - 1] != '/') {
        cluster.length_bytes -= 1;
    }
    row->puller = copy_text(rp_view_text(""), label);
    row->server = copy_text(cluster, rp_view_make(pair->server, pair->server_bytes));
}

/* Gives how many rows it has filled. */
static size_t report_puller(const struct puller *puller, struct sim_lag_transfer *rows)
{
    size_t cursor = 0, count = 0;
    for (struct pull *pull; (pull = sim_dense_next(&puller->pulls, &cursor)) != NULL;) {
        cut_pieces(pull, 0); /* nobody goes on with them any more */
    }
    cursor = 0;
    for (const struct pair *pair; (pair = rp_table_next(&puller->pairs, &cursor)) != NULL;) {
        rows[count] = pair->sums;
        name_pair(puller, pair, &rows[count++]);
    }
    return count;
}

static int order_of_pairs(const void *left_pointer, const void *right_pointer)
{
    const struct sim_lag_transfer *left = left_pointer, *right = right_pointer;
    if (left->bytes != right->bytes) {
        return left->bytes > right->bytes ? -1 : 1;
    }
    int order = strcmp(left->server, right->server);
    return order != 0 ? order : strcmp(left->puller, right->puller);
}

/* The first of them takes in the others. */
static void sum_up_rest(struct sim_lag_transfer *rest, size_t count)
{
    for (size_t row = 0; row < count; row += 1) {
        struct sim_lag_transfer *more = &rest[row];
        free(more->server);
        free(more->puller);
        if (row != 0) {
            rest->files += more->files;
            rest->bytes += more->bytes;
            rest->wasted_bytes += more->wasted_bytes;
            rest->refused += more->refused;
            rest->broken += more->broken;
            rest->retries += more->retries;
        }
    }
    rest->server = copy_text(rp_view_text(""), rp_view_text(""));
    rest->puller = copy_text(rp_view_text(""), rp_view_text(""));
}

void sim_transfers_report(struct sim_transfers *transfers, struct sim_lag_report *report)
{
    size_t cursor = 0, count = 0;
    struct sim_lag_transfer *rows = calloc(transfers->pair_count + 1, sizeof *rows);
    RP_ASSERT(rows != NULL);
    for (struct puller *puller; (puller = sim_dense_next(&transfers->pullers, &cursor)) != NULL;) {
        count += report_puller(puller, rows + count);
    }
    qsort(rows, count, sizeof *rows, order_of_pairs);
    if (count > SIM_TRANSFER_ROWS_MAX) {
        sum_up_rest(rows + SIM_TRANSFER_ROWS_MAX, count - SIM_TRANSFER_ROWS_MAX);
        count = SIM_TRANSFER_ROWS_MAX + 1;
    }
    report->transfers = rows;
    report->transfer_count = count;
}
