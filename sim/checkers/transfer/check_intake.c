/* Reads the bytes that arrive on the connection of a pull. It decodes the ack for check_transfer.c, and checks how
 * much of the body the node holds in memory (bounded-state) and accepts from a hostile peer (hostile-contained). */
#include "protocol/limits.h"
#include "sim/checkers/common/checker.h"
#include "sim/checkers/model/ack.h"

/* A longer ack is not decoded. An honest one is less than half as long. */
#define ACK_BYTES_MAX ((size_t)384)
/* The limit for received bytes that are not yet written to the staging file: an ack, and the data of one write. */
#define UNSTAGED_BYTES_MAX (UINT64_C(2) * RP_FRAME_LENGTH_MAX)

/* The longest frame, with its length field. */
#define FRAME_BYTES (UINT64_C(4) + RP_FRAME_LENGTH_MAX)

/* The connection of one fetch. */
struct fetch_connection {
    struct check_link link;
    struct rp_view path; /* borrowed from the paths of the run */
    uint64_t received_bytes;
    uint64_t
        limit_bytes; /* what a hostile peer may send: the file and one frame; 0 for an honest peer */
    uint8_t first[ACK_BYTES_MAX]; /* the first bytes received */
};

/* State for one process. */
struct fetch_connections {
    struct check_numbered conns; /* a struct fetch_connection for each connection number */
    struct rp_view dialed_path;  /* the path of the fetch that connects next, or empty */
    const struct fetch_connection *receiving; /* the fetch that received bytes last, or NULL */
};

/* ---- Connections ------------------------------------------------------------------------------ */

static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    struct fetch_connections *intakes = pod->process_state[CHECK_INTAKE];
    intakes->dialed_path = sim_paths_get(pod->checks->paths, seen->path)->text;
}

/* Clears the pending path when a fetch ends, because a dial that fails at once opens no connection. */
static void on_fetch_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct fetch_connections *intakes = pod->process_state[CHECK_INTAKE];
    (void)seen;
    intakes->dialed_path = rp_view_make(NULL, 0);
}

static void on_conn_opened(struct check_pod *pod, uint64_t conn, bool is_inbound)
{
    struct fetch_connections *intakes = pod->process_state[CHECK_INTAKE];
    if (!is_inbound && intakes->dialed_path.length_bytes != 0) {
        struct fetch_connection *intake =
            check_numbered_add(&intakes->conns, &pod->memory.alloc, conn, sizeof *intake);
        const struct check_pull *pull = check_pull_of(pod, intakes->dialed_path);
        intake->limit_bytes =
            pull != NULL && pull->is_at_hostile ? pull->size_bytes + FRAME_BYTES : 0;
        intake->path = intakes->dialed_path;
        intakes->dialed_path = rp_view_make(NULL, 0);
    }
}

static void on_conn_closed(struct check_pod *pod, uint64_t conn, bool is_by_node)
{
    (void)is_by_node;
    struct fetch_connections *intakes = pod->process_state[CHECK_INTAKE];
    struct fetch_connection *intake = check_numbered_find(&intakes->conns, conn);
    if (intake != NULL) {
        intakes->receiving = intakes->receiving == intake ? NULL : intakes->receiving;
        check_numbered_remove(&intakes->conns, &intake->link);
    }
}

/* ---- The body --------------------------------------------------------------------------------- */

/* properties.md, bounded-state: a body is written to the disk as it arrives. */
static void check_buffered_bytes_limit(struct check_pod *pod, const struct fetch_connection *intake)
{
    const struct check_pull *pull = check_pull_of(pod, intake->path);
    if (pull == NULL || check_traits(pod)->staging != RP_STAGING_PRIVATE) {
        return;
    }
    const struct sim_content *staged = sim_store_staged(sim_pod_store(pod->pod), intake->path,
                                                        rp_view_make(pull->sha256, RP_SHA256_HEX));
    uint64_t staged_bytes = staged == NULL ? 0 : staged->length_bytes;
    uint64_t arrived_bytes = pull->offset_bytes + intake->received_bytes;
    check_require(pod, SIM_PROP_BOUNDED_STATE, arrived_bytes <= staged_bytes + UNSTAGED_BYTES_MAX,
                  "received/not-staged", "%llu received bytes of %.*s are not yet written to disk",
                  (unsigned long long)(arrived_bytes - staged_bytes), CHECK_TEXT(intake->path));
}

/* ---- The ack ---------------------------------------------------------------------------------- */

static struct rp_view buffered_ack_bytes(const struct fetch_connection *intake)
{
    bool is_full = intake->received_bytes >= ACK_BYTES_MAX;
    return rp_view_make(intake->first, is_full ? ACK_BYTES_MAX : (size_t)intake->received_bytes);
}

