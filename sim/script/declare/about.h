/* What a scenario says about itself, which is known without a run. */
#ifndef REPLISIM_SIM_SCRIPT_DECLARE_ABOUT_H
#define REPLISIM_SIM_SCRIPT_DECLARE_ABOUT_H

#include "protocol/release.h"
#include "sim/result/property.h"
#include "sim/script/sandbox/constants.h"

/* The key `breaks`: the property that the scenario must violate under each of Arc's releases. */
struct script_breaks {
    bool is_declared;
    bool has[RP_RELEASE_COUNT];
    enum sim_property properties[RP_RELEASE_COUNT]; /* valid where `has` is true */
};

struct script_about {
    char *name, *about, *source; /* owned; NULL if absent */
    struct script_breaks breaks;
    int64_t phase;     /* 0 if absent */
    char *params_json; /* owned */
    char error[SCRIPT_TEXT_MAX];
};
void script_about_clear(struct script_about *about);

#endif
