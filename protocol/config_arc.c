#include "protocol/config_arc.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/bytes.h"
#include "protocol/base/cron.h"
#include "protocol/base/quantity.h"

#define ROWS(table)  (sizeof(table) / sizeof((table)[0]))
#define NUMBER_BYTES 80
#define SHOWN_BYTES  24

/* ---- Keys -------------------------------------------------------------------------------------- */

/* These keys are not simulated, but decide whether peers replicate files at all. */
static const struct rp_config_key EXTRA_KEYS[] = {
    {.name = "storage.backend", .kind = RP_CONFIG_TEXT, .rule = ""},
    {.name = "shared_storage_mode", .kind = RP_CONFIG_BOOL, .rule = ""},
    {.name = "license.key", .kind = RP_CONFIG_TEXT, .rule = ""},
};

/* Lists the names of config.h, their aliases and the extra keys. Returns NULL after the last. */
static const char *key_name_at(size_t index)
{
    if (index < ROWS(EXTRA_KEYS)) {
        return EXTRA_KEYS[index].name;
    }
    index -= ROWS(EXTRA_KEYS);
    return index < rp_config_key_count() ? rp_config_key_at(index)->name
                                         : rp_config_alias_at(index - rp_config_key_count());
}

/* Returns NULL for a name that only replisim knows. */
static const struct rp_config_key *key_if_known_to_arc(size_t index)
{
    static const char *const own_names[] = {
        "scrub_interval",     "shutdown_timeout",     "flush_leader_timeout",
        "max_staleness",      "nonce_memory_size",    "zone",
        "shared_secret_file", "second_shared_secret", "second_shared_secret_file",
        "raft_trailing_logs", "control_addr",         "flush_needs_second_copy"};
    if (index < ROWS(EXTRA_KEYS)) {
        return &EXTRA_KEYS[index];
    }
    const char *name = key_name_at(index);
    for (size_t row = 0; row < ROWS(own_names); row += 1) {
        if (strcmp(name, own_names[row]) == 0) {
            return NULL;
        }
    }
    return rp_config_key_find(rp_view_text(name));
}

/* ---- Conversions of the library `cast` --------------------------------------------------------- */

static double cast_number(enum rp_toml_kind kind, const char *text)
{
    if (kind == RP_TOML_BOOLEAN) {
        return strcmp(text, "true") == 0 ? 1 : 0;
    }
    char *end = NULL;
    double number = strtod(text, &end);
    bool is_scalar = kind == RP_TOML_STRING || kind == RP_TOML_NUMBER;
    return is_scalar && *end == '\0' && text[0] > ' ' ? number : 0;
}

/* Converts a value to an integer as Arc does. A string is parsed as a Go integer literal, which may end in ".0". */
static int64_t cast_integer(enum rp_toml_kind kind, const char *text)
{
    if (kind != RP_TOML_STRING) {
        double number = cast_number(kind, text);
        return number > -9e18 && number < 9e18 ? (int64_t)number : INT64_MIN;
    }
    char literal[NUMBER_BYTES];
    size_t length = strcspn(text, ".");
    const char *zeros = text + length + 1;
    if (text[length] == '.' && (zeros[0] != '0' || zeros[strspn(zeros, "0")] != '\0')) {
        return 0;
    }
    (void)snprintf(literal, sizeof literal, "%.*s", (int)length, text);
    int64_t integer = 0;
    return rp_quantity_parse_go_integer(rp_view_text(literal), &integer) == 0 ? integer : 0;
}

static bool cast_boolean(enum rp_toml_kind kind, const char *text)
{
    static const char *const truths[] = {"1", "t", "T", "TRUE", "true", "True"};
    for (size_t row = 0; kind == RP_TOML_STRING && row < ROWS(truths); row += 1) {
        if (strcmp(text, truths[row]) == 0) {
            return true;
        }
    }
    return kind != RP_TOML_STRING && cast_number(kind, text) != 0;
}

/* ---- Settings ---------------------------------------------------------------------------------- */

static bool is_toml_array(enum rp_toml_kind kind)
{
    return kind == RP_TOML_ARRAY || kind == RP_TOML_NESTED;
}

