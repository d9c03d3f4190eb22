/* The texts of a trace; trace*.c only. */
#ifndef REPLISIM_SIM_ENGINE_TRACE_INTERNAL_H
#define REPLISIM_SIM_ENGINE_TRACE_INTERNAL_H

#include "sim/base/builder.h"
#include "sim/engine/trace_filter.h"

/* trace_line.c */
/* Appends ,"name":number to a line. */
void trace_put_count(struct sim_builder *line, const char *name, uint64_t number);
/* Appends `time_s`: seconds since `zero_ns`, negative before it. Appends nothing if `zero_ns` is 0. */
void trace_put_story_time(struct sim_builder *line, rp_time_ns time_ns, rp_time_ns zero_ns);
/* ,"name":"text"; nothing of an empty text. */
void trace_put_member(struct sim_builder *line, const char *name, struct rp_view text);
/* Appends the named fields of an observation (protocol/observe.h), each after a comma. With `is_line`, it skips those
 * that a line has already, and `error` becomes `error_name`. */
void trace_put_fields(struct sim_builder *line, const struct rp_observation *observation,
                      bool is_line);

/* trace_chrome.c */
struct trace_chrome;
struct trace_chrome *trace_chrome_new(FILE *file, struct sim_trace_filter *filter);
void trace_chrome_free(struct trace_chrome *chrome);
void trace_chrome_record(struct trace_chrome *chrome, const struct sim_trace_record *record);
void trace_chrome_end(struct trace_chrome *chrome);

#endif
