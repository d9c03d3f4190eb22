/* Judges the requests and answers of the peer channel, which a passive tap of the network sees as they leave.
 *
 * The tap runs after those of attackers, so it sees what the receiver gets. It ignores a connection that does not begin
 * with a readable request.  */
#include <stdio.h>
#include <stdlib.h>

#include "protocol/limits.h"
#include "protocol/wire/nonce.h"
#include "sim/checkers/model/macs.h"
#include "sim/checkers/outside/state.h"

#define CLOCK_SLACK_S 3

/* One connection. */
struct exchange {
    struct rp_view number;
    struct judge_pod *client, *server; /* NULL: not a pod of this cluster */
    uint64_t client_life, server_life;
    struct rp_buffer begun[2]; /* incomplete frames: [1] from the client, [0] from the server */
    bool is_ignored;

    struct rp_buffer json; /* the last request */
    struct check_members request;
    uint8_t type;     /* of the request that awaits its answer; 0 if there is none */
    bool is_changed;  /* an attacker has changed a request */
    bool is_repeated; /* the server has received the request before */
    uint64_t apart_s; /* between its timestamp and the server's clock when it was sent */

    uint64_t end_bytes; /* where the body of a fetch ends in the stream; 0 before the ack */
};

struct refusal {
    struct rp_view type;
    uint64_t hash;
};

/* ---- Requests --------------------------------------------------------------------------------- */

static struct rp_view field(const struct exchange *exchange, const char *key)
{
    return check_members_get(&exchange->request, key);
}

/* Fetches and forwarded commands have "nonce", "timestamp" and "hmac". Other requests prefix them with "auth_". */
static struct rp_view auth_field(const struct exchange *exchange, const char *prefixed_key)
{
    return field(exchange, prefixed_key + (exchange->type >= CHECK_FETCH ? strlen("auth_") : 0));
}

static int64_t integer_of(struct rp_view digits)
{
    char text[24];
    (void)snprintf(text, sizeof text, "%.*s", CHECK_TEXT(digits));
    return strtoll(text, NULL, 10);
}

static uint64_t seconds_apart(const struct exchange *exchange)
{
    const int64_t stamp_s = integer_of(auth_field(exchange, "auth_timestamp"));
    const int64_t wall_s = sim_pod_wall_s(exchange->server->pod);
    return stamp_s > wall_s ? (uint64_t)stamp_s - (uint64_t)wall_s
                            : (uint64_t)wall_s - (uint64_t)stamp_s;
}

static uint64_t identity_of(const struct exchange *exchange)
{
    return rp_table_hash(auth_field(exchange, "auth_nonce")) +
           3 * rp_table_hash(field(exchange, "node_id")) +
           5 * rp_table_hash(auth_field(exchange, "auth_timestamp")) + exchange->type;
}

/* Returns true unless the receiver may read the bytes differently: upper-case hex digits, or invalid UTF-8. */
static bool has_no_byte_in(struct rp_view text, uint8_t low, uint8_t high)
{
    size_t at = 0;
    while (at < text.length_bytes && (text.bytes[at] < low || text.bytes[at] > high)) {
        at += 1;
    }
    return at == text.length_bytes;
}

/* Verifies a MAC with the pod's secrets. The model knows the MACs of `current`, which Arc shares in part. */
static enum check_mac_verdict verify(const struct judge_pod *pod, const struct exchange *exchange,
                                     enum check_mac mac)
{
    const struct rp_traits *traits = judge_traits(pod);
    const struct rp_config *config = &pod->process.config;
    const struct rp_view given =
        mac == CHECK_MAC_FIRST ? auth_field(exchange, "auth_hmac") : field(exchange, "bound_hmac");
    const struct rp_view secrets[] = {rp_view_text(config->shared_secret),
                                      rp_config_second_secret(config, traits)};
    if (given.length_bytes == 0) {
        return mac == CHECK_MAC_FIRST ? CHECK_MAC_WRONG : CHECK_MAC_UNNEEDED;
    }
    if (traits->mac_delimiter != RP_MAC_NUL || secrets[0].length_bytes == 0 ||
        (traits->mac_scope != RP_MAC_SIGNS_SENDER && exchange->type < CHECK_FETCH) ||
        !has_no_byte_in(given, 'A', 'F') ||
        !has_no_byte_in(rp_buffer_view(&exchange->json), 0x80, 0xff)) {
        return CHECK_MAC_UNKNOWN;
    }
    enum check_mac_verdict verdict = CHECK_MAC_WRONG;
    for (size_t row = 0; row < 2 && verdict == CHECK_MAC_WRONG && secrets[row].length_bytes > 0;
         row += 1) {
        const struct check_signer signer = {secrets[row], rp_view_text(config->cluster_name),
                                            sim_pod_id(pod->pod)};
        verdict = check_mac_judge(&signer, mac, exchange->type, &exchange->request);
    }
    return verdict;
}