static void warn_of_misread_value(struct rp_arc_setting *setting, const struct rp_config_key *key,
                                  enum rp_toml_kind kind, struct rp_view written)
{
    char shown[SHOWN_BYTES + 1] = "";
    for (size_t index = 0; index < written.length_bytes && index < SHOWN_BYTES; index += 1) {
        uint8_t byte = written.bytes[index];
        shown[index] = (char)(byte < 0x20 || byte > 0x7e ? '?' : byte);
    }
    const char *quote = kind == RP_TOML_STRING ? "\"" : "";
    /* A shutdown_timeout of 0 means "off" only to replisim's node. */
    bool is_default =
        strcmp(setting->number, "0") == 0 &&
        (strncmp(key->rule, "<= 0", 4) == 0 || strcmp(key->name, "shutdown_timeout") == 0);
    (void)snprintf(setting->warning, sizeof setting->warning, "%s: Arc reads %s%s%s as %s%s",
                   key->name, quote, is_toml_array(kind) ? "a list" : shown, quote, setting->number,
                   is_default ? ", which selects the default" : "");
}

static void read_scalar(struct rp_arc_setting *setting, const struct rp_config_key *key,
                        enum rp_toml_kind kind, struct rp_view written)
{
    char text[NUMBER_BYTES] =
        ""; /* stays empty if the value is too long for a number, or contains a NUL */
    double meant = 0;
    bool is_meant_true = false, is_same = false;
    if (written.length_bytes < NUMBER_BYTES && !rp_view_has_byte(written, 0)) {
        rp_view_copy(text, written);
    }
    bool is_decimal = kind == RP_TOML_NUMBER || rp_quantity_number(written, &meant) == 0;
    meant = kind == RP_TOML_NUMBER ? cast_number(kind, text) : meant;
    if (key->kind == RP_CONFIG_BOOL) {
        bool is_true = cast_boolean(kind, text);
        (void)snprintf(setting->number, sizeof setting->number, "%s", is_true ? "true" : "false");
        is_same = rp_quantity_flag(written, &is_meant_true) == 0 && is_meant_true == is_true;
    } else if (key->kind == RP_CONFIG_INTEGER) {
        int64_t integer = cast_integer(kind, text);
        /* rp_config_set_text takes 18 digits. The limits of all keys are far lower. */
        integer = integer < -INT64_C(999999999999999999) ? -1 : integer;
        (void)snprintf(setting->number, sizeof setting->number, "%" PRId64, integer);
        is_same = is_decimal && meant == (double)integer;
    } else {
        /* The non-integer keys are fractions. A value outside 0 to 1 becomes 0, except for a limit of 1 or more. */
        double number = cast_number(kind, text), share = number > 0 && number < 1 ? number : 0;
        share = number >= 1 && strcmp(key->name, "stale_local_sweep_max_fraction") == 0 ? 1 : share;
        int length = snprintf(setting->number, sizeof setting->number, "%.6f", share);
        while (length > 1 && strchr("0.", setting->number[length - 1]) != NULL) {
            setting->number[--length] = '\0';
        }
        is_same = is_decimal && meant == number;
    }
    setting->value = rp_view_text(setting->number);
    if (!is_same) {
        warn_of_misread_value(setting, key, kind, written);
    }
}

/* Arc logs a schedule that it cannot parse, and then runs without reconciliation. */
static void read_schedule(struct rp_arc_setting *setting)
{
    struct rp_schedule schedule;
    char cause[160] = "its days of the week end at 6";
    if (rp_schedule_parse(setting->value, &schedule, cause) != 0 || schedule.has_week_day_7) {
        setting->value = rp_view_text(RP_SCHEDULE_NEVER_TEXT);
        (void)snprintf(setting->warning, sizeof setting->warning,
                       "%s: Arc rejects this schedule (%s) and never reconciles", setting->key,
                       cause);
    } else if (schedule.has_time_zone) {
        setting->is_zone_ignored = true;
        (void)snprintf(setting->warning, sizeof setting->warning, "%s: " RP_SCHEDULE_ZONE_WARNING,
                       setting->key);
    }
}

