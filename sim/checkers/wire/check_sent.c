/* Checks the frames that a node sends against wire.md: exact-stream and mac-binds-all.
 *
 * The length and type of every frame are checked. Keys and MACs are checked only in the first frame of each
 * combination of release, type and length, because a bug in the shared code affects all such frames. */
#include "sim/base/hash_set.h"
#include "sim/checkers/wire/wire.h"

#define NONCE_HEX 64u

/* The frame types of wire.md 2 and 3. */
static const struct kind {
    uint8_t type;
    uint8_t request;      /* the request type that this frame answers, or 0 if it is a request */
    const char *keys[10]; /* its mandatory keys, followed by NULL */
} KINDS[] = {
    {CHECK_HEARTBEAT, 0, {"node_id", "state", "is_leader", "timestamp"}},
    {CHECK_HEARTBEAT_ACK, CHECK_HEARTBEAT, {"node_id", "timestamp"}},
    {CHECK_FETCH, 0, {"path", "node_id", "nonce", "timestamp", "hmac"}},
    {CHECK_FETCH_ACK, CHECK_FETCH, {"status", "size_bytes", "sha256"}},
    {CHECK_FORWARD, 0, {"command_json", "node_id", "nonce", "timestamp", "hmac"}},
    {CHECK_FORWARD_ACK, CHECK_FORWARD, {"status"}},
    {CHECK_JOIN,
     0,
     {"node_id", "node_name", "role", "cluster_name", "raft_addr", "api_addr", "coord_addr",
      "version", "core_count"}},
    {CHECK_JOIN_RESPONSE,
     CHECK_JOIN,
     {"success", "leader_id", "leader_addr", "raft_leader", "nodes"}},
    {CHECK_LEADER_INFO, CHECK_JOIN, {"leader_id", "leader_coord_addr", "leader_raft_addr"}},
    {CHECK_LEAVE, 0, {"node_id"}},
    {CHECK_WRONG_PROCESS, CHECK_JOIN, {"process", "coord_addr"}},
    {CHECK_WRONG_PROCESS, CHECK_HEARTBEAT, {"process", "coord_addr"}},
    {CHECK_WRONG_PROCESS, CHECK_LEAVE, {"process", "coord_addr"}},
};

/* State for one process: the recipient of the last request that had one, because the frame itself does not name it.
 * This checker's per-cluster state is the set of (release, type, length) combinations already checked. */
struct last_request_addressee {
    char nonce[NONCE_HEX];
    struct rp_buffer addressee;
};

/* ---- MACs ------------------------------------------------------------------------------------- */

static void record_request_addressee(struct check_pod *pod, struct rp_view nonce,
                                     struct rp_view addressee)
{
    struct last_request_addressee *last = pod->process_state[CHECK_SENT];
    if (nonce.length_bytes == NONCE_HEX) {
        memcpy(last->nonce, nonce.bytes, NONCE_HEX);
        rp_buffer_reset(&last->addressee);
        sim_must_succeed(rp_buffer_append(&last->addressee, addressee));
    }
}

static void on_signed(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->peer_id.length_bytes != 0) {
        record_request_addressee(pod, seen->sha256, seen->peer_id);
    }
}

static void on_join_message(struct check_pod *pod, const struct rp_observation *seen)
{
    record_request_addressee(pod, seen->join->auth_nonce, seen->peer_id);
}

static void check_macs(struct check_pod *pod, uint8_t type, const struct check_members *members)
{
    const struct last_request_addressee *last = pod->process_state[CHECK_SENT];
    struct check_signer signer = check_auth_signer(pod);
    struct rp_view nonce = check_members_get(members, type == CHECK_JOIN ? "auth_nonce" : "nonce");
    bool knows_addressee = rp_view_equal(nonce, rp_view_make(last->nonce, NONCE_HEX));
    signer.addressee = rp_buffer_view(&last->addressee);
    check_reached(pod, SIM_PROP_MAC_BINDS_ALL);
    if (check_mac_judge(&signer, CHECK_MAC_FIRST, type, members) == CHECK_MAC_WRONG) {
        check_violate(pod, SIM_PROP_MAC_BINDS_ALL, "sent/mac",
                      "a frame of type 0x%02x has a wrong MAC (wire.md 8)", type);
    } else if (knows_addressee &&
               check_mac_judge(&signer, CHECK_MAC_SECOND, type, members) == CHECK_MAC_WRONG) {
        check_violate(pod, SIM_PROP_MAC_BINDS_ALL, "sent/second-mac",
                      "a frame of type 0x%02x has a wrong second MAC (wire.md 8.7)", type);
    }
}

/* ---- Frames ----------------------------------------------------------------------------------- */

static void report_malformed_stream(struct check_pod *pod, struct check_stream *stream,
                                    const char *what, const char *detail)
{
    stream->is_unread = true;
    check_violate(pod, SIM_PROP_EXACT_STREAM, what, "the node sends %s", detail);
}

