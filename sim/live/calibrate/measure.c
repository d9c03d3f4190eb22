/* For nftw. */
#define _XOPEN_SOURCE 700
#include "sim/live/calibrate/measure.h"

#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>
#include <uv.h>

#include "protocol/uv/raft/raft_transport.h"
#include "sim/base/memory.h"

#define ROUND_COUNT 9

struct load {
    double wall_s;
    double all_s, own_s; /* CPU time of all processes, and of this one with its children */
};

static double seconds_of(struct timeval time)
{
    return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}

static struct load load_now(void)
{
    struct load load = {.wall_s = (double)uv_hrtime() / 1e9};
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
    double available_s = (after->wall_s - before->wall_s) * (double)sysconf(_SC_NPROCESSORS_ONLN);
    return others_s > 0 && available_s > 0 ? others_s / available_s : 0;
}

static int remove_entry(const char *path, const struct stat *about, int kind, struct FTW *place)
{
    (void)about;
    (void)kind;
    (void)place;
    (void)remove(path);
    return 0;
}

static enum calibrate_result run_rounds(const char *folder, struct calibrate_samples *all,
                                        struct sim_builder *error_out)
{
    struct calibrate_disk *disk = NULL;
    struct calibrate_loopback *loopback = NULL;
    bool has_loopback = calibrate_loopback_open(&loopback, error_out);
    bool is_good = has_loopback && calibrate_disk_open(folder, &disk, error_out);
    for (int round = 0; is_good && round < ROUND_COUNT && !calibrate_is_interrupted(); round += 1) {
        calibrate_hash(all);
        is_good = calibrate_disk(disk, all, error_out) &&
                  calibrate_loopback(loopback, all, error_out) &&
                  calibrate_node(folder, all, error_out);
    }
    calibrate_disk_close(disk);
    calibrate_loopback_close(loopback);
    return calibrate_is_interrupted() ? CALIBRATE_INTERRUPTED
           : is_good                  ? CALIBRATE_DONE
           : has_loopback             ? CALIBRATE_UNUSABLE
                                      : CALIBRATE_FAILED;
}

enum calibrate_result calibrate_all(const char *folder, struct calibration *calibration_out,
                                    struct sim_builder *error_out)
{
    struct calibrate_samples *all = sim_calloc(CALIBRATE_QUANTITY_COUNT, sizeof *all);
    const struct load before = load_now();
    enum calibrate_result result = run_rounds(folder, all, error_out);
    const struct load after = load_now();
    calibration_out->others_busy = share_of_others(&before, &after);
    calibrate_sample(&all[CALIBRATE_NET_REDIAL], (double)RP_RAFT_RETRY_NS / RP_NS_PER_S);
    for (size_t i = 0; i < CALIBRATE_QUANTITY_COUNT; i += 1) {
        calibration_out->spreads[i] = calibrate_spread_of(&all[i]);
    }
    (void)nftw(folder, remove_entry, 16, FTW_DEPTH | FTW_PHYS);
    free(all);
    return result;
}
