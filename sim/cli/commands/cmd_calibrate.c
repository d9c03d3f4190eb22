/* replisim calibrate: measures this host and prints the results as parameters of scenarios. */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "sim/cli/commands/commands.h"
#include "sim/cli/views/view.h"
#include "sim/live/calibrate/measure.h"

/* Results are not trusted if other processes used a larger share of the CPU time, or if rounds differ by more. */
#define OTHERS_BUSY_MAX 0.1
#define DRIFT_MAX       0.25

static struct {
    const char *data, *out;
    bool is_json;
} given = {.data = "."};

/* The parameter that each quantity becomes. */
static const struct {
    const char *name, *about;
    enum { RATE, RANGE, DURATION } kind;
} quantities[CALIBRATE_QUANTITY_COUNT] = {
    [CALIBRATE_HASH_RATE] = {"storage.hash", "SHA-256, on one processor", RATE},
    [CALIBRATE_DISK_READ] = {"storage.read", "files that were just written", RATE},
    [CALIBRATE_DISK_WRITE] = {"storage.write", "until it is on the disk", RATE},
    [CALIBRATE_DISK_LATENCY] = {"storage.latency", "of each call", RANGE},
    [CALIBRATE_DISK_SYNC] = {"storage.sync", "to make a file durable under its name", RANGE},
    [CALIBRATE_NET_RATE] = {"network.bandwidth", "of loopback", RATE},
    [CALIBRATE_NET_LATENCY] = {"network.latency", "one way, between two processes", RANGE},
    [CALIBRATE_NET_REDIAL] = {"network.redial", "pause of consensus after a refused connection",
                              DURATION},
    [CALIBRATE_NODE_RESTART] = {"cluster.restart", "for a process to end and to start", DURATION},
};

static bool refuse_word(const char *word)
{
    return cli_refuse("%s: takes options only; did you mean --data %s?", word, word);
}

/* Appends a value with three digits. Each of the four units is a thousand times the previous one. */
static void append_scaled(struct sim_builder *text, double value, const char *const units[4])
{
    size_t unit = 0;
    for (; unit < 3 && value >= 999.5; unit += 1) {
        value /= 1000;
    }
    sim_builder_format(text, "%.3g%s", value, units[unit]);
}

/* The simulator draws uniformly from a range. The range gets the measured median and interquartile range, but does not
 * extend below the 5th percentile. */
static json_t *parameter_value(size_t quantity, const struct calibrate_spread *spread)
{
    static const char *const rates[] = {"B/s", "kB/s", "MB/s", "GB/s"};
    static const char *const times[] = {"ns", "us", "ms", "s"};
    struct sim_builder text = {0};
    if (quantities[quantity].kind == RANGE) {
        double radius_s = spread->high - spread->low, radius_max_s = spread->median - spread->least;
        radius_s = radius_s < radius_max_s ? radius_s : radius_max_s;
        append_scaled(&text, (spread->median - radius_s) * 1e9, times);
        sim_builder_text(&text, "..");
        append_scaled(&text, (spread->median + radius_s) * 1e9, times);
    } else if (quantities[quantity].kind == DURATION) {
        append_scaled(&text, spread->median * 1e9, times);
    } else {
        append_scaled(&text, spread->median, rates);
    }
    json_t *value = json_string(text.bytes);
    sim_builder_clear(&text);
    return value;
}

/* Returns the document that --json prints. */
static json_t *result_json(const struct calibration *calibration)
{
    json_t *metrics = json_object(), *sets = json_object();
    bool is_trusted = calibration->others_busy <= OTHERS_BUSY_MAX;
    for (size_t i = 0; i < CALIBRATE_QUANTITY_COUNT; i += 1) {
        const struct calibrate_spread *spread = &calibration->spreads[i];
        is_trusted = is_trusted && spread->drift <= DRIFT_MAX;
        json_object_set_new(sets, quantities[i].name, parameter_value(i, spread));
        json_object_set_new(metrics, quantities[i].name,
                            json_pack("{ss sf sf sf sf}", "unit",
                                      quantities[i].kind == RATE ? "bytes/s" : "s", "median",
                                      spread->median, "lower_quartile", spread->low,
                                      "upper_quartile", spread->high, "drift", spread->drift));
    }
    return json_pack("{sb sf so so}", "trusted", is_trusted, "others_busy",
                     calibration->others_busy, "set", sets, "figures", metrics);
}

