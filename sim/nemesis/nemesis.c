#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/nemesis/nemesis_internal.h"

/* ---- What lasts ------------------------------------------------------------------------------- */

static void heal(void *context, uint64_t argument)
{
    struct nemesis_trouble *trouble = context;
    struct sim_world *world = trouble->nemesis->world;
    struct nemesis_trouble **link = &world->troubles;
    (void)argument;
    while (*link != trouble) {
        link = &(*link)->next;
    }
    *link = trouble->next;
    nemesis_undo(world, trouble);
    sim_world_let_go(world, trouble);
}

static void last(struct sim_nemesis *nemesis, const struct sim_decision *decision)
{
    struct sim_world *world = nemesis->world;
    struct nemesis_trouble *trouble = sim_world_hold(world, sizeof *trouble);
    trouble->nemesis = nemesis;
    trouble->decision = *decision;
    const struct sim_pod *pod = nemesis_pod_at(world, decision, 0);
    trouble->volume = pod != NULL ? sim_raft_folder_serial(pod->folder) : 0;
    struct nemesis_trouble **link = &world->troubles;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = trouble;
    trouble->heal_event = sim_world_at(world, sim_world_now(world) + decision->duration_ns, heal,
                                       trouble, decision->index);
}

/* ---- Decisions -------------------------------------------------------------------------------- */

/* "partition/pair: reader-1, writer-1", as much of it as fits. */
static void mark_decision(struct sim_world *world, const struct sim_decision *decision)
{
    struct sim_builder text = {0};
    sim_builder_format(&text, "%s/%s", sim_trouble_name(decision->kind),
                       sim_variant_at(decision->kind, decision->variant)->name);
    for (uint32_t node = 0; node < decision->node_count; node += 1) {
        sim_builder_format(&text, "%s%s", node == 0 ? ": " : ", ", decision->nodes[node]);
    }
    sim_trace_mark(world->trace, sim_world_true_now(world),
                   decision->is_applied ? "decision" : "decision-void", rp_view_text(""),
                   rp_view_make(text.bytes, text.length_bytes < 255 ? text.length_bytes : 255));
    sim_builder_clear(&text);
}

/* Takes the decision into the result. */
static void record(struct sim_world *world, const struct sim_decision *decision)
{
    struct sim_run *run = world->run;
    struct sim_result *result = &run->result;
    const uint64_t words[8] = {decision->index,
                               decision->kind,
                               decision->variant,
                               decision->is_applied,
                               decision->at_ns,
                               decision->duration_ns,
                               (uint64_t)decision->values[0],
                               (uint64_t)decision->values[1]};
    sim_trace_note_words(world->trace, "decision", words, 8);
    mark_decision(world, decision);
    *SIM_APPEND_IN(sim_libc_alloc(), result->decisions, result->decision_count, run->decision_max) =
        *decision;
    if (run->watch.decided != NULL) {
        run->watch.decided(run->watch.context, world,
                           &result->decisions[result->decision_count - 1]);
    }
}

static void carry_out(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    struct sim_world *world = nemesis->world;
    const struct sim_variant *variant = sim_variant_at(decision->kind, decision->variant);
    decision->is_applied = decision->is_applied && nemesis_apply(world, decision);
    if (decision->is_applied && !variant->is_instant) {
        last(nemesis, decision);
    }
    nemesis->decision_count += 1;
    record(world, decision);
}

/* ---- Drawing ---------------------------------------------------------------------------------- */

static void tick(void *context, uint64_t argument);

static rp_time_ns whole_ms(rp_time_ns time_ns)
{
    return (time_ns + RP_NS_PER_MS - 1) / RP_NS_PER_MS * RP_NS_PER_MS;
}

static void wait_for_next(struct sim_nemesis *nemesis)
{
    struct sim_world *world = nemesis->world;
    rp_time_ns every_ns = sim_rng_range(&nemesis->rng, nemesis->spec.every_ns);
    rp_time_ns at_ns = whole_ms(sim_world_now(world) + every_ns);
    if (at_ns < nemesis->spec.until_ns) {
        nemesis->tick_event = sim_world_at(world, at_ns, tick, nemesis, nemesis->decision_count);
    }
}

