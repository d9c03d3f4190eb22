#include "tests/sim/checkers/fake_story.h"

#include "protocol/base/chunk.h"
#include "tests/lib/chunk_of.h"

#include <stdlib.h>
#include <string.h>

void story_announce(struct sim_world *world, int pod, const struct fake_file *file)
{
    fake_see_file(world, pod, RP_SEE_ANNOUNCED, file, RP_ANNOUNCE_QUEUED, RP_ANNOUNCE_APPLIED);
    world->pods[pod].node.inspection.puller.enqueued += 1;
}

void story_pull_begin(struct sim_world *world, int pod, const struct fake_file *file)
{
    fake_see_file(world, pod, RP_SEE_PULL_BEGIN, file, 0, 0);
}

void story_slow_look(struct sim_world *world, int pod, const struct fake_file *file)
{
    SIM_CHECK_PORT.called(world->pods[pod].checked, SIM_STORE_CALL_STAT, file->version.path);
    fake_pass(world, 10 * RP_NS_PER_S);
    fake_see_file(world, pod, RP_SEE_ABSENT, file, 0, 0);
}

void story_attempt(struct sim_world *world, int pod, const struct fake_file *file, uint64_t number)
{
    fake_see_file(world, pod, RP_SEE_ABSENT, file, 0, 0);
    fake_see_file(world, pod, RP_SEE_ATTEMPT_BEGIN, file, number, 2);
}

void story_ack(struct sim_world *world, int pod, const struct fake_file *file, const char *code,
               bool is_ok)
{
    struct rp_observation seen = {
        .kind = RP_SEE_ACK,
        .path = file->version.path,
        .peer_id = rp_view_text("writer-1"),
        .code = rp_view_text(code),
        .value = is_ok ? file->version.length_bytes : 0,
        .value2 = is_ok,
    };
    fake_see(world, pod, &seen);
}

void story_fetch_end(struct sim_world *world, int pod, const struct fake_file *file,
                     enum rp_fetch_outcome outcome, uint64_t bytes)
{
    fake_see_file(world, pod, RP_SEE_FETCH_END, file, outcome, bytes);
}

void story_try_peer(struct sim_world *world, int pod, const struct fake_file *file,
                    const char *peer, uint64_t number, enum rp_fetch_outcome outcome)
{
    fake_see_peer(world, pod, RP_SEE_DIAL, file, peer, number);
    fake_pass(world, RP_NS_PER_MS);
    if (outcome == RP_FETCH_OK) {
        story_ack(world, pod, file, "", true);
    } else if (outcome == RP_FETCH_NOT_ON_PEER) {
        story_ack(world, pod, file, "not_found", false);
    }
    story_fetch_end(world, pod, file, outcome, outcome == RP_FETCH_OK ? FAKE_LENGTH_BYTES : 0);
}

void story_pull_end(struct sim_world *world, int pod, const struct fake_file *file,
                    enum rp_pull_outcome outcome, uint64_t attempts)
{
    fake_see_file(world, pod, RP_SEE_PULL_END, file, outcome, attempts);
    struct rp_pull_counters *counters = &world->pods[pod].node.inspection.puller;
    counters->pulled += outcome == RP_PULL_PULLED;
    counters->skipped_local += outcome == RP_PULL_PRESENT;
    counters->failed += outcome == RP_PULL_FAILED;
    counters->cancelled += outcome == RP_PULL_CANCELLED;
    counters->obsolete += outcome == RP_PULL_OBSOLETE;
}

void story_finish_pull(struct sim_world *world, int pod, const struct fake_file *file,
                       uint64_t attempts)
{
    fake_see_file(world, pod, RP_SEE_PUBLISH_BEGIN, file, 0, 0);
    fake_publish(world, pod, file);
    fake_see_file(world, pod, RP_SEE_PUBLISHED, file, 0, 0);
    story_pull_end(world, pod, file, RP_PULL_PULLED, attempts);
}

void story_first_attempt(struct sim_world *world, int pod, const struct fake_file *file)
{
    story_announce(world, pod, file);
    story_pull_begin(world, pod, file);
    story_attempt(world, pod, file, 1);
}

void story_fetch(struct sim_world *world, int pod, const struct fake_file *file)
{
    story_first_attempt(world, pod, file);
    story_try_peer(world, pod, file, "writer-1", 1, RP_FETCH_OK);
}

struct rp_peer *story_list_peer(struct sim_world *world, int pod, const char *id)
{
    struct rp_peer *peer = &world->pods[pod].node.peer;
    *peer = (struct rp_peer){
        .id = rp_view_text(id), .address = rp_view_text(id), .state = RP_PEER_HEALTHY};
    return peer;
}

