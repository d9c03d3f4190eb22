#include "protocol/base/quantity.h"

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"

/* This type holds eighteen digits times the nanoseconds of a day, or times a pebibyte. */
__extension__ typedef unsigned __int128 wide_uint;

#define DIGITS_MAX  18
#define ROWS(table) (sizeof(table) / sizeof(table)[0])

/* ---- Text ------------------------------------------------------------------------------------ */

static void skip_spaces(struct rp_view *text)
{
    while (text->length_bytes > 0 && (text->bytes[0] == ' ' || text->bytes[0] == '\t')) {
        *text = rp_view_skip(*text, 1);
    }
}

static uint8_t to_lower_ascii(uint8_t byte)
{
    return byte >= 'A' && byte <= 'Z' ? (uint8_t)(byte | 0x20) : byte;
}

/* Consumes `word` in either case. `exact` is a letter whose case must match, or 0. */
static bool consume_word(struct rp_view *text, const char *word, char exact)
{
    size_t length = strlen(word);
    if (text->length_bytes < length) {
        return false;
    }
    for (size_t index = 0; index < length; index += 1) {
        uint8_t wanted = (uint8_t)word[index], got = text->bytes[index];
        bool is_exact = exact != 0 && to_lower_ascii(wanted) == (uint8_t)exact;
        if (is_exact ? wanted != got : to_lower_ascii(wanted) != to_lower_ascii(got)) {
            return false;
        }
    }
    *text = rp_view_skip(*text, length);
    return true;
}

/* ---- Numbers --------------------------------------------------------------------------------- */

/* A decimal number as digits and a power of ten: 1.25 is 125 with scale 100. */
struct decimal {
    uint64_t digits, scale;
};

/* Consumes a number such as "12", "1.5", ".5" or "5.", and the spaces around it. */
static bool parse_decimal(struct rp_view *text, struct decimal *decimal_out)
{
    struct decimal decimal = {0, 1};
    size_t count = 0;
    bool has_point = false;
    skip_spaces(text);
    for (; text->length_bytes > 0; *text = rp_view_skip(*text, 1)) {
        uint8_t byte = text->bytes[0];
        if (byte == '.' && !has_point) {
            has_point = true;
            continue;
        }
        if (!rp_is_digit(byte)) {
            break;
        }
        if (count == DIGITS_MAX) {
            return false;
        }
        count += 1;
        decimal.digits = decimal.digits * 10 + (uint64_t)(byte - '0');
        decimal.scale *= has_point ? 10 : 1;
    }
    skip_spaces(text);
    *decimal_out = decimal;
    return count > 0;
}

static bool consume_minus_sign(struct rp_view *text)
{
    skip_spaces(text);
    return consume_word(text, "-", 0);
}

/* Computes decimal * numerator / denominator, which must be a whole number that fits an int64_t. */
static int scale_to_whole_number(const struct decimal *decimal, uint64_t numerator,
                                 uint64_t denominator, uint64_t *value_out)
{
    wide_uint product = (wide_uint)decimal->digits * numerator;
    wide_uint divisor = (wide_uint)decimal->scale * denominator;
    if (product % divisor != 0 || product / divisor > INT64_MAX) {
        return RP_ERR_TYPE;
    }
    *value_out = (uint64_t)(product / divisor);
    return 0;
}

int rp_quantity_count(struct rp_view text, uint64_t *count_out)
{
    struct decimal decimal;
    bool is_negative = consume_minus_sign(&text);
    if (!parse_decimal(&text, &decimal) || text.length_bytes > 0) {
        return RP_ERR_SYNTAX;
    }
    return is_negative ? RP_ERR_TYPE : scale_to_whole_number(&decimal, 1, 1, count_out);
}

