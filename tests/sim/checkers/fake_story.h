/* Pieces of stories for tests of the checkers: what an honest node shows, step by step. They keep the
 * counters that the fake nodes report in step. */
#ifndef REPLISIM_TESTS_SIM_CHECKERS_FAKE_STORY_H
#define REPLISIM_TESTS_SIM_CHECKERS_FAKE_STORY_H

#include "protocol/registration/flush_note.h"
#include "protocol/wire/message.h"
#include "tests/sim/checkers/fake_cluster.h"

void story_announce(struct sim_world *world, int pod, const struct fake_file *file);
void story_pull_begin(struct sim_world *world, int pod, const struct fake_file *file);
/* Ten seconds pass until the disk says that the file is not here. */
void story_slow_look(struct sim_world *world, int pod, const struct fake_file *file);
void story_attempt(struct sim_world *world, int pod, const struct fake_file *file, uint64_t number);
void story_ack(struct sim_world *world, int pod, const struct fake_file *file, const char *code,
               bool is_ok);
void story_fetch_end(struct sim_world *world, int pod, const struct fake_file *file,
                     enum rp_fetch_outcome outcome, uint64_t bytes);
/* Dial, ack where there is one, end. */
void story_try_peer(struct sim_world *world, int pod, const struct fake_file *file,
                    const char *peer, uint64_t number, enum rp_fetch_outcome outcome);
void story_pull_end(struct sim_world *world, int pod, const struct fake_file *file,
                    enum rp_pull_outcome outcome, uint64_t attempts);
/* From the fetch that went well to the outcome. */
void story_finish_pull(struct sim_world *world, int pod, const struct fake_file *file,
                       uint64_t attempts);
/* From the announcement to the beginning of the first attempt. */
void story_first_attempt(struct sim_world *world, int pod, const struct fake_file *file);
/* And on until writer-1 has sent the whole file. */
void story_fetch(struct sim_world *world, int pod, const struct fake_file *file);
/* The pod's registry lists this one peer, as healthy. */
struct rp_peer *story_list_peer(struct sim_world *world, int pod, const char *id);
/* reader-1 lists reader-2, but asks only writer-1 in each of the configured attempts, and gives up. */
void story_fail_at_writer(struct sim_world *world, const struct fake_file *file,
                          enum rp_fetch_outcome outcome, uint32_t attempt_count);
/* From announcement to outcome, at the first try. */
void story_pull(struct sim_world *world, int pod, const struct fake_file *file);
/* The writer stores one of its own notes. */
void story_publish_text(struct sim_world *world, struct rp_view name, struct rp_view text);
/* Returns the registration that story_write_note describes. */
struct rp_file_record story_record(const struct fake_file *file);
/* Puts the note of a flush on the writer's disk, and returns a view of `name_out`. */
struct rp_view story_write_note(struct sim_world *world, const struct fake_file *file,
                                char name_out[RP_FLUSH_NOTE_NAME_BYTES]);
/* A file that the writer flushed and queued for registration. */
const struct fake_file *story_flush(struct sim_world *world, const char *path);
/* And that was registered. */
const struct fake_file *story_flushed(struct sim_world *world, const char *path);
void story_become_ready(struct sim_world *world, int pod);
void story_all_ready(struct sim_world *world);
/* Before the next call into it the node says that catch-up waits for so many files, and has failed at
 * so many. */
void story_says_owed(struct sim_world *world, int pod, int64_t awaited, int64_t failed);
/* The story queries the node, which says that it lacks so many files. */
void story_says_missing(struct sim_world *world, int pod, uint64_t count, bool is_complete);
/* What reader-2 says of itself when it joins, with or without a second MAC. */
struct rp_join_request story_join(bool is_bound);
/* reader-2 says it to that node; "": to whoever answers. */
void story_join_said(struct sim_world *world, const struct rp_join_request *join, const char *to);
void story_join_believed(struct sim_world *world, int pod, const struct rp_join_request *join,
                         bool is_for_us);
/* reader-2 is recorded there as one that makes second MACs, by a join of FAKE_WALL_S. */
void story_recorded(struct sim_world *world, int pod);
/* A fetch request of reader-2 is accepted, and its ok ack goes out on this connection. */
void story_serve(struct sim_world *world, int pod, const struct fake_file *file, uint64_t number);
/* Bytes of a first frame of that type come in on a connection that is new to the pod; the call goes
 * on. */
void story_message(struct sim_world *world, int pod, uint64_t conn, uint8_t type);
/* The pod sends a frame on that connection. */
void story_send(struct sim_world *world, int pod, uint64_t conn, uint8_t type, const char *json);
/* It refuses a fetch there, with that text. */
void story_send_error(struct sim_world *world, int pod, uint64_t conn, const char *text);
/* The message of that kind is refused within it. */
void story_refused(struct sim_world *world, int pod, const char *kind, uint64_t why);
/* From its coming to the close, with that answer ("": none). */
void story_refusal(struct sim_world *world, int pod, const char *kind, uint64_t why,
                   const char *answer);
/* A pull of the file that has dialled writer-1 by that connection. */
void story_dial(struct sim_world *world, int pod, const struct fake_file *file, uint64_t conn);
/* So many bytes come in on it. */
void story_receive(struct sim_world *world, int pod, uint64_t conn, size_t length_bytes);
/* Checks at rest, quiescence reached. */
void story_rest(struct sim_world *world);
/* An orderly stop that takes so long. */
void story_stop(struct sim_world *world, int number, rp_time_ns duration_ns);
/* Likewise, of one that has begun. */
void story_end_stop(struct sim_world *world, int number, rp_time_ns duration_ns);
void story_crash(struct sim_world *world, int number);
void story_stop_all(struct sim_world *world);
/* Restores a snapshot of the writer's manifest on reader-1. */
void story_restore_writer_snapshot(struct sim_world *world);
/* The checkers see a staging object for the file grow, from nothing to these bytes. */
void story_staged(struct sim_world *world, int pod, const struct fake_file *file, sim_body_key key,
                  uint64_t length_bytes);
/* Leaves a staging object on the disk. */
void story_stage_one(struct sim_world *world, int number);
/* And of that file, with so many bytes written to it. */
void story_stage(struct sim_world *world, int number, const struct fake_file *file,
                 size_t size_bytes);

#endif