void story_fail_at_writer(struct sim_world *world, const struct fake_file *file,
                          enum rp_fetch_outcome outcome, uint32_t attempt_count)
{
    (void)story_list_peer(world, READER, "reader-2");
    world->pods[READER].config.replication_retry_max_attempts = attempt_count;
    story_announce(world, READER, file);
    story_pull_begin(world, READER, file);
    for (uint32_t attempt = 1; attempt <= attempt_count; attempt += 1) {
        fake_pass(world, RP_BACKOFF_FIRST_NS);
        story_attempt(world, READER, file, attempt);
        fake_see_peer(world, READER, RP_SEE_DIAL, file, "writer-1", attempt);
        if (outcome == RP_FETCH_NOT_ON_PEER) {
            story_ack(world, READER, file, "not_found", false);
        }
        fake_see_peer(world, READER, RP_SEE_FETCH_END, file, "writer-1", outcome);
    }
    story_pull_end(world, READER, file, RP_PULL_FAILED, attempt_count);
}

void story_pull(struct sim_world *world, int pod, const struct fake_file *file)
{
    story_fetch(world, pod, file);
    story_finish_pull(world, pod, file, 1);
}

void story_publish_text(struct sim_world *world, struct rp_view name, struct rp_view text)
{
    world->is_by_node = true;
    ck_assert_int_eq(sim_store_put(world->pods[WRITER].store, name,
                                   sim_bodies_literal(world->bodies, text), text.length_bytes, 0),
                     0);
    world->is_by_node = false;
}

struct rp_file_record story_record(const struct fake_file *file)
{
    return (struct rp_file_record){.path = file->version.path,
                                   .sha256 = file->version.sha256,
                                   .size_bytes = (int64_t)file->version.length_bytes,
                                   .created_at = {.nsec = 1}};
}

struct rp_view story_write_note(struct sim_world *world, const struct fake_file *file,
                                char name_out[RP_FLUSH_NOTE_NAME_BYTES])
{
    const struct rp_flush_note note = {.file = story_record(file)};
    struct rp_view name = rp_view_make(name_out, RP_FLUSH_NOTE_NAME_BYTES);
    struct rp_buffer json;
    rp_flush_note_name(&note.file, name_out);
    rp_buffer_init(&json, &world->memory.alloc, RP_FRAME_LENGTH_MAX);
    ck_assert_int_eq(rp_flush_note_encode(&note, &json), 0);
    story_publish_text(world, name, rp_buffer_view(&json));
    rp_buffer_clear(&json);
    return name;
}

/* The note is taken away again, so that the disk lists only files. */
const struct fake_file *story_flush(struct sim_world *world, const char *path)
{
    char name[RP_FLUSH_NOTE_NAME_BYTES];
    const struct fake_file *file = fake_version(world, path);
    struct rp_view note = story_write_note(world, file, name);
    fake_publish(world, WRITER, file);
    fake_see_file(world, WRITER, RP_SEE_PUBLISHED, file, 1, 0);
    ck_assert_int_eq(sim_store_remove(world->pods[WRITER].store, note), 0);
    fake_see_file(world, WRITER, RP_SEE_FLUSH_QUEUED, file, 1, 0);
    return file;
}

const struct fake_file *story_flushed(struct sim_world *world, const char *path)
{
    const struct fake_file *file = story_flush(world, path);
    fake_commit(world, file);
    fake_see_file(world, WRITER, RP_SEE_REGISTER_DONE, file, RP_REGISTER_DONE, 0);
    return file;
}

/* Each file of the manifest is in flight or here already. */
static void walk(struct sim_world *world, int pod)
{
    const struct rp_file_entry *entries[FAKE_FILE_MAX];
    struct rp_node *node = &world->pods[pod].node;
    size_t count = rp_manifest_page(node->manifest, rp_view_make(NULL, 0), entries, FAKE_FILE_MAX);
    fake_see_value(world, pod, RP_SEE_WALK_BEGIN, 0, count);
    for (size_t row = 0; row < count; row += 1) {
        struct rp_observation seen = {
            .kind = RP_SEE_ANNOUNCED,
            .path = entries[row]->path,
            .sha256 = entries[row]->sha256,
            .value = RP_ANNOUNCE_DUPLICATE,
            .value2 = RP_ANNOUNCE_WALK,
        };
        fake_see(world, pod, &seen);
        node->inspection.puller.skipped_dup += 1;
        rp_file_entry_release(entries[row]);
    }
    fake_see_value(world, pod, RP_SEE_WALK_END, count, 1);
}

void story_become_ready(struct sim_world *world, int pod)
{
    fake_see_value(world, pod, RP_SEE_BARRIER_BEGIN, 0, 0);
    fake_see_value(world, pod, RP_SEE_BARRIER_END, world->truth.last_index, 0);
    walk(world, pod);
    fake_see_value(world, pod, RP_SEE_READY, 1, 0);
    world->pods[pod].node.inspection.is_ready = true;
}

