/* Messages of the peer channel as Lua tables, in both directions, by the same tables as their JSON:
 * keys are those of the wire, texts may hold any bytes, times are RFC 3339 texts. */
#ifndef REPLISIM_SIM_SCRIPT_ATTACKER_SCRIPT_MESSAGE_H
#define REPLISIM_SIM_SCRIPT_ATTACKER_SCRIPT_MESSAGE_H

#include "protocol/base/types.h"
#include "sim/script/values/script_fields.h"

struct rp_message;

/* These functions check or read the field `name` of a message, which is on top of the stack. */
void script_check_field(lua_State *lua, bool is_right, const char *what, const char *name);
int64_t script_take_field_integer(lua_State *lua, const char *what, const char *name);
struct rp_view script_take_field_bytes(lua_State *lua, const char *what, const char *name);

/* The type byte of that name (wire.md 2: "FetchFile"). False: there is none. */
bool script_message_type(const char *name, uint8_t *type_out);
/* Returns the same, or raises an error that suggests the nearest type of either kind. */
uint8_t script_require_message_type(lua_State *lua, const char *what, const char *name);
#define SCRIPT_HEADER_BYTES 5 /* the length and the type of a frame */
struct rp_view script_frame_payload(struct rp_view frame);
/* Pushes the fields of a frame's payload; an empty table for what does not decode. */
void script_push_message(lua_State *lua, uint8_t type, struct rp_view payload);
/* Pushes the bytes of a frame of that type, with the fields of the table. Raises an error for unknown
 * keys, values of a wrong kind and what cannot be encoded. */
void script_push_frame(lua_State *lua, uint8_t type, int fields, const char *what);
/* The same in two steps. The message borrows from what the first leaves on the stack. */
void script_take_message(lua_State *lua, uint8_t type, int fields, const char *what,
                         struct rp_message *message_out);
void script_push_encoded(lua_State *lua, const struct rp_message *message, const char *what);
/* Pushes a table with those fields that messages of that type have. */
void script_push_known_fields(lua_State *lua, uint8_t type, int fields);

#endif
