#include <math.h>
#include <string.h>

#include "sim/cluster/loss.h"
#include "sim/cluster/world.h"
#include "sim/search/shrink/witness_internal.h"

/* ---- Faults -------------------------------------------------------------------------------------------- */

static struct shrink_struck *strike(struct shrink_witness *witness, const char *mark,
                                    enum shrink_harm harm, double now_s, struct rp_view node,
                                    const char *words)
{
    if (witness->struck_count == WITNESS_STRUCK_MAX || witness->is_closing) {
        return NULL;
    }
    struct shrink_struck *struck = &witness->struck[witness->struck_count++];
    *struck =
        (struct shrink_struck){.mark = mark, .harm = harm, .begin_s = now_s, .end_s = HUGE_VAL};
    witness_copy(struck->node, sizeof struck->node, node);
    (void)snprintf(struck->words, sizeof struck->words, "%s", words);
    return struck;
}

static void recover(struct shrink_witness *witness, const char *mark, double now_s,
                    struct rp_view node)
{
    for (size_t at = 0; at < witness->struck_count; at += 1) {
        struct shrink_struck *struck = &witness->struck[at];
        if (strcmp(struck->mark, mark) == 0 && struck->end_s == HUGE_VAL &&
            rp_view_equal(node, rp_view_text(struck->node))) {
            struck->end_s = now_s;
        }
    }
}

static bool is_name_end(char byte)
{
    return byte == '\0' || byte == ',' || byte == ' ';
}

/* "a, b | c": told of the smaller side. */
static void partition(struct shrink_witness *witness, double now_s, const char *text)
{
    const char *middle = strstr(text, " | ");
    bool is_oneway = middle == NULL;
    middle = is_oneway ? strstr(text, " -> ") : middle;
    if (middle == NULL) {
        return;
    }
    char sides[2][512];
    (void)snprintf(sides[0], sizeof sides[0], "%.*s", (int)(middle - text), text);
    (void)snprintf(sides[1], sizeof sides[1], "%s", middle + (is_oneway ? 4 : 3));
    size_t counts[2] = {1, 1};
    for (int side = 0; side < 2; side += 1) {
        for (const char *at = sides[side]; *at != '\0'; at += 1) {
            counts[side] += *at == ',';
        }
    }
    int smaller = counts[0] <= counts[1] ? 0 : 1;
    const char *others = sides[1 - smaller];
    char words[160];
    (void)snprintf(words, sizeof words, "%s %.90s%s",
                   !is_oneway     ? "cut off from"
                   : smaller == 0 ? "cannot reach"
                                  : "hears nothing of",
                   others, strlen(others) > 90 ? "..." : "");
    for (const char *at = sides[smaller]; *at != '\0';) {
        size_t length = 0;
        while (!is_name_end(at[length])) {
            length += 1;
        }
        struct shrink_struck *struck =
            strike(witness, "partition", SHRINK_HARM_CUT, now_s, rp_view_make(at, length), words);
        if (struck != NULL) {
            (void)snprintf(struck->peer, sizeof struck->peer, "%.*s", (int)strcspn(others, ","),
                           others);
        }
        at += length + strspn(at + length, ", ");
    }
}

static sim_site site_of(struct sim_net *net, const char *id)
{
    for (sim_site site = 0; site < sim_net_site_count(net); site += 1) {
        if (rp_view_equal(sim_net_site_id(net, site), rp_view_text(id))) {
            return site;
        }
    }
    return SIM_SITE_NONE;
}

