#include "protocol/base/toml_keys.h"

#include "protocol/base/error.h"

struct definition {
    enum rp_toml_use use;
    uint32_t line;
    size_t table;  /* of an array of tables, the last element */
    uint8_t key[]; /* the number of the table that has the name, then the name */
};

static bool may_follow(enum rp_toml_use earlier, enum rp_toml_use use)
{
    switch (use) {
    case RP_TOML_USE_PARENT: return earlier != RP_TOML_USE_VALUE;
    case RP_TOML_USE_TABLE: return earlier == RP_TOML_USE_PARENT;
    case RP_TOML_USE_ELEMENT: return earlier == RP_TOML_USE_ELEMENT;
    case RP_TOML_USE_DOTTED: return earlier == RP_TOML_USE_DOTTED || earlier == RP_TOML_USE_PARENT;
    default: return false;
    }
}

int rp_toml_keys_define(struct rp_toml_keys *keys, size_t *table, struct rp_view name,
                        enum rp_toml_use use, uint32_t *line)
{
    const size_t key_bytes = sizeof *table + name.length_bytes;
    struct definition *added = rp_allocate(keys->definitions.alloc, sizeof *added + key_bytes);
    if (added == NULL) {
        return RP_ERR_NOMEM;
    }
    *added = (struct definition){use, *line, ++keys->table_count};
    memcpy(added->key, table, sizeof *table);
    rp_view_copy(added->key + sizeof *table, name);
    const struct rp_view key = rp_view_make(added->key, key_bytes);
    struct definition *earlier = rp_table_get(&keys->definitions, key);
    if (earlier == NULL && rp_table_put(&keys->definitions, key, added, NULL) == 0) {
        *table = added->table;
        return 0;
    }
    rp_release(keys->definitions.alloc, added);
    if (earlier == NULL) {
        return RP_ERR_NOMEM;
    }
    if (!may_follow(earlier->use, use)) {
        *line = earlier->line;
        return RP_ERR_SYNTAX;
    }
    if (earlier->use == RP_TOML_USE_PARENT && use != RP_TOML_USE_PARENT) {
        earlier->use = use;
        earlier->line = *line;
    }
    earlier->table = use == RP_TOML_USE_ELEMENT ? keys->table_count : earlier->table;
    *table = earlier->table;
    return 0;
}

void rp_toml_keys_clear(struct rp_toml_keys *keys)
{
    size_t cursor = 0;
    for (void *definition; (definition = rp_table_next(&keys->definitions, &cursor)) != NULL;) {
        rp_release(keys->definitions.alloc, definition);
    }
    rp_table_clear(&keys->definitions);
}
