/* The options that describe a load, and the parameters that follow from them for scenarios that use replisim.load
 * (docs/reference/simulation.md, "The load of check"). */
#ifndef REPLISIM_SIM_CLI_COMMANDS_LOAD_OPTIONS_H
#define REPLISIM_SIM_CLI_COMMANDS_LOAD_OPTIONS_H

#include "sim/cli/common/options.h"

/* The rows have no variables, because cli_load_options finds their values. */
/* clang-format off */
#define CLI_LOAD_OPTIONS \
    {"--data", "SIZE", \
     .help = "data on each pod, such as 500GiB or 2TB. It determines the catch-up time of a new " \
             "pod. Default: a third of the smallest volume claim, else of the smallest sizeLimit, " \
             "else 20GiB. Limits: 1,000,000 files, 5,000,000 copies, and 24 h to fill a pod"}, \
    {"--file-size", "SIZE", \
     .help = "average size of the stored files; default 20MiB, less for volumes below 60GiB and " \
             "more for data above 1TiB"}, \
    {"--ingest", "RATE", \
     .help = "data written to the whole cluster, such as 30GB/day. A rate without a size counts " \
             "units of --file-size, so the default of 12/min is 240MiB a minute with files of " \
             "20MiB. The number of new files follows from the next two options and the pods' " \
             "buffer settings. Limits: from one unit in 5 min to 20 a second"}, \
    {"--writes", "RATE", \
     .help = "write requests to the whole cluster, such as 200/s. By default, Arc's writers get " \
             "them continuously; replisim's node, and any cluster with --ingest below 12/min, gets " \
             "one for each unit of --ingest"}, \
    {"--measurements", "N", \
     .help = "measurements for which each request has rows; default 1. Each gets its own files. " \
             "At most 500 new files a second are simulated; a higher load is listed as not judged"}, \
    {"--disk", "RATE", .help = "throughput of a volume; default 125MB/s"}, \
    {"--network", "RATE", \
     .help = "bandwidth of a pod, such as 10Gbps; default 1Gbit/s"}, \
    {"--iops", "N", \
     .help = "operations a second of a volume, or 0 for no limit; default 3000, or 8 for each " \
             "MiB/s of --disk if that is more"}, \
    {"--cache", "SIZE", \
     .help = "memory from which a pod serves the files that it has last written or read, or 0; " \
             "default 4GiB, or the smallest memory limit if that is less"}, \
    {"--window", "SIZE", \
     .help = "bytes that a TCP connection can have in transit; default 4MiB, as in Linux"}
#define CLI_SCENARIO_LOAD_OPTIONS \
    CLI_HEADING("load, for scenarios that use replisim.load (`replisim lag --help` explains each):"), \
    {"--data", "SIZE", .help = "data on each pod"}, \
    {"--file-size", "SIZE", .help = "average size of the stored files"}, \
    {"--ingest", "RATE", .help = "data written to the whole cluster"}, \
    {"--writes", "RATE", .help = "write requests to the whole cluster"}, \
    {"--measurements", "N", .help = "measurements for which each request has rows"}, \
    {"--disk", "RATE", .help = "throughput of a volume"}, \
    {"--network", "RATE", .help = "bandwidth of a pod"}, \
    {"--iops", "N", .help = "operations a second of a volume"}, \
    {"--cache", "SIZE", .help = "page cache of a pod"}, \
    {"--window", "SIZE", .help = "bytes that a TCP connection can have in transit"}
/* clang-format on */

/* Returns whether a name, with its two dashes, is that of one of these options. */
bool cli_is_load_option(const char *name);
/* Returns a new object with the load options that the command has got, by names such as "file_size". */
json_t *cli_load_options(void);

/* The load of a command's scenarios. It lives until the process ends. */
struct cli_load {
    json_t *
        request; /* a run_load.Request of sim/tools/check/model/run_load.lua; NULL without a load */
    json_t *plan; /* its run_load.Plan */
};

/* Reads the scenarios, and takes the load of the settings file if `reads_file`. Begins the request if some scenario gets
 * a load. `combinations` are those of --vary, or NULL. Returns false after printing an error. */
bool cli_load_begin(struct cli_load *load, const char *const *paths, size_t path_count,
                    const struct cli_sets *sets, const json_t *combinations, bool reads_file);
/* Makes the plan, once the request has any `models`. Returns false after printing an error. */
bool cli_load_plan(struct cli_load *load);
/* Returns the run_load.Run of a scenario and a combination, or NULL. */
json_t *cli_load_of(const struct cli_load *load, size_t path_index, size_t combination_index);
/* Returns new lines {label, text} that name the load and the settings file. */
json_t *cli_load_lines(const struct cli_load *load);

#endif
