#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/base/toml.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

/* ---- Helpers ----------------------------------------------------------------------------------- */

static struct test_alloc memory;

static void setup(void)
{
    test_alloc_init(&memory);
}

/* Writes "1 a.b=value|" for each assignment, then "!3 cause" if there was an error. */
static void parse_toml_to_summary(const char *text, char told[1024])
{
    struct rp_toml_parser toml;
    struct rp_toml_entry entry;
    char note[160];
    bool has_entry = true;
    size_t used = 0;
    told[0] = '\0';
    ck_assert_int_eq(rp_toml_init(&toml, &memory.alloc, rp_view_text(text)), 0);
    while (has_entry) {
        int error = rp_toml_next_entry(&toml, &entry, &has_entry, note);
        ck_assert(error == 0 || (error == RP_ERR_SYNTAX && !has_entry));
        int length = 0;
        if (error != 0) {
            length = snprintf(told + used, 1024 - used, "!%u %s", toml.line, note);
        } else if (has_entry) {
            length = snprintf(told + used, 1024 - used, "%u %.*s=%.*s|", entry.line,
                              (int)entry.key.length_bytes, (const char *)entry.key.bytes,
                              (int)entry.value.length_bytes, (const char *)entry.value.bytes);
        }
        used += (size_t)length;
    }
    rp_toml_clear(&toml);
    ck_assert_uint_eq(memory.live_count, 0);
}

struct parse_case {
    const char *text, *told;
};

static void check_parse_case(const struct parse_case *row)
{
    char told[1024];
    parse_toml_to_summary(row->text, told);
    ck_assert_msg(strcmp(told, row->told) == 0, "%s\ngave      %s\nexpected  %s", row->text, told,
                  row->told);
}

/* ---- Tests ------------------------------------------------------------------------------------- */

/* Covers the syntax that configuration files use. */
TEST(assignments_are_read_with_their_table, .end = 18)
{
    static const struct parse_case rows[] = {
        {"", ""},
        {"a = 1", "1 a=1|"},
        {"# of Arc\n\n[cluster]\nrole = \"writer\" # who\n[server]\nport=8000\n",
         "4 cluster.role=writer|6 server.port=8000|"},
        {"[ a . \"b c\" ]\n d . 'e' = true", "2 a.b c.d.e=true|"},
        {"[a]\nx = 1\n[b.c]\ny = 2\n[b]\nz = 3", "2 a.x=1|4 b.c.y=2|6 b.z=3|"},
        {"a = \"\"\nb = ''", "1 a=|2 b=|"},
        {"a = \"tab\\there, \\\"q\\\", \\u00e9 \\U0001F600\"",
         "1 a=tab\there, \"q\", \xc3\xa9 \xf0\x9f\x98\x80|"},
        {"a = 'C:\\no\\escape'", "1 a=C:\\no\\escape|"},
        {"a = \"\"\"\nfirst\nsecond \\\n   third\"\"\"\nb = 1", "1 a=first\nsecond third|5 b=1|"},
        {"a = '''\nit's ''two'' \\'''", "1 a=it's ''two'' \\|"},
        {"a = \"\"\"\"quoted\"\"\"\"", "1 a=\"quoted\"|"},
        {"a = +1_000\nb = -0.5\nc = 6e2\nd = 0xff\ne = 0o17\nf = 0b101\ng = inf",
         "1 a=1000|2 b=-0.5|3 c=6e2|4 d=255|5 e=15|6 f=5|7 g=inf|"},
        {"a = []\nb = [ 1, 2 ]\nc = [\n  \"x:1\", # one\n  'y:2',\n]\nd = 1",
         "1 a=|2 b=1,2|3 c=x:1,y:2|7 d=1|"},
        {"[t]\na = { b = 1, c.d = 'x', e = { f = [1, 2] }, g = {} }\nh = 2",
         "2 t.a.b=1|2 t.a.c.d=x|2 t.a.e.f=1,2|3 t.h=2|"},
        {"a = [[1, 2], ['x']]\nb = [{ c = 1, 'd' = [{}] },\n {}]\ne = 1", "1 a=|2 b=|4 e=1|"},
        {"[[a.b]]\nc = 1\n[[ a.b ]]\nc = 2\n[d]\ne = 3", "2 a.b[].c=1|4 a.b[].c=2|6 d.e=3|"},
        {"a = 2026-12-20\nb = 07:32:00.5\nc = 2026-12-20 07:32:00+01:00 # x\nd = [2026-12-20 ]",
         "1 a=2026-12-20|2 b=07:32:00.5|3 c=2026-12-20 07:32:00+01:00|4 d=2026-12-20|"},
        {"a = 0.123456789012345678901234567890123456789\nb = 0o777777777777777777777",
         "1 a=0.123456789012345678901234567890123456789|2 b=9223372036854775807|"},
    };
    check_parse_case(&rows[_i]);
}