/* A compactor asks its peers for the output of a merge to learn whether they have it. */
static void check_fetch(struct judge_pod *pod, const struct exchange *exchange)
{
    const struct rp_view path = field(exchange, "path");
    const struct judge_copy *copy = rp_table_get(&pod->copies, path);
    const struct sim_version *version = judge_version_on_disk(pod, path);
    if (copy != NULL && version != NULL && !sim_version_is_merge(version) &&
        copy->tampered_ns == 0 && copy->written_ns > pod->process.began_ns &&
        copy->written_ns + JUDGE_SLACK_NS < judge_now(pod) &&
        integer_of(field(exchange, "byte_offset")) == 0 && !pod->had_disk_fault &&
        judge_is_link_sound(pod, exchange->server)) {
        judge_suspect(
            pod, path,
            (struct judge_suspicion){SIM_PROP_TRANSFER_BUDGET, "attempt/present",
                                     "is requested from a peer, although the node has it intact",
                                     judge_is_still_listed, .version = version});
    }
}

static struct judge_pod *find_running(const struct judge *judge, struct rp_view id)
{
    const struct sim_pod *pod = sim_world_pod(judge->world, id);
    struct judge_pod *found =
        pod == NULL ? NULL : sim_dense_get(&judge->pod_by_site, sim_pod_site(pod));
    return found != NULL && judge_is_member(found) && !sim_pod_has_twin(pod) ? found : NULL;
}

static bool has_dropped_member(const struct judge_suspicion *suspicion)
{
    const struct judge_pod *sender = find_running(suspicion->pod->judge, suspicion->path);
    return sender != NULL && sender->process.began_ns < suspicion->raised_ns &&
           suspicion->pod->process.has_members && !judge_lists_member(suspicion->pod, sender);
}

/* A leave notice has no answer. It was accepted if the receiver stops listing its sender. */
static void check_repeated_leave(struct judge_pod *pod, struct rp_view id, bool was_other_kind)
{
    const struct judge_pod *sender = find_running(pod->judge, id);
    if (sender != NULL && judge_lists_member(pod, sender)) {
        judge_suspect(pod, id,
                      (struct judge_suspicion){
                          was_other_kind ? SIM_PROP_MAC_BINDS_ALL : SIM_PROP_NO_REPLAY, "accepted",
                          "is removed from the member list by a replayed request",
                          .is_confirmed = has_dropped_member});
    }
}

static void on_request(struct exchange *exchange, const struct check_frame *frame)
{
    struct judge_pod *client = exchange->client, *server = exchange->server;
    rp_buffer_reset(&exchange->json);
    sim_must_succeed(rp_buffer_append(&exchange->json, frame->json));
    /* The answers to overlapping requests cannot be assigned. A probe has a wrong MAC on purpose (wire.md 5.6). */
    exchange->is_ignored =
        exchange->type != 0 || !server->process.is_running ||
        !check_members_read(rp_buffer_view(&exchange->json), &exchange->request) ||
        rp_view_is(field(exchange, "node_id"), "replisim-probe");
    if (exchange->is_ignored) {
        return;
    }
    exchange->type = frame->type;
    exchange->apart_s = seconds_apart(exchange);
    exchange->is_repeated = !sim_hash_set_add(&server->process.received, &server->memory.alloc,
                                              rp_table_hash(auth_field(exchange, "auth_nonce")));
    const bool is_new_leave =
        frame->type == CHECK_LEAVE &&
        sim_hash_set_add(&server->process.received, &server->memory.alloc, identity_of(exchange));
    if (frame->type == CHECK_LEAVE && exchange->is_repeated && exchange->client == NULL) {
        check_repeated_leave(server, field(exchange, "node_id"), is_new_leave);
    }
    if (client == NULL || exchange->is_changed) {
        return;
    }
    if (sim_pod_release(client->pod) == RP_RELEASE_CURRENT) {
        judge_check(client, SIM_PROP_MAC_BINDS_ALL,
                    verify(client, exchange, CHECK_MAC_FIRST) != CHECK_MAC_WRONG, "sent/mac",
                    "a frame of type 0x%02x has a wrong MAC (wire.md 8)", frame->type);
    }
    if (frame->type == CHECK_FETCH) {
        check_fetch(client, exchange);
    }
}

