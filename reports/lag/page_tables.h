/* Tables of a scenario's page. */
#ifndef REPLISIM_REPORTS_LAG_PAGE_TABLES_H
#define REPLISIM_REPORTS_LAG_PAGE_TABLES_H

#include "reports/lag/report.h"

/* Longer ones are cut; report.csv and --json have all. */
#define MANY_ROWS_MAX 200

void many_quantiles_table(const struct many_figures *figures, struct many_table *table);
/* Without rows where the results do not say. */
void many_stages_table(const struct many_group *group, struct many_table *table);
void many_nodes_table(const struct many_group *group, struct many_table *table);
void many_flows_table(const struct many_group *group, struct many_table *table);
void many_slow_table(const struct many_group *group, struct many_table *table);
void many_origin_table(const struct many_report *report, const struct many_group *group,
                       struct many_table *table);

#endif
