/* Trials: does this text, run as that scenario with that seed, still fail as the first run did? Each in a
 * process of its own, so that a crash is an answer too, and several side by side. Which answers come
 * first changes nothing about what is found. */
#ifndef REPLISIM_SIM_SEARCH_SHRINK_TRIAL_H
#define REPLISIM_SIM_SEARCH_SHRINK_TRIAL_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "sim/base/hash_set.h"
#include "sim/base/memory.h"

#define SHRINK_JOBS_MAX 64
#define SHRINK_NAME_MAX 256

/* How a run failed; two runs that fail alike have the same cause, as far as one can tell. */
struct shrink_failure {
    bool is_crash; /* of the program; then `signal`, 0: an exit code of its own */
    int signal;
    char property[SHRINK_NAME_MAX]; /* of the first violation that counts and was asked for */
    char place[SHRINK_NAME_MAX];
    char what[SHRINK_NAME_MAX]; /* of a judgement of the script's own: its message
                                   (sim/result/failure_message.h) without digits; else "" */
    char file[256];             /* of a loss: the file that must be lost; "": any */
};

/* What a run came to; flat, so that it goes through a pipe as it is. */
struct shrink_report {
    bool is_complete; /* the run ended by itself: all of this is valid */
    int end;          /* enum script_end */
    bool has_target;  /* a violation of the asked property at the asked place is among them */
    bool has_failure;
    struct shrink_failure failure;
    double time_s; /* virtual; of the failure that was asked for, else of the first */
    char node[SHRINK_NAME_MAX], pod[SHRINK_NAME_MAX]; /* `pod` equals `node` if there is no pod. */
    bool is_in_final_checks;
    char detail[1024];
    double virtual_s;
    uint64_t record_count;  /* events and observations */
    uint64_t control_count; /* controls that ran as well */
    uint64_t lost_count;    /* files that no disk has any more, ... */
    double lost_s;          /* ... when the first went, and which and why */
    char lost[1024];
    char no_leader[256]; /* sim_result_no_leader, or "" */
    char error[1024];
    char at_most[128];   /* the exceeded limit as a field of `expect.at_most`, or "" */
    char remarks[16384]; /* sim_result_remarks as JSON; only a run that is recorded has them */
    char config[4096];   /* `config` of result.json, likewise */
};

/* What a run says about the target; the higher, the better. */
enum shrink_standing {
    SHRINK_STANDS_BAD,   /* it fails as the target, or has no verdict */
    SHRINK_STANDS_OTHER, /* it fails in another way */
    SHRINK_STANDS_PASSING
};

struct shrink_control {
    const char *name;           /* the function of control.lua that makes it */
    char *text;                 /* owned; of the first text */
    enum shrink_standing least; /* how that one ended */
};
#define SHRINK_CONTROLS_MAX 2

struct shrink_trials;

struct shrink_request {
    const char *path; /* of the scenario: where its `from` and `require` look */
    uint64_t seed;
    const char *property; /* whose first violation it is about; NULL: the first of the run */
    const char *const *sets;
    size_t set_count;
    bool is_no_loss; /* as `run --no-loss` */
    unsigned jobs;
    double timeout_s; /* a run; 0: from how long the first one took */
    double budget_s;  /* for all; 0: none */
    uint64_t tries_max;
    bool is_faults_only; /* leaves the rest as it is */
    double (*now)(void); /* seconds of a monotonic clock */
    bool (*is_interrupted)(void);
    void (*on_progress)(const struct shrink_trials *trials);
};

struct shrink_trials {
    const struct shrink_request *request; /* borrowed */
    struct shrink_failure target;
    uint64_t record_max; /* a run with more events and observations does not fail alike; 0: none */
    double timeout_s;    /* real seconds a run; a run that takes longer does not fail alike */
    double deadline_s;   /* of the request's clock; 0: none */
    bool is_interruptible;
    bool is_no_loss; /* A lost file takes precedence over other failures. */
    /* A text counts only when each of its controls ends as well as that of the first text. */
    struct shrink_control controls[SHRINK_CONTROLS_MAX];
    size_t control_count;
    struct sim_hash_set tried, alike; /* the texts that were run, and those that failed alike */

    /* These members describe the progress. */
    char phase[64];
    size_t fault_count; /* in the smallest scenario so far */
    double run_s; /* real seconds that the first run took up to its failure; 0: it is not over */
    double shown_s;
    uint64_t try_count, run_count;
};

/* Watches a run from within its process. */
struct sim_world;
struct shrink_observer {
    void *context;
    void (*begin)(void *context, struct sim_world *world);
    void (*end)(void *context);
};

struct shrink_job {
    const char *text; /* NULL runs the file itself, with the parameters of the request. */
    FILE *record;     /* may be NULL (sim/script/record/script_record.h) */
    bool is_cut;      /* The run ends when it fails as the target. */
    const struct shrink_observer *observer; /* may be NULL */
};
/* Runs one job. A crash is reported in `failure`. Returns false if no process could be started; `error` says why. */
bool shrink_trial_run(const struct shrink_trials *trials, struct shrink_job job,
                      struct shrink_report *report_out);

/* Runs the controls of the text (control.lua), and requires from now on those that do not fail as it does. */
void shrink_trials_add_controls(struct shrink_trials *trials, const char *text);
/* The number of the first text that fails as the target; `count`: none. */
size_t shrink_trials_first(struct shrink_trials *trials, const char *const *texts, size_t count);
/* Interrupted, out of time or of tries. */
bool shrink_trials_are_over(const struct shrink_trials *trials);
bool shrink_is_alike(const struct shrink_failure *left, const struct shrink_failure *right);
/* Returns true if a violation with these members is the target. */
bool shrink_is_target(const struct shrink_failure *target, const char *property, const char *place,
                      const char *detail);
void shrink_trials_show_progress(struct shrink_trials *trials);
void shrink_trials_clear(struct shrink_trials *trials);

#endif