/* ---- Answers ---------------------------------------------------------------------------------- */

/* Records an accepted request. Returns false if the node should have refused it as a replay. wire.md 8.13: among nodes
 * of `current`, which mark their nonces, one process in the whole cluster accepts a request. */
static bool record_acceptance(struct judge_pod *pod, const struct exchange *exchange)
{
    struct judge *judge = pod->judge;
    const uint64_t identity = identity_of(exchange);
    if (sim_pod_release(pod->pod) == RP_RELEASE_CURRENT &&
        rp_nonce_is_marked(auth_field(exchange, "auth_nonce"))) {
        return sim_hash_set_add(&judge->accepted, &judge->memory.alloc, identity);
    }
    return sim_hash_set_add(&pod->process.accepted, &pod->memory.alloc, identity);
}

/* A request without a MAC is accepted if it comes from a pod, since the first releases sign no heartbeats. */
static void check_accepted(struct judge_pod *pod, const struct exchange *exchange)
{
    const struct rp_view sender = field(exchange, "node_id");
    const unsigned type = exchange->type;
    pod->judge->has_accepted_attacker |= exchange->client == NULL;
    if (auth_field(exchange, "auth_hmac").length_bytes == 0) {
        judge_check(pod, SIM_PROP_AUTH_BEFORE_EFFECT,
                    exchange->client != NULL && !exchange->is_changed, "accepted/unsigned",
                    "a request of type 0x%02x is accepted without a MAC", type);
        return;
    }
    if (type == CHECK_HEARTBEAT && judge_traits(pod)->heartbeat_auth == RP_HEARTBEAT_OPEN) {
        return;
    }
    const bool is_bound =
        sim_pod_release(pod->pod) == RP_RELEASE_CURRENT && !sim_pod_has_twin(pod->pod);
    const uint64_t apart_s =
        seconds_apart(exchange) < exchange->apart_s ? seconds_apart(exchange) : exchange->apart_s;
    judge_check(pod, SIM_PROP_AUTH_BEFORE_EFFECT,
                verify(pod, exchange, CHECK_MAC_FIRST) != CHECK_MAC_WRONG, "accepted/mac",
                "a request of type 0x%02x is accepted with a wrong MAC", type);
    judge_check(pod, SIM_PROP_MAC_BINDS_ALL,
                !is_bound || verify(pod, exchange, CHECK_MAC_SECOND) != CHECK_MAC_WRONG,
                "accepted/binding",
                "a request of type 0x%02x from %.*s is accepted with a wrong second MAC", type,
                CHECK_TEXT(sender));
    judge_check(pod, SIM_PROP_FRESHNESS_WINDOW, apart_s <= RP_MAC_TOLERANCE_S + CLOCK_SLACK_S,
                "accepted",
                "a request of type 0x%02x is accepted although its timestamp is %llu s off", type,
                (unsigned long long)apart_s);
    judge_check(pod, SIM_PROP_NO_REPLAY, record_acceptance(pod, exchange), "accepted",
                "a request of type 0x%02x from %.*s is accepted a second time", type,
                CHECK_TEXT(sender));
}

static bool is_known_code(struct rp_view code)
{
    static const char *const CODES[] = {"auth",    "invalid_path", "raft",      "manifest",
                                        "backend", "not_found",    "bad_offset"};
    size_t row = 0;
    while (row < sizeof CODES / sizeof CODES[0] && !rp_view_is(code, CODES[row])) {
        row += 1;
    }
    return row < sizeof CODES / sizeof CODES[0];
}

/* wire.md 8.5: a node refuses valid requests when its memory of nonces is full, or after its clock was set back. */
static bool must_accept(const struct judge_pod *pod, const struct exchange *exchange)
{
    const struct judge_process *process = &pod->process;
    return exchange->client != NULL && !exchange->is_changed && !exchange->is_repeated &&
           judge_is_link_sound(pod, exchange->client) && !pod->was_clock_set_back &&
           exchange->apart_s < RP_MAC_TOLERANCE_S / 2 &&
           seconds_apart(exchange) < RP_MAC_TOLERANCE_S / 2 &&
           process->received.used_count < process->config.nonce_count_max &&
           verify(pod, exchange, CHECK_MAC_FIRST) == CHECK_MAC_RIGHT &&
           verify(pod, exchange, CHECK_MAC_SECOND) == CHECK_MAC_RIGHT;
}

