/* The bytes of files. A body is a pure function of (key, offset), so a chunk only names its body and
 * range, and its bytes are made when somebody asks for them (lazy.h). In an ordinary copy nobody
 * asks: hashes (hasher.h) and truth go by identity.
 *
 * The top bits of a key select one of four kinds: generated (endless), sparse (one generated piece
 * repeated), literal (registered bytes, from real files), and sharing (a prefix that many files
 * have in common, and a suffix of its own). `content` describes what an object on a disk holds as a list of extents. */
#ifndef REPLISIM_SIM_STORE_BODY_H
#define REPLISIM_SIM_STORE_BODY_H

#include "protocol/ports.h"

#define SIM_BODY_PIECE_BYTES UINT64_C(262144)

typedef uint64_t sim_body_key;

struct sim_bodies; /* of a run: the registered literals and the digests computed so far */

struct sim_bodies *sim_bodies_new(const struct rp_alloc *alloc);
/* Every chunk given out must have been released. */
void sim_bodies_free(struct sim_bodies *bodies);

/* The key of a generated body named by (seed, name, number); `is_sparse` as above. */
sim_body_key sim_body_key_make(uint64_t seed, struct rp_view name, uint64_t number, bool is_sparse);
/* Registers a copy of `bytes` as a body of that length. */
sim_body_key sim_bodies_literal(struct sim_bodies *bodies, struct rp_view bytes);

/* Returns a body for a file of this length that is cheap to hash (prefix.h): the shared prefix with this number,
 * followed by a few bytes of the generated body `key`. A file of up to 4 KiB keeps `key`. Each version of a path needs
 * its own prefix, because a node may resume the download of one version with the bytes of another. */
sim_body_key sim_body_key_share(struct sim_bodies *bodies, sim_body_key key, uint64_t length_bytes,
                                size_t prefix_number);
/* Returns the number of earlier calls with this path. */
size_t sim_bodies_count_path_use(struct sim_bodies *bodies, struct rp_view path);
/* Returns true for two different bodies with the same prefix. They belong to different paths, so a node that confuses
 * them has a defect, even where their bytes are equal. */
bool sim_bodies_share_prefix(const struct sim_bodies *bodies, sim_body_key left,
                             sim_body_key right);

/* Writes length_bytes of the body from `offset_bytes` on. Bytes beyond a literal's end are 0. */
void sim_body_fill(const struct sim_bodies *bodies, sim_body_key key, uint64_t offset_bytes,
                   uint8_t *bytes, size_t length_bytes);
/* A referenced chunk, at most length_bytes and within one piece; the caller releases
 * chunk_out->block. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int sim_body_chunk(struct sim_bodies *bodies, sim_body_key key, uint64_t offset_bytes,
                               size_t length_bytes, struct rp_chunk *chunk_out);
/* Coarse pieces (sim/engine/coarse.h) are marked, so that ports know whether their time has been spent. */
enum sim_piece_kind { SIM_PIECE_FINE, SIM_PIECE_COARSE, SIM_PIECE_PASSED };
/* Like sim_body_chunk, but a coarse piece has the full length. A literal body has fine pieces only. */
RP_MUST_USE int sim_body_piece(struct sim_bodies *bodies, sim_body_key key, uint64_t offset_bytes,
                               size_t length_bytes, enum sim_piece_kind kind,
                               struct rp_chunk *chunk_out);
enum sim_piece_kind sim_piece_kind_of(struct rp_chunk chunk);
/* Whose bytes these are, by identity; false for any other block. */
bool sim_body_identify(struct rp_chunk chunk, sim_body_key *key_out, uint64_t *offset_out);
bool sim_body_is_literal(sim_body_key key);
/* The same bytes of that body: equal offsets, or equal within the repeated piece of a sparse one. */
bool sim_body_same_place(sim_body_key key, uint64_t left_bytes, uint64_t right_bytes);
/* A hash that computes from every byte; close it before the bodies go. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int sim_bodies_open_hash(struct sim_bodies *bodies, struct rp_hash **hash_out);
/* Gives the first `length_bytes` of the body to such a hash, without keeping them. */
void sim_body_feed(struct sim_bodies *bodies, sim_body_key key, uint64_t length_bytes,
                   struct rp_hash *hash);
/* The hash of the first `length_bytes` of the body as 64 lower-case hex digits: computed from the
 * bytes when first asked for, then remembered. */
void sim_body_sha256(struct sim_bodies *bodies, sim_body_key key, uint64_t length_bytes,
                     char hex_out[64]);
