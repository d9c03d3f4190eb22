#include "sim/lag/timeline.h"

#include <math.h>
#include <string.h>

#include "protocol/base/panic.h"
#include "sim/base/json_value.h"

static double seconds(rp_time_ns time_ns)
{
    return (double)time_ns / 1e9;
}

/* Joins the two neighbours that are shortest together. The last span is still open, and is left alone. */
static void join_shortest_spans(struct sim_lane *lane)
{
    struct sim_span *best = lane->spans;
    for (struct sim_span *span = best; span + 2 < lane->spans + lane->count; span += 1) {
        best = span[2].from_ns - span->from_ns < best[2].from_ns - best->from_ns ? span : best;
    }
    if (best[1].severity > best->severity) {
        *best = (struct sim_span){best->from_ns, best[1].text, best[1].severity};
    }
    lane->count -= 1;
    memmove(best + 1, best + 2, (size_t)(lane->spans + lane->count - best - 1) * sizeof *best);
}

void sim_lane_extend(struct sim_lane *lane, struct sim_span span)
{
    if (lane->count == 0 || lane->spans[lane->count - 1].text != span.text) {
        lane->spans[lane->count++] = span;
    }
    if (lane->count > SIM_SPAN_COUNT_MAX) {
        join_shortest_spans(lane);
    }
}

void sim_outage_record(struct sim_outage *outage, uint64_t file_count, rp_time_ns now_ns)
{
    if (outage->is_ongoing && file_count == 0) {
        rp_time_ns length_ns = now_ns - outage->since_ns;
        outage->total_ns += length_ns;
        if (length_ns > outage->longest_ns) {
            outage->longest_ns = length_ns;
            outage->longest_since_ns = outage->since_ns;
        }
        outage->followed_until_ns = outage->is_followed ? now_ns : outage->followed_until_ns;
        outage->is_followed = false;
    } else if (!outage->is_ongoing && file_count != 0) {
        outage->has_recurred = true;
        outage->since_ns = now_ns;
        outage->first_ns = outage->file_count_max == 0 ? now_ns : outage->first_ns;
    }
    outage->is_ongoing = file_count != 0;
    if (file_count > outage->file_count_max) {
        outage->file_count_max = file_count;
    }
}

void sim_lane_follow(struct sim_lane *lane, const struct sim_outage *outage, rp_time_ns now_ns)
{
    static const char TEXT[] = "outage";
    sim_lane_extend(
        lane, (struct sim_span){now_ns, outage->is_ongoing ? TEXT : NULL, outage->is_ongoing});
}

json_t *sim_lane_json(const struct sim_lane *lane, const char *key, rp_time_ns end_ns)
{
    json_t *list = json_array();
    for (size_t row = 0, next = 0; row < lane->count; row = next) {
        const struct sim_span *span = &lane->spans[row];
        while (next < lane->count && lane->spans[next].text == span->text) {
            next += 1;
        }
        rp_time_ns to_ns = next < lane->count ? lane->spans[next].from_ns : end_ns;
        if (span->text != NULL && to_ns > span->from_ns) {
            json_array_append_new(list,
                                  json_pack("{sf sf so}", "from_s", seconds(span->from_ns), "to_s",
                                            seconds(to_ns), key, sim_json_text(span->text)));
        }
    }
    return list;
}

json_t *sim_outage_json(struct sim_outage outage, rp_time_ns end_ns)
{
    const bool is_ongoing = outage.is_ongoing;
    sim_outage_record(&outage, 0, end_ns);
    return json_pack("{sf sf sf so sb}", "seconds", seconds(outage.total_ns), "longest_s",
                     seconds(outage.longest_ns), "longest_from_s", seconds(outage.longest_since_ns),
                     "first_s",
                     sim_json_real(outage.file_count_max == 0 ? NAN : seconds(outage.first_ns)),
                     "at_end", is_ongoing);
}

void sim_outage_follow(struct sim_outage *outage, rp_time_ns end_ns)
{
    outage->is_followed = outage->is_ongoing;
    outage->has_recurred = false;
    outage->followed_since_ns = outage->is_ongoing ? outage->since_ns : end_ns;
    outage->followed_until_ns = end_ns;
}

void sim_outage_extend_json(const struct sim_outage *outage, rp_time_ns end_ns, rp_time_ns now_ns,
                            json_t *member)
{
    const rp_time_ns until_ns = outage->is_followed ? now_ns : outage->followed_until_ns;
    RP_ASSERT(until_ns >= end_ns);
    json_t *total = json_object_get(member, "seconds");
    json_t *longest = json_object_get(member, "longest_s");
    json_real_set(total, json_real_value(total) + seconds(until_ns - end_ns));
    const double followed_s = seconds(until_ns - outage->followed_since_ns);
    if (followed_s > json_real_value(longest)) {
        json_real_set(longest, followed_s);
        json_object_set_new(member, "longest_from_s",
                            json_real(seconds(outage->followed_since_ns)));
    }
    json_object_set_new(member, "after_s", json_real(seconds(until_ns - end_ns)));
}
