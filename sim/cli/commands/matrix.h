/* The rows of `replisim matrix`: runs, each in a process of its own. cmd_matrix.c makes them and tells whether they
 * are as declared; matrix_release.c tells how one release fares in all of them. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_MATRIX_H
#define REPLISIM_SIM_CLI_COMMANDS_MATRIX_H

#include "sim/cli/common/cli.h"

#include <jansson.h>

#include "sim/script/script.h"

/* What a child tells: flat, so that it goes through a pipe as it is. */
struct matrix_report {
    bool is_complete;
    enum script_end end;
    uint64_t counts[SIM_PROPERTY_COUNT];
    uint64_t lost_count; /* files */
    char error[SCRIPT_TEXT_MAX];
};

struct matrix_row {
    const char *path; /* borrowed */
    char *scenario;   /* owned */
    enum rp_release release;
    bool has_property;
    enum sim_property property;
    struct matrix_report report;
    bool is_late;        /* it was stopped for the time that it took */
    bool is_declared_so; /* the run ended as the file says */
};

struct matrix {
    struct cli_scenarios scenarios;
    struct matrix_row *rows; /* owned */
    size_t row_count, row_capacity;
    uint64_t seed, jobs;
    double timeout_s;
    bool has_path, is_json;
    bool has_release; /* --release: every scenario is run as that one, whatever it declares */
    enum rp_release release;
};

/* Parts of both tables. */
int matrix_name_width(const struct matrix *matrix);
void matrix_print_seen(const struct matrix_row *row);
void matrix_print_repeat(const struct matrix *matrix, const struct matrix_row *row);
json_t *matrix_make_seen(const struct matrix_row *row);
/* Puts the seed in front of the object, which it takes. False: no memory. */
bool matrix_print_object(const struct matrix *matrix, json_t *object);

/* Does the violation count against the asked release? What a scenario accepts of its nodes does, too. */
struct sim_violation;
bool matrix_release_is_breach(enum rp_release release, const struct sim_violation *violation);
/* The table of --release. Gives the exit code. */
int matrix_release_tell(const struct matrix *matrix);

#endif