/* Buffers received bytes only until the ack is complete. Reading the file body would make the simulator generate its
 * bytes. */
static void buffer_ack_bytes(struct fetch_connection *intake, struct rp_chunk bytes)
{
    struct rp_view kept = buffered_ack_bytes(intake);
    size_t room_bytes = ACK_BYTES_MAX - kept.length_bytes;
    size_t part_bytes = bytes.length_bytes < room_bytes ? bytes.length_bytes : room_bytes;
    if (part_bytes > 0 && kept.length_bytes < check_ack_frame_bytes(kept)) {
        struct rp_view part = rp_chunk_view(rp_chunk_slice(bytes, 0, part_bytes));
        memcpy(intake->first + kept.length_bytes, part.bytes, part_bytes);
    }
}

static void on_call_begins(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes)
{
    struct fetch_connections *intakes = pod->process_state[CHECK_INTAKE];
    struct fetch_connection *intake = check_numbered_find(&intakes->conns, conn);
    intakes->receiving = intake;
    if (intake == NULL) {
        return;
    }
    const uint64_t total_bytes = intake->received_bytes + bytes.length_bytes;
    if (intake->limit_bytes != 0) {
        check_require(pod, SIM_PROP_HOSTILE_CONTAINED, total_bytes <= intake->limit_bytes,
                      "received",
                      "%llu bytes are accepted from a hostile peer in one fetch; the limit is %llu",
                      (unsigned long long)total_bytes, (unsigned long long)intake->limit_bytes);
    }
    if (intake->received_bytes > UNSTAGED_BYTES_MAX) {
        check_buffered_bytes_limit(pod, intake);
    }
    buffer_ack_bytes(intake, bytes);
    intake->received_bytes = total_bytes;
}

/* wire.md 7: two error texts mean that the peer does not have the file. */
static enum check_ack_says classify_refusal(const struct rp_fetch_file_ack *ack)
{
    bool is_absent = rp_view_is(ack->error, "file not in manifest") ||
                     rp_view_is(ack->error, "file not found on local backend");
    return is_absent ? CHECK_ACK_ABSENT : CHECK_ACK_REFUSED;
}

/* behaviour.md 6.2: an ok ack must repeat the requested offset, size and hash. */
static enum check_ack_says classify_ack(const struct check_pull *pull,
                                        const struct rp_fetch_file_ack *ack)
{
    if (!rp_view_is(ack->status, "ok")) {
        return classify_refusal(ack);
    }
    bool is_as_asked = (uint64_t)ack->byte_offset == pull->offset_bytes &&
                       (uint64_t)ack->size_bytes == pull->size_bytes - pull->offset_bytes &&
                       rp_view_equal(ack->sha256, rp_view_make(pull->sha256, RP_SHA256_HEX));
    return is_as_asked ? CHECK_ACK_AS_ASKED : CHECK_ACK_OTHERWISE;
}

/* Returns true for the two common acks, whose decoding would slow every run: an OK for a whole file when no node is
 * hostile, and a refusal with an error code. */
static bool can_skip_ack_decoding(const struct check_pod *pod, const struct check_pull *pull,
                                  const struct rp_observation *seen)
{
    bool is_ok = seen->value2 != 0;
    return is_ok ? pull->offset_bytes == 0 && !pod->checks->has_hostile
                 : seen->code.length_bytes != 0;
}

static void on_ack(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct fetch_connections *intakes = pod->process_state[CHECK_INTAKE];
    struct check_pull *pull = check_pull_of(pod, seen->path);
    enum rp_wire_fields needed =
        seen->value2 == 0 ? RP_WIRE_ACK_CODES : RP_WIRE_ACK_CODES_AND_OFFSETS;
    if (pull == NULL || intakes->receiving == NULL || can_skip_ack_decoding(pod, pull, seen) ||
        check_traits(pod)->wire_fields < needed) {
        return;
    }
    struct rp_arena arena;
    struct rp_fetch_file_ack ack;
    rp_arena_init(&arena, &pod->memory.alloc);
    if (check_ack_read(buffered_ack_bytes(intakes->receiving), &arena, &ack)) {
        pull->ack_says = classify_ack(pull, &ack);
    }
    rp_arena_clear(&arena);
}

const struct checker checker_intake = {
    .process_bytes = sizeof(struct fetch_connections),
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_ACK] = on_ack,
    .on[RP_SEE_FETCH_END] = on_fetch_end,
    .conn_opened = on_conn_opened,
    .call_begins = on_call_begins,
    .conn_closed = on_conn_closed,
};