void story_all_ready(struct sim_world *world)
{
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        story_become_ready(world, pod);
    }
}

void story_says_owed(struct sim_world *world, int pod, int64_t awaited, int64_t failed)
{
    world->pods[pod].node.inspection.catchup.catchup_inflight = awaited;
    world->pods[pod].node.inspection.catchup.catchup_failed = failed;
    SIM_CHECK_PORT.step(world->pods[pod].checked);
}

struct rp_join_request story_join(bool is_bound)
{
    struct rp_join_request join = {
        .node_id = rp_view_text("reader-2"),
        .role = rp_view_text("reader"),
        .raft_addr = rp_view_text("10.0.0.3:9200"),
        .coord_addr = rp_view_text("10.0.0.3:9100"),
        .auth_nonce = rp_view_text("nonce"),
        .auth_timestamp = FAKE_WALL_S,
        .raft_id = 3,
        .is_bound_fetch = is_bound,
        .bound_hmac = rp_view_text(is_bound ? "mac" : ""),
    };
    return join;
}

void story_join_said(struct sim_world *world, const struct rp_join_request *join, const char *to)
{
    struct rp_observation seen = {
        .kind = RP_SEE_JOIN_SAID, .peer_id = rp_view_text(to), .join = join};
    fake_see(world, OTHER, &seen);
}

void story_join_believed(struct sim_world *world, int pod, const struct rp_join_request *join,
                         bool is_for_us)
{
    struct rp_observation seen = {
        .kind = RP_SEE_JOIN_BELIEVED, .peer_id = join->node_id, .value = is_for_us, .join = join};
    fake_see(world, pod, &seen);
}

void story_says_missing(struct sim_world *world, int pod, uint64_t count, bool is_complete)
{
    struct rp_node *node = &world->pods[pod].node;
    node->has_answer = true;
    node->answer = (struct rp_query_answer){.missing_count = count, .is_complete = is_complete};
    SIM_CHECK_PORT.query(world->pods[pod].checked);
}

void story_recorded(struct sim_world *world, int pod)
{
    struct rp_node_record record = {
        .id = rp_view_text("reader-2"),
        .role = rp_view_text("reader"),
        .address = rp_view_text("10.0.0.3:9100"),
        .raft_id = 3,
        .joined_unix_s = FAKE_WALL_S,
        .is_bound_fetch = true,
    };
    fake_apply_node(world, pod, 1, &record);
}

void story_serve(struct sim_world *world, int pod, const struct fake_file *file, uint64_t number)
{
    fake_see_request(world, pod, "fetch", (char)('A' + number), FAKE_WALL_S);
    fake_see_file(world, pod, RP_SEE_SERVE_BEGIN, file, 0, number);
}

void story_message(struct sim_world *world, int number, uint64_t conn, uint8_t type)
{
    /* The checkers borrow these bytes until the call ends, which is after this function. */
    static uint8_t head[6] = {0, 0, 0, 2, 0, '{'};
    head[4] = type;
    struct sim_pod *pod = &world->pods[number];
    SIM_CHECK_PORT.conn_opened(pod->checked, conn, true);
    SIM_CHECK_PORT.call_begins(pod->checked, conn, CHUNK_OF(rp_view_make(head, sizeof head)));
}

void story_send(struct sim_world *world, int pod, uint64_t conn, uint8_t type, const char *json)
{
    size_t length = 1 + strlen(json);
    const uint8_t head[5] = {0, 0, (uint8_t)(length >> 8), (uint8_t)length, type};
    SIM_CHECK_PORT.conn_sent(world->pods[pod].checked, conn,
                             CHUNK_OF(rp_view_make(head, sizeof head)));
    SIM_CHECK_PORT.conn_sent(world->pods[pod].checked, conn, CHUNK_OF(rp_view_text(json)));
}

void story_send_error(struct sim_world *world, int pod, uint64_t conn, const char *text)
{
    char json[160];
    (void)snprintf(json, sizeof json,
                   "{\"status\":\"error\",\"error\":\"%s\",\"size_bytes\":0,\"sha256\":\"\"}",
                   text);
    story_send(world, pod, conn, RP_MSG_FETCH_FILE_ACK, json);
}

void story_refused(struct sim_world *world, int pod, const char *kind, uint64_t why)
{
    struct rp_observation seen = {
        .kind = RP_SEE_REQUEST_REFUSED, .code = rp_view_text(kind), .value = why};
    fake_see(world, pod, &seen);
}

void story_refusal(struct sim_world *world, int number, const char *kind, uint64_t why,
                   const char *answer)
{
    struct sim_pod *pod = &world->pods[number];
    story_message(world, number, 1, 0x20);
    story_refused(world, number, kind, why);
    if (answer[0] != '\0') {
        story_send_error(world, number, 1, answer);
    }
    SIM_CHECK_PORT.conn_closed(pod->checked, 1, true);
    SIM_CHECK_PORT.call_ends(pod->checked);
}

