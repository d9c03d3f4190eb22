#include "sim/tools/search/sweep/plan.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/failure.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/script/sandbox/constants.h"

/* ---- Sets ---------------------------------------------------------------------------------------- */

/* Returns KEY=VALUE, without the prefix of a configuration key. */
static const char *pair_of(const char *set)
{
    const size_t length = strlen(SCRIPT_SET_CONFIG);
    return strncmp(set, SCRIPT_SET_CONFIG, length) == 0 ? set + length : set;
}

char *sweep_key(const char *path, const json_t *sets)
{
    struct sim_builder key = {0};
    sim_builder_text(&key, path);
    for (size_t index = 0; index < json_array_size(sets); index++) {
        const char *set = json_string_value(json_array_get(sets, index));
        sim_builder_format(&key, " %s%s", pair_of(set) == set ? "--set " : "", set);
    }
    return sim_builder_take(&key);
}

json_t *sweep_varied_json(const struct sweep_scenario *scenario)
{
    json_t *varied = scenario->sets != NULL ? json_object() : NULL;
    for (size_t index = 0; index < json_array_size(scenario->sets); index++) {
        const char *pair = pair_of(json_string_value(json_array_get(scenario->sets, index)));
        const size_t length = strcspn(pair, "=");
        json_object_setn_new(varied, pair, length, sim_json_text(pair + length + 1));
    }
    return varied;
}

/* ---- Rounds and slots ---------------------------------------------------------------------------- */

static uint64_t rounds_last(const struct sweep_plan *plan)
{
    return plan->seed_last - plan->seed_first;
}

static uint64_t first_slot(const struct sweep_plan *plan, size_t scenario)
{
    uint64_t slot = 0;
    for (size_t i = 0; i < scenario; i++) {
        slot += plan->scenarios[i].weight;
    }
    return slot;
}

static uint64_t slot_count(const struct sweep_plan *plan)
{
    return first_slot(plan, plan->scenario_count);
}

static uint64_t seed_of(const struct sweep_plan *plan, size_t scenario, uint64_t round,
                        uint64_t turn)
{
    turn = plan->faults == NULL ? turn : 0;
    return plan->seed_first + round * plan->scenarios[scenario].weight + turn;
}

/* How far from `from` to the next number that, added to `to`, is this shard's. */
static uint64_t steps_to_shard(const struct sweep_plan *plan, uint64_t from, uint64_t to)
{
    uint64_t n = plan->shard_count;
    uint64_t now = (from % n + to % n) % n;
    return (plan->shard_index + n - now) % n;
}

bool sweep_plan_check(const struct sweep_plan *plan, struct sim_builder *error_out)
{
    for (size_t i = 0; i < plan->scenario_count; i++) {
        uint64_t weight = plan->scenarios[i].weight;
        if (weight > 0 &&
            rounds_last(plan) > (UINT64_MAX - plan->seed_first - (weight - 1)) / weight) {
            return sim_fail(error_out,
                            "%s: with weight %" PRIu64
                            " it would need seeds beyond 2^64-1; start with a lower seed",
                            plan->scenarios[i].name, weight);
        }
    }
    return slot_count(plan) > 0 ||
           sim_fail(error_out, "no scenario is left to run: all have weight 0");
}

static struct sweep_item item_at(const struct sweep_plan *plan, uint64_t round, uint64_t slot)
{
    size_t scenario = 0;
    while (slot >= plan->scenarios[scenario].weight) {
        slot -= plan->scenarios[scenario].weight;
        scenario += 1;
    }
    const struct sweep_scenario *planned = &plan->scenarios[scenario];
    const json_t *fault = slot == 0 ? NULL : json_array_get(plan->faults, slot - 1);
    return (struct sweep_item){scenario, seed_of(plan, scenario, round, slot),
                               fault != NULL ? json_string_value(json_array_get(fault, 0))
                                             : planned->path,
                               fault != NULL ? json_array_get(fault, 1) : planned->sets};
}

