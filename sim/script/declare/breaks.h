/* The key `breaks` of a scenario: the property that it must violate under each of Arc's releases. */
#ifndef REPLISIM_SIM_SCRIPT_DECLARE_BREAKS_H
#define REPLISIM_SIM_SCRIPT_DECLARE_BREAKS_H

#include "protocol/release.h"
#include "sim/result/property.h"

struct script_breaks {
    bool is_declared;
    bool has[RP_RELEASE_COUNT];
    enum sim_property properties[RP_RELEASE_COUNT]; /* valid where `has` is true */
};

#endif
