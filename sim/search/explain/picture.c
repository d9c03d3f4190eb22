#include "sim/search/explain/picture.h"

#include <stdlib.h>
#include <string.h>

#include "reports/run/spacetime.h"
#include "sim/result/expect.h"
#include "sim/result/failure_message.h"
#include "sim/search/shrink/text.h"

#define EVENTS_MAX  44
#define FAULTS_MAX  14
#define COLUMNS_MAX 40

struct picture {
    const struct shrink_witness *witness;
    const struct shrink_event *events[EVENTS_MAX];
    size_t event_count;
    const char *columns[COLUMNS_MAX];
    size_t column_count;
    struct spacetime_arrow arrows[EVENTS_MAX];
    struct spacetime_point points[EVENTS_MAX + FAULTS_MAX];
    struct spacetime_band bands[FAULTS_MAX];
    struct spacetime diagram;
    char labels[EVENTS_MAX][160];
    char violation[512];
    bool has_weather; /* lines of many nodes went bad, ... */
    double weather_s; /* ... last at that time */
    uint64_t left_out_count;
};

/* ---- What is drawn -------------------------------------------------------------------------------- */

static void choose(struct picture *picture, enum shrink_rank rank, size_t max)
{
    const struct shrink_event **chosen = picture->events + picture->event_count;
    size_t count = shrink_witness_choose(picture->witness, rank, chosen, max);
    /* Where the file comes from stays, whatever came of it. */
    const struct shrink_event *first = shrink_witness_event(picture->witness, rank, 0);
    if (rank == SHRINK_OF_FILE && count == max && first->number < chosen[0]->number) {
        chosen[0] = first;
    }
    picture->event_count += count;
}

/* The more there is to tell of the file itself, the less of the rest. */
static void choose_events(struct picture *picture)
{
    uint64_t all = 0;
    choose(picture, SHRINK_OF_FILE, EVENTS_MAX - 10);
    choose(picture, SHRINK_OF_PROPERTY,
           picture->event_count > 16 ? 8 : 24 - picture->event_count / 2);
    if (picture->event_count < 6) {
        choose(picture, SHRINK_OF_REST, 8);
    }
    if (picture->event_count == 0) {
        choose(picture, SHRINK_OF_ROUTINE, 12);
    }
    for (int rank = 0; rank < SHRINK_RANK_COUNT; rank += 1) {
        all += shrink_witness_count(picture->witness, (enum shrink_rank)rank);
    }
    picture->left_out_count = all - picture->event_count;
}

/* ---- Columns --------------------------------------------------------------------------------------- */

static size_t column_of(struct picture *picture, const char *name)
{
    size_t column = 0;
    while (column < picture->column_count && strcmp(picture->columns[column], name) != 0) {
        column += 1;
    }
    if (column == picture->column_count && column < COLUMNS_MAX) {
        picture->columns[picture->column_count++] = name;
    }
    return column < COLUMNS_MAX ? column : COLUMNS_MAX - 1;
}

/* "reader-2" before "reader-10", writers first. */
static int order_of_names(const void *left_pointer, const void *right_pointer)
{
    const char *left = *(const char *const *)left_pointer;
    const char *right = *(const char *const *)right_pointer;
    bool is_left_writer = strncmp(left, "writer", 6) == 0;
    bool is_right_writer = strncmp(right, "writer", 6) == 0;
    if (is_left_writer != is_right_writer) {
        return is_left_writer ? -1 : 1;
    }
    size_t left_bytes = strlen(left), right_bytes = strlen(right);
    size_t left_word = strcspn(left, "0123456789"), right_word = strcspn(right, "0123456789");
    if (left_word == right_word && strncmp(left, right, left_word) == 0 &&
        left_bytes != right_bytes) {
        return left_bytes < right_bytes ? -1 : 1;
    }
    return strcmp(left, right);
}

static void find_columns(struct picture *picture)
{
    const struct shrink_struck *struck;
    const char *failing = shrink_witness_failure(picture->witness)->node;
    for (size_t at = 0; at < picture->event_count; at += 1) {
        (void)column_of(picture, picture->events[at]->node);
        if (picture->events[at]->peer[0] != '\0') {
            (void)column_of(picture, picture->events[at]->peer);
        }
    }
    for (size_t at = 0; (struck = shrink_witness_struck(picture->witness, at)) != NULL; at += 1) {
        if (struck->node[0] != '\0' && !shrink_witness_is_common(picture->witness, struck)) {
            (void)column_of(picture, struck->node);
        }
    }
    if (failing[0] != '\0') {
        (void)column_of(picture, failing);
    }
    qsort(picture->columns, picture->column_count, sizeof picture->columns[0], order_of_names);
}

/* ---- Parts ------------------------------------------------------------------------------------------- */

static const char *base_of(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash == NULL ? path : slash + 1;
}

static void add_event(struct picture *picture, size_t at)
{
    const struct shrink_event *event = picture->events[at];
    bool is_other =
        event->path[0] != '\0' && strcmp(event->path, shrink_witness_file(picture->witness)) != 0;
    char *label = picture->labels[at];
    size_t size = sizeof picture->labels[at];
    char words[128];
    shrink_witness_say(picture->witness, event, words, sizeof words);
    int length = snprintf(label, size, "%s%s%.60s", words, is_other ? ": " : "",
                          is_other ? base_of(event->path) : "");
    if (event->count > 1 && length > 0 && (size_t)length < size) {
        (void)snprintf(label + length, size - (size_t)length, " (%u times until %.3f s)",
                       event->count, event->last_s);
    }
    if (event->is_message && event->peer[0] != '\0') {
        picture->arrows[picture->diagram.arrow_count++] = (struct spacetime_arrow){
            .from = column_of(picture, event->node),
            .to = column_of(picture, event->peer),
            .sent_s = event->time_s,
            .arrived_s = event->arrived_s,
            .is_lost = event->is_lost,
            .label = label,
        };
    } else {
        picture->points[picture->diagram.point_count++] = (struct spacetime_point){
            .column = column_of(picture, event->node), .time_s = event->time_s, .label = label};
    }
}