int rp_quantity_parse_go_integer(struct rp_view text, int64_t *integer_out)
{
    static const char DIGITS[] = "0123456789abcdef";
    bool is_negative = !consume_word(&text, "+", 0) && consume_word(&text, "-", 0);
    size_t base = consume_word(&text, "0x", 0)                    ? 16
                  : consume_word(&text, "0o", 0)                  ? 8
                  : consume_word(&text, "0b", 0)                  ? 2
                  : text.length_bytes > 0 && text.bytes[0] == '0' ? 8
                                                                  : 10;
    wide_uint magnitude = 0;
    /* An underscore is allowed between two digits, or after the prefix of the base. */
    bool is_after_digit = false, is_underscore_allowed = base != 10;
    for (; text.length_bytes > 0; text = rp_view_skip(text, 1)) {
        const char *digit = memchr(DIGITS, to_lower_ascii(text.bytes[0]), base);
        if (digit == NULL && (text.bytes[0] != '_' || !is_underscore_allowed)) {
            return RP_ERR_SYNTAX;
        }
        is_after_digit = is_underscore_allowed = digit != NULL;
        magnitude = digit == NULL ? magnitude : magnitude * base + (size_t)(digit - DIGITS);
        if (magnitude > INT64_MAX) {
            return RP_ERR_TYPE;
        }
    }
    *integer_out = is_negative ? -(int64_t)magnitude : (int64_t)magnitude;
    return is_after_digit ? 0 : RP_ERR_SYNTAX;
}

int rp_quantity_number(struct rp_view text, double *number_out)
{
    struct decimal decimal;
    bool is_negative = consume_minus_sign(&text);
    if (!parse_decimal(&text, &decimal) || text.length_bytes > 0) {
        return RP_ERR_SYNTAX;
    }
    double magnitude = (double)decimal.digits / (double)decimal.scale;
    *number_out = is_negative ? -magnitude : magnitude;
    return 0;
}

int rp_quantity_share(struct rp_view text, double *share_out)
{
    struct rp_view rest = text;
    struct decimal decimal;
    if (!parse_decimal(&rest, &decimal) || !consume_word(&rest, "%", 0)) {
        return rp_quantity_number(text, share_out);
    }
    skip_spaces(&rest);
    /* Divide only once, so that "25%" is exactly the same number as 0.25. */
    *share_out = (double)decimal.digits / ((double)decimal.scale * 100);
    return rest.length_bytes == 0 ? 0 : RP_ERR_SYNTAX;
}

int rp_quantity_flag(struct rp_view text, bool *flag_out)
{
    static const char *const words[] = {"false", "true", "0", "1"};
    for (size_t row = 0; row < ROWS(words); row += 1) {
        struct rp_view rest = text;
        if (consume_word(&rest, words[row], 0) && rest.length_bytes == 0) {
            *flag_out = row % 2 == 1;
            return 0;
        }
    }
    return RP_ERR_SYNTAX;
}

/* ---- Durations ------------------------------------------------------------------------------- */

#define MINUTE_NS (60 * RP_NS_PER_S)
#define HOUR_NS   (60 * MINUTE_NS)

/* Unit names are matched in order, so each must come before any shorter name that is its prefix. */
static const struct {
    const char *name;
    uint64_t ns;
} DURATION_UNITS[] = {
    {"ns", 1},
    {"us", RP_NS_PER_US},
    {"\xc2\xb5s", RP_NS_PER_US}, /* the micro sign, and the Greek letter */
    {"\xce\xbcs", RP_NS_PER_US},
    {"ms", RP_NS_PER_MS},
    {"seconds", RP_NS_PER_S},
    {"second", RP_NS_PER_S},
    {"sec", RP_NS_PER_S},
    {"s", RP_NS_PER_S},
    {"minutes", MINUTE_NS},
    {"minute", MINUTE_NS},
    {"min", MINUTE_NS},
    {"m", MINUTE_NS},
    {"hours", HOUR_NS},
    {"hour", HOUR_NS},
    {"h", HOUR_NS},
    {"days", 24 * HOUR_NS},
    {"day", 24 * HOUR_NS},
    {"d", 24 * HOUR_NS},
};

/* Consumes a unit, which no letter may follow. Returns its length in nanoseconds, or 0. */
static uint64_t parse_duration_unit(struct rp_view *text)
{
    for (size_t row = 0; row < ROWS(DURATION_UNITS); row += 1) {
        const char *name = DURATION_UNITS[row].name;
        struct rp_view rest = *text;
        char exact = strcmp(name, "m") == 0 ? 'm' : 0;
        if (consume_word(&rest, name, exact) &&
            (rest.length_bytes == 0 || rest.bytes[0] == ' ' || rp_is_digit(rest.bytes[0]))) {
            *text = rest;
            return DURATION_UNITS[row].ns;
        }
    }
    return 0;
}