/* Ends all hashing early, so that later digests are wrong. This is for a run whose result is
 * discarded, and may be called from a signal handler. */
void sim_bodies_abandon(struct sim_bodies *bodies);
bool sim_bodies_are_abandoned(const struct sim_bodies *bodies);
const struct rp_alloc *sim_bodies_alloc(const struct sim_bodies *bodies);
/* The work so far: bytes made for chunks, and bytes that were generated to be hashed. */
uint64_t sim_bodies_made_bytes(const struct sim_bodies *bodies);
uint64_t sim_bodies_hashed_bytes(const struct sim_bodies *bodies);

/* `run --check-hashes`. While it is on, hashes (hasher.h) also compute from every byte what they know
 * by identity, and compare. They give the same answers as without it. */
struct sim_hash_check {
    bool is_on;
    uint64_t compared_count, differing_count;
    struct {
        uint64_t length_bytes;
        char given[RP_SHA256_HEX], computed[RP_SHA256_HEX];
    } first; /* that differed */
};

struct sim_hash_check *sim_bodies_check(struct sim_bodies *bodies);

/* ---- What an object holds --------------------------------------------------------------------- */

struct sim_extent {
    uint64_t length_bytes;
    sim_body_key key;       /* when block is NULL and is_zero is false */
    uint64_t offset_bytes;  /* within the body, or within the block */
    struct rp_block *block; /* owned reference: bytes of no body */
    bool is_zero;
};

struct sim_content {
    struct sim_bodies *bodies;  /* borrowed */
    struct sim_extent *extents; /* owned; NULL while everything is in `one` */
    uint32_t extent_count, extent_max;
    struct sim_extent one;
    uint64_t length_bytes;
};

void sim_content_init(struct sim_content *content, struct sim_bodies *bodies);
void sim_content_clear(struct sim_content *content);
/* Into an empty one; bytes are shared. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int sim_content_copy(const struct sim_content *source, struct sim_content *target);
/* The content becomes the first length_bytes of a body. */
void sim_content_set_body(struct sim_content *content, sim_body_key key, uint64_t length_bytes);
/* By reference. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int sim_content_append(struct sim_content *content, struct rp_chunk chunk);
void sim_content_truncate(struct sim_content *content, uint64_t length_bytes);
/* Up to length_bytes from offset, within one extent and piece; a referenced chunk, empty at the end.
 * Errors: RP_ERR_NOMEM. */
RP_MUST_USE int sim_content_read(const struct sim_content *content, uint64_t offset_bytes,
                                 size_t length_bytes, struct rp_chunk *chunk_out);
/* As before, but exactly min(length_bytes, rest): joined (joined.h) when it spans several
 * extents or pieces. */
RP_MUST_USE int sim_content_read_joined(const struct sim_content *content, uint64_t offset_bytes,
                                        size_t length_bytes, struct rp_chunk *chunk_out);
/* Returns how many bytes from the offset on are one range of a generated body. */
uint64_t sim_content_generated_run(const struct sim_content *content, uint64_t offset_bytes);
/* Reads such a range as a coarse piece that has passed its route. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int sim_content_read_passed(const struct sim_content *content, uint64_t offset_bytes,
                                        size_t length_bytes, struct rp_chunk *chunk_out);
/* Truth: the bytes are those of the body, all of them. By identity where possible.
 * The bytes of another body with the same prefix count as different (sim_bodies_share_prefix). */
bool sim_content_is(const struct sim_content *content, sim_body_key key, uint64_t length_bytes);
/* From that byte on, as far as it goes: each of its bytes is the body's at the same place? */
bool sim_content_goes_on_as(const struct sim_content *content, sim_body_key key,
                            uint64_t from_bytes);

/* The hash of all of it as 64 lower-case hex digits. The beginning of one body has that body's
 * (sim_body_sha256); anything else is hashed from its bytes. */
void sim_content_sha256(const struct sim_content *content, char hex_out[64]);

/* Damage. Ranges lie within the content. */
void sim_content_flip(struct sim_content *content, uint64_t offset_bytes, uint8_t mask);
void sim_content_zero(struct sim_content *content, uint64_t offset_bytes, uint64_t length_bytes);
/* Exchanges two ranges of one length that do not overlap, first < second. */
void sim_content_swap(struct sim_content *content, uint64_t first_bytes, uint64_t second_bytes,
                      uint64_t length_bytes);

#endif