/* Draws one of the kinds that are set, with equal probability. */
static enum sim_trouble draw_kind(struct sim_nemesis *nemesis, const bool kinds[SIM_TROUBLE_COUNT])
{
    enum sim_trouble set[SIM_TROUBLE_COUNT];
    uint64_t count = 0;
    for (enum sim_trouble kind = 0; kind < SIM_TROUBLE_COUNT; kind += 1) {
        set[count] = kind;
        count += kinds[kind];
    }
    return set[sim_rng_below(&nemesis->rng, count)];
}

/* Of a trouble that no duration has it is 0. */
static void draw_duration(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    rp_time_ns heal_ns = whole_ms(sim_rng_range(&nemesis->rng, nemesis->spec.heal_ns));
    rp_time_ns left_ns = nemesis->spec.until_ns - decision->at_ns;
    heal_ns = heal_ns < left_ns ? heal_ns : left_ns / RP_NS_PER_MS * RP_NS_PER_MS;
    if (!sim_variant_at(decision->kind, decision->variant)->is_instant) {
        decision->duration_ns = heal_ns;
    }
}

/* With SIM_TROUBLE_COUNT as `wanted`, each try draws a kind too. */
static void draw_decision(struct sim_nemesis *nemesis, enum sim_trouble wanted)
{
    struct sim_world *world = nemesis->world;
    if (nemesis->decision_count >= NEMESIS_DECISIONS_MAX) {
        sim_world_story_error(world, "c:nemesis: reached replisim's limit of 100,000 faults; use a "
                                     "longer `every`, or a shorter scenario");
        return;
    }
    struct sim_decision decision = {0};
    for (int try = 0; try < NEMESIS_TRIES && !decision.is_applied; try += 1) {
        sim_decision_clear(&decision);
        decision = (struct sim_decision){
            .kind = wanted == SIM_TROUBLE_COUNT ? draw_kind(nemesis, nemesis->kinds) : wanted};
        decision.is_applied = nemesis_draw(nemesis, &decision);
    }
    decision.index = (uint32_t)world->run->result.decision_count;
    decision.source = nemesis->number;
    decision.at_ns = sim_world_now(world);
    draw_duration(nemesis, &decision);
    carry_out(nemesis, &decision);
}

static void tick(void *context, uint64_t argument)
{
    struct sim_nemesis *nemesis = context;
    (void)argument;
    draw_decision(nemesis, SIM_TROUBLE_COUNT);
    wait_for_next(nemesis);
}

void sim_nemesis_inject(struct sim_nemesis *nemesis, enum sim_trouble kind, struct sim_pod *target)
{
    const rp_time_ns now_ns = sim_world_now(nemesis->world);
    /* A fault lasts for whole milliseconds, and ends by `until_ns`. */
    if (nemesis->world->run->replayed == NULL && now_ns + RP_NS_PER_MS <= nemesis->spec.until_ns) {
        nemesis->target = target;
        draw_decision(nemesis, kind);
        nemesis->target = NULL;
    }
}

void sim_nemesis_note_action(struct sim_nemesis *nemesis)
{
    nemesis->world->run->has_nemesis_acted = true;
}

static void draw_swarm(struct sim_nemesis *nemesis)
{
    const bool *asked = nemesis->spec.kinds;
    bool has_any = false;
    for (int kind = 0; kind < SIM_TROUBLE_COUNT; kind += 1) {
        nemesis->kinds[kind] =
            asked[kind] && (!nemesis->spec.is_swarm || sim_rng_below(&nemesis->rng, 2) == 1);
        has_any = has_any || nemesis->kinds[kind];
    }
    const enum sim_trouble fallback = draw_kind(nemesis, asked);
    if (!has_any) {
        nemesis->kinds[fallback] = true;
    }
}

/* ---- Replay ----------------------------------------------------------------------------------- */

static void replay_tick(void *context, uint64_t argument);