bool sweep_plan_next(const struct sweep_plan *plan, struct sweep_cursor *cursor,
                     struct sweep_item *item_out)
{
    uint64_t slots = slot_count(plan);
    while (!cursor->is_at_end) {
        uint64_t slot = cursor->slot + steps_to_shard(plan, cursor->slot, cursor->round);
        if (slot < slots) {
            *item_out = item_at(plan, cursor->round, slot);
            cursor->slot = slot + 1;
            return true;
        }
        cursor->is_at_end = cursor->round == rounds_last(plan);
        cursor->round += !cursor->is_at_end;
        cursor->slot = 0;
    }
    return false;
}

bool sweep_plan_has(const struct sweep_plan *plan, const char *path, uint64_t seed,
                    size_t *scenario_out)
{
    size_t ignored;
    scenario_out = scenario_out != NULL ? scenario_out : &ignored;
    for (uint64_t slot = 0; plan->faults != NULL && slot < plan->scenarios[0].weight; slot++) {
        if (strcmp(item_at(plan, 0, slot).key, path) == 0) {
            *scenario_out = 0;
            return seed == plan->seed_first && steps_to_shard(plan, slot, 0) == 0;
        }
    }
    for (size_t i = 0; i < plan->scenario_count; i++) {
        const struct sweep_scenario *scenario = &plan->scenarios[i];
        if (strcmp(scenario->path, path) == 0 && scenario->weight > 0) {
            uint64_t round = (seed - plan->seed_first) / scenario->weight;
            uint64_t turn = (seed - plan->seed_first) % scenario->weight;
            *scenario_out = i;
            return seed >= plan->seed_first && round <= rounds_last(plan) &&
                   steps_to_shard(plan, first_slot(plan, i) + turn, round) == 0;
        }
    }
    return false;
}

/* ---- What was not reached ------------------------------------------------------------------------ */

static uint64_t add_saturating(uint64_t left, uint64_t right)
{
    return right > UINT64_MAX - left ? UINT64_MAX : left + right;
}

static void extend(struct sweep_range *range, uint64_t first, uint64_t last, uint64_t count)
{
    range->seed_first = range->count == 0 || first < range->seed_first ? first : range->seed_first;
    range->seed_last = range->count == 0 || last > range->seed_last ? last : range->seed_last;
    range->count = add_saturating(range->count, count);
}

/* Extends the range by this shard's runs of its scenario, from the cursor on. */
static void extend_by_rest(const struct sweep_plan *plan, struct sweep_cursor cursor,
                           struct sweep_range *range)
{
    const size_t scenario = range->scenario;
    const uint64_t slot = first_slot(plan, scenario), last = rounds_last(plan);
    for (uint64_t turn = 0; turn < plan->scenarios[scenario].weight && !cursor.is_at_end; turn++) {
        const bool is_passed = slot + turn < cursor.slot;
        const uint64_t rounds_ahead =
            is_passed + steps_to_shard(plan, cursor.round + is_passed, slot + turn);
        if (rounds_ahead <= last - cursor.round) {
            const uint64_t first = cursor.round + rounds_ahead,
                           more = (last - first) / plan->shard_count;
            extend(range, seed_of(plan, scenario, first, turn),
                   seed_of(plan, scenario, first + more * plan->shard_count, turn),
                   add_saturating(more, 1));
        }
    }
}

uint64_t sweep_plan_count(const struct sweep_plan *plan)
{
    struct sweep_range all = {0};
    for (; all.scenario < plan->scenario_count; all.scenario++) {
        extend_by_rest(plan, (struct sweep_cursor){0}, &all);
    }
    return all.count;
}

static void close_range(struct sweep_ranges *ranges, struct sweep_range *range)
{
    if (range->count > 0) {
        *SIM_APPEND(*ranges) = *range;
    }
    range->count = 0;
}

