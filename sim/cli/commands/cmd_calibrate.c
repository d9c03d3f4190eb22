/* replisim calibrate: measures this host and prints the results as parameters of scenarios. */
#include <math.h>
#include <string.h>
#include <time.h>

#include "sim/cli/commands/commands.h"
#include "sim/tools/node/calibrate/measure.h"

/* Results are not trusted if other processes used more than this share of the CPU time, or if rounds differ by more
 * than DRIFT_MAX. */
#define OTHERS_BUSY_MAX 0.1
#define DRIFT_MAX       0.25

#define VALUE_BYTES 64

static struct {
    const char *data, *out;
    bool is_json;
} given = {.data = "."};
static struct calibration measured;

/* The scenario parameter that each measured quantity sets. */
static const struct {
    const char *name, *about;
    enum { RATE, RANGE, DURATION } kind;
} quantities[CALIBRATE_QUANTITY_COUNT] = {
    [CALIBRATE_HASH_RATE] = {"storage.hash", "SHA-256, on one core", RATE},
    [CALIBRATE_DISK_READ] = {"storage.read", "recently written files", RATE},
    [CALIBRATE_DISK_WRITE] = {"storage.write", "including fsync", RATE},
    [CALIBRATE_DISK_LATENCY] = {"storage.latency", "per call", RANGE},
    [CALIBRATE_DISK_SYNC] = {"storage.sync", "to make a file durable under its name", RANGE},
    [CALIBRATE_NET_RATE] = {"network.bandwidth", "over loopback", RATE},
    [CALIBRATE_NET_LATENCY] = {"network.latency", "one way, between two processes", RANGE},
    [CALIBRATE_NET_REDIAL] = {"network.redial", "delay before consensus reconnects after a refusal",
                              DURATION},
    [CALIBRATE_NODE_RESTART] = {"cluster.restart", "to stop and start a process", DURATION},
};

static bool reject_positional_argument(const char *word)
{
    return cli_refuse("%s: takes options only; did you mean --data %s?", word, word);
}

/* Writes a value with three digits. Each of the four units is a thousand times the previous one. */
static int format_with_unit(char *text_out, double value, const char *const units[4])
{
    size_t unit = 0;
    for (; unit < 3 && value >= 999.5; unit += 1) {
        value /= 1000;
    }
    return snprintf(text_out, VALUE_BYTES / 4, "%.3g%s", value, units[unit]);
}

/* Formats a measurement as a range, from which the simulator draws uniformly. The range has the measured median and
 * interquartile range, but does not extend below the 5th percentile. */
static const char *format_parameter_value(size_t quantity, char text_out[VALUE_BYTES])
{
    static const char *const rates[] = {"B/s", "kB/s", "MB/s", "GB/s"};
    static const char *const times[] = {"ns", "us", "ms", "s"};
    const struct calibrate_statistics *spread = &measured.spreads[quantity];
    if (quantities[quantity].kind == RANGE) {
        double radius_s = fmin(spread->high - spread->low, spread->median - spread->least);
        int length = format_with_unit(text_out, (spread->median - radius_s) * 1e9, times);
        format_with_unit(stpcpy(text_out + length, ".."), (spread->median + radius_s) * 1e9, times);
    } else if (quantities[quantity].kind == DURATION) {
        format_with_unit(text_out, spread->median * 1e9, times);
    } else {
        format_with_unit(text_out, spread->median, rates);
    }
    return text_out;
}

static bool is_measurement_reliable(void)
{
    bool is_steady = true;
    for (size_t i = 0; i < CALIBRATE_QUANTITY_COUNT; i += 1) {
        is_steady = is_steady && measured.spreads[i].drift <= DRIFT_MAX;
    }
    return is_steady && measured.others_busy <= OTHERS_BUSY_MAX;
}

static json_t *result_json(void)
{
    char value[VALUE_BYTES];
    json_t *metrics = json_object(), *sets = json_object();
    for (size_t i = 0; i < CALIBRATE_QUANTITY_COUNT; i += 1) {
        const struct calibrate_statistics *spread = &measured.spreads[i];
        json_object_set_new(sets, quantities[i].name,
                            json_string(format_parameter_value(i, value)));
        json_object_set_new(metrics, quantities[i].name,
                            json_pack("{ss sf sf sf sf}", "unit",
                                      quantities[i].kind == RATE ? "bytes/s" : "s", "median",
                                      spread->median, "lower_quartile", spread->low,
                                      "upper_quartile", spread->high, "drift", spread->drift));
    }
    return json_pack("{sb sf so so}", "trusted", is_measurement_reliable(), "others_busy",
                     measured.others_busy, "set", sets, "figures", metrics);
}

