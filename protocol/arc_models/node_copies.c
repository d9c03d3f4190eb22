#include "protocol/arc_models/node_copies.h"

/* Returns a number that stands for the checksum, and is never 0. */
static uint64_t checksum_of(struct rp_view sha256_hex)
{
    return rp_table_slot_hash(sha256_hex) | 1;
}

static struct rp_copy find(const struct rp_node *node, struct rp_view path)
{
    return node->ports.copies.find(node->ports.copies.state, path);
}

static bool has_size_of(const struct rp_copy *copy, const struct rp_file_entry *entry)
{
    return copy->stat.is_present && copy->stat.size_bytes == (uint64_t)entry->size_bytes;
}

static void put(struct rp_node *node, const struct rp_file_entry *entry, const struct rp_copy *copy,
                uint64_t checksum)
{
    const uint64_t lsn = copy->lsn > entry->lsn ? copy->lsn : entry->lsn;
    if (lsn != copy->lsn || checksum != copy->checksum) {
        node->ports.copies.put(node->ports.copies.state, entry->path, lsn, checksum,
                               node->traits->sweeps_without_journal);
    }
}

bool node_copies_are_recorded(const struct rp_node *node)
{
    return node->traits->copy_journal != RP_COPY_JOURNAL_NONE && node->ports.copies.find != NULL &&
           node->config.is_replication_enabled && node->config.is_replication_catchup_enabled;
}

bool node_copies_are_swept(const struct rp_node *node)
{
    return node_copies_are_recorded(node) ||
           (node->traits->sweeps_without_journal && node->ports.copies.find != NULL);
}

enum node_copy_verdict node_copies_observe(struct rp_node *node, const struct rp_file_entry *entry)
{
    if (!node_copies_are_swept(node)) {
        return NODE_COPY_UNKNOWN;
    }
    struct rp_copy copy = find(node, entry->path);
    if (!has_size_of(&copy, entry) || entry->sha256.length_bytes == 0) {
        return NODE_COPY_TRUSTED;
    }
    /* A file that this process has flushed gets its record, with the checksum, when it is registered. */
    const uint64_t listed = checksum_of(entry->sha256);
    const bool is_vouched_for =
        copy.lsn == 0 && (node->traits->copy_journal == RP_COPY_JOURNAL_TRUSTS ||
                          rp_presence_holds(node->presence, entry));
    const uint64_t checksum = is_vouched_for ? listed : copy.checksum;
    put(node, entry, &copy, checksum);
    return checksum == listed ? NODE_COPY_TRUSTED
           : checksum == 0    ? NODE_COPY_UNKNOWN
                              : NODE_COPY_STALE;
}

bool node_copies_vouch_for(const struct rp_node *node, const struct rp_file_entry *entry)
{
    return find(node, entry->path).checksum == checksum_of(entry->sha256);
}

void node_copies_record(struct rp_node *node, const struct rp_file_entry *entry,
                        const struct rp_store_stat *stat, struct rp_view sha256_hex)
{
    if (!node_copies_are_swept(node) || node->is_dead || entry->lsn == 0 ||
        rp_manifest_file(node->manifest, entry->path) == NULL) {
        return;
    }
    const struct rp_copy copy = find(node, entry->path);
    if (has_size_of(&copy, entry) && copy.stat.identity == stat->identity) {
        put(node, entry, &copy, checksum_of(sha256_hex));
    }
}
