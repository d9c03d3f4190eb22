#include "protocol/replication/puller_demotion.h"

struct demoted_path {
    struct rp_view path;                  /* in `text` */
    uint64_t peers[RP_DEMOTION_PEER_MAX]; /* see key_of */
    size_t peer_count;
    uint8_t text[];
};

void rp_demotions_init(struct rp_demotions *demotions, const struct rp_alloc *alloc)
{
    rp_table_init(&demotions->paths, alloc);
}

void rp_demotions_clear(struct rp_demotions *demotions)
{
    size_t cursor = 0;
    struct demoted_path *record;
    while ((record = rp_table_next(&demotions->paths, &cursor)) != NULL) {
        (void)rp_demotions_forget(demotions, record->path);
    }
    rp_table_clear(&demotions->paths);
}

bool rp_demotions_forget(struct rp_demotions *demotions, struct rp_view path)
{
    struct demoted_path *record = rp_table_remove(&demotions->paths, path);
    rp_release(demotions->paths.alloc, record);
    return record != NULL;
}

/* A peer is known by the hash of its node id, or else of its address. A collision only changes the order of peers. */
static uint64_t key_of(const struct rp_pull_candidate *peer)
{
    return rp_table_hash(peer->node_id.length_bytes > 0 ? peer->node_id : peer->address);
}

static void remove_peer(struct demoted_path *record, size_t index)
{
    record->peer_count -= 1;
    memmove(&record->peers[index], &record->peers[index + 1],
            (record->peer_count - index) * sizeof record->peers[0]);
}

static size_t find_peer(const struct demoted_path *record, uint64_t key)
{
    size_t index = 0;
    while (index < record->peer_count && record->peers[index] != key) {
        index += 1;
    }
    return index;
}

static struct demoted_path *open_path(struct rp_demotions *demotions, size_t path_max,
                                      struct rp_view path)
{
    struct demoted_path *record = rp_table_get(&demotions->paths, path);
    if (record != NULL) {
        return record;
    }
    if (rp_table_count(&demotions->paths) >= path_max) {
        size_t cursor = 0;
        const struct demoted_path *oldest = rp_table_next(&demotions->paths, &cursor);
        (void)rp_demotions_forget(demotions, oldest->path);
    }
    record = rp_allocate_zeroed(demotions->paths.alloc, sizeof *record + path.length_bytes);
    if (record == NULL) {
        return NULL;
    }
    uint8_t *text = record->text;
    record->path = rp_view_place(&text, path);
    if (rp_table_put(&demotions->paths, record->path, record, NULL) != 0) {
        rp_release(demotions->paths.alloc, record);
        return NULL;
    }
    return record;
}

void rp_demotions_add(struct rp_demotions *demotions, size_t path_max, struct rp_view path,
                      const struct rp_pull_candidate *peer)
{
    struct demoted_path *record = open_path(demotions, path_max, path);
    if (record == NULL) {
        return;
    }
    size_t known = find_peer(record, key_of(peer));
    if (known < record->peer_count || record->peer_count == RP_DEMOTION_PEER_MAX) {
        remove_peer(record, known < record->peer_count ? known : 0);
    }
    record->peers[record->peer_count++] = key_of(peer);
}

/* Brings the candidate with this key, wherever it stands, to the end; the others close up. */
static void move_to_end(struct rp_pull_candidate *candidates, size_t count, uint64_t key)
{
    for (size_t i = 0; i < count; i += 1) {
        if (key_of(&candidates[i]) == key) {
            struct rp_pull_candidate moved = candidates[i];
            memmove(&candidates[i], &candidates[i + 1], (count - i - 1) * sizeof moved);
            candidates[count - 1] = moved;
            return;
        }
    }
}

void rp_demotions_order(const struct rp_demotions *demotions, struct rp_view path,
                        struct rp_pull_candidate *candidates, size_t count)
{
    const struct demoted_path *record = rp_table_get(&demotions->paths, path);
    for (size_t i = 0; record != NULL && i < record->peer_count; i += 1) {
        move_to_end(candidates, count, record->peers[i]);
    }
}
