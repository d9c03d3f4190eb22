/* Which files are here, by content: a verdict per path, kept for as long as the object in the store
 * is still the one that was hashed (behaviour.md 7.3, trait presence).
 *
 * Pure bookkeeping; the node makes the store calls. To answer the puller's DO_CHECK, and for start-up
 * scan and scrub, the node calls store.stat, then rp_presence_judge; on HASH_NEEDED it reads the
 * object through a reader opened BEFORE a second stat of the same identity, size and mtime, calls
 * rp_presence_hash_begins, hashes it, and calls rp_presence_hashed. After a publish (the fetch client hashed every byte) and after
 * an own flush it stats and calls rp_presence_verified. From file removal: rp_presence_forget.
 *
 * Compact: a record of 32 bytes a file, and 8 to find it; the texts are the manifest entry's, shared. */
#ifndef REPLISIM_PROTOCOL_REPLICATION_PRESENCE_H
#define REPLISIM_PROTOCOL_REPLICATION_PRESENCE_H

#include "protocol/base/types.h"
#include "protocol/manifest/command.h"
#include "protocol/ports.h"
#include "protocol/release.h"

struct rp_presence;

enum rp_presence_verdict {
    RP_PRESENCE_ABSENT,
    RP_PRESENCE_PRESENT,
    RP_PRESENCE_HASH_NEEDED, /* RP_PRESENT_VERIFIED only: there, of the right size, not yet hashed */
    RP_PRESENCE_DAMAGED      /* right size, wrong bytes */
};

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_presence_new(const struct rp_traits *traits, const struct rp_alloc *alloc,
                                struct rp_presence **presence_out);
void rp_presence_free(struct rp_presence *presence);

/* Is this version here, as far as a stat can tell? An object that is absent or of another size
 * loses its verdict. Releases before `current` never need a hash: any object (RP_PRESENT_EXISTS), or
 * one of the same size. */
enum rp_presence_verdict rp_presence_judge(struct rp_presence *presence,
                                           const struct rp_file_entry *entry,
                                           const struct rp_store_stat *stat);

/* Where the file is absent, does the one count that it is staged in? */
bool rp_presence_counts_staged(const struct rp_presence *presence);

/* The object of `stat` is about to be read: what is known of a former one under that path is void. So
 * whatever is known of another one when the hash is made came meanwhile. */
void rp_presence_hash_begins(struct rp_presence *presence, struct rp_view path,
                             const struct rp_store_stat *stat);

/* The object of `stat` was read to its end and hashed: PRESENT (remembered) or DAMAGED (forgotten).
 * ABSENT, with nothing changed: meanwhile a newer object took its place, or these are the bytes of
 * another version that is known to be here. Out of memory only costs a hash the next time. */
enum rp_presence_verdict rp_presence_hashed(struct rp_presence *presence,
                                            const struct rp_file_entry *entry,
                                            const struct rp_store_stat *stat,
                                            struct rp_view sha256_hex);

/* The object of `stat` was published a moment ago, and every byte hashed on its way in: that is what
 * lies there now, whatever was known. */
void rp_presence_verified(struct rp_presence *presence, const struct rp_file_entry *entry,
                          const struct rp_store_stat *stat);

/* The path has no verdict any more (removed, replaced, doubted). */
void rp_presence_forget(struct rp_presence *presence, struct rp_view path);

/* Has this very version (hash and size) been verified here, and not been forgotten since? For
 * rescans: what is not held is announced again; DO_CHECK then looks closer. No store call. */
bool rp_presence_holds(const struct rp_presence *presence, const struct rp_file_entry *entry);

/* Returns how many verdicts were forgotten or replaced. While this number stays the same, every version that was held
 * is still held. */
uint64_t rp_presence_loss_count(const struct rp_presence *presence);

/* Records that the bytes under this path were hashed at `now_ns`, after a verdict of PRESENT. */
void rp_presence_stamp(struct rp_presence *presence, struct rp_view path, rp_time_ns now_ns);
/* Like rp_presence_holds, for a copy that was stamped after `since_ns`. */
bool rp_presence_is_fresh(const struct rp_presence *presence, const struct rp_file_entry *entry,
                          rp_time_ns since_ns);

/* Is another version than this one known to lie under its path? False where nothing is known. */
bool rp_presence_holds_other(const struct rp_presence *presence, const struct rp_file_entry *entry);

#endif
