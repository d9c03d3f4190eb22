/* For nftw. */
#define _XOPEN_SOURCE 700
#include <errno.h>
#include <ftw.h>
#include <jansson.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "protocol/uv/raft/raft_transport.h"
#include "sim/live/calibrate/measure.h"
#include "sim/cli/commands/commands.h"

#define ROUND_COUNT 9
/* Beyond these shares figures are not to be trusted: of the processors' time that others used; between rounds. */
#define OTHERS_MAX 0.1
#define DRIFT_MAX  0.25

struct calibration {
    const char *data, *out; /* borrowed; out NULL: no file */
    bool is_json;
    char folder[CLI_PATH_MAX]; /* that was made; "": none */
    char note[CLI_NOTE_BYTES];
    struct cli_samples samples[CLI_QUANTITY_COUNT];
    struct cli_spread spreads[CLI_QUANTITY_COUNT];
    char values[CLI_QUANTITY_COUNT][64]; /* as parameters */
    double others; /* share of the processors' time that other processes used */
};

/* What each quantity is in a scenario, and in the summary. */
static const struct {
    const char *table, *key, *about;
    enum { RATE, RANGE, DURATION } kind;
} quantities[CLI_QUANTITY_COUNT] = {
    [CLI_HASH_RATE] = {"storage", "hash", "SHA-256, on one processor", RATE},
    [CLI_DISK_READ] = {"storage", "read", "files that were just written", RATE},
    [CLI_DISK_WRITE] = {"storage", "write", "until it is on the disk", RATE},
    [CLI_DISK_LATENCY] = {"storage", "latency", "of each call", RANGE},
    [CLI_DISK_SYNC] = {"storage", "sync", "to make a file durable under its name", RANGE},
    [CLI_NET_RATE] = {"network", "bandwidth", "of loopback", RATE},
    [CLI_NET_LATENCY] = {"network", "latency", "one way, between two processes", RANGE},
    [CLI_NET_REDIAL] = {"network", "redial", "pause of consensus after a refused connection",
                        DURATION},
    [CLI_NODE_RESTART] = {"cluster", "restart", "for a process to end and to start", DURATION},
};

/* ---- How busy the machine is ------------------------------------------------------------------------- */

struct load {
    double wall_s, all_s, own_s; /* of processors: used by all, by this process and its children */
};

static double seconds_of(struct timeval time)
{
    return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}

static struct load load_now(void)
{
    struct load load = {.wall_s = cli_watch_now()};
    static const int who[] = {RUSAGE_SELF, RUSAGE_CHILDREN};
    double user = 0, nice = 0, system = 0, idle = 0, waiting = 0, hard = 0, soft = 0, stolen = 0;
    FILE *file = fopen("/proc/stat", "r");
    if (file != NULL) {
        if (fscanf(file, "cpu %lf %lf %lf %lf %lf %lf %lf %lf", &user, &nice, &system, &idle,
                   &waiting, &hard, &soft, &stolen) >= 3) {
            load.all_s =
                (user + nice + system + hard + soft + stolen) / (double)sysconf(_SC_CLK_TCK);
        }
        fclose(file);
    }
    for (size_t i = 0; i < 2; i += 1) {
        struct rusage usage;
        if (getrusage(who[i], &usage) == 0) {
            load.own_s += seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime);
        }
    }
    return load;
}

static double share_of_others(const struct load *before, const struct load *after)
{
    double others_s = (after->all_s - before->all_s) - (after->own_s - before->own_s);
    double room_s = (after->wall_s - before->wall_s) * (double)sysconf(_SC_NPROCESSORS_ONLN);
    return others_s > 0 && room_s > 0 ? others_s / room_s : 0;
}

static bool is_steady(const struct calibration *calibration)
{
    for (size_t i = 0; i < CLI_QUANTITY_COUNT; i += 1) {
        if (calibration->spreads[i].drift > DRIFT_MAX) {
            return false;
        }
    }
    return true;
}

/* ---- Measuring ----------------------------------------------------------------------------------------- */

static bool run_rounds(struct calibration *calibration, struct cli_disk *disk,
                       struct cli_line *line)
{
    bool is_good = true;
    for (int round = 0; is_good && round < ROUND_COUNT; round += 1) {
        is_good = !cli_calibrate_is_interrupted() &&
                  cli_measure_hash(calibration->samples, calibration->note) &&
                  cli_measure_disk(disk, calibration->samples, calibration->note) &&
                  cli_measure_line(line, calibration->samples, calibration->note) &&
                  cli_measure_node(calibration->folder, calibration->samples, calibration->note);
    }
    return is_good;
}

static int remove_entry(const char *path, const struct stat *about, int kind, struct FTW *place)
{
    (void)about;
    (void)kind;
    (void)place;
    (void)remove(path);
    return 0;
}