static void wait_for_given(struct sim_nemesis *nemesis)
{
    struct sim_world *world = nemesis->world;
    size_t row = nemesis->replayed_next;
    while (row < world->run->replayed_count &&
           world->run->replayed[row].source != nemesis->number) {
        row += 1;
    }
    nemesis->replayed_next = row;
    if (row < world->run->replayed_count) {
        nemesis->tick_event = sim_world_at(world, world->run->replayed[row].at_ns, replay_tick,
                                           nemesis, nemesis->decision_count);
    }
}

static void replay_tick(void *context, uint64_t argument)
{
    struct sim_nemesis *nemesis = context;
    struct sim_world *world = nemesis->world;
    struct sim_decision decision;
    (void)argument;
    sim_decision_copy(&world->run->replayed[nemesis->replayed_next], &decision);
    carry_out(nemesis, &decision);
    nemesis->replayed_next += 1;
    wait_for_given(nemesis);
}

void sim_nemesis_replay(struct sim_world *world, const struct sim_decision *decisions, size_t count)
{
    struct sim_decision *copies = sim_calloc(count, sizeof *copies);
    for (size_t row = 0; row < count; row += 1) {
        sim_decision_copy(&decisions[row], &copies[row]);
    }
    world->run->replayed = copies;
    world->run->replayed_count = count;
}

/* ---- Birth and end ---------------------------------------------------------------------------- */

void sim_nemesis_spec_init(struct sim_nemesis_spec *spec)
{
    memset(spec, 0, sizeof *spec);
    for (int kind = 0; kind < SIM_TROUBLE_COUNT; kind += 1) {
        spec->kinds[kind] = true;
    }
    spec->is_swarm = true;
    spec->every_ns = (struct sim_range){5 * RP_NS_PER_S, 30 * RP_NS_PER_S};
    spec->heal_ns = (struct sim_range){5 * RP_NS_PER_S, 20 * RP_NS_PER_S};
    spec->until_ns = RP_TIME_NEVER;
    spec->down_max = 1;
}

static bool is_usable(const struct sim_nemesis_spec *spec)
{
    bool has_kind = spec->is_driven;
    for (int kind = 0; kind < SIM_TROUBLE_COUNT; kind += 1) {
        has_kind = has_kind || spec->kinds[kind];
    }
    return has_kind && spec->every_ns.low >= RP_NS_PER_MS && spec->heal_ns.low >= RP_NS_PER_MS &&
           spec->every_ns.low <= spec->every_ns.high && spec->heal_ns.low <= spec->heal_ns.high;
}

int sim_nemesis_new(struct sim_world *world, const struct sim_nemesis_spec *spec,
                    struct sim_nemesis **nemesis_out)
{
    if (!is_usable(spec)) {
        return RP_ERR_INVALID;
    }
    struct sim_nemesis *nemesis = sim_world_hold(world, sizeof *nemesis);
    struct sim_nemesis **link = &world->nemeses;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = nemesis;
    nemesis->number = world->run->nemesis_count++;
    nemesis->world = world;
    nemesis->spec = *spec;
    sim_rng_init(&nemesis->rng, world->spec.seed, "nemesis", rp_view_text(""), nemesis->number);
    if (world->run->replayed != NULL) {
        wait_for_given(nemesis);
    } else if (!spec->is_driven) {
        draw_swarm(nemesis);
        wait_for_next(nemesis);
    }
    if (nemesis_out != NULL) {
        *nemesis_out = nemesis;
    }
    return 0;
}

void sim_nemesis_end_all(struct sim_world *world)
{
    for (struct sim_nemesis *nemesis = world->nemeses; nemesis != NULL; nemesis = nemesis->next) {
        sim_world_cancel(world, nemesis->tick_event);
        for (struct nemesis_trouble *trouble = world->troubles, *next; trouble != NULL;
             trouble = next) {
            next = trouble->next;
            if (trouble->nemesis == nemesis) {
                sim_world_cancel(world, trouble->heal_event);
                heal(trouble, 0);
            }
        }
    }
}

void sim_nemesis_count(const struct sim_decision *decisions, size_t count,
                       uint64_t counts_out[SIM_TROUBLE_COUNT])
{
    memset(counts_out, 0, SIM_TROUBLE_COUNT * sizeof *counts_out);
    for (size_t row = 0; row < count; row += 1) {
        counts_out[decisions[row].kind] += decisions[row].is_applied;
    }
}
