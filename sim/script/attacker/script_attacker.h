/* What the files of the attacker share; private to them.
 *
 *   script_attacker.c  the object; send, replay, and the exchange behind them
 *   script_rule.c      on the path: capture, tamper, drop, whatever kind of message it is about
 *   script_tap.c       what passes: frames, found in streams
 *   script_raft.c      consensus messages: as tables, on the path, and sent by hand
 *   script_flood.c     the options of floods */
#ifndef REPLISIM_SIM_SCRIPT_ATTACKER_SCRIPT_ATTACKER_H
#define REPLISIM_SIM_SCRIPT_ATTACKER_SCRIPT_ATTACKER_H

#include "protocol/base/table.h"
#include "sim/attack/attacker.h"
#include "sim/ports/consensus/consensus_raft.h"
#include "sim/ports/consensus/raft_wire.h"
#include "sim/ports/net/net.h"
#include "sim/script/scheduler/script_effects.h"
#include "sim/script/scheduler/script_story.h"

/* The type of a message is its byte on the peer channel, or this flag with the kind of a consensus message. */
#define SCRIPT_RAFT_TYPE 0x100u

/* Selects the messages that a capture or a rule concerns. */
struct script_selector {
    sim_site from, to; /* SIM_SITE_NONE selects any. */
    uint16_t type;
    bool has_type;
};

struct script_capture {
    struct script_selector selector;
    struct script_capture *next;
    struct script_task *task;
    struct json_t *effect; /* borrowed */
    bool is_over;
};

/* In Lua's memory, referenced by the registry until it is stopped. Its user values: the changes and
 * the function that judges. */
struct script_rule {
    struct script_selector selector;
    struct script_rule *next;
    struct json_t *effect;     /* borrowed */
    struct fault_csv_row *row; /* borrowed */
    int reference;
    bool is_drop, has_match;
    sim_chance chance;
    rp_time_ns until_ns; /* 0: until stopped */
};

/* In Lua's memory; what it owns is freed by script_attackers_end. */
struct script_attacker {
    struct script_handle handle;
    struct script *script;
    struct sim_attacker *self;    /* held by the world whose ids it goes by */
    struct script_attacker *next; /* of the script */
    /* On the path. */
    bool is_on_path;
    bool is_blind;           /* what passes is encrypted */
    struct sim_net_tap tap;  /* between its two sites */
    struct rp_table streams; /* owned: a struct script_stream for each direction of a connection */
    struct script_rule *rules;       /* in Lua's memory; in order of the calls */
    struct script_capture *captures; /* on coroutines' stacks */
};

struct script_attacker *script_take_attacker(lua_State *lua);
/* The story is over: nobody meddles any more. */
void script_attackers_end(struct script *script);

extern const struct script_call script_attacker_calls[], script_rule_calls[], script_flood_calls[];

/* ---- script_rule.c ----------------------------------------------------------------------------- */

/* A whole message on its way between the two sites. */
struct script_passing {
    struct script_attacker *attacker;
    const struct sim_net_passage *passage;
    uint16_t type;
    struct rp_view frame;    /* only on the peer channel */
    struct rp_chunk message; /* only for consensus */
    struct sim_pod *sender;  /* only for consensus */
};

/* Gives it to those who wait for such a one. */
void script_give_captures(const struct script_passing *passing);
/* Does the rule look at this passage? `type` negative: not known yet. */
bool script_rule_concerns(const struct script_rule *rule, const struct script_attacker *attacker,
                          const struct sim_net_passage *passage, int type);
/* True: the rule acts, and what goes out instead is on top of the main state's stack, "" for nothing. */
bool script_rule_acts(const struct script_rule *rule, const struct script_passing *passing);
void script_rules_stop(struct script_attacker *attacker); /* no rule any more */

/* ---- script_tap.c ------------------------------------------------------------------------------ */

/* From its birth on it sees what passes between its two sites. */
void script_tap_begin(struct script_attacker *attacker);
void script_tap_end(struct script_attacker *attacker); /* it sees nothing any more */

/* ---- script_raft.c ----------------------------------------------------------------------------- */

/* Pushes the fields of a consensus message (sim/ports/consensus/raft_wire.h): numbers and flags by name, `entries` of
 * AppendEntries, `data` of InstallSnapshot and ReadIndex. */
void script_push_raft_fields(lua_State *lua, struct rp_view bytes);
/* Pushes these bytes with the fields of the table changed, under the MAC that they came with. */
void script_push_raft_changed(lua_State *lua, struct rp_view bytes, int changes, const char *what);
/* Raises an error unless a message of that kind can take these changes. Pushes one value. */
void script_check_raft_changes(lua_State *lua, enum rp_raft_kind kind, int changes,
                               const char *what);
/* A datagram passes. */
void script_tap_datagram(struct script_attacker *attacker, const struct sim_net_passage *passage,
                         struct rp_chunk *chunk);
/* `return script_send_raft(...)`: the message of the table at 3, to that node, in the name of its `as`. */
int script_send_raft(lua_State *lua, struct script_attacker *attacker, struct sim_pod *pod,
                     enum rp_raft_kind kind);
/* The capture at 2 goes to that node again, with the options at 3. Pushes nil. */
int script_replay_raft(lua_State *lua, struct script_attacker *attacker, struct sim_pod *pod);

#endif