static void read_setting(size_t index, enum rp_toml_kind kind, struct rp_view written,
                         struct rp_arc_setting *setting)
{
    const struct rp_config_key *key = key_if_known_to_arc(index);
    if (key == NULL) {
        (void)snprintf(setting->warning, sizeof setting->warning,
                       "%s: Arc has no such key, and ignores it", key_name_at(index));
        return;
    }
    setting->key = key->name;
    setting->kind = key->kind;
    setting->value = written;
    if (key->kind != RP_CONFIG_TEXT) {
        read_scalar(setting, key, kind, written);
    } else if (is_toml_array(kind)) {
        setting->value = rp_view_text("");
        if (kind == RP_TOML_NESTED || written.length_bytes > 0) {
            (void)snprintf(
                setting->warning, sizeof setting->warning,
                "%s: Arc reads a list as an empty string%s", key->name,
                strcmp(key->name, "seeds") == 0
                    ? ", and so has no seeds; before 27.01.1 it expects one string with commas"
                    : "");
        }
    } else if (strcmp(key->name, "reconciliation.schedule") == 0 && written.length_bytes > 0) {
        read_schedule(setting);
    }
}

/* Compares without regard to case, as Arc does. `name` is in lower case. */
static bool consume_prefix_any_case(struct rp_view *key, const char *name)
{
    size_t length = strlen(name);
    for (size_t index = 0; index < length; index += 1) {
        uint8_t byte = index < key->length_bytes ? key->bytes[index] : 0;
        if ((byte >= 'A' && byte <= 'Z' ? byte | 0x20 : byte) != name[index]) {
            return false;
        }
    }
    *key = rp_view_skip(*key, length);
    return true;
}

bool rp_arc_read_toml_entry(const struct rp_toml_entry *entry, struct rp_arc_setting *setting_out)
{
    *setting_out = (struct rp_arc_setting){.line = entry->line};
    for (size_t index = 0; key_name_at(index) != NULL; index += 1) {
        struct rp_view rest = entry->key;
        const char *name = key_name_at(index);
        if ((strchr(name, '.') != NULL || consume_prefix_any_case(&rest, "cluster.")) &&
            consume_prefix_any_case(&rest, name) && rest.length_bytes == 0) {
            read_setting(index, entry->kind, entry->value, setting_out);
            return true;
        }
    }
    char note[160];
    if (rp_config_file_check_key(entry->key, note) == 0) {
        return false;
    }
    (void)snprintf(setting_out->warning, sizeof setting_out->warning, "%s; Arc ignores it", note);
    return true;
}

bool rp_arc_read_env_variable(const char *name, struct rp_view value,
                              struct rp_arc_setting *setting_out)
{
    *setting_out = (struct rp_arc_setting){.key = NULL};
    for (size_t index = 0; key_name_at(index) != NULL && value.length_bytes > 0; index += 1) {
        char variable[RP_CONFIG_VARIABLE_BYTES];
        rp_config_variable(key_name_at(index), variable);
        if (strcmp(name, variable) == 0) {
            read_setting(index, RP_TOML_STRING, value, setting_out);
            return true;
        }
    }
    return false;
}

struct arc_config_reader {
    rp_arc_take take;
    void *context;
};

/* NOLINTNEXTLINE(readability-non-const-parameter): the signature is that of rp_toml_take. */
static int forward_setting(void *context, const struct rp_toml_entry *entry, char note_out[160])
{
    const struct arc_config_reader *reader = context;
    struct rp_arc_setting setting;
    (void)note_out;
    if (rp_arc_read_toml_entry(entry, &setting)) {
        reader->take(reader->context, &setting);
    }
    return 0;
}

int rp_arc_read_config_file(struct rp_view text, const struct rp_alloc *alloc, rp_arc_take take,
                            void *context, char note_out[RP_CONFIG_FILE_NOTE_BYTES])
{
    struct arc_config_reader reader = {take, context};
    return rp_toml_read(text, alloc, forward_setting, &reader, note_out);
}

const char *rp_arc_image_value(const char *key)
{
    static const struct {
        const char *key, *value;
    } SETTINGS[] = {
        {"ingest.max_buffer_age_ms", "100"},
        {"ingest.max_buffer_size", "5000000"},
    };
    for (size_t row = 0; row < sizeof SETTINGS / sizeof SETTINGS[0]; row += 1) {
        if (strcmp(key, SETTINGS[row].key) == 0) {
            return SETTINGS[row].value;
        }
    }
    return NULL;
}
