/* The effects of faults and attacks, such as the number of answers that a hostile peer forged. A call without an effect
 * tested nothing, so the run is undecided. Counting is invisible to the simulation.
 *
 * Each line, call and kind has one record, a JSON object that becomes an item of `effects` in result.json. Faults that no
 * line asked for, such as those of c:nemesis, share one record for each kind, which never warns. A kind is the name of a
 * row in effects.c. Functions do nothing if `reach`, its `effects` or the record is NULL. */
#ifndef REPLISIM_SIM_RESULT_EFFECTS_H
#define REPLISIM_SIM_RESULT_EFFECTS_H

#include "sim/result/reach.h"
#include "sim/result/warning.h"

struct sim_effects {
    struct json_t *records, *armed; /* owned; records by line, call and kind; by kind and subject */
    bool is_live;                   /* A live run does not count network faults. */
    const char *call;               /* the running call, as "n:hostile"; NULL if no line made one */
    char file[128];
    int line;
};

bool sim_effects_has_kind(const char *kind);
/* Returns the borrowed record of the running call, or NULL if the kind is not counted. `node` may be empty. */
struct json_t *sim_effects_expect(struct sim_reach *reach, const char *kind, struct rp_view node);
void sim_effect_add(struct json_t *record);
/* Counts the answer to an attacker's request, in the record's member `accepted`, `refused` or `late`. */
void sim_effect_add_answer(struct json_t *record, const char *answer);
/* Sets the reason in the record's warning. With `is_prevented`, it warns even if its line also had an effect. */
void sim_effect_explain(struct json_t *record, const char *reason, bool is_prevented);

/* A lasting fault acts on a `subject`, which numbers a pod, volume or link. Its effects are counted for the newest call
 * that armed it. */
void sim_effects_arm(struct sim_reach *reach, const char *kind, struct rp_view node,
                     uint64_t subject);
void sim_effects_count(struct sim_reach *reach, const char *kind, uint64_t subject);
void sim_effects_move(struct sim_reach *reach, const char *kind, uint64_t from, uint64_t to);

/* Returns the member `effects` of a result, as a copy that the caller releases. */
struct json_t *sim_effects_list(const struct sim_effects *effects);
/* `excused` is the scenario's `may_have_no_effect`: true, an object with calls and kinds as keys, or NULL. */
bool sim_effects_is_excused(const struct json_t *excused, const char *name);
/* Warns of each call in that list that had no effect and is not excused. Returns the warning of the first, which is
 * borrowed from the list, or NULL. */
const char *sim_effects_warn(struct json_t *list, const struct json_t *excused,
                             struct sim_warnings *warnings);

#endif
