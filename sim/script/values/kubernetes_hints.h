/* Hints for users who write a name from Kubernetes in a scenario. */
#ifndef REPLISIM_SIM_SCRIPT_VALUES_KUBERNETES_HINTS_H
#define REPLISIM_SIM_SCRIPT_VALUES_KUBERNETES_HINTS_H

/* Returns the hint for a field name from Kubernetes, or NULL for any other name. Ignores case and underscores. */
const char *script_kubernetes_hint(const char *name);
/* Returns the hint for a kubectl verb that was used as a call, as in `c:drain(...)`, or NULL. */
const char *script_kubernetes_call_hint(const char *name);

#endif