/* Gives the exit code; `note` says why it is not 0. */
static int measure(struct calibration *calibration)
{
    struct cli_disk *disk = NULL;
    struct cli_line *line = NULL;
    int code = CLI_EXIT_BROKEN;
    struct load before = load_now();
    if (cli_line_open(&line, calibration->note)) {
        code = CLI_EXIT_WRONG;
        if (cli_disk_open(calibration->folder, &disk, calibration->note) &&
            run_rounds(calibration, disk, line)) {
            code = CLI_EXIT_PASS;
        }
    }
    cli_disk_close(disk);
    cli_line_close(line);
    cli_sample(&calibration->samples[CLI_NET_REDIAL], (double)RP_RAFT_RETRY_NS / RP_NS_PER_S);
    struct load after = load_now();
    calibration->others = share_of_others(&before, &after);
    return cli_calibrate_is_interrupted() ? CLI_EXIT_INTERRUPTED : code;
}

static int measure_in_folder(struct calibration *calibration)
{
    (void)snprintf(calibration->folder, sizeof calibration->folder, "%.4000s/.replisim-XXXXXX",
                   calibration->data);
    if (mkdtemp(calibration->folder) == NULL) {
        return cli_error("replisim calibrate: --data %s: nothing can be written there: %s",
                         calibration->data, strerror(errno));
    }
    if (cli_has_terminal()) {
        (void)fputs("measuring for a few seconds...", stderr);
    }
    int code = measure(calibration);
    if (cli_has_terminal()) {
        (void)fputs("\r\x1b[K", stderr);
    }
    (void)nftw(calibration->folder, remove_entry, 16, FTW_DEPTH | FTW_PHYS);
    if (code == CLI_EXIT_WRONG || code == CLI_EXIT_BROKEN) {
        cli_error("replisim calibrate: %s", calibration->note);
    }
    return code;
}

/* ---- As parameters -------------------------------------------------------------------------------------- */

/* Three digits. */
static void format_rate(double bytes_per_s, char text_out[64])
{
    static const char *const units[] = {"B/s", "kB/s", "MB/s", "GB/s"};
    size_t unit = 0;
    for (; unit < 3 && bytes_per_s >= 999.5; unit += 1) {
        bytes_per_s /= 1000;
    }
    (void)snprintf(text_out, 64, "%.3g%s", bytes_per_s, units[unit]);
}

static int format_duration(double seconds, char *text, size_t room)
{
    static const char *const units[] = {"ns", "us", "ms", "s"};
    double value = seconds * 1e9;
    size_t unit = 0;
    for (; unit < 3 && value >= 999.5; unit += 1) {
        value /= 1000;
    }
    return snprintf(text, room, "%.3g%s", value, units[unit]);
}

/* The simulator draws each value of a range alike. This one has the median that was measured, and its quartiles lie as
 * far apart, unless that led below what was ever measured. */
static void format_range(const struct cli_spread *spread, char text_out[64])
{
    double reach_s = spread->high - spread->low;
    double reach_max_s = spread->median - spread->least;
    reach_s = reach_s < reach_max_s ? reach_s : reach_max_s;
    int length = format_duration(spread->median - reach_s, text_out, 24);
    length += snprintf(text_out + length, 4, "..");
    (void)format_duration(spread->median + reach_s, text_out + length, 24);
}

static void sum_up(struct calibration *calibration)
{
    for (size_t i = 0; i < CLI_QUANTITY_COUNT; i += 1) {
        struct cli_spread *spread = &calibration->spreads[i];
        *spread = cli_spread_of(&calibration->samples[i]);
        char *value = calibration->values[i];
        switch (quantities[i].kind) {
        case RATE: format_rate(spread->median, value); break;
        case RANGE: format_range(spread, value); break;
        case DURATION: (void)format_duration(spread->median, value, 24); break;
        }
    }
}

/* ---- Output ----------------------------------------------------------------------------------------------- */

static void warn(const struct calibration *calibration, FILE *file, const char *before)
{
    if (calibration->others > OTHERS_MAX) {
        fprintf(file,
                "%sDo not trust these figures: other processes used %.0f %% of the processors. "
                "Measure again at rest.\n",
                before, 100 * calibration->others);
    } else if (!is_steady(calibration)) {
        fprintf(
            file,
            "%sDo not trust these figures: they changed while they were measured. Measure again "
            "at rest.\n",
            before);
    }
}

