/* A reader of TOML that returns one assignment at a time, with its full key and its value as text, so that a file
 * says the same as the environment does. The keys of an inline table are returned like those of any table. The keys of
 * an array of tables have "[]" after its name, as in "rule[].days".
 *
 * The reader accepts what Arc's releases accept, which is TOML 1.0 and the escape \e. No message quotes a value, which
 * may be a secret. */
#ifndef REPLISIM_PROTOCOL_BASE_TOML_H
#define REPLISIM_PROTOCOL_BASE_TOML_H

#include "protocol/base/toml_keys.h"

#define RP_TOML_DEPTH_MAX  64 /* nesting of arrays and inline tables */
#define RP_TOML_NOTE_BYTES 192

enum rp_toml_kind {
    RP_TOML_STRING, /* the value has quotes and escapes removed */
    RP_TOML_NUMBER, /* the value is written in decimal digits */
    RP_TOML_BOOLEAN,
    RP_TOML_DATE,  /* a date or a time, as written */
    RP_TOML_ARRAY, /* the elements are joined by commas */
    RP_TOML_NESTED /* an array that holds arrays or tables; the value is empty */
};

struct rp_toml_entry {
    struct rp_view key; /* "cluster.seeds": the table's name and the key's, joined by dots */
    enum rp_toml_kind kind;
    struct rp_view value;
    uint32_t line; /* the key's line, from 1 */
};

struct rp_toml_parser {
    const struct rp_alloc *alloc;
    struct rp_view text; /* borrowed */
    size_t at;
    uint32_t line;
    uint8_t *key, *value; /* owned; wiped on clear */
    size_t key_bytes, value_bytes;
    struct rp_toml_keys keys;
    struct rp_toml_scope {
        size_t table, key_bytes;
    } scopes[1 + RP_TOML_DEPTH_MAX]; /* the table of the last header, then each open inline table */
    size_t inline_count;
    int error;       /* the first error */
    char cause[112]; /* describes `error` */
};

/* The text must outlive the reader. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_toml_init(struct rp_toml_parser *toml, const struct rp_alloc *alloc,
                             struct rp_view text);
void rp_toml_clear(struct rp_toml_parser *toml);

/* Reads an assignment, valid until the next call. `has_entry_out` is false at the end. Errors: RP_ERR_NOMEM,
 * RP_ERR_SYNTAX (`note_out` says what is wrong in line `toml->line`, without that number). An error ends the reading. */
RP_MUST_USE int rp_toml_next_entry(struct rp_toml_parser *toml, struct rp_toml_entry *entry_out,
                                   bool *has_entry_out, char note_out[160]);

/* The entry is borrowed for the call. An error ends the reading, and `note_out` then says why. */
typedef int (*rp_toml_take)(void *context, const struct rp_toml_entry *entry, char note_out[160]);
/* Calls `take_entry` for each assignment. Errors: RP_ERR_NOMEM, RP_ERR_SYNTAX and those of `take_entry`. `note_out`
 * then begins with the line number, as in "12: ...". */
RP_MUST_USE int rp_toml_read(struct rp_view text, const struct rp_alloc *alloc,
                             rp_toml_take take_entry, void *context,
                             char note_out[RP_TOML_NOTE_BYTES]);

#endif