/* Marks do not say which partition is over: the network does. */
void witness_end_partitions(struct shrink_witness *witness, double now_s)
{
    struct sim_net *net = sim_world_net(witness->world);
    for (size_t at = 0; at < witness->struck_count; at += 1) {
        struct shrink_struck *struck = &witness->struck[at];
        if (struck->harm != SHRINK_HARM_CUT || struck->end_s != HUGE_VAL ||
            struck->peer[0] == '\0') {
            continue;
        }
        sim_site left = site_of(net, struck->node), right = site_of(net, struck->peer);
        bool is_cut = left != SIM_SITE_NONE && right != SIM_SITE_NONE &&
                      (sim_net_is_cut(net, left, right) || sim_net_is_cut(net, right, left));
        struck->end_s = is_cut ? struck->end_s : now_s;
    }
}

static const struct {
    const char *begin, *end, *words;
    enum shrink_harm harm;
} marks[] = {
    {"isolate", "partition-over", "cut off from all others", SHRINK_HARM_CUT},
    {"inbound", "inbound-right", "nobody can connect to it", SHRINK_HARM_CUT},
    {"link", "link-right", "a slow or bad link to", SHRINK_HARM_CUT},
    {"firewall", "firewall-over", "a firewall forgets its idle connections:", SHRINK_HARM_CUT},
    {"disk", "disk-right", "its disk is bad", SHRINK_HARM_DISK},
    {"clock", "clock-right", "its clock is wrong", SHRINK_HARM_CLOCK},
    {"pause", "thaw", "is paused", SHRINK_HARM_PAUSE},
    {"hostile", "hostile-right", "sends forged data", SHRINK_HARM_HOSTILE},
    {"remove", "", "somebody removes", SHRINK_HARM_MOMENT},
    {"corrupt", "", "somebody damages", SHRINK_HARM_MOMENT},
};

/* Marks do not say what is wrong with a disk or clock; the scenario does: `n:disk{ torn = 1 }`. The only
 * such call on a line that names the node, or the only one there is. */
static void put_settings(const struct shrink_witness *witness, const char *call, const char *node,
                         char *words, size_t words_bytes)
{
    char opening[32], quoted[SHRINK_ID_MAX + 2], found[2][80] = {"", ""};
    bool is_many[2] = {false, false};
    (void)snprintf(opening, sizeof opening, ":%s{ ", call);
    (void)snprintf(quoted, sizeof quoted, "\"%s\"", node);
    for (const char *at = witness->text; (at = strstr(at, opening)) != NULL;) {
        const char *line = at, *settings = at + strlen(opening);
        while (line > witness->text && line[-1] != '\n') {
            line -= 1;
        }
        size_t length = strcspn(settings, "}\n");
        const char *name = strstr(line, quoted);
        bool is_own = name != NULL && name < at;
        char text[80];
        (void)snprintf(text, sizeof text, "%.*s", (int)(length > 0 ? length - 1 : 0), settings);
        at = settings;
        if (length == 0 || length > 70 || strstr(text, "= false") != NULL) {
            continue;
        }
        is_many[is_own] =
            is_many[is_own] || (found[is_own][0] != '\0' && strcmp(found[is_own], text) != 0);
        memcpy(found[is_own], text, sizeof text);
    }
    int chosen = found[1][0] != '\0';
    size_t used = strlen(words);
    if (found[chosen][0] != '\0' && !is_many[chosen]) {
        (void)snprintf(words + used, words_bytes - used, ": %s", found[chosen]);
    }
}

/* Lines of a node that go bad together are told together. */
static bool joins_links(struct shrink_witness *witness, double now_s, struct rp_view node)
{
    for (size_t at = witness->struck_count; at > 0; at -= 1) {
        struct shrink_struck *struck = &witness->struck[at - 1];
        if (struck->begin_s != now_s) {
            return false;
        }
        if (struck->link_count > 0 && rp_view_equal(node, rp_view_text(struck->node))) {
            struck->link_count += 1;
            (void)snprintf(struck->words, sizeof struck->words, "slow or bad links to %u nodes",
                           struck->link_count);
            return true;
        }
    }
    return false;
}

