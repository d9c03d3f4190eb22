#include <stdlib.h>
#include <string.h>

#include "sim/result/failure_message.h"
#include "sim/search/explain/witness_internal.h"

#define REST_MAX  6 /* lines that are about something else, when there are others */
#define FEW_NODES 6

/* ---- Lines ---------------------------------------------------------------------------------------------- */

void shrink_witness_say(const struct shrink_witness *witness, const struct shrink_event *event,
                        char *text_out, size_t text_bytes)
{
    static const char name[] = "the file";
    const char *at = strstr(event->words, name);
    const char *folder = strrchr(event->path, '/');
    if (witness->has_files && event->path[0] != '\0' && at != NULL) {
        (void)snprintf(text_out, text_bytes, "%.*s%s%s", (int)(at - event->words), event->words,
                       folder == NULL ? event->path : folder + 1, at + sizeof name - 1);
    } else if (witness->version_count > 1 && event->version > 0 && at != NULL) {
        (void)snprintf(text_out, text_bytes, "%.*sversion %u%s", (int)(at - event->words),
                       event->words, event->version, at + sizeof name - 1);
    } else {
        (void)snprintf(text_out, text_bytes, "%s", event->words);
    }
}

void shrink_witness_say_failure(const struct shrink_witness *witness, char *text_out,
                                size_t text_bytes)
{
    const char *said = sim_judgement_said(witness->known.failure.place, witness->known.detail);
    const char *at = witness->subject[0] == '\0' ? NULL : strstr(said, witness->subject);
    if (at != NULL) {
        (void)snprintf(text_out, text_bytes, "%.*sthe file%s", (int)(at - said), said,
                       at + strlen(witness->subject));
    } else {
        (void)snprintf(text_out, text_bytes, "%s", said);
    }
}

static int order_of_events(const void *left_pointer, const void *right_pointer)
{
    const struct shrink_event *left = *(const struct shrink_event *const *)left_pointer;
    const struct shrink_event *right = *(const struct shrink_event *const *)right_pointer;
    if (left->time_s != right->time_s) {
        return left->time_s < right->time_s ? -1 : 1;
    }
    return (left->number > right->number) - (left->number < right->number);
}

static void write_line(const struct shrink_witness *witness, const struct shrink_event *event,
                       bool has_path, FILE *file)
{
    char words[128];
    shrink_witness_say(witness, event, words, sizeof words);
    (void)fprintf(file, "%.6f s %s %s", event->time_s, event->node, words);
    if (event->is_message && event->peer[0] != '\0') {
        (void)fprintf(file, " -> %s", event->peer);
    }
    if (has_path && event->path[0] != '\0') {
        (void)fprintf(file, ": %s", event->path);
    }
    if (event->is_lost) {
        (void)fprintf(file, " (lost)");
    } else if (event->is_message) {
        (void)fprintf(file, " (arrives at %.6f s)", event->arrived_s);
    }
    if (event->count > 1) {
        (void)fprintf(file, " (%u times, last at %.6f s)", event->count, event->last_s);
    }
    (void)fputc('\n', file);
}