static int order_of_ranges(const void *left_pointer, const void *right_pointer)
{
    const struct sweep_range *left = left_pointer, *right = right_pointer;
    if (left->scenario != right->scenario) {
        return left->scenario < right->scenario ? -1 : 1;
    }
    return (left->seed_first > right->seed_first) - (left->seed_first < right->seed_first);
}

struct sweep_ranges
sweep_plan_missing(const struct sweep_plan *plan, uint64_t done_count,
                   bool (*is_done)(void *context, const char *path, uint64_t seed), void *context)
{
    struct sweep_ranges ranges = {0};
    struct sweep_range *open = sim_calloc(plan->scenario_count, sizeof *open);
    struct sweep_cursor cursor = {0};
    for (struct sweep_item item; done_count > 0 && sweep_plan_next(plan, &cursor, &item);) {
        open[item.scenario].scenario = item.scenario;
        if (is_done(context, item.key, item.seed)) {
            done_count -= 1;
            close_range(&ranges, &open[item.scenario]);
        } else {
            extend(&open[item.scenario], item.seed, item.seed, 1);
        }
    }
    for (size_t i = 0; i < plan->scenario_count; i++) {
        open[i].scenario = i;
        extend_by_rest(plan, cursor, &open[i]);
        close_range(&ranges, &open[i]);
    }
    free(open);
    if (ranges.count > 1) {
        qsort(ranges.items, ranges.count, sizeof *ranges.items, order_of_ranges);
    }
    return ranges;
}

/* ---- Reading ------------------------------------------------------------------------------------- */

const char *sweep_read_number(const char *text, uint64_t *value_out)
{
    uint64_t value = 0;
    if (*text < '0' || *text > '9') {
        return NULL;
    }
    for (; *text >= '0' && *text <= '9'; text++) {
        uint64_t digit = (uint64_t)(*text - '0');
        if (value > (UINT64_MAX - digit) / 10) {
            return NULL;
        }
        value = value * 10 + digit;
    }
    *value_out = value;
    return text;
}

bool sweep_parse_seeds(const char *text, struct sweep_plan *plan, struct sim_builder *error_out)
{
    const char *end = sweep_read_number(text, &plan->seed_first);
    const bool is_range = end != NULL && strncmp(end, "..", 2) == 0;
    if (is_range) {
        end = sweep_read_number(end + 2, &plan->seed_last);
    } else {
        plan->seed_last = plan->seed_first;
        plan->seed_first = 1;
    }
    if (end == NULL || *end != '\0' || (!is_range && plan->seed_last == 0)) {
        return sim_fail(error_out,
                        "--seeds %.80s: expected a number of seeds such as 100, or a range such as "
                        "0..9 of whole numbers up to 2^64-1",
                        text);
    }
    return plan->seed_first <= plan->seed_last ||
           sim_fail(error_out,
                    "--seeds %.80s: the first seed is greater than the last; did you mean %" PRIu64
                    "..%" PRIu64 "?",
                    text, plan->seed_last, plan->seed_first);
}

bool sweep_parse_shard(const char *text, struct sweep_plan *plan, struct sim_builder *error_out)
{
    uint64_t index = 0, count = 0;
    const char *end = sweep_read_number(text, &index);
    end = end != NULL && *end == '/' ? sweep_read_number(end + 1, &count) : NULL;
    if (end == NULL || *end != '\0' || count == 0 || count > SWEEP_SHARD_MAX) {
        return sim_fail(error_out,
                        "--shard %.80s: not I/N (shard I of N, with N from 1 to %u), as in 0/4",
                        text, SWEEP_SHARD_MAX);
    }
    plan->shard_index = (uint32_t)index;
    plan->shard_count = (uint32_t)count;
    return index < count || sim_fail(error_out,
                                     "--shard %.80s: shards are counted from 0: 0/%" PRIu64
                                     " is the first, %" PRIu64 "/%" PRIu64 " the last",
                                     text, count, count - 1, count);
}
