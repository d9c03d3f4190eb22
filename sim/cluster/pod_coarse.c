/* Decides whether a pod may move files in coarse pieces (sim/engine/coarse.h), and joins the route of a copy. */
#include "sim/cluster/world_internal.h"

/* A time-out loses the coarse piece that is under way, so a piece lasts only this fraction of the shortest time-out. */
#define PIECES_PER_TIMEOUT    32
#define CALLS_PER_TIMEOUT     8 /* the same for a local read, which only has to end in time */
#define PIECES_PER_SAMPLE     16
#define PIECE_DURATION_MAX_NS (2 * RP_NS_PER_S)
/* The receiver must see progress before it takes the sender for silent. */
#define PROGRESS_INTERVAL_NS (RP_FETCH_SILENCE_NS / 10 * 9)
#define SLOW_FINE_COUNT      ((UINT64_C(64) << 30) / SIM_FINE_BYTES)

/* With `storage.hash`, each piece holds the node up while it is hashed, so the size of pieces matters. */
static bool moves_coarse_pieces(const struct sim_pod *pod)
{
    const struct sim_storage_spec *storage = &pod->world->spec.storage;
    return storage->pieces == SIM_PIECES_COARSE && storage->hash_bytes_per_s == 0 &&
           !pod->is_frozen && sim_store_is_healthy(pod->store);
}

static void limit_duration(struct sim_coarse *transfer, rp_time_ns timeout_ns)
{
    if (timeout_ns / PIECES_PER_TIMEOUT < transfer->duration_max_ns) {
        transfer->duration_max_ns = timeout_ns / PIECES_PER_TIMEOUT;
    }
}

/* A node judges a peer by the bytes that arrive within a short sample, and a coarse piece would hide most of them. Such
 * a request belongs to no pull, so it names no peer. */
void sim_pod_note_request(struct sim_pod *pod, const struct rp_observation *request)
{
    if (request->peer_id.length_bytes == 0 && rp_view_is(request->code, "fetch") &&
        sim_world_traits(pod->world, pod->life_release)->source_choice == RP_SOURCE_FASTEST_FIRST) {
        pod->sample_end_ns = sim_world_true_now(pod->world) + RP_SOURCE_SAMPLE_NS;
    }
}

static bool complete_route(struct sim_pod *pod, rp_conn destination, struct sim_coarse *transfer)
{
    transfer->duration_max_ns = PIECE_DURATION_MAX_NS;
    if (!moves_coarse_pieces(pod)) {
        return false;
    }
    if (destination == 0) {
        /* The fetch timeout also bounds each disk call with which a node verifies a file. */
        rp_time_ns call_ns = pod->config.replication_fetch_timeout_ns / CALLS_PER_TIMEOUT;
        transfer->duration_max_ns =
            call_ns < PIECE_DURATION_MAX_NS ? call_ns : PIECE_DURATION_MAX_NS;
        return true;
    }
    struct sim_pod *receiver =
        pod->is_hostile ? NULL : sim_endpoint_add_stage(pod->endpoint, destination, transfer);
    if (receiver == NULL || !moves_coarse_pieces(receiver)) {
        return false;
    }
    sim_store_add_target(receiver->store, transfer);
    const bool is_sampled = sim_world_true_now(pod->world) < receiver->sample_end_ns;
    transfer->interval_ns =
        is_sampled ? RP_SOURCE_SAMPLE_NS / PIECES_PER_SAMPLE : PROGRESS_INTERVAL_NS;
    /* This shortcut changes no time. A broken connection may lose more of a short copy, but never its first piece. */
    transfer->reports_rarely = pod->world->spec.has_shortcuts;
    limit_duration(transfer, pod->config.replication_serve_timeout_ns);
    limit_duration(transfer, receiver->config.replication_fetch_timeout_ns);
    return true;
}

bool sim_pod_complete_route(void *owner, rp_conn destination, struct sim_coarse *transfer)
{
    struct sim_pod *pod = owner;
    if (destination != 0 && pod->is_handing_over) {
        return false; /* the node measures and pauses its transfers, so it must see each piece */
    }
    if (complete_route(pod, destination, transfer)) {
        return true;
    }
    if (pod->world->spec.storage.pieces == SIM_PIECES_COARSE &&
        ++pod->world->run->coarse.refused_count == SLOW_FINE_COUNT) {
        sim_world_warn(
            pod->world,
            "This run is slow because more than 64 GiB of large files moved in fine pieces, which "
            "faults and storage.hash require. See \"Large files\" in "
            "docs/reference/simulation.md.");
    }
    return false;
}

bool sim_pod_read_source(struct sim_pod *pod, sim_body_key key, uint64_t size_bytes,
                         uint64_t offset_bytes, size_t asked_bytes, struct rp_chunk *chunk_out)
{
    struct sim_bodies *bodies = pod->world->bodies;
    const uint64_t left_bytes = size_bytes - offset_bytes;
    const uint64_t coarse_bytes = sim_coarse_bytes_of_file(size_bytes);
    const bool is_coarse =
        coarse_bytes != 0 && !sim_body_is_literal(key) && moves_coarse_pieces(pod);
    const uint64_t wanted_bytes = is_coarse ? coarse_bytes : asked_bytes;
    return !sim_bodies_are_abandoned(bodies) &&
           sim_body_piece(bodies, key, offset_bytes,
                          (size_t)(left_bytes < wanted_bytes ? left_bytes : wanted_bytes),
                          is_coarse ? SIM_PIECE_COARSE : SIM_PIECE_FINE, chunk_out) == 0;
}
