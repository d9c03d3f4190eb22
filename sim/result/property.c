#include "sim/result/property.h"

#include "protocol/base/panic.h"
#include "protocol/release_description.h"

static const struct {
    const char *name;
    enum sim_rank rank;
    const char *about;
} texts[SIM_PROPERTY_COUNT] = {
#define SIM_PROPERTY_TEXT(id, name, rank, about) [id] = {name, rank, about},
    SIM_PROPERTY_TABLE(SIM_PROPERTY_TEXT)
#undef SIM_PROPERTY_TEXT
};

const char *sim_property_name(enum sim_property property)
{
    RP_ASSERT((unsigned)property < SIM_PROPERTY_COUNT);
    return texts[property].name;
}

const char *sim_property_about(enum sim_property property)
{
    RP_ASSERT((unsigned)property < SIM_PROPERTY_COUNT);
    return texts[property].about;
}

enum sim_rank sim_property_rank(enum sim_property property)
{
    RP_ASSERT((unsigned)property < SIM_PROPERTY_COUNT);
    return texts[property].rank;
}

const char *sim_rank_name(enum sim_rank rank)
{
    static const char *const NAMES[SIM_RANK_COUNT] = {"data lost", "wrong results", "unavailable",
                                                      "security", "protocol hygiene"};
    RP_ASSERT((unsigned)rank < SIM_RANK_COUNT);
    return NAMES[rank];
}

const char *sim_property_exception(enum rp_release release, enum sim_property property)
{
    return rp_release_defect(release, sim_property_name(property));
}

bool sim_property_parse(struct rp_view name, enum sim_property *property_out)
{
    for (int row = 0; row < SIM_PROPERTY_COUNT; row += 1) {
        if (rp_view_equal(name, rp_view_text(texts[row].name))) {
            *property_out = (enum sim_property)row;
            return true;
        }
    }
    return false;
}

const char *sim_property_judged(enum sim_property property)
{
    switch (property) {
    case SIM_PROP_SAME_SEED_SAME_TRACE:
        return "Checked by running twice: replisim run FILE.lua --check-determinism.";
    case SIM_PROP_MEMORY_SAFE:
        return "Checked in every run; builds with sanitizers also detect invalid memory accesses.";
    case SIM_PROP_LIVENESS:
        return "Checked by the scenario: c:wait, c:settle, c:eventually and its `limit`.";
    case SIM_PROP_SCENARIO_CHECK: return "Checked by the scenario: c:check, c:always and `expect`.";
    default: return "Checked automatically in every run.";
    }
}

static const struct sim_sweep_property SWEEP[] = {
    {"reach-floors",
     "the runs of a sweep used every check, and caused every fault, state and ack code",
     "Checked by replisim sweep --reach: the counts under `reach` are added up over all runs, and "
     "each must reach its minimum."},
    {"checkers-bite", "every check is needed: without it a bug would go unnoticed",
     "Checked with planted bugs: each check finds at least one that no other check finds, or "
     "tests/mutants/properties.txt says why it is kept."},
    {"quiet-without-mutants", "no check fails on correct code",
     "Checked over a sweep without planted bugs: it must find only known violations by Arc's "
     "releases."},
};

size_t sim_sweep_property_count(void)
{
    return sizeof SWEEP / sizeof SWEEP[0];
}

const struct sim_sweep_property *sim_sweep_property_at(size_t index)
{
    RP_ASSERT(index < sizeof SWEEP / sizeof SWEEP[0]);
    return &SWEEP[index];
}
