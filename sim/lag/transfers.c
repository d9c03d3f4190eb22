#include "sim/lag/transfers.h"

#include <stdlib.h>

#include "protocol/replication/fetch_client.h"
#include "sim/base/arena.h"
#include "sim/base/builder.h"
#include "sim/base/json_value.h"

/* The transfers from one node to another. */
struct server_transfer_totals {
    struct rp_view server_id;
    const char *server, *puller; /* their names in results */
    uint64_t files, bytes;
    uint64_t wasted_bytes; /* the part of `bytes` that was discarded instead of published */
    uint64_t refused;      /* attempts that the server refused */
    uint64_t broken;       /* attempts that failed for another reason */
    uint64_t retries;      /* attempts that followed a failed one for the same file */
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
    struct rp_table pairs; /* struct server_transfer_totals by server id */
    struct rp_table pulls; /* owns a struct unfinished_download by interned path */
    const char *label;
};

struct sim_transfers {
    const struct rp_alloc *alloc; /* borrowed */
    struct sim_paths *paths;      /* borrowed */
    struct rp_arena arena;        /* owns the per-node and per-server totals, and the names */
    struct sim_dense pullers;     /* struct puller_transfers by node number */
    SIM_ARRAY(struct server_transfer_totals *) pairs; /* those of all pullers */
};

struct sim_transfers *sim_transfers_new(const struct rp_alloc *alloc, struct sim_paths *paths)
{
    struct sim_transfers *transfers = sim_allocate(alloc, sizeof *transfers);
    transfers->alloc = alloc;
    transfers->paths = paths;
    rp_arena_init(&transfers->arena, alloc);
    return transfers;
}

void sim_transfers_free(struct sim_transfers *transfers)
{
    if (transfers == NULL) {
        return;
    }
    size_t cursor = 0;
    for (struct puller_transfers *puller;
         (puller = sim_dense_next(&transfers->pullers, &cursor)) != NULL;) {
        size_t path = 0;
        for (struct unfinished_download *pull;
             (pull = rp_table_next(&puller->pulls, &path)) != NULL;) {
            rp_release(transfers->alloc, pull->pieces);
            rp_release(transfers->alloc, pull);
        }
        rp_table_clear(&puller->pulls);
        rp_table_clear(&puller->pairs);
    }
    free((void *)transfers->pairs.items);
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
        puller->label = (const char *)sim_arena_copy(&transfers->arena, label).bytes;
        rp_table_init(&puller->pairs, transfers->alloc);
        rp_table_init(&puller->pulls, transfers->alloc);
        sim_dense_put(transfers->alloc, &transfers->pullers, number, puller);
    }
    return puller;
}

static struct server_transfer_totals *totals_for_server(struct sim_transfers *transfers,
                                                        struct puller_transfers *puller,
                                                        struct rp_view server)
{
    struct server_transfer_totals *pair =
        sim_arena_record(&transfers->arena, &puller->pairs, server, sizeof *pair);
    if (pair->puller == NULL) {
        /* The server is in the puller's cluster, so its name gets the same "cluster/" prefix. */
        const char *slash = strrchr(puller->label, '/');
        char *name = sim_format("%.*s%s", slash == NULL ? 0 : (int)(slash + 1 - puller->label),
                                puller->label, (const char *)pair->server_id.bytes);
        pair->server = sim_arena_text(&transfers->arena, name);
        pair->puller = puller->label;
        free(name);
        *SIM_APPEND(transfers->pairs) = pair;
    }
    return pair;
}

/* Discards the received bytes from offset `end` on, and counts them as wasted. */
static void discard_bytes_from_offset(struct unfinished_download *pull, uint64_t end)
{
    while (pull->piece_count != 0) {
        struct received_range *last = &pull->pieces[pull->piece_count - 1];
        uint64_t kept_end = last->end < end ? last->end : end;
        kept_end = kept_end > last->begin ? kept_end : last->begin;
        last->from->wasted_bytes += last->end - kept_end;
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
    struct unfinished_download *pull = rp_table_get(&puller->pulls, seen->path);
    if (pull != NULL) { /* An earlier attempt has failed. */
        totals_for_server(transfers, puller, seen->peer_id)->retries += 1;
    } else {
        pull = sim_allocate(transfers->alloc, sizeof *pull);
        sim_table_put(&puller->pulls, sim_paths_get(transfers->paths, seen->path)->text, pull);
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
    struct unfinished_download *pull = rp_table_get(&puller->pulls, seen->path);
    pair->bytes += seen->value2;
    if (seen->value == RP_FETCH_OK) {
        pair->files += 1;
    } else if (is_refusal(seen)) {
        pair->refused += 1;
    } else {
        pair->broken += 1;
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
        struct unfinished_download *pull = rp_table_remove(&puller->pulls, seen->path);
        if (pull != NULL) {
            rp_release(transfers->alloc, pull->pieces);
            rp_release(transfers->alloc, pull);
        }
    }
}

/* ---- The report ------------------------------------------------------------------------------ */

static int compare_transfers_by_bytes(const void *left_pointer, const void *right_pointer)
{
    const struct server_transfer_totals *left =
        *(struct server_transfer_totals *const *)left_pointer;
    const struct server_transfer_totals *right =
        *(struct server_transfer_totals *const *)right_pointer;
    if (left->bytes != right->bytes) {
        return left->bytes > right->bytes ? -1 : 1;
    }
    int order = strcmp(left->server, right->server);
    return order != 0 ? order : strcmp(left->puller, right->puller);
}

static json_t *pair_json(const struct server_transfer_totals *pair)
{
    return json_pack("{so so so so so so so so}", "server", sim_json_text(pair->server), "puller",
                     sim_json_text(pair->puller), "files", sim_json_count(pair->files), "bytes",
                     sim_json_count(pair->bytes), "wasted_bytes",
                     sim_json_count(pair->wasted_bytes), "refused", sim_json_count(pair->refused),
                     "broken", sim_json_count(pair->broken), "retries",
                     sim_json_count(pair->retries));
}

void sim_transfers_report(struct sim_transfers *transfers, struct sim_lag_report *report)
{
    size_t cursor = 0;
    for (struct puller_transfers *puller;
         (puller = sim_dense_next(&transfers->pullers, &cursor)) != NULL;) {
        size_t path = 0;
        for (struct unfinished_download *pull;
             (pull = rp_table_next(&puller->pulls, &path)) != NULL;) {
            discard_bytes_from_offset(pull, 0);
        }
    }
    if (transfers->pairs.count > 1) {
        qsort((void *)transfers->pairs.items, transfers->pairs.count, sizeof(void *),
              compare_transfers_by_bytes);
    }
    struct server_transfer_totals rest = {.server = "", .puller = ""};
    report->transfers = json_array();
    for (size_t row = 0; row < transfers->pairs.count; row += 1) {
        const struct server_transfer_totals *pair = transfers->pairs.items[row];
        if (row < SIM_TRANSFER_ROWS_MAX) {
            json_array_append_new(report->transfers, pair_json(pair));
            continue;
        }
        rest.files += pair->files;
        rest.bytes += pair->bytes;
        rest.wasted_bytes += pair->wasted_bytes;
        rest.refused += pair->refused;
        rest.broken += pair->broken;
        rest.retries += pair->retries;
    }
    if (transfers->pairs.count > SIM_TRANSFER_ROWS_MAX) {
        json_array_append_new(report->transfers, pair_json(&rest));
    }
}