/* Returns NULL unless the type answers that request, or is a request if `request` is 0. */
static const struct kind *find_frame_kind(uint8_t type, uint8_t request)
{
    for (size_t row = 0; row < sizeof KINDS / sizeof KINDS[0]; row += 1) {
        if (KINDS[row].type == type && KINDS[row].request == request) {
            return &KINDS[row];
        }
    }
    return NULL;
}

static bool record_frame_shape_if_new(struct check_pod *pod, const struct check_frame *frame)
{
    uint64_t form = (uint64_t)frame->json.length_bytes << 16 | (uint64_t)frame->type << 8 |
                    sim_pod_release(pod->pod);
    uint64_t spread =
        form * UINT64_C(0x9e3779b97f4a7c15) >> 20; /* The set indexes by the low bits. */
    return sim_hash_set_add(pod->checks->state[CHECK_SENT], pod->checks->alloc, spread);
}

static void check_frame_keys_and_macs(struct check_pod *pod, struct check_stream *stream,
                                      const struct kind *kind, struct rp_view json)
{
    struct check_members members;
    if (!check_members_read(json, &members)) {
        report_malformed_stream(pod, stream, "sent/json",
                                "a frame whose payload is not one JSON object");
        return;
    }
    for (const char *const *key = kind->keys; *key != NULL; key += 1) {
        if (!check_json_members_has_key(&members, *key)) {
            check_violate(pod, SIM_PROP_EXACT_STREAM, "sent/key",
                          "the node sends a frame of type 0x%02x without the key %s", kind->type,
                          *key);
            return;
        }
    }
    if (check_is_current(pod)) {
        check_macs(pod, kind->type, &members);
    }
}

/* wire.md 1.3: only forwarding sends several frames on a connection. wire.md 5.4: a body follows its ack unframed. */
static void check_complete_frame(struct check_pod *pod, struct check_stream *stream,
                                 const struct check_frame *frame)
{
    const struct kind *kind = find_frame_kind(frame->type, stream->request);
    bool is_repeated = stream->last_type != 0;
    bool may_repeat = frame->type == stream->last_type &&
                      (frame->type == CHECK_FORWARD || frame->type == CHECK_FORWARD_ACK);
    check_reached(pod, SIM_PROP_EXACT_STREAM);
    if (kind == NULL || stream->is_answer != (kind->request != 0) || (is_repeated && !may_repeat)) {
        report_malformed_stream(pod, stream, "sent/type", "a frame of an unexpected type");
        return;
    }
    stream->last_type = frame->type;
    stream->is_unread = frame->type == CHECK_FETCH_ACK;
    if (record_frame_shape_if_new(pod, frame)) {
        check_frame_keys_and_macs(pod, stream, kind, frame->json);
    }
}

/* A frame may be sent in pieces, but it must not announce more bytes than its complete JSON has. */
static void check_partial_frame(struct check_pod *pod, struct check_stream *stream)
{
    const size_t head_bytes = CHECK_PREFIX_BYTES + 1;
    struct rp_view begun = rp_buffer_view(&stream->begun);
    struct check_members members;
    if (begun.length_bytes > head_bytes && begun.bytes[begun.length_bytes - 1] == '}' &&
        check_members_read(rp_view_make(begun.bytes + head_bytes, begun.length_bytes - head_bytes),
                           &members)) {
        report_malformed_stream(pod, stream, "sent/length",
                                "a frame shorter than its length field");
    }
}

void check_sent_bytes(struct check_pod *pod, struct check_stream *stream, struct rp_chunk bytes)
{
    if (stream->is_unread) {
        return;
    }
    struct rp_view input = rp_chunk_view(bytes);
    while (input.length_bytes > 0 && !stream->is_unread) {
        struct check_frame frame;
        switch (check_frame_read_next(&stream->begun, &input, &frame)) {
        case CHECK_FRAME_WHOLE:
            check_complete_frame(pod, stream, &frame);
            rp_buffer_reset(&stream->begun);
            break;
        case CHECK_FRAME_PARTIAL: check_partial_frame(pod, stream); break;
        case CHECK_FRAME_BAD_LENGTH:
            report_malformed_stream(pod, stream, "sent/length", "an invalid frame length");
            break;
        }
    }
}

static void process_begins(struct check_pod *pod)
{
    struct last_request_addressee *last = pod->process_state[CHECK_SENT];
    rp_buffer_init(&last->addressee, &pod->memory.alloc, SIZE_MAX);
}

const struct checker checker_sent = {
    .process_bytes = sizeof(struct last_request_addressee),
    .cluster_bytes = sizeof(struct sim_hash_set),
    .on[RP_SEE_SIGNED] = on_signed,
    .on[RP_SEE_JOIN_SAID] = on_join_message,
    .process_begins = process_begins,
};