static void write_parameters(const struct calibration *calibration, FILE *file)
{
    char date[32] = "";
    time_t now = time(NULL);
    struct tm parts;
    if (gmtime_r(&now, &parts) != NULL) {
        (void)strftime(date, sizeof date, "%Y-%m-%d %H:%M UTC", &parts);
    }
    fprintf(file,
            "# A machine as `replisim calibrate` measured it, %s. For `replisim run --set`.\n",
            date);
    warn(calibration, file, "# ");
    const char *table = "";
    for (size_t i = 0; i < CLI_QUANTITY_COUNT; i += 1) {
        if (strcmp(table, quantities[i].table) != 0) {
            table = quantities[i].table;
            fprintf(file, "\n[%s]\n", table);
        }
        fprintf(file, "%s = \"%s\"  # %s\n", quantities[i].key, calibration->values[i],
                quantities[i].about);
    }
}

/* A command that works where the user is. */
static void print_next(const struct calibration *calibration)
{
    char folder[CLI_PATH_MAX], scenario[CLI_PATH_MAX + 32];
    cli_find_folder("scenarios", folder);
    (void)snprintf(scenario, sizeof scenario, "%s/rotation/pod_rotation.lua", folder);
    if (calibration->out != NULL) {
        bool is_there = access(scenario, R_OK) == 0; /* not beside a copy of the program alone */
        printf("\nwritten: %s\nnext: replisim run %s --set %s\n", calibration->out,
               is_there ? scenario : "FILE.lua", calibration->out);
    } else {
        printf("\nnext: replisim calibrate --out machine.toml   writes them for `replisim run "
               "--set machine.toml`\n");
    }
}

static void print_summary(const struct calibration *calibration)
{
    for (size_t i = 0; i < CLI_QUANTITY_COUNT; i += 1) {
        char name[64];
        (void)snprintf(name, sizeof name, "%s.%s", quantities[i].table, quantities[i].key);
        printf("  %-18s %-18s %s", name, calibration->values[i], quantities[i].about);
        if (calibration->samples[i].round_count > 1) {
            printf("; rounds differ by %.0f %%", 100 * calibration->spreads[i].drift);
        }
        putchar('\n');
    }
    warn(calibration, stdout, "\n");
    print_next(calibration);
}

static int print_json(const struct calibration *calibration)
{
    json_t *figures = json_object(), *sets = json_object();
    for (size_t i = 0; i < CLI_QUANTITY_COUNT; i += 1) {
        char name[64];
        const struct cli_spread *spread = &calibration->spreads[i];
        (void)snprintf(name, sizeof name, "%s.%s", quantities[i].table, quantities[i].key);
        json_object_set_new(sets, name, json_string(calibration->values[i]));
        json_object_set_new(figures, name,
                            json_pack("{s:s, s:f, s:f, s:f, s:f}", "unit",
                                      quantities[i].kind == RATE ? "bytes/s" : "s", "median",
                                      spread->median, "lower_quartile", spread->low,
                                      "upper_quartile", spread->high, "drift", spread->drift));
    }
    bool is_trusted = calibration->others <= OTHERS_MAX && is_steady(calibration);
    json_t *all = json_pack("{s:b, s:f, s:o, s:o}", "trusted", is_trusted, "others_busy",
                            calibration->others, "set", sets, "figures", figures);
    int code = all != NULL && json_dumpf(all, stdout, JSON_COMPACT | JSON_REAL_PRECISION(6)) == 0
                   ? CLI_EXIT_PASS
                   : CLI_EXIT_BROKEN;
    putchar('\n');
    json_decref(all);
    return code;
}

/* ---- The command ------------------------------------------------------------------------------------------- */

static struct {
    const char *data, *out;
    bool is_json;
} given = {.data = "."};

static bool refuse_word(const char *word)
{
    return cli_refuse("%s: takes options only; did you mean --data %s?", word, word);
}

/* They are asked for, so that files go first. */
static void hold_signals(void)
{
    sigset_t held;
    sigemptyset(&held);
    sigaddset(&held, SIGINT);
    sigaddset(&held, SIGTERM);
    sigaddset(&held, SIGHUP);
    sigprocmask(SIG_BLOCK, &held, NULL);
    signal(SIGPIPE, SIG_IGN);
}

static int calibrate(struct calibration *calibration)
{
    struct cli_file file = {.file = NULL};
    if (calibration->out != NULL && !cli_file_open(&file, calibration->out)) {
        return CLI_EXIT_WRONG;
    }
    int code = measure_in_folder(calibration);
    if (code != CLI_EXIT_PASS) {
        cli_file_drop(&file);
        return code;
    }
    sum_up(calibration);
    if (calibration->out != NULL) {
        write_parameters(calibration, file.file);
        if (!cli_file_commit(&file)) {
            return CLI_EXIT_WRONG;
        }
    }
    if (calibration->is_json) {
        return print_json(calibration);
    }
    print_summary(calibration);
    return CLI_EXIT_PASS;
}

static int calibrate_command(void)
{
    static struct calibration calibration;
    calibration.data = given.data;
    calibration.out = given.out;
    calibration.is_json = given.is_json;
    hold_signals();
    return calibrate(&calibration);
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
