/* Checks the contract that ports.h gives for every implementation of the hash port. */
#ifndef REPLISIM_TESTS_LIB_HASH_CONTRACT_H
#define REPLISIM_TESTS_LIB_HASH_CONTRACT_H

#include <check.h>

#include "protocol/ports.h"
#include "tests/lib/hash_view.h"

#define HASH_OF_ABC     "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
#define HASH_OF_NOTHING "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

static inline struct rp_hash *open_hash_or_fail(const struct rp_hash_port *port)
{
    struct rp_hash *hash = NULL;
    ck_assert_int_eq(port->open(port->state, &hash), 0);
    return hash;
}

static inline void assert_final_digest(struct rp_hash *hash, const char *hex)
{
    char found[RP_SHA256_HEX];
    rp_hash_finish(hash, found);
    ck_assert_mem_eq(found, hex, RP_SHA256_HEX);
}

static inline void check_begin_resets_hash(const struct rp_hash_port *port)
{
    struct rp_hash *hash = open_hash_or_fail(port);
    for (int round = 0; round < 2; round += 1) {
        rp_hash_begin(hash);
        hash_view(hash, rp_view_text("abandoned"));
        rp_hash_begin(hash);
        assert_final_digest(hash, HASH_OF_NOTHING);
        rp_hash_begin(hash);
        hash_view(hash, rp_view_text("abc"));
        assert_final_digest(hash, HASH_OF_ABC);
    }
    rp_hash_close(hash);
    rp_hash_close(NULL);
}

/* Hashes two files concurrently and abandons one. A closed hash is reused for another file. */
static inline void check_hashes_are_independent(const struct rp_hash_port *port)
{
    struct rp_hash *first = open_hash_or_fail(port), *second = open_hash_or_fail(port);
    rp_hash_begin(first);
    rp_hash_begin(second);
    hash_view(first, rp_view_text("a"));
    hash_view(second, rp_view_text("something else"));
    hash_view(first, rp_view_text("bc"));
    rp_hash_close(second);
    second = open_hash_or_fail(port);
    rp_hash_begin(second);
    assert_final_digest(first, HASH_OF_ABC);
    assert_final_digest(second, HASH_OF_NOTHING);
    rp_hash_close(second);
    rp_hash_close(first);
}

/* Feeds the chunk in pieces of every size up to 130, and in two pieces at every split point. */
static inline void check_split_gives_same_hash(const struct rp_hash_port *port,
                                               struct rp_chunk whole)
{
    char hex[RP_SHA256_HEX];
    struct rp_hash *hash = open_hash_or_fail(port);
    rp_hash_begin(hash);
    rp_hash_update(hash, whole);
    rp_hash_finish(hash, hex);
    for (size_t size = 1; size <= 130; size += 1) {
        rp_hash_begin(hash);
        for (size_t at = 0; at < whole.length_bytes; at += size) {
            size_t rest = whole.length_bytes - at;
            rp_hash_update(hash, rp_chunk_slice(whole, at, size < rest ? size : rest));
        }
        assert_final_digest(hash, hex);
    }
    for (size_t split = 0; split <= whole.length_bytes; split += 1) {
        rp_hash_begin(hash);
        rp_hash_update(hash, rp_chunk_slice(whole, 0, split));
        rp_hash_update(hash, rp_chunk_slice(whole, split, whole.length_bytes - split));
        assert_final_digest(hash, hex);
    }
    rp_hash_close(hash);
}

#endif