/* Did the node do anything since the story began? One that was silent is told by how it came up. */
static bool has_later(const struct shrink_witness *witness, const char *node)
{
    for (int rank = SHRINK_OF_FILE; rank < SHRINK_OF_ROUTINE; rank += 1) {
        const struct shrink_event *event;
        for (size_t at = 0;
             (event = shrink_witness_event(witness, (enum shrink_rank)rank, at)) != NULL; at += 1) {
            if (event->time_s >= 0 && strcmp(event->node, node) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Had the node a copy of the lost file, ever? */
static bool has_held(const struct shrink_witness *witness, const char *node)
{
    const struct shrink_event *event;
    size_t at = 0;
    while ((event = shrink_witness_event(witness, SHRINK_OF_FILE, at)) != NULL &&
           (!event->is_copy || strcmp(event->node, node) != 0)) {
        at += 1;
    }
    return event != NULL;
}

/* Where nodes are many, those that do what all others do say nothing, nor do their messages when there are some
 * between two nodes that are involved. */
static bool is_telling(const struct shrink_witness *witness, enum shrink_rank rank,
                       const struct shrink_event *event)
{
    bool has_peer = event->is_message && event->peer[0] != '\0';
    if (witness->is_loss) {
        return rank == SHRINK_OF_FILE && has_held(witness, event->node) &&
               (!has_peer || has_held(witness, event->peer));
    }
    bool is_sender = shrink_witness_involves(witness, event->node);
    bool is_receiver = has_peer && shrink_witness_involves(witness, event->peer);
    bool is_few = witness->node_count <= FEW_NODES;
    bool is_between = is_sender && is_receiver;
    bool is_involved =
        !has_peer || is_few || !witness->has_between ? is_sender || is_receiver : is_between;
    if (rank == SHRINK_OF_FILE) {
        return is_involved || event->is_origin || is_few;
    }
    bool is_of_subject = witness->subject[0] != '\0' && strcmp(event->path, witness->subject) == 0;
    bool is_other_file = witness->subject[0] != '\0' && event->path[0] != '\0' && !is_of_subject;
    is_involved = is_involved || (is_of_subject && (event->is_origin || event->is_trouble));
    bool is_of_setup = event->time_s < 0 && witness->known.time_s >= 0 &&
                       (event->is_message || has_later(witness, event->node));
    return is_involved && !is_other_file && !is_of_setup;
}

void witness_find_between(struct shrink_witness *witness)
{
    const struct shrink_event *event;
    for (size_t at = 0; (event = shrink_witness_event(witness, SHRINK_OF_FILE, at)) != NULL;
         at += 1) {
        witness->has_between =
            witness->has_between ||
            (event->is_message && shrink_witness_involves(witness, event->node) &&
             shrink_witness_involves(witness, event->peer));
    }
}

/* What went wrong with files is told whatever else there is, and where the file comes from that was lost. */
static bool is_decisive(const struct shrink_witness *witness, enum shrink_rank rank,
                        const struct shrink_event *event)
{
    bool is_of_lost = rank != SHRINK_OF_FILE && witness->subject[0] != '\0' &&
                      strcmp(event->path, witness->subject) == 0;
    return event->is_trouble || (witness->is_loss && event->is_copy) ||
           (event->is_origin && is_of_lost);
}

size_t shrink_witness_choose(const struct shrink_witness *witness, enum shrink_rank rank,
                             const struct shrink_event **chosen_out, size_t max)
{
    size_t count = 0, kept = 0;
    while (shrink_witness_event(witness, rank, kept) != NULL) {
        kept += 1;
    }
    for (int is_rest = 0; is_rest < 2; is_rest += 1) {
        for (size_t index = kept; index > 0 && count < max; index -= 1) {
            const struct shrink_event *event = shrink_witness_event(witness, rank, index - 1);
            if (is_decisive(witness, rank, event) != is_rest && is_telling(witness, rank, event)) {
                chosen_out[count++] = event;
            }
        }
    }
    qsort(chosen_out, count, sizeof(const struct shrink_event *), order_of_events);
    return count;
}

/* Routine is told when there is nothing else. */
void shrink_witness_write(const struct shrink_witness *witness, FILE *file)
{
    static const char *const headings[SHRINK_RANK_COUNT] = {
        "about the file", "about the property, on the nodes involved", "what else these nodes did",
        "what these nodes did"};
    static const size_t rest[SHRINK_RANK_COUNT] = {8, 4, 0, 0}; /* lines left for those behind */
    const struct shrink_event *chosen[SHRINK_LINES_MAX];
    size_t written = 0;
    uint64_t all = 0;
    for (int rank = 0; rank < SHRINK_RANK_COUNT; rank += 1) {
        size_t max = SHRINK_LINES_MAX - written - (witness->is_loss ? 0 : rest[rank]);
        max = rank == SHRINK_OF_REST && written > 0 && max > REST_MAX ? REST_MAX : max;
        bool is_wanted = rank != SHRINK_OF_ROUTINE || written == 0;
        size_t count =
            is_wanted ? shrink_witness_choose(witness, (enum shrink_rank)rank, chosen, max) : 0;
        if (count > 0) {
            (void)fprintf(file, "# %s\n", headings[rank]);
        }
        for (size_t at = 0; at < count; at += 1) {
            write_line(witness, chosen[at], rank != SHRINK_OF_FILE, file);
        }
        written += count;
        all += witness->events[rank].count;
    }
    (void)fprintf(file, "+ %llu\n", (unsigned long long)(all - written));
    (void)fflush(file);
}