static void strike_marked(struct shrink_witness *witness, const struct sim_trace_record *record,
                          size_t row, const char *text)
{
    double now_s = sim_world_seconds(witness->world, record->time_ns);
    bool is_link = strcmp(record->name, "link") == 0;
    bool has_text = text[0] != '\0' && strcmp(record->name, "hostile") != 0;
    char words[160], node[SHRINK_ID_MAX];
    witness_copy(node, sizeof node, record->node_id);
    (void)snprintf(words, sizeof words, "%s%s%.120s", marks[row].words, has_text ? " " : "",
                   has_text ? text : "");
    if (!has_text) {
        put_settings(witness, record->name, node, words, sizeof words);
    }
    if (is_link && joins_links(witness, now_s, record->node_id)) {
        return;
    }
    struct shrink_struck *struck =
        strike(witness, marks[row].begin, marks[row].harm, now_s, record->node_id, words);
    if (struck != NULL) {
        struck->link_count = is_link;
    }
}

/* A disk does not have the lost file any more. False: the mark tells of something else. */
static bool see_loss(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    static const struct {
        const char *mark, *words;
    } ways[] = {
        {SIM_LOSS_MARK "volume", "loses the file with its volume"},
        {SIM_LOSS_MARK "power", "loses the file, which was not synced"},
        {SIM_LOSS_MARK "damaged", "has the file damaged"},
        {SIM_LOSS_MARK "removed", "has the file removed behind its back"},
        {SIM_LOSS_MARK "deleted", "deletes the file"},
    };
    for (size_t row = 0; row < sizeof ways / sizeof ways[0]; row += 1) {
        if (strcmp(record->name, ways[row].mark) == 0) {
            struct shrink_event event = {
                .time_s = sim_world_seconds(witness->world, record->time_ns), .is_copy = true};
            witness_copy(event.node, sizeof event.node, record->node_id);
            witness_copy(event.path, sizeof event.path, record->data);
            (void)snprintf(event.words, sizeof event.words, "%s", ways[row].words);
            if (witness_rank(witness, event.path, 0) == SHRINK_OF_FILE) {
                witness_add(witness, SHRINK_OF_FILE, &event);
            }
            return true;
        }
    }
    return false;
}

void witness_mark(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    double now_s = sim_world_seconds(witness->world, record->time_ns);
    char text[512];
    if (witness->is_loss && see_loss(witness, record)) {
        return;
    }
    witness_copy(text, sizeof text, record->data);
    witness->is_closing =
        witness->is_closing || (strcmp(record->name, "phase") == 0 && strcmp(text, "closing") == 0);
    witness->is_cut_changed = witness->is_cut_changed || strcmp(record->name, "heal") == 0 ||
                              strcmp(record->name, "partition-over") == 0;
    if (strcmp(record->name, "partition") == 0) {
        partition(witness, now_s, text);
    }
    for (size_t row = 0; row < sizeof marks / sizeof marks[0]; row += 1) {
        bool is_of_file =
            marks[row].harm == SHRINK_HARM_MOMENT; /* `see_loss` tells of the lost one */
        if (strcmp(record->name, marks[row].begin) == 0 && !(is_of_file && witness->is_loss)) {
            strike_marked(witness, record, row, text);
        } else if (strcmp(record->name, marks[row].end) == 0 && record->node_id.length_bytes > 0) {
            recover(witness, marks[row].begin, now_s, record->node_id);
        }
    }
}

void witness_note(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    double now_s = witness->event_s;
    if (strcmp(record->name, "life-begins") == 0) {
        recover(witness, "down", now_s, record->data);
        recover(witness, "pause", now_s, record->data);
    } else if (strcmp(record->name, "life-killed") == 0) {
        (void)strike(witness, "down", SHRINK_HARM_DOWN, now_s, record->data, "killed");
    } else if (strcmp(record->name, "life-stopped") == 0) {
        (void)strike(witness, "down", SHRINK_HARM_DOWN, now_s, record->data, "stopped");
    }
}
