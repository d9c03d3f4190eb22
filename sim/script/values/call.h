/* The declaration of a scenario call and its options. Everything else about calls is derived from these rows:
 * the methods of objects, the recorder, drills, suggestions for misspelt names, the API fuzzer, docs/reference/calls.md and the
 * definitions for editors. This header needs no Lua, so that the users of sim/script/api.h need none. */
#ifndef REPLISIM_SIM_SCRIPT_VALUES_CALL_H
#define REPLISIM_SIM_SCRIPT_VALUES_CALL_H

#include "protocol/base/types.h"

struct lua_State;
struct script_value;

/* X(name, annotation): the types of parameters and options, with their names for the Lua language server. Types up to
 * CHANCE are stored as integers. A DURATION, SIZE or DRAWN_COUNT may be a range, from which one value is drawn. */
#define SCRIPT_TYPE_TABLE(X)                                                                       \
    X(FLAG, "boolean")                                                                             \
    X(WORD, "string")   /* one of the option's `words`, stored as its index */                     \
    X(EITHER, "string") /* a WORD with two choices; errors say "is neither ... nor" */             \
    X(CHOICE, "string") /* one of two words, stored as whether it is the first */                  \
    X(RELEASE, "string")                                                                           \
    X(COUNT, "replisim.Count")                                                                     \
    X(DRAWN_COUNT, "replisim.Count")                                                               \
    X(DURATION, "replisim.Duration")                                                               \
    X(SIGNED_DURATION, "replisim.Duration")                                                        \
    X(SIZE, "replisim.Size")                                                                       \
    X(RATE, "replisim.Rate")                                                                       \
    X(FREQUENCY, "replisim.Frequency") /* stored as the mean interval */                           \
    X(CHANCE, "replisim.Probability")                                                              \
    X(DURATION_RANGE, "replisim.Duration")                                                         \
    X(INTERVAL, "replisim.Duration") /* a DURATION_RANGE that is not always zero */                \
    X(FILE_SIZE, "replisim.Size")    /* stored as a range of sizes */                              \
    X(TEXT, "string")                                                                              \
    X(NAME, "string")                                                                              \
    X(PATH, "string") /* is stored as a view */                                                    \
    X(CONFIG, "replisim.Config")                                                                   \
    X(NODE, "replisim.NodeOrId")                                                                   \
    X(TABLE, "table")          /* has `options` of its own */                                      \
    X(NODES, "replisim.Nodes") /* This type and the following ones need a `read` function. */      \
    X(NUMBER, "number")                                                                            \
    X(FUNCTION, "function")                                                                        \
    X(LIST, "any[]")                                                                               \
    X(MESSAGE_TYPE, "string")                                                                      \
    X(MESSAGE, "table|string")                                                                     \
    X(COMMAND, "table")                                                                            \
    X(CAPTURE, "replisim.Capture")                                                                 \
    X(ANY, "any")

#define SCRIPT_TYPE_ENUM(name, annotation) SCRIPT_##name,
enum script_type { SCRIPT_TYPE_TABLE(SCRIPT_TYPE_ENUM) };

/* The place of a member in the struct that receives the options. */
struct script_struct_field {
    size_t offset, size_bytes;
};
#define SCRIPT_MEMBER(type, member)                                                                \
    {                                                                                              \
        offsetof(type, member), sizeof(typeof(((type *)0)->member))                                \
    }
/* Like SCRIPT_MEMBER, for an option that is read into a single variable instead of a struct. */
#define SCRIPT_WHOLE(type)                                                                         \
    {                                                                                              \
        0, sizeof(type)                                                                            \
    }
#define SCRIPT_WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Selects how errors name an option: "n:stop: grace", "n:stop" or "grace". */
enum script_label { SCRIPT_LABEL_BOTH, SCRIPT_LABEL_TABLE, SCRIPT_LABEL_KEY };

