/* Records the reservations of a run that has ended (sim/base/reservation.h). */
#ifndef REPLISIM_SIM_RESULT_RESERVATIONS_H
#define REPLISIM_SIM_RESULT_RESERVATIONS_H

#include "sim/base/reservation.h"
#include "sim/result/expect.h"
#include "sim/result/result.h"

/* Adds a reservation, and returns it borrowed. Its text is stored like that of a warning. */
json_t *sim_result_reserve(struct sim_result *result, enum sim_reservation kind, const char *text);
/* Adds the reservations about a load that was reduced. `planned` is a preflight.Shortfall
 * (sim/tools/check/model/scenario_load.lua), or NULL. */
void sim_result_reserve_load(struct sim_result *result, const json_t *planned);
/* Adds the reservations that the course of the run shows. Then each limit that was met despite a reservation on it
 * becomes undecided. */
void sim_result_apply_reservations(struct sim_result *result, const struct sim_expect *expect);

#endif
