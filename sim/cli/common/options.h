/* Commands and their options, as tables. Parsing, help, the manual page and shell completion all follow from them.
 *
 * A process runs one command, so the rows point to static variables, whose initial values are the defaults. What the
 * rows collect is kept until the process ends. Options and other arguments may come in any order. A value is written
 * as `--name value`, `--name=value`, `-n value` or `-nvalue`, and `--` ends the options. */
#ifndef REPLISIM_SIM_CLI_COMMON_OPTIONS_H
#define REPLISIM_SIM_CLI_COMMON_OPTIONS_H

#include "sim/base/memory.h"
#include "sim/cli/common/cli.h"
#include "sim/cli/common/ownership.h"
#include "sim/tools/node/settings.h"

struct cli_words {
    const char **items; /* The strings belong to argv. */
    size_t count, capacity;
};

struct cli_properties {
    enum sim_property items[SIM_PROPERTY_COUNT]; /* without duplicates */
    size_t count;
};

/* One row of an option table: an option, or a line of help. A row {0} ends a table. A row that repeats a name only
 * adds help for another form of the value. A name without a dash describes a first positional argument. */
struct cli_option {
    const char *name;       /* "--out" */
    const char *value_name; /* "DIR"; NULL if the option takes no value */
    const char *alias;      /* "-o"; help lists it after the name */
    /* Help wraps this text, and -h and completion show its first clause. An option without help
     * shares the next one's. */
    const char *help;
    const char *prose; /* A row with prose is not an option: help prints the text in its place. */

    /* These variables receive the option unconverted. They may be combined with one of the variables below. */
    bool *flag;
    const char **text, **file, **folder; /* `file` and `folder` also get path completion. */
    struct cli_words *list;
    bool is_output; /* The command writes `file`, so its folder is created first. */
    const char
        *mark; /* The output is a report, and replaces only a file with this mark (ownership.h). */

    /* These variables receive the option's value after it is validated and converted. */
    uint64_t *number;
    uint32_t *count;
    uint64_t min, max; /* The limits of a number or count. A `max` of zero means 2^64-1. */
    double *seconds;
    enum rp_release *release;
    struct cli_properties *properties;
    struct cli_sets *parameters, *config, *limits, *release_set;
    /* Receives the argument as the value of `key`; without `key`, the argument is a file or KEY=VALUE. */
    struct live_settings *settings;
    const char *key;
    /* A callback that parses any other kind of value; for a flag it receives the flag's name. Returns false after
     * printing an error. */
    bool (*take)(const char *value);

    /* These members add shell completions to those that the type of the option's variable implies. */
    const char *suggestions; /* words, separated by spaces */
    void (*complete)(void);
};

#define CLI_HEADING(text)                                                                          \
    {                                                                                              \
        .prose = "\n" text "\n"                                                                    \
    }

/* sim/cli/views/help.lua describes the markup of the texts. */
struct cli_command {
    const char *name;
    const char *group;   /* the heading in the overview, if a group of commands starts here */
    const char *summary; /* one line that starts with a verb */
    const char *usage;   /* what follows "replisim NAME", one line for each form */
    const char *prose;   /* printed above the examples */
    /* A heading and command lines. -h prints them up to the third that runs this command. */
    const char *examples;
    const struct cli_option *options;
    const char *common_options; /* the names of the options that -h lists, separated by spaces */
    const char *epilogue;       /* printed below the options, such as the exit codes */

    /* Positional arguments go to `words` or to `take_word`. With neither, they are an error. */
    struct cli_words *words;
    bool (*take_word)(const char *word); /* Returns false after printing an error. */
    /* If set, this function gets each argument after `--` first. It returns false for a positional argument. */
    bool (*claim_trailing)(const char *word);
    /* If set, prints shell completions for the first positional argument. */
    void (*complete_first)(void);
    void (*complete)(void);

    /* If set, this function parses the arguments instead of cli_parse. It may call cli_parse itself. */
    bool (*parse)(const struct cli_command *command, int argc, char **argv);
    bool refuses_repeats; /* Giving an option twice is an error, unless it collects a list. */
    bool is_simulation;   /* The command runs simulations, so main prepares the process for them. */
    int (*run)(void);     /* Returns the exit code. */
};

/* Parses the arguments after argv[0], checks the output files and creates their folders, and runs the command.
 * Returns the exit code. */
int cli_execute(const struct cli_command *command, int argc, char **argv);
/* Does the same as a part of the running command, whose name stays in the messages. */
int cli_execute_inner(const struct cli_command *command, int argc, char **argv);
/* Stores the arguments after argv[0] in their targets. Returns false after printing an error. */
bool cli_parse(const struct cli_command *command, int argc, char **argv);

/* The command that was parsed last, and the options that it has got, in their order. */
struct cli_given {
    const struct cli_command *command;
    struct cli_given_option {
        const char *name;  /* the spelling with two dashes */
        const char *value; /* NULL for a flag */
    } * items;
    size_t count, capacity;
};
const struct cli_given *cli_given_options(void);
/* Returns whether that command has got the option. */
bool cli_has_option(const char *name);
/* Gives it one more option, as if that had been typed. Returns false after printing an error. */
bool cli_give_option(const struct cli_option *row, const char *value);

/* Returns the first row with this name or alias, or NULL. */
const struct cli_option *cli_option_find(const struct cli_command *command, struct rp_view name);

static inline bool cli_option_is_end(const struct cli_option *row)
{
    return row->name == NULL && row->prose == NULL;
}

/* Helpers for the `take` callbacks of options. Each returns false after printing an error. */
bool cli_take_number(const char *name, const char *value, uint64_t min, uint64_t max,
                     uint64_t *number_out);
bool cli_take_seconds(const char *name, const char *value, double *seconds_out);
bool cli_take_release(const char *value, enum rp_release *release_out);
bool cli_take_setting(struct live_settings *settings, const char *key, const char *value);

/* Returns false after printing an error if the release cannot be used with real processes. */
bool cli_check_wire(enum rp_release release);

/* Accepts decimal digits only, 0 to 2^64-1. */
bool cli_parse_u64(const char *text, uint64_t *value_out);
/* Accepts "90", "1.5" or "1m30s", above 0. */
bool cli_parse_seconds(const char *text, double *seconds_out);

/* Returns the number of processors, within 1 and `max`. */
uint32_t cli_default_jobs(uint32_t max);

#endif