/* Returns the document that calibrate.lua prints. */
static json_t *view_json(const struct calibration *calibration)
{
    char date[32] = "", folder[CLI_PATH_MAX], scenario[CLI_PATH_MAX + 32];
    time_t now = time(NULL);
    struct tm parts;
    if (gmtime_r(&now, &parts) != NULL) {
        (void)strftime(date, sizeof date, "%Y-%m-%d %H:%M UTC", &parts);
    }
    cli_find_folder("scenarios", folder);
    (void)snprintf(scenario, sizeof scenario, "%s/rotation/pod_rotation.lua", folder);
    json_t *document = result_json(calibration);
    for (size_t i = 0; i < CALIBRATE_QUANTITY_COUNT; i += 1) {
        json_object_update_new(
            json_object_get(json_object_get(document, "figures"), quantities[i].name),
            json_pack("{ss sb}", "about", quantities[i].about, "has_rounds",
                      calibration->spreads[i].round_count > 1));
    }
    json_object_update_new(
        document,
        json_pack("{ss sb so? so?}", "date", date, "is_busy",
                  calibration->others_busy > OTHERS_BUSY_MAX, "out", json_string_nocheck(given.out),
                  "scenario", json_string_nocheck(access(scenario, R_OK) == 0 ? scenario : NULL)));
    return document;
}

/* Returns the exit code. */
static int measure(struct calibration *calibration)
{
    char folder[CLI_PATH_MAX];
    struct sim_builder error = {0};
    (void)snprintf(folder, sizeof folder, "%.4000s/.replisim-XXXXXX", given.data);
    if (mkdtemp(folder) == NULL) {
        return cli_error("replisim calibrate: --data %s: nothing can be written there: %s",
                         given.data, strerror(errno));
    }
    (void)fputs(cli_has_terminal() ? "measuring for a few seconds..." : "", stderr);
    enum calibrate_result result = calibrate_all(folder, calibration, &error);
    (void)fputs(cli_has_terminal() ? "\r\x1b[K" : "", stderr);
    if (result == CALIBRATE_UNUSABLE || result == CALIBRATE_FAILED) {
        cli_refuse_with(&error);
        return result == CALIBRATE_FAILED ? CLI_EXIT_BROKEN : CLI_EXIT_WRONG;
    }
    sim_builder_clear(&error);
    return result == CALIBRATE_DONE ? CLI_EXIT_PASS : CLI_EXIT_INTERRUPTED;
}

/* The measurements poll for these signals, so that their files are removed before the program ends. */
static void block_signals(void)
{
    sigset_t blocked;
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGINT);
    sigaddset(&blocked, SIGTERM);
    sigaddset(&blocked, SIGHUP);
    sigprocmask(SIG_BLOCK, &blocked, NULL);
    signal(SIGPIPE, SIG_IGN);
}

static int calibrate_command(void)
{
    struct calibration calibration = {0};
    struct atomic_file file = {.file = NULL};
    block_signals();
    int code = given.out == NULL || cli_file_open(&file, given.out) ? measure(&calibration)
                                                                    : CLI_EXIT_WRONG;
    if (code != CLI_EXIT_PASS) {
        atomic_file_drop(&file);
        return code;
    }
    if (given.out != NULL) {
        cli_view(file.file, "calibrate.parameters", view_json(&calibration));
        if (!cli_file_commit(&file)) {
            return CLI_EXIT_WRONG;
        }
    }
    if (!given.is_json) {
        cli_view(stdout, "calibrate.summary", view_json(&calibration));
        return CLI_EXIT_PASS;
    }
    json_t *result = result_json(&calibration);
    int error = json_dumpf(result, stdout, JSON_COMPACT | JSON_REAL_PRECISION(6));
    putchar('\n');
    json_decref(result);
    return error == 0 ? CLI_EXIT_PASS : CLI_EXIT_BROKEN;
}

static const struct cli_option option_rows[] = {
    {"--data", "DIR", .folder = &given.data,
     .help = "a folder on the disk to be measured; default: the current one"},
    {"--out", "FILE", .alias = "-o", .file = &given.out,
     .help = "writes the figures as parameters, for --set FILE"},
    {"--json", .flag = &given.is_json, .help = "prints them as one JSON object, with their spread"},
    {0},
};

const struct cli_command cli_calibrate_command = {
    .name = "calibrate",
    .summary = "measures this machine, so that simulations run with its figures",
    .usage = "[--data DIR] [--out FILE]",
    .prose =
        "Measures this machine for the simulator: how fast it hashes, how fast its disk writes, reads and\n"
        "makes files durable, and how fast its nodes reach each other over loopback. Any scenario then runs\n"
        "with these figures in the place of its own:\n\n"
        "  replisim calibrate --data /var/lib/arc --out machine.toml\n"
        "  replisim run scenarios/rotation/pod_rotation.lua --set machine.toml\n\n"
        "Files are written, read and sent with the code of real nodes (`replisim node`). It takes a few\n"
        "seconds, up to 60 MiB of the disk, and removes its files, also when it is interrupted.\n",
    .options = option_rows,
    .epilogue =
        "A duration such as 40us..60us is a range: each use draws a value from it. The network is that of one\n"
        "machine; for nodes on several ones edit `latency` and `bandwidth` in FILE, or set them behind it:\n"
        "\n"
        "  replisim run FILE.lua --set machine.toml --set network.latency=300us..500us\n\n"
        "exit codes: 0 measured, even if the machine was too busy for figures to trust, which is told;\n"
        "2 an option is wrong, or DIR cannot be used; 3 the program itself failed\n",
    .take_word = refuse_word,
    .complete = cli_complete_files,
    .run = calibrate_command,
};