int rp_quantity_duration(struct rp_view text, uint64_t plain_ns, int64_t *duration_ns_out)
{
    wide_uint sum_ns = 0;
    uint64_t last_ns = 0;
    bool is_negative = consume_minus_sign(&text);
    do {
        struct decimal decimal;
        if (!parse_decimal(&text, &decimal)) {
            return RP_ERR_SYNTAX;
        }
        bool is_plain = last_ns == 0 && text.length_bytes == 0;
        uint64_t unit_ns = is_plain ? plain_ns : parse_duration_unit(&text);
        if (unit_ns == 0 || (last_ns != 0 && unit_ns >= last_ns)) {
            return RP_ERR_SYNTAX;
        }
        last_ns = unit_ns;
        sum_ns += ((wide_uint)decimal.digits * unit_ns + decimal.scale / 2) / decimal.scale;
        skip_spaces(&text);
    } while (text.length_bytes > 0);
    if (sum_ns > INT64_MAX) {
        return RP_ERR_TYPE;
    }
    *duration_ns_out = is_negative ? -(int64_t)sum_ns : (int64_t)sum_ns;
    return 0;
}

/* ---- Sizes and rates ------------------------------------------------------------------------- */

/* Unit names are matched in order, so each must come before any shorter name that is its prefix. */
static const struct {
    const char *name;
    uint64_t factor;
} PREFIXES[] = {
    {"Ki", UINT64_C(1) << 10},
    {"Mi", UINT64_C(1) << 20},
    {"Gi", UINT64_C(1) << 30},
    {"Ti", UINT64_C(1) << 40},
    {"Pi", UINT64_C(1) << 50},
    {"k", 1000},
    {"M", 1000000},
    {"G", UINT64_C(1000000000)},
    {"T", UINT64_C(1000000000000)},
    {"P", UINT64_C(1000000000000000)},
};

static uint64_t parse_size_multiplier(struct rp_view *text)
{
    for (size_t row = 0; row < ROWS(PREFIXES); row += 1) {
        if (consume_word(text, PREFIXES[row].name, 0)) {
            return PREFIXES[row].factor;
        }
    }
    return 1;
}

int rp_quantity_size(struct rp_view text, uint64_t plain_bytes, uint64_t *size_bytes_out)
{
    struct decimal decimal;
    bool is_negative = consume_minus_sign(&text);
    if (!parse_decimal(&text, &decimal)) {
        return RP_ERR_SYNTAX;
    }
    uint64_t factor = plain_bytes;
    if (text.length_bytes > 0) {
        /* "m" means a thousandth in Kubernetes, but a million elsewhere. */
        bool is_milli = text.bytes[0] == 'm' && (text.length_bytes == 1 || text.bytes[1] == ' ');
        factor = parse_size_multiplier(&text);
        (void)consume_word(&text, "B", 0);
        skip_spaces(&text);
        if (is_milli || text.length_bytes > 0) {
            return RP_ERR_SYNTAX;
        }
    }
    return is_negative ? RP_ERR_TYPE : scale_to_whole_number(&decimal, factor, 1, size_bytes_out);
}

int rp_quantity_rate(struct rp_view text, uint64_t *bytes_per_s_out)
{
    static const struct {
        const char *name;
        uint64_t per_byte;
    } units[] = {{"bit/s", 8}, {"bit", 8}, {"bps", 8}, {"B/s", 1}};
    struct decimal decimal;
    bool is_negative = consume_minus_sign(&text);
    if (!parse_decimal(&text, &decimal)) {
        return RP_ERR_SYNTAX;
    }
    uint64_t factor = 1, per_byte = text.length_bytes == 0 ? 1 : 0;
    if (text.length_bytes > 0) {
        factor = parse_size_multiplier(&text);
        for (size_t row = 0; row < ROWS(units) && per_byte == 0; row += 1) {
            per_byte = consume_word(&text, units[row].name, 'b') ? units[row].per_byte : 0;
        }
        skip_spaces(&text);
    }
    if (per_byte == 0 || text.length_bytes > 0) {
        return RP_ERR_SYNTAX;
    }
    return is_negative || decimal.digits == 0
               ? RP_ERR_TYPE
               : scale_to_whole_number(&decimal, factor, per_byte, bytes_per_s_out);
}