/* Tabs and the style of line endings do not change the result. */
TEST(forms_of_saving_mean_nothing, .end = 3)
{
    static const struct parse_case rows[] = {
        {"[a]\r\nb\t=\t1\t\r\nc = 2", "2 a.b=1|3 a.c=2|"},
        {"[a]\nb = \"\"\"\r\nx\r\ny\"\"\"\r\n\r\nc = 2", "2 a.b=x\ny|6 a.c=2|"},
        {"a = 1 # the end has no line end", "1 a=1|"},
    };
    check_parse_case(&rows[_i]);
}

/* Invalid TOML is refused with line and cause. The message does not quote the value, which may be a secret. */
TEST(the_rest_is_refused_by_line_and_cause, .end = 23)
{
    static const char VALUE[] = "expected a value: a string in quotes, a number, true or false";
    static const struct {
        const char *text;
        int line;
        const char *cause;
    } rows[] = {
        {"a = 1\nhidden", 2, "expected = after the key"},
        {"= 1", 1, "expected a name: [table] or key = value"},
        {"a = hidden", 1, VALUE},
        {"a =", 1, VALUE},
        {"a = \n1", 1, VALUE},
        {"a = 1.", 1, VALUE},
        {"a = 1 hidden", 1, "unexpected text at the end of the line"},
        {"a = \"hidden\nb = 1", 1, "a string has no closing quote"},
        {"a = 1\nb = \"\"\"hidden\n\n\n", 2, "a string has no closing quote"},
        {"a = [\n1\n2]", 3, "a list has no closing ], or no comma between two elements"},
        {"a = [ 1,\n\n", 1, VALUE},
        {"a = \"\\hidden\"", 1, "invalid escape sequence; use '...' for a literal backslash"},
        {"a = \"\\ud800\"", 1, "\\u or \\U does not name a Unicode character"},
        {"a = \"\\u12\"", 1, "\\u needs four hexadecimal digits, and \\U eight"},
        {"a = { b = 1\n", 1,
         "an inline table has no closing } in its line, or no comma between two keys"},
        {"a = { b = 1,", 1, "an inline table has no closing } in its line"},
        {"a = [{ b }]", 1, "expected = after the key"},
        {"\n[[a]", 2, "a table's name has no closing ]"},
        {"[a\nb = 1", 1, "a table's name has no closing ]"},
        {"a = [[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[", 1,
         "arrays and inline tables are nested more than 64 levels deep"},
        {"a = 0xfffffffffffffffff", 1, "a number does not fit in 64 bits"},
        {"a = \xe2\x80\x9chidden\xe2\x80\x9d", 1,
         "expected a value: a string in quotes, a number, true or false; found a typographic "
         "quote "
         "(U+201C)"},
        {"a\xc2\xa0= 1", 1, "expected = after the key; found a no-break space (U+00A0)"},
    };
    char told[1024], expected[1024];
    (void)snprintf(expected, sizeof expected, "!%d %s", rows[_i].line, rows[_i].cause);
    parse_toml_to_summary(rows[_i].text, told);
    const char *mark = strchr(told, '!');
    ck_assert_msg(mark != NULL && strcmp(mark, expected) == 0, "%s\ngave      %s\nexpected  %s",
                  rows[_i].text, told, expected);
}