/* One key of a table. Errors list the keys in the order of their rows. A zeroed row ends an array of rows. */
struct script_option {
    const char *key;
    enum script_type type;
    /* Options are read in ascending order of `pass`, then in array order. Reading a range draws a random number, so
     * changing this order changes the runs of existing scenarios. */
    int pass;
    struct script_struct_field to;      /* receives the value */
    struct script_struct_field given;   /* a bool that is set if the key is present */
    struct script_struct_field version; /* an rp_version that a RELEASE sets too */
    void (*read)(
        const struct script_value *value); /* if set, overrides the type's default parser */
    const char *const *words;              /* the allowed values of a WORD, EITHER or CHOICE */
    const struct script_option *options;   /* the rows of an inner table */
    uint64_t min, max;                     /* `min` defaults to 1; a `max` of zero is no limit. */
    const char *if_smaller; /* if set, `min` is enforced; the error text after the option's name */
    const char *if_missing; /* if set, the key is required; the error text after the key */
    const char *annotation; /* overrides the type's annotation for the Lua language server */
    const char *summary;    /* the meaning, for the reference */
    const char *by_default; /* for the reference: the value that the call assumes without the key */
    enum script_label label;
    unsigned
        variant; /* The option applies only if the call's or table's `variant` has all these bits. */
    bool is_manual;       /* The call's C function reads this key itself. */
    bool is_required;     /* A missing key is read as nil, which raises a type error. */
    bool may_be_function; /* A function of the scenario's parameters may compute the value. */
    bool may_be_false;    /* `read` accepts false too. */
};

/* The kind of a call decides how it is recorded, and how it is treated when a failing scenario is minimized. */
enum script_call_kind {
    SCRIPT_CALL_FAULT,  /* begins or ends a fault */
    SCRIPT_CALL_WORK,   /* a normal operation by a user or an operator */
    SCRIPT_CALL_WAIT,   /* waits for the cluster */
    SCRIPT_CALL_TIME,   /* controls when the scenario's steps run */
    SCRIPT_CALL_JUDGE,  /* a check: evaluates a function or a value of the scenario */
    SCRIPT_CALL_LOOK,   /* only reads state */
    SCRIPT_CALL_RANDOM, /* injects random faults, which are recorded one by one */
    SCRIPT_CALL_UNKNOWN
};

/* The effect of a fault call tells `shrink` whether a scenario is milder without that call. */
enum script_effect {
    SCRIPT_BEGINS, /* The call begins a fault. */
    SCRIPT_ENDS,   /* The call ends one. */
    SCRIPT_SETS, /* The call ends one if its last argument is empty, false or 0, and else begins one. */
    SCRIPT_LASTS /* The call makes a change that only a further change undoes. */
};

/* A guard is a check made before a call's C function runs. SCRIPT_CHANGES and SCRIPT_SLEEPS imply SCRIPT_READS. */
enum script_guard {
    SCRIPT_UNGUARDED, /* No check; the function validates its Lua `self` itself. */
    SCRIPT_READS,     /* The Lua `self` must be the right kind of object. */
    SCRIPT_CHANGES, /* The call is refused inside a predicate, such as the function given to c:wait. */
    SCRIPT_SLEEPS /* The call is refused inside a predicate, and wherever Lua cannot yield. */
};

#define SCRIPT_PARAMETER_MAX 3

struct script_call {
    const char *name; /* "n:stop": the prefix of an object (handles.h), a colon and the method */
    int (*function)(struct lua_State *lua);
    const char *summary;
    const char
        *details; /* Markdown that follows the summary; a line for each paragraph or list item */
    struct script_parameter {
        const char *name; /* ends with "?" if the argument is optional */
        enum script_type type;
    } parameters[SCRIPT_PARAMETER_MAX];
    const struct script_option *options; /* the keys of a table that follows the parameters */
    const char *label;                   /* replaces `name` in errors about options */
    const char *result;                  /* the return type, for the Lua language server */
    enum script_call_kind kind;
    enum script_effect effect;
    enum script_guard guard;
    unsigned variant;     /* bit flags that select which `options` apply */
    int argument;         /* distinguishes calls that share a function */
    bool needs_options;   /* The table may not be omitted. */
    bool accepts_false;   /* The function accepts false in place of the table. */
    bool acts_on_process; /* The call is prevented on a successor whose predecessor still runs. */
    bool works_in_drills;
};

/* Declares one struct script_call. Designated initializers may follow the summary. A zeroed struct ends an array. */
#define SCRIPT_CALL(call, c_function, call_kind, call_guard, ...)                                  \
    {                                                                                              \
        .name = (call), .function = (c_function), .kind = SCRIPT_CALL_##call_kind,                 \
        .guard = SCRIPT_##call_guard, .summary = __VA_ARGS__                                       \
    }
#define SCRIPT_PARAMETERS(...) .parameters = {__VA_ARGS__}

static inline bool script_option_applies(const struct script_option *option, unsigned variant)
{
    return (option->variant & ~variant) == 0;
}

const char *script_call_text(enum script_call_kind kind);
const char *script_call_method(const struct script_call *call); /* returns "stop" for "n:stop" */

#endif