/* Adds what the view calibrate.lua needs besides the result. */
static json_t *view_json(void)
{
    char date[32] = "";
    const time_t now = time(NULL);
    (void)strftime(date, sizeof date, "%Y-%m-%d %H:%M UTC", gmtime(&now));
    json_t *rows = json_array();
    for (size_t i = 0; i < CALIBRATE_QUANTITY_COUNT; i += 1) {
        json_array_append_new(rows, json_pack("{ss ss sb}", "name", quantities[i].name, "about",
                                              quantities[i].about, "has_rounds",
                                              measured.spreads[i].round_count > 1));
    }
    return json_pack("{so so ss sb so?}", "result", result_json(), "rows", rows, "date", date,
                     "is_busy", measured.others_busy > OTHERS_BUSY_MAX, "out",
                     json_string_nocheck(given.out));
}

static void show_progress(bool is_measuring)
{
    if (cli_has_terminal()) {
        (void)fputs(is_measuring ? "measuring for a few seconds..." : "\r\x1b[K", stderr);
    }
}

static int calibrate_command(void)
{
    struct atomic_file file = {.file = NULL};
    struct sim_builder error = {0};
    calibrate_block_signals();
    if (given.out != NULL && !cli_file_open(&file, given.out)) {
        return CLI_EXIT_WRONG;
    }
    enum calibrate_result result =
        calibrate_measure_host(given.data, show_progress, &measured, &error);
    if (result == CALIBRATE_INTERRUPTED) {
        atomic_file_drop(&file);
        sim_builder_clear(&error);
        return CLI_EXIT_INTERRUPTED;
    }
    if (result != CALIBRATE_DONE) {
        atomic_file_drop(&file);
        cli_refuse_with(&error);
        return result == CALIBRATE_FAILED ? CLI_EXIT_BROKEN : CLI_EXIT_WRONG;
    }
    if (given.out != NULL) {
        cli_view(file.file, "calibrate.toml", view_json());
        if (!cli_file_commit(&file)) {
            return CLI_EXIT_WRONG;
        }
    }
    if (given.is_json) {
        return cli_print_json(result_json(), JSON_COMPACT | JSON_REAL_PRECISION(6));
    }
    cli_view(stdout, "calibrate.summary", view_json());
    return CLI_EXIT_PASS;
}

static const struct cli_option option_rows[] = {
    {"--data", "DIR", .folder = &given.data,
     .help = "a folder on the disk to measure; default: the current folder"},
    {CLI_OUT_FILE, .file = &given.out, .mark = "#*`replisim calibrate`*",
     .help = "saves the measurements as parameters for --set FILE"},
    {"--json", .flag = &given.is_json, .help = "prints the measurements and their spread as JSON"},
    {0},
};

const struct cli_command cli_calibrate_command = {
    .name = "calibrate",
    .summary = "measures this host's disk, CPU and network for use in simulations",
    .usage = "[--data DIR] [--out FILE]",
    .prose = "Measures the hash rate of one core, disk throughput and fsync time, and loopback "
             "speed, with the code of `replisim node`. Any scenario can then use these values "
             "instead of its own.\n\n"
             "Run it on an idle host. It takes a few seconds and up to 60 MiB of disk space, and "
             "removes its files even if interrupted.\n",
    .examples =
        "examples:\n"
        "  replisim calibrate\n"
        "  replisim calibrate --out machine.toml\n"
        "  replisim run pod-rotation --set machine.toml --set network.latency=300us..500us\n",
    .options = option_rows,
    .common_options = "--data --out --json",
    .epilogue =
        "A value such as 40us..60us is a range, from which each use draws a sample. The network "
        "values are those of loopback, so override them for nodes on several hosts.\n\n"
        "exit codes:\n"
        "  0  measured; a warning says if the host was too busy for reliable values\n"
        "  2  invalid option, or DIR cannot be used\n"
        "  3  replisim itself failed\n",
    .take_word = reject_positional_argument,
    .complete = cli_complete_files,
    .run = calibrate_command,
};