void story_dial(struct sim_world *world, int pod, const struct fake_file *file, uint64_t conn)
{
    story_first_attempt(world, pod, file);
    fake_see_peer(world, pod, RP_SEE_DIAL, file, "writer-1", 1);
    SIM_CHECK_PORT.conn_opened(world->pods[pod].checked, conn, false);
}

void story_receive(struct sim_world *world, int pod, uint64_t conn, size_t length_bytes)
{
    uint8_t *bytes = calloc(length_bytes, 1);
    ck_assert_ptr_nonnull(bytes);
    SIM_CHECK_PORT.call_begins(world->pods[pod].checked, conn,
                               CHUNK_OF(rp_view_make(bytes, length_bytes)));
    SIM_CHECK_PORT.call_ends(world->pods[pod].checked);
    free(bytes);
}

void story_rest(struct sim_world *world)
{
    SIM_CHECK_PORT.rest(world->checks, SIM_REST_QUIET, NULL);
}

void story_stop(struct sim_world *world, int number, rp_time_ns duration_ns)
{
    SIM_CHECK_PORT.stop_begins(world->pods[number].checked);
    fake_see_value(world, number, RP_SEE_STOP_BEGIN, 0, 0);
    story_end_stop(world, number, duration_ns);
}

void story_end_stop(struct sim_world *world, int number, rp_time_ns duration_ns)
{
    struct sim_pod *pod = &world->pods[number];
    fake_see_value(world, number, RP_SEE_READY, 0, 0);
    fake_pass(world, duration_ns);
    fake_see_value(world, number, RP_SEE_STOPPED, 0, 0);
    SIM_CHECK_PORT.life_ends(pod->checked, false);
    pod->state = SIM_POD_DOWN;
}

void story_crash(struct sim_world *world, int number)
{
    SIM_CHECK_PORT.life_ends(world->pods[number].checked, true);
    world->pods[number].state = SIM_POD_DOWN;
}

void story_stop_all(struct sim_world *world)
{
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        story_stop(world, pod, RP_NS_PER_S);
    }
    SIM_CHECK_PORT.end(world->checks);
}

static void on_staged(struct rp_store_request *request, int error)
{
    (void)request;
    ck_assert_int_eq(error, 0);
}

static void step_all(struct sim_world *world)
{
    while (sim_event_queue_step(world->queue)) {
    }
}

static void stage(struct sim_world *world, int number, const struct sim_version *version,
                  size_t size_bytes)
{
    struct sim_store *store = world->pods[number].store;
    const struct rp_store_port *port = sim_store_attach(store, NULL, NULL);
    struct rp_store_request request = {.done = on_staged};
    port->stage_open(port->state, &request, version->path, version->sha256, RP_STAGE_TRUNCATE);
    step_all(world);
    if (size_bytes > 0) {
        struct rp_chunk chunk;
        ck_assert_int_eq(sim_body_chunk(world->bodies, version->key, 0, size_bytes, &chunk), 0);
        port->stage_write(port->state, &request, request.handle, chunk);
        step_all(world);
        ck_assert_uint_eq(request.taken_bytes, size_bytes);
        rp_block_release(chunk.block);
    }
    sim_store_detach(store);
    ck_assert_uint_eq(sim_store_staged_count(store), 1);
}

void story_stage(struct sim_world *world, int number, const struct fake_file *file,
                 size_t size_bytes)
{
    stage(world, number, &file->version, size_bytes);
}

void story_staged(struct sim_world *world, int pod, const struct fake_file *file, sim_body_key key,
                  uint64_t length_bytes)
{
    struct sim_content content;
    sim_content_init(&content, world->bodies);
    sim_content_set_body(&content, key, length_bytes);
    SIM_CHECK_PORT.staged(world->pods[pod].checked, file->version.path, file->version.sha256,
                          &content, 0);
    sim_content_clear(&content);
}

void story_stage_one(struct sim_world *world, int number)
{
    const struct sim_version version = {.path = rp_view_text("db/cpu/staged"),
                                        .sha256 = rp_view_text("00")};
    stage(world, number, &version, 0);
}

void story_restore_writer_snapshot(struct sim_world *world)
{
    struct rp_manifest *manifest = world->pods[READER].node.manifest;
    struct rp_block *block = NULL;
    ck_assert_int_eq(rp_manifest_snapshot(world->pods[WRITER].node.manifest, &block), 0);
    ck_assert_int_eq(
        rp_manifest_restore(manifest, rp_view_make(block->bytes, block->length_bytes), 0), 0);
    rp_block_release(block);
    fake_see_value(world, READER, RP_SEE_RESTORED, rp_manifest_applied_index(manifest), 0);
}