static void add_fault(struct picture *picture, const struct shrink_struck *struck)
{
    static const enum spacetime_band_kind kinds[] = {
        [SHRINK_HARM_DOWN] = SPACETIME_DOWN,         [SHRINK_HARM_CUT] = SPACETIME_CUT,
        [SHRINK_HARM_DISK] = SPACETIME_DISK,         [SHRINK_HARM_CLOCK] = SPACETIME_CLOCK,
        [SHRINK_HARM_PAUSE] = SPACETIME_PAUSED,      [SHRINK_HARM_HOSTILE] = SPACETIME_HOSTILE,
        [SHRINK_HARM_MOMENT] = SPACETIME_BAND_COUNT,
    };
    size_t column = column_of(picture, struck->node);
    if (struck->harm == SHRINK_HARM_MOMENT) {
        picture->points[picture->diagram.point_count++] = (struct spacetime_point){
            .column = column, .time_s = struck->begin_s, .label = struck->words, .is_fault = true};
    } else {
        picture->bands[picture->diagram.band_count++] =
            (struct spacetime_band){.kind = kinds[struck->harm],
                                    .column = column,
                                    .begin_s = struck->begin_s,
                                    .end_s = struck->end_s,
                                    .label = struck->words};
    }
}

/* Lines of all nodes say nothing about one of them. False: it is no such fault. */
static bool add_weather(struct picture *picture, const struct shrink_struck *struck)
{
    if (!shrink_witness_is_common(picture->witness, struck)) {
        return false;
    }
    if (picture->weather_s != struck->begin_s || !picture->has_weather) {
        picture->points[picture->diagram.point_count++] =
            (struct spacetime_point){.column = SPACETIME_NO_COLUMN,
                                     .time_s = struck->begin_s,
                                     .label = "slow or bad links between the nodes from here on",
                                     .is_fault = true};
    }
    picture->has_weather = true;
    picture->weather_s = struck->begin_s;
    return true;
}

/* The latest of them. */
static void add_faults(struct picture *picture)
{
    size_t count = 0;
    while (shrink_witness_struck(picture->witness, count) != NULL) {
        count += 1;
    }
    for (size_t at = count > FAULTS_MAX ? count - FAULTS_MAX : 0; at < count; at += 1) {
        const struct shrink_struck *struck = shrink_witness_struck(picture->witness, at);
        if (struck->node[0] != '\0' && !add_weather(picture, struck)) {
            add_fault(picture, struck);
        }
    }
}

static void add_violation(struct picture *picture)
{
    const struct shrink_report *known = shrink_witness_failure(picture->witness);
    const char *what = known->failure.is_crash             ? "the program crashes"
                       : sim_is_loss(known->failure.place) ? "" /* its words say that */
                                                           : known->failure.property;
    char said[420];
    shrink_witness_say_failure(picture->witness, said, sizeof said);
    (void)snprintf(picture->violation, sizeof picture->violation, "%.40s%s%.400s%s", what,
                   what[0] == '\0' || said[0] == '\0' ? "" : ": ", said,
                   strlen(said) > 400 ? "..." : "");
    picture->diagram.violation = picture->violation;
    picture->diagram.violated_s = known->time_s;
    picture->diagram.violated_column =
        known->node[0] == '\0' ? SPACETIME_NO_COLUMN : column_of(picture, known->node);
}

static void write_caption(const struct picture *picture, FILE *file)
{
    const char *path = shrink_witness_file(picture->witness);
    size_t all = shrink_witness_node_count(picture->witness), drawn = 0;
    for (size_t column = 0; column < picture->column_count; column += 1) {
        drawn += strncmp(picture->columns[column], "attacker-", 9) != 0;
    }
    (void)fputs("<p class=\"soft\">", file);
    if (path[0] != '\0') {
        (void)fputs("The file is <code>", file);
        spacetime_write_text(path, file);
        (void)fputs("</code>. ", file);
    }
    (void)fprintf(
        file,
        "Times are virtual seconds; the distance between two rows is not to scale. Left out: "
        "%llu events that say less about this failure, most of them routine such as "
        "heartbeats",
        (unsigned long long)picture->left_out_count);
    if (all > drawn) {
        (void)fprintf(file,
                      all - drawn == 1 ? ", and %zu node that has no part in it"
                                       : ", and %zu nodes that have no part in it",
                      all - drawn);
    }
    (void)fputs(".</p>\n", file);
}

bool shrink_picture_write(const struct shrink_witness *witness, FILE *file)
{
    struct picture *picture = shrink_grow(NULL, sizeof *picture);
    memset(picture, 0, sizeof *picture);
    picture->witness = witness;
    choose_events(picture);
    find_columns(picture);
    for (size_t at = 0; at < picture->event_count; at += 1) {
        add_event(picture, at);
    }
    add_faults(picture);
    add_violation(picture);
    picture->diagram.columns = picture->columns;
    picture->diagram.column_count = picture->column_count;
    picture->diagram.arrows = picture->arrows;
    picture->diagram.points = picture->points;
    picture->diagram.bands = picture->bands;
    bool is_written = spacetime_write(&picture->diagram, file);
    if (is_written) {
        write_caption(picture, file);
    }
    free(picture);
    return is_written;
}
