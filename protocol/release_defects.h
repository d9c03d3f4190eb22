/* The named defects of Arc that a simulation can remove from its models (`cluster.without`). If a symptom ends when a
 * defect is removed, then that defect causes it.
 *
 * A removal changes traits, rules of ingest, or both. A release or version has the defect if the removal changes
 * anything and it has the defect's `features`, so no list says who has it. A harmful default is removed by a
 * setting instead, and all of Arc's releases have it. Any subset of the removals can run. */
#ifndef REPLISIM_PROTOCOL_RELEASE_DEFECTS_H
#define REPLISIM_PROTOCOL_RELEASE_DEFECTS_H

#include "protocol/config.h"
#include "protocol/release_description.h"
#include "protocol/release_version.h"

struct rp_defect {
    const char *name;     /* stable, since scenarios and baselines contain it */
    const char *text;     /* completes "In Arc 26.09.4, ..." */
    const char *scenario; /* shows the defect */
    const char
        *explains; /* kinds of symptom of `replisim check`, separated by spaces; may be empty */
    /* Each of these may be NULL. */
    void (*fix_traits)(struct rp_traits *traits);
    void (*fix_ingest)(struct rp_ingest_rules *rules);
    void (*fix_config)(struct rp_config *config);
    /* NULL unless Arc fixed the defect after the first version of the model that lacks it (`first_exact`). */
    const char *fixed_in;
    unsigned features; /* of enum rp_feature; a version without them does not have the defect */
};

/* A set of defects has one bit for each member. */
typedef uint64_t rp_defect_set;
#define RP_DEFECT_COUNT_MAX  63
#define RP_DEFECT_BIT(index) ((rp_defect_set)1 << (index))

/* This member of a set is not a defect. It adds only the deletion records that some removals need. The records end
 * other harm too, so a run with them alone shows whether the removal itself is what helps. */
#define RP_DEFECTS_CONTROL RP_DEFECT_BIT(RP_DEFECT_COUNT_MAX)

/* Returns NULL after the last defect. The most common causes of symptoms come first. */
const struct rp_defect *rp_defect_at(size_t index);

/* These functions change a copy of the release's traits or rules, or a node's configuration. They leave those of `current` as they are. */
void rp_defects_fix_traits(rp_defect_set defects, enum rp_release release,
                           struct rp_traits *traits);
void rp_defects_fix_ingest(rp_defect_set defects, enum rp_release release,
                           struct rp_ingest_rules *rules);
void rp_defects_fix_config(rp_defect_set defects, enum rp_release release,
                           struct rp_config *config);

/* Returns those of the defects whose removal gives some release deletion records. */
rp_defect_set rp_defects_needing_control(rp_defect_set defects);

bool rp_defect_is_in(size_t index, enum rp_release release, rp_version version);
/* Returns the first later version of Arc without the defect, such as "26.09.2", or NULL if no model has one. */
const char *rp_defect_fixed_in(size_t index, enum rp_release release, rp_version version);

#endif
