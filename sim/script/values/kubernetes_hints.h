/* What names from Kubernetes are called in scenarios. */
#ifndef REPLISIM_SIM_SCRIPT_VALUES_KUBERNETES_HINTS_H
#define REPLISIM_SIM_SCRIPT_VALUES_KUBERNETES_HINTS_H

/* Where the counterpart of that name is, or that there is none; NULL: no name of Kubernetes. Case and
 * underscores do not matter. */
const char *script_kubernetes_hint(const char *name);
/* The same for what was called, as in `c:drain(...)`. */
const char *script_kubernetes_call_hint(const char *name);

#endif
