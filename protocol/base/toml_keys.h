/* Records the keys and tables that a TOML text has defined, and applies TOML's rules on defining them again.
 *
 * Tables have numbers. A name is looked up in a hash table, together with the number of the table that has it. */
#ifndef REPLISIM_PROTOCOL_BASE_TOML_KEYS_H
#define REPLISIM_PROTOCOL_BASE_TOML_KEYS_H

#include "protocol/base/table.h"

/* What a part of a key defines. The examples show the part `a`. */
enum rp_toml_use {
    RP_TOML_USE_PARENT,  /* [a.b] */
    RP_TOML_USE_TABLE,   /* [a] */
    RP_TOML_USE_ELEMENT, /* [[a]] */
    RP_TOML_USE_DOTTED,  /* a.b = 1 */
    RP_TOML_USE_VALUE    /* a = 1, or a = { b = 1 } */
};

struct rp_toml_keys {
    struct rp_table definitions; /* owns its values */
    size_t table_count;          /* the highest number of a table; the root is 0 */
};

/* Defines `name` in the table number `*table`, which then becomes the number of the name's own table. Errors:
 * RP_ERR_NOMEM; RP_ERR_SYNTAX (the name is taken, and `*line` becomes the line that defined it). */
RP_MUST_USE int rp_toml_keys_define(struct rp_toml_keys *keys, size_t *table, struct rp_view name,
                                    enum rp_toml_use use, uint32_t *line);
void rp_toml_keys_clear(struct rp_toml_keys *keys);

#endif
