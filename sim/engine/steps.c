#include "sim/engine/steps.h"

#include "sim/base/memory.h"

#define CAPACITY_FIRST 64u

static void put(struct sim_steps *steps, uint32_t place, struct sim_step_entry entry)
{
    steps->entries[place] = entry;
    entry.step->place = place;
}

/* Fills a free place of the heap with the entry, and moves that up or down to where it belongs. */
static void settle(struct sim_steps *steps, uint32_t place, struct sim_step_entry entry)
{
    const struct sim_step_entry *entries = steps->entries;
    for (; place > 1 && entries[place / 2].at_ns > entry.at_ns; place /= 2) {
        put(steps, place, entries[place / 2]);
    }
    for (uint32_t child = 2 * place; child <= steps->count; child = 2 * place) {
        child += child < steps->count && entries[child + 1].at_ns < entries[child].at_ns;
        if (entries[child].at_ns >= entry.at_ns) {
            break;
        }
        put(steps, place, entries[child]);
        place = child;
    }
    put(steps, place, entry);
}

static uint32_t add_place(struct sim_steps *steps)
{
    steps->count += 1;
    if (steps->count >= steps->capacity) {
        steps->capacity = steps->capacity == 0 ? CAPACITY_FIRST : 2 * steps->capacity;
        steps->entries = sim_must(
            rp_resize(steps->alloc, steps->entries, steps->capacity * sizeof *steps->entries));
    }
    return steps->count;
}

static void remove_place(struct sim_steps *steps, uint32_t place)
{
    steps->count -= 1;
    if (place <= steps->count) {
        settle(steps, place, steps->entries[steps->count + 1]);
    }
}

void sim_steps_arm(struct sim_steps *steps, struct sim_step *step, rp_time_ns at_ns)
{
    if (step->place == 0 && steps->is_first_free) {
        steps->is_first_free = false;
        step->place = 1;
    } else if (step->place == 0) {
        step->place = add_place(steps);
    }
    settle(steps, step->place, (struct sim_step_entry){at_ns, step});
}

void sim_steps_disarm(struct sim_steps *steps, struct sim_step *step)
{
    if (step->place != 0) {
        remove_place(steps, step->place);
        step->place = 0;
    }
}

/* Most steps arm another one, which then takes the first place and saves reordering the heap twice. Until then the old
 * entry stays in that place, since no step can be armed for an earlier time. */
void sim_steps_run_first(struct sim_steps *steps)
{
    struct sim_step *step = steps->entries[1].step;
    step->place = 0;
    steps->is_first_free = true;
    step->run(step->context);
    if (steps->is_first_free) {
        steps->is_first_free = false;
        remove_place(steps, 1);
    }
}