static void check_refused(struct judge_pod *pod, const struct exchange *exchange,
                          const struct check_members *answer)
{
    const struct rp_view code = check_members_get(answer, "code");
    if (exchange->type == CHECK_FETCH && judge_traits(pod)->wire_fields != RP_WIRE_PLAIN) {
        judge_check(pod, SIM_PROP_ACK_CODE_FIXED, is_known_code(code), "ack/code",
                    "a fetch is refused with the unknown code \"%.*s\"", CHECK_TEXT(code));
        /* wire.md 8.13: the refusal may name another process than the request did. */
        const uint64_t process = (uint64_t)integer_of(check_members_get(answer, "process"));
        judge_check(pod, SIM_PROP_STAYS_AVAILABLE,
                    !rp_view_is(code, "auth") ||
                        rp_nonce_is_misaddressed(field(exchange, "nonce"), process) ||
                        !must_accept(pod, exchange),
                    "refused", "a correctly signed, fresh fetch request is refused");
    }
    if (verify(pod, exchange, CHECK_MAC_FIRST) == CHECK_MAC_WRONG) {
        const uint64_t hash =
            (rp_table_hash(code) + 3 * rp_table_hash(check_members_get(answer, "error"))) | 1;
        struct refusal *first = check_record(&pod->process.refusals, &pod->memory.alloc,
                                             rp_view_make(&exchange->type, 1), sizeof *first);
        first->hash = first->hash != 0 ? first->hash : hash;
        judge_check(pod, SIM_PROP_UNIFORM_REFUSAL, hash == first->hash, "refused",
                    "unauthenticated messages of one type get different responses");
    }
}

static bool is_still_unlisted(const struct judge_suspicion *suspicion)
{
    const struct judge_entry *entry =
        rp_table_get(&suspicion->pod->process.entries, suspicion->path);
    const struct sim_truth_file *file =
        sim_truth_file(judge_truth(suspicion->pod), suspicion->path);
    if (entry == NULL) {
        return file == NULL;
    }
    return !entry->is_listed && entry->changed_ns + JUDGE_SLACK_NS < suspicion->raised_ns &&
           file != NULL && !file->is_registered && file->departure == SIM_DELETED &&
           file->delete_ns <= entry->changed_ns;
}

static void check_served(struct judge_pod *pod, const struct exchange *exchange)
{
    const struct rp_view path = field(exchange, "path");
    if (!judge_lists(pod, path, NULL) && has_no_byte_in(path, '\\', '\\')) {
        judge_suspect(pod, path,
                      (struct judge_suspicion){SIM_PROP_SERVE_MANIFEST_ONLY,
                                               "serve-bytes/not-registered",
                                               "is sent to a peer but is not in the manifest",
                                               .is_confirmed = is_still_unlisted});
    }
}

/* `end_bytes` is where the frame ends in the stream. */
static void on_answer(struct exchange *exchange, const struct check_frame *frame,
                      uint64_t end_bytes)
{
    struct judge_pod *pod = exchange->server;
    struct check_members answer;
    const bool is_redirect = exchange->type == CHECK_JOIN && frame->type == CHECK_LEADER_INFO;
    const bool is_readdress = exchange->type < CHECK_FETCH && frame->type == CHECK_WRONG_PROCESS;
    judge_check(pod, SIM_PROP_EXACT_STREAM,
                frame->type == exchange->type + 1 || is_redirect || is_readdress, "sent/type",
                "the node sends a frame of an unexpected type");
    if (frame->type != exchange->type + 1 || !check_members_read(frame->json, &answer)) {
        exchange->is_ignored = true;
        return;
    }
    if (frame->type == CHECK_HEARTBEAT_ACK ||
        rp_view_is(check_members_get(&answer, "status"), "ok") ||
        rp_view_is(check_members_get(&answer, "success"), "true")) {
        check_accepted(pod, exchange);
        if (frame->type == CHECK_FETCH_ACK) {
            exchange->end_bytes =
                end_bytes + (uint64_t)integer_of(check_members_get(&answer, "size_bytes"));
            check_served(pod, exchange);
        }
    } else {
        check_refused(pod, exchange, &answer);
    }
    exchange->is_ignored = exchange->type != CHECK_FORWARD && exchange->end_bytes == 0;
    exchange->type = 0;
}