/* Every prefix of a text is parsed without reading past its end (checked by the sanitizers) and
 * without leaks. */
TEST(any_beginning_of_a_text_ends_well)
{
    static const char WHOLE[] =
        "[a.\"b\"]\r\nc = \"\\u00e9\\t\"\r\nd = '''\r\nx''y'''\r\ne = [ 0x1f, 'z', # "
        "1\n ]\nf = \"\"\"\\\n g\"\"\"";
    char told[1024];
    for (size_t length = 0; length < sizeof WHOLE; length += 1) {
        char *part = strndup(WHOLE, length);
        parse_toml_to_summary(part, told);
        free(part);
    }
    ck_assert_str_eq(told, "2 a.b.c=\xc3\xa9\t|3 a.b.d=x''y|5 a.b.e=31,z|7 a.b.f=g|");
}

static const struct parse_case REDEFINITIONS[] = {
    {"a = 1\na = 2", "!2 a is already defined in line 1"},
    {"a = 1\n'a' = 2", "!2 a is already defined in line 1"},
    {"a = 1\n\"\\u0061\" = 2", "!2 a is already defined in line 1"},
    {"a.'' = 1\na.\"\" = 2", "!2 a. is already defined in line 1"},
    {"\"\\n\" = 1\n\"\\n\" = 2", "!2 ? is already defined in line 1"},
    {"[log]\n[server]\n[ log ]", "!3 log is already defined in line 1"},
    {"[a.b]\n[a]\n[a]", "!3 a is already defined in line 2"},
    {"[a]\nb = 1\n[a.b]", "!3 a.b is already defined in line 2"},
    {"a = 1\n[a.b]", "!2 a is already defined in line 1"},
    {"a = 1\na.b = 2", "!2 a is already defined in line 1"},
    {"a.b = 1\na = 2", "!2 a is already defined in line 1"},
    {"a.b = 1\n[a]", "!2 a is already defined in line 1"},
    {"[a.b]\n[a]\nb.c = 1", "!3 a.b is already defined in line 1"},
    {"[a.b.c]\n[a]\nb.d = 1\n[a.b]", "!4 a.b is already defined in line 3"},
    {"a = { b = 1, b = 2 }", "!1 a.b is already defined in line 1"},
    {"a = { b = {}, b.c = 2 }", "!1 a.b is already defined in line 1"},
    {"a = {}\na.b = 1", "!2 a is already defined in line 1"},
    {"a = {}\n[a.b]", "!2 a is already defined in line 1"},
    {"a = [{ b = 1, b = 2 }]", "!1 a.b is already defined in line 1"},
    {"a = []\n[[a]]", "!2 a is already defined in line 1"},
    {"[a]\n[[a]]", "!2 a is already defined in line 1"},
    {"[a.b]\n[[a]]", "!2 a is already defined in line 1"},
    {"[[a]]\n[a]", "!2 a is already defined in line 1"},
    {"[[a]]\n[[a]]\nb = 1\nb = 2", "!4 a[].b is already defined in line 3"},
    {"[[a.b]]\n[a]\nb.c = 1", "!3 a.b is already defined in line 1"},
};

/* Returns the error of a text as parse_toml_to_summary writes it, or "". */
static const char *parse_error(const char *text, char summary[1024])
{
    parse_toml_to_summary(text, summary);
    return summary + strcspn(summary, "!");
}

TEST(a_second_definition_is_refused_with_both_lines, .end = ROWS(REDEFINITIONS))
{
    char summary[1024];
    ck_assert_str_eq(parse_error(REDEFINITIONS[_i].text, summary), REDEFINITIONS[_i].told);
}

