/* Which results are compared with which. One rule: runs belong together by scenario and seed, and whatever else differs is
 * what the comparison is about. */
#ifndef REPLISIM_REPORTS_LAG_PARTNER_H
#define REPLISIM_REPORTS_LAG_PARTNER_H

#include "reports/lag/compare.h"

/* Of several groups with that scenario, the one whose settings are most alike; NULL: none has it. Errors: READ: several are
 * equally alike. */
MANY_MUST_USE int many_find_partner(const struct many_set *old, const struct many_group *new,
                                    const struct many_group **partner_out,
                                    char note_out[MANY_NOTE_BYTES]);

/* Errors: READ: not one run has a twin; the note says why, and what helps. */
MANY_MUST_USE int many_refuse_strangers(const struct many_comparison *comparison,
                                        const struct many_set *old, const struct many_set *new,
                                        char note_out[MANY_NOTE_BYTES]);

#endif
