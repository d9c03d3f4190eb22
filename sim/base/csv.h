/* Writes user-supplied text to CSV files. */
#ifndef REPLISIM_SIM_BASE_CSV_H
#define REPLISIM_SIM_BASE_CSV_H

#include <stdio.h>

#include "protocol/base/types.h"

/* Writes a printable text as one field. A text that a spreadsheet would take for a formula gets an apostrophe in front. */
void sim_csv_text(const char *text, FILE *file);
/* Writes arbitrary bytes as one field. They are escaped as in results (sim/base/printable.h). */
void sim_csv_write_escaped_bytes(struct rp_view name, FILE *file);

#endif