TEST(similar_definitions_and_extreme_values_are_read)
{
    static const char *const texts[] = {
        "a = 1\nA = 2",
        "'a.b' = 1\na.b = 2",
        "a.b = 1\na.c = 2\n[a.d]",
        "[a]\nb = 1\n[c]\nb = 1",
        "[a.b.c]\n[a]\nb.d = 1",
        "[[a]]\n[a.b]\nc = 1\n[[a]]\n[a.b]\nc = 1",
        "a = [{ b = 1 }, { b = 1 }]\nb = { a = { a = 1 } }",
        "a = { b = [\n1, # one\n] }",
        "a = [0, -0, +0.0, 0e0, 1e-0_7, 0x0_F, -nan, +inf, 1e308]",
        "a = [9223372036854775807, -9223372036854775808]",
        "a = [2028-02-29, 2027-12-31t23:59:60.25z, 2027-01-01 00:00:00-23:59]",
        "a = '''\t\xc3\xa9''''' # \t\xf0\x9f\x98\x80",
    };
    char summary[1024];
    for (size_t row = 0; row < ROWS(texts); row += 1) {
        ck_assert_msg(*parse_error(texts[row], summary) == '\0', "%s: %s", texts[row], summary);
    }
}

/* Each row has a part of a cause, and values that have this cause. */
static const char *const MALFORMED_VALUES[][16] = {
    {"leading zero", "007", "-01", "00.5"},
    {"expected a value", "1__0", "_1", "1_", "0_1", "1_.0", "1._0", ".5", "1e", "1e_1", "1e1.5",
     "+-1", "30s", "1.2.3"},
    {"expected a value", "0x", "0x_1", "0X1", "+0x1", "-0b1", "0o8", "0b2", "in_f", "+true",
     "tr_ue", "True"},
    {"64 bits", "9223372036854775808", "-9223372036854775809", "0x8000000000000000", "1e309"},
    {"invalid date", "2027-02-29", "2027-13-01", "2027-00-01", "2027-04-00", "24:00:00", "12:60:00",
     "12:00:61", "12:00", "2027-01-01T12:00:00+1", "2027-01-01T12:00:00+24:00"},
    {"expected a value", "2027-01-01T", "12:00:00.", "12:00:00Z", "2027-1-01"},
    {"control character", "'\x01'", "\"\x7f\"", "'''\r'''", "1 # \x1b", "1\n# \r.",
     "[1, # \x01\n]"},
    {"UTF-8", "'\xe9'", "\"\xed\xa0\x80\"", "1 # \xc3"},
    {"end of the line", "1\rb = 2", "'''x''''''"},
    {"inline table", "{ b = 1, }", "{\nb = 1 }", "{ b = 1\n}", "{ # c\n}", "[{ b = 1, }]",
     "[{ b = 1\n}]"},
    {"byte-order mark", "1\n\xef\xbb\xbf[b]"},
    {"expected", "{ '''b''' = 1 }", "{ b. = 1 }", "{ b c = 1 }"},
};

TEST(malformed_values_are_refused, .end = ROWS(MALFORMED_VALUES))
{
    char text[64], summary[1024];
    for (const char *const *value = &MALFORMED_VALUES[_i][1]; *value != NULL; value += 1) {
        (void)snprintf(text, sizeof text, "a = %s", *value);
        ck_assert_msg(strstr(parse_error(text, summary), MALFORMED_VALUES[_i][0]) != NULL, "%s: %s",
                      text, summary);
    }
}

/* NOLINTNEXTLINE(readability-non-const-parameter): the signature is that of rp_toml_take. */
static int ignore_entry(void *, const struct rp_toml_entry *, char[160])
{
    return 0;
}

TEST(failed_allocation_is_an_error)
{
    const struct rp_view text =
        rp_view_text("[a.b]\nc = { d.e = 1, f = [{ g = 2 }] }\n[[h]]\n[[h]]\ni = 3");
    char note[RP_TOML_NOTE_BYTES];
    int error = RP_ERR_NOMEM;
    for (uint64_t call = 1; error != 0; call += 1) {
        test_alloc_init(&memory);
        memory.fail_at = call;
        error = rp_toml_read(text, &memory.alloc, ignore_entry, NULL, note);
        ck_assert(error == 0 ? call > 10
                             : error == RP_ERR_NOMEM && strstr(note, "out of memory") != NULL);
        ck_assert_uint_eq(memory.live_count, 0);
    }
}

TEST_DEFAULTS(.setup = setup)