/* ---- The tap ---------------------------------------------------------------------------------- */

static void read_frames(struct exchange *exchange, const struct sim_net_passage *passage,
                        struct rp_chunk chunk)
{
    const uint64_t end_bytes = passage->offset_bytes + chunk.length_bytes;
    struct rp_buffer *begun = &exchange->begun[passage->is_from_dialer];
    struct rp_view input = exchange->end_bytes == 0 && chunk.length_bytes > 0 ? rp_chunk_view(chunk)
                                                                              : rp_view_text("");
    while (input.length_bytes > 0 && !exchange->is_ignored && exchange->end_bytes == 0) {
        struct check_frame frame;
        const enum check_frame_step step = check_frame_read_next(begun, &input, &frame);
        if (step == CHECK_FRAME_BAD_LENGTH) {
            judge_check(exchange->server, SIM_PROP_EXACT_STREAM, passage->is_from_dialer,
                        "sent/length", "the node sends an invalid frame length");
            exchange->is_ignored = true;
        } else if (step == CHECK_FRAME_WHOLE && passage->is_from_dialer) {
            on_request(exchange, &frame);
            rp_buffer_reset(begun);
        } else if (step == CHECK_FRAME_WHOLE) {
            on_answer(exchange, &frame, end_bytes - input.length_bytes);
            rp_buffer_reset(begun);
        }
    }
    if (exchange->end_bytes != 0 && !passage->is_from_dialer) {
        judge_check(exchange->server, SIM_PROP_EXACT_STREAM, end_bytes <= exchange->end_bytes,
                    "sent/beyond", "the node sends more bytes than its ack announced");
    }
}

static struct exchange *open_exchange(struct judge *judge, const struct sim_net_passage *passage)
{
    struct judge_pod *server = sim_dense_get(&judge->pod_by_site, passage->to);
    if (server == NULL || !passage->is_from_dialer || passage->offset_bytes != 0) {
        return NULL;
    }
    struct exchange *exchange = check_record(&judge->exchanges, &judge->memory.alloc,
                                             CHECK_KEY(passage->connection), sizeof *exchange);
    exchange->server = server;
    exchange->server_life = sim_pod_life(server->pod);
    exchange->client = sim_dense_get(&judge->pod_by_site, passage->from);
    exchange->client_life = exchange->client == NULL ? 0 : sim_pod_life(exchange->client->pod);
    rp_buffer_init(&exchange->begun[0], &judge->memory.alloc, SIZE_MAX);
    rp_buffer_init(&exchange->begun[1], &judge->memory.alloc, SIZE_MAX);
    rp_buffer_init(&exchange->json, &judge->memory.alloc, SIZE_MAX);
    return exchange;
}

static bool is_running(const struct judge_pod *pod, uint64_t life)
{
    return pod->process.is_running && sim_pod_life(pod->pod) == life;
}

/* A connection that ends in a reset shows nothing, so its record stays until the run ends. */
void judge_passes(void *context, const struct sim_net_passage *passage, struct rp_chunk *chunk)
{
    struct judge *judge = context;
    struct exchange *exchange = rp_table_get(&judge->exchanges, CHECK_KEY(passage->connection));
    if (passage->connection == 0 ||
        (exchange == NULL && (exchange = open_exchange(judge, passage)) == NULL)) {
        return;
    }
    if (exchange->client != NULL && !is_running(exchange->client, exchange->client_life)) {
        exchange->client = NULL;
        exchange->is_ignored = true;
    }
    exchange->is_changed |= passage->is_changed;
    exchange->is_ignored |=
        !is_running(exchange->server, exchange->server_life) ||
        sim_pod_was_hostile(exchange->server->pod) ||
        (!passage->is_from_dialer &&
         (passage->is_changed || (exchange->type == 0 && exchange->end_bytes == 0)));
    if (!exchange->is_ignored) {
        read_frames(exchange, passage, *chunk);
    }
    if (exchange->is_ignored ||
        (passage->is_end &&
         (!passage->is_from_dialer || exchange->type == 0 || exchange->type == CHECK_LEAVE))) {
        rp_buffer_clear(&exchange->begun[0]);
        rp_buffer_clear(&exchange->begun[1]);
        rp_buffer_clear(&exchange->json);
        check_forget(&judge->exchanges, exchange->number);
    }
}
