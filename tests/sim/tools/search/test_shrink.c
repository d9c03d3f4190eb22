/* Tests of what makes a text smaller, without a run: the search over parts, the shape of Lua, what may be
 * taken out, what is weaker. */
#include <dirent.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/lib/test.h"
#include "tests/sim/tools/search/shrink_lua.h"

/* ---- Parts ------------------------------------------------------------------------------------ */

/* A part does it when it holds all of one of these sets. */
struct reduction_row {
    const char *name;
    size_t count;
    uint64_t needed[2]; /* sets as bits; 0: there is no such set */
    bool is_needless;   /* nothing is needed */
    size_t left;
};

static const struct reduction_row reductions[] = {
    {"nothing", 40, {0}, true, 0},
    {"the first", 40, {1}, false, 1},
    {"the last of 41", 41, {UINT64_C(1) << 40}, false, 1},
    {"the only one", 1, {1}, false, 1},
    {"two far apart", 64, {UINT64_C(0x8000000000000001)}, false, 2},
    {"all", 7, {0x7F}, false, 7},
    {"every other", 16, {0x5555}, false, 8},
    {"the smaller of two", 32, {0x00FF0000, 0x2}, false, 1},
};

/* Reduces the bits of a row, and returns the Lua expression `result`. It sees `left` and `asked`. */
static char *reduce_row(const struct reduction_row *row, const char *result)
{
    return shrink_evaluate(
        "",
        "local count, sets, is_needless = %zu, { 0x%llx, 0x%llx }, %s "
        "local function does_it(part) "
        "  local bits = 0 "
        "  for _, bit in ipairs(part) do bits = bits | 1 << bit end "
        "  for _, set in ipairs(sets) do if set ~= 0 and bits & set == set then return true end "
        "end "
        "  return is_needless "
        "end "
        "local function run() "
        "  local bits, asked = {}, 0 "
        "  for bit = 1, count do bits[bit] = bit - 1 end "
        "  local left = reduce(bits, function(parts) "
        "    for index, part in ipairs(parts) do "
        "      asked = asked + 1 "
        "      if does_it(part) then return index end "
        "    end "
        "  end, function() return false end) "
        "  assert(does_it(left)) "
        "  return left, asked "
        "end "
        "local left, asked = run() "
        "local again, asked_again = run() "
        "assert(table.concat(left, ' ') == table.concat(again, ' ') and asked == asked_again) "
        "return %s",
        row->count, (unsigned long long)row->needed[0], (unsigned long long)row->needed[1],
        row->is_needless ? "true" : "false", result);
}

/* What is left does it, and nothing of it can go; the same answers give the same part. */
TEST(what_is_left_is_needed, .end = ROWS(reductions))
{
    const struct reduction_row *row = &reductions[_i];
    char *left = reduce_row(row, "#left");
    ck_assert_msg(strtoul(left, NULL, 10) == row->left, "%s: %s are left", row->name, left);
    free(left);
}

/* A kill and its start: neither goes alone. */
TEST(what_only_goes_in_pairs_goes)
{
    shrink_expect("",
                  "return table.concat(reduce({ 'kill', 'flush', 'start' }, function(parts) "
                  "  for index, part in ipairs(parts) do "
                  "    if #part == 3 or table.concat(part) == 'flush' then return index end "
                  "  end "
                  "end, function() return false end))",
                  "flush");
}

/* One of forty is found with few questions, or a failing night of trouble is never made small. */
TEST(one_of_many_is_found_soon)
{
    char *is_soon = reduce_row(&reductions[2], "#left == 1 and asked < 20");
    ck_assert_str_eq(is_soon, "true");
    free(is_soon);
}

/* ---- Shape ------------------------------------------------------------------------------------ */

#define IS_PARSED "return lua_tree.parse(text) ~= nil"

struct shape_row {
    const char *name, *text;
    bool is_parsed;
};

static const struct shape_row shapes[] = {
    {"nothing", "", true},
    {"comments", "-- a\n--[[ b\n ]] --[==[ ]] ]==] return 1", true},
    {"strings", "return 'a\\'b', \"c\\\\\", [[d]], [=[e]]]=]", true},
    {"numbers", "return 1, 0x1p-4, 1e+9, .5, 3..2", true},
    {"a table", "return { a = 1, ['b'] = 2; 3, function() end, }", true},
    {"calls without brackets", "f'a' f{1} f[[b]] a.b:c{ 'd' }:e'f'", true},
    {"operators", "return not -#a ~ b // c ^ d .. e == f and g or h >> 1", true},
    {"blocks", "while a do repeat local b <const> = 1 until b if c then elseif d then else end end",
     true},
    {"loops and labels", "for i = 1, 2, 3 do goto x ::x:: end for k, v in pairs(t) do break end",
     true},
    {"functions", "function a.b:c(...) return ... end local function d() return end", true},
    {"an open table", "return { a = 1", false},
    {"an open string", "return 'a", true}, /* Lua itself says no */
    {"an end too many", "do end end", false},
    {"a statement that is none", "1 = 2", false},
};

TEST(a_text_that_lua_takes_is_parsed, .end = ROWS(shapes))
{
    shrink_expect(shapes[_i].text, IS_PARSED, shapes[_i].is_parsed ? "true" : "false");
}

/* Depth is bounded: such a text is refused, and no stack overflows. */
TEST(a_text_too_deep_is_refused)
{
    static char text[100002];
    memset(text, '(', sizeof text - 1);
    shrink_expect(text, IS_PARSED, "false");
    memset(text, '{', sizeof text - 1);
    memcpy(text, "return ", 7);
    shrink_expect(text, IS_PARSED, "false");
}

static void parse_folder(const char *folder, size_t *count)
{
    DIR *listing = opendir(folder);
    ck_assert_ptr_nonnull(listing);
    for (struct dirent *entry; (entry = readdir(listing)) != NULL;) {
        char path[1024];
        size_t length = strlen(entry->d_name);
        (void)snprintf(path, sizeof path, "%s/%s", folder, entry->d_name);
        if (length > 4 && strcmp(entry->d_name + length - 4, ".lua") == 0) {
            static char text[1 << 18];
            FILE *file = fopen(path, "rb");
            ck_assert_ptr_nonnull(file);
            size_t bytes = fread(text, 1, sizeof text - 1, file);
            ck_assert_int_eq(fclose(file), 0);
            text[bytes] = '\0';
            shrink_expect(text, "return #tree.nodes > 0", "true");
            *count += 1;
        } else if (entry->d_name[0] != '.' && strchr(entry->d_name, '.') == NULL) {
            parse_folder(path, count);
        }
    }
    ck_assert_int_eq(closedir(listing), 0);
}

/* All that is Lua here. */
TEST(every_scenario_is_parsed)
{
    size_t count = 0;
    parse_folder(REPLISIM_SOURCE_DIR "/scenarios", &count);
    ck_assert_uint_gt(count, 100);
}

/* ---- Units ------------------------------------------------------------------------------------ */

struct unit_row {
    const char *name, *text;
    const char *unit; /* a function of units.lua */
    size_t depth;
    const char *without; /* all of them */
};

static const struct unit_row units[] = {
    {"faults alone", "n:kill() c:flush() c.net:heal()", "faults", 0, "c:flush() c.net:heal()"},
    {"a fault with its end", "c:at(1, function() n:kill() c:sleep(1) n:start() end)\nc:flush()",
     "faults", 0, "c:flush()"},
    {"a fault among work", "if a then c:flush() n:kill() end", "faults", 0,
     "if a then c:flush() end"},
    {"what a judgement asks", "local function f() n:kill() end c:check(c:now() > 1)", "faults", 0,
     "local function f() end c:check(c:now() > 1)"},
    {"inside a judgement", "c:always('x', function() g() return c:now() end)", "statements", 1,
     "c:always('x', function() g() return c:now() end)"},
    {"table.remove is none", "table.remove(t) c:check(1)", "faults", 0,
     "table.remove(t) c:check(1)"},
    {"a fault whose result is kept", "local n = c:node(1):replace{ a = 1 }\nm = n:replace() n:up()",
     "faults", 0, "local n = c:node(1)\nm = n n:up()"},
    {"a fault in a function that is called", "f(function() n:kill() end)", "faults", 0, ""},
    {"no blank before it", "c:flush();n:kill() c:flush()", "faults", 0, "c:flush(); c:flush()"},
    {"random trouble", "c:nemesis{ max_down = 1 }\nc:flush()", "faults", 0, "c:flush()"},
    {"statements outside", "local a = 1\nreturn { name = 'x' }", "statements", 0,
     "return { name = 'x' }"},
    {"a name that is used", "local a, b\nlocal d\nb = 1", "statements", 0, "local a, b\n"},
    {"a table that is filled", "local a = {}\nlocal d = {}\na[1] = 1", "statements", 0,
     "local a = {}\n"},
    {"statements inside", "return function()\n  a()\n  b()\nend", "statements", 1,
     "return function()\nend"},
    {"fields", "return { name = 'x', limit = 1, run = f }", "fields", 0,
     "return { name = 'x', run = f }"},
    {"fields inside", "return { name = 'x', cluster = { tls = true } }", "fields", 1,
     "return { name = 'x', cluster = { } }"},
    {"a count whose default may be larger", "return { cluster = { readers = 0 } }", "fields", 1,
     "return { cluster = { readers = 0 } }"},
    {"a fault with its trigger", "c:at(1, function() c:wait_event('ready') n:kill() end)", "faults",
     0, ""},
};

TEST(what_may_go_goes_without_a_trace, .end = ROWS(units))
{
    const struct unit_row *row = &units[_i];
    char *without = shrink_evaluate(row->text, "return edit.apply(text, units.%s(tree, %zu))",
                                    row->unit, row->depth);
    ck_assert_msg(strcmp(without, row->without) == 0, "%s: %s", row->name, without);
    free(without);
}

/* All units that are milder are removed. */
static const struct unit_row milder[] = {
    {"ends of faults",
     "n:kill() n:start() n:disk{ slow = 1 } n:disk{ slow = false } n:disk{} c.net:refuse(n) "
     "c.net:refuse(n, false) c.net:late(a, b, 1) c.net:late(a, b, 0) c.net:heal() m:recover()",
     "statements", 0,
     "n:start() n:disk{ slow = false } n:disk{} c.net:refuse(n, false) c.net:late(a, b, 0) "
     "c.net:heal() m:recover()"},
    {"an attacker's stop", "local a = c:attacker{} a:stop() n:stop()", "statements", 0, "a:stop()"},
    {"a block that begins with an end", "c:at(1, function() n:start() m:kill() end)", "statements",
     0, "c:at(1, function() n:start() m:kill() end)"},
    {"waits", "c:sleep(1) c:flush() c:settle() c:sleep(2) c:settle() n:kill() c:wait(f)",
     "statements", 0, "c:settle() c:sleep(2) c:wait(f)"},
    {"a change that undoes another", "n:restart{ config = bad } n:restart{ config = good }",
     "statements", 0, "n:restart{ config = good }"},
    {"a procedure", "c:go(function() c:add() n:resize(1) n:resize(9) end)", "statements", 0, ""},
    {"its steps", "c:go(function() m:kill() n:start{ force_new_cluster = 2 } end)", "statements", 1,
     "c:go(function() m:kill() n:start{ force_new_cluster = 2 } end)"},
    {"options of faults",
     "n:kill{ host = false } n:replace{ volume = 'keep', grace = 60 } a:drop{ p = 0.3, for_ = 1 } "
     "n:disk{ read_error = 0.3 }",
     "fields", 0,
     "n:kill{ host = false } n:replace{ volume = 'keep', grace = 60 } a:drop{ p = 0.3, for_ = 1 } "
     "n:disk{ }"},
    {"load", "c:flush{ files = 3, bytes = 100 } c:flush{ bytes = '1MiB' }", "fields", 0,
     "c:flush{ bytes = 100 } c:flush{ }"},
    {"slow hardware",
     "return { network = { latency = '5ms', bandwidth = '1MB/s' }, storage = { sync = 1 } }",
     "fields", 1, "return { network = { }, storage = { } }"},
    {"fast hardware",
     "return { network = { latency = '1us', bandwidth = '99GB/s' }, storage = { capacity = '9TiB' "
     "} }",
     "fields", 1,
     "return { network = { latency = '1us', bandwidth = '99GB/s' }, storage = { capacity = '9TiB' "
     "} }"},
    {"releases and voters", "return { cluster = { release = 'arc', voters = 7 } }", "fields", 1,
     "return { cluster = { release = 'arc', voters = 7 } }"},
    {"keys and limits",
     "return { cluster = { config = { ['reconciliation.batch_size'] = 2, "
     "replication_retry_max_attempts = 8 }, limits = { page_size = 2 } } }",
     "fields", 2,
     "return { cluster = { config = { replication_retry_max_attempts = 8 }, limits = { } } }"},
};

TEST(nothing_is_milder_whose_absence_can_be_harsher, .end = ROWS(milder))
{
    const struct unit_row *row = &milder[_i];
    char *without =
        shrink_evaluate(row->text,
                        "return edit.apply(text, require('sim.base.lua.list').filter("
                        "units.%s(tree, %zu), function(unit) return unit.is_milder end))",
                        row->unit, row->depth);
    ck_assert_msg(strcmp(without, row->without) == 0, "%s: %s", row->name, without);
    free(without);
}

/* A cut at the violation would leave the node misconfigured for the final checks. */
TEST(a_cut_completes_a_procedure)
{
    shrink_expect("C\t1\t10\t1\tfault\tn:resize(1)\nE\t1\t10\t\nC\t2\t30\t1\tfault\tn:resize(9)\n"
                  "E\t2\t30\t\nC\t3\t50\t2\tfault\tn:kill()\nT\t90\n",
                  "local small = retell.scenario(recording.read(text), { cut_ns = 20 }) "
                  "return table.concat({ small:match('resize%((%d).*resize%((%d)') }) "
                  ".. #units.faults(units.analyze(small))",
                  "191");
}

struct current_row {
    const char *name, *text, *as_current;
};

static const struct current_row currents[] = {
    {"of the cluster", "return { cluster = { release = \"arc\", readers = 2 } }",
     "return { cluster = { release = \"current\", readers = 2 } }"},
    {"of a node", "releases = { ['reader-1'] = 'phase2' } n:replace{release='phase3'}",
     "releases = { ['reader-1'] = \"current\" } n:replace{release=\"current\"}"},
    {"compared", "if c.params.release == \"arc\" then f() end",
     "if c.params.release == \"arc\" then f() end"},
    {"accepted", "expect = { accept = { \"arc\" } }", "expect = { accept = { \"arc\" } }"},
    {"another word", "name = \"arch\"", "name = \"arch\""},
};

TEST(each_release_that_is_set_becomes_current, .end = ROWS(currents))
{
    char *changed = shrink_evaluate(currents[_i].text, "return control.as_current(text)");
    ck_assert_msg(strcmp(changed, currents[_i].as_current) == 0, "%s: %s", currents[_i].name,
                  changed);
    free(changed);
}

/* ---- Weaker, tidier ---------------------------------------------------------------------------- */

struct weaker_row {
    const char *name, *text;
    size_t literal;
    const char *first, *last; /* NULL: nothing is weaker */
};

static const struct weaker_row weaker[] = {
    {"a long fault", "n:pause(\"3m\")", 0, "n:pause(\"1s\")", "n:pause(\"120s\")"},
    {"a size", "c:flush{ bytes = \"64KiB\" }", 0, "c:flush{ bytes = \"1B\" }",
     "c:flush{ bytes = \"10000B\" }"},
    {"a count", "c:flush{ files = 7 }", 0, "c:flush{ files = 1 }", "c:flush{ files = 6 }"},
    {"one", "c:flush{ files = 1 }", 0, NULL, NULL},
    {"a fraction", "f{ for_ = 12.3456 }", 0, "f{ for_ = 1 }", "f{ for_ = 10 }"},
    {"a range", "f{ for_ = \"1s..9s\" }", 0, "f{ for_ = \"1s\" }", "f{ for_ = \"1s\" }"},
    {"a sleep before the end of a fault", "c:sleep(9) n:kill() c:sleep(3) n:start() c:sleep(9)", 0,
     "c:sleep(9) n:kill() c:sleep(1) n:start() c:sleep(9)",
     "c:sleep(9) n:kill() c:sleep(2) n:start() c:sleep(9)"},
    {"an amount among judgements", "c:check(n > 3, \"m\") f{ files = 7 } n:flush{ files = 7 }", 0,
     "c:check(n > 3, \"m\") f{ files = 7 } n:flush{ files = 1 }",
     "c:check(n > 3, \"m\") f{ files = 7 } n:flush{ files = 6 }"},
};

/* A lower value of any of these numbers would be harsher, or would mean something else. */
TEST(other_numbers_are_never_lowered)
{
    shrink_expect(
        "c:settle(60) c:wait(f, 60) c:sleep(9) c:at(4.617, f) s:scale(3) n:resize('1GiB') "
        "n:stop{ grace = 30 } n:disk{ free = 4096 } c.net:link(a, b, { bandwidth = 9000 }) "
        "c:rotate{ ready_timeout = 60 } c:flush{ request_id = 3, every = '5s' } "
        "c:statefulset{ replicas = 3, readinessProbe = { failureThreshold = 5 } } "
        "return { cluster = { voters = 5, config = { replication_retry_max_attempts = 8 }, "
        "limits = { page_size = 9 } }, expect = { lost = 3 }, storage = { write = 9000 } }",
        "return weaken.literal(tree, 1)", "nil");
}

TEST(weaker_values_come_boldest_first, .end = ROWS(weaker))
{
    const struct weaker_row *row = &weaker[_i];
    char *first =
        shrink_evaluate(row->text, "return weaken.literal(tree, %zu)[1]", row->literal + 1);
    char *last = shrink_evaluate(row->text, "return table.remove(weaken.literal(tree, %zu))",
                                 row->literal + 1);
    ck_assert_str_eq(first, row->first != NULL ? row->first : "nil");
    ck_assert_str_eq(last, row->last != NULL ? row->last : "nil");
    free(first);
    free(last);
    shrink_expect(row->text, "return weaken.literal(tree, 10)", "nil");
}

TEST(a_guard_goes_and_leaves_what_it_guarded)
{
    shrink_expect("pcall(function() c:flush() end)\nc:sleep(1)",
                  "return table.concat(weaken.guard(tree, 1), '|')", "c:flush()\nc:sleep(1)");
}

TEST(what_removals_leave_is_swept)
{
    shrink_expect("n:kill{ }\n\n\n\nc:flush{ files = 2, }\nlocal t = {  }\n",
                  "return tidy(text, true)", "n:kill()\n\nc:flush{ files = 2 }\nlocal t = {}\n");
}

TEST(unused_variables_and_short_blocks_are_tidied)
{
    shrink_expect("\n    local a_1, a_12\n    c:at(1, function()\n      a_12 = f()\n    end)\n",
                  "return tidy(text, true)",
                  "\n    local a_12\n    c:at(1, function() a_12 = f() end)\n");
}

TEST(scheduled_calls_are_sorted_by_time)
{
    shrink_expect("    c:at(2, function() a() end)\n    c:at(1.5, function() b() end)\n",
                  "return tidy(text, true)",
                  "    c:at(1.5, function() b() end)\n    c:at(2, function() a() end)\n");
}

TEST(removing_a_node_renumbers_the_later_ones)
{
    shrink_expect(
        "return { cluster = { readers = 2 }, f('reader-2', 'reader-2#2', 'other/reader-2') }",
        "return table.concat(nodes.fewer(tree), '|')",
        "return { cluster = { readers = 1 }, f('reader-1', 'reader-1#2', 'other/reader-2') }");
}

/* The remaining node must not inherit the release of the removed one. */
TEST(a_removed_node_takes_its_settings_along)
{
    shrink_expect(
        "return { cluster = { readers = 2, releases = { ['reader-1'] = 'arc' } }, f('reader-2') }",
        "return nodes.fewer(tree)[1]",
        "return { cluster = { readers = 1, releases = { } }, f('reader-1') }");
}

TEST(the_nodes_with_faults_stay_a_minority)
{
    shrink_expect("c:node('writer-1'):kill() return { cluster = { readers = 9 } }",
                  "return nodes.fewer(tree)[1]:match('readers = %d')", "readers = 2");
}

TEST(a_node_that_a_check_names_keeps_its_number)
{
    shrink_expect("c:check(f('reader-2')) return { cluster = { readers = 2 } }",
                  "return table.concat(nodes.fewer(tree)):find('reader%-1')", "nil");
}

/* Scenarios may hold numbers that are not valid times or indexes, in code that never runs. */
TEST(extreme_numbers_raise_no_error)
{
    shrink_expect(
        "    local f = {}\nc:at(1e999, g) c:at(9e9, g) x(f[99999999999999999999], f[1e3])\n"
        "c:flush{ files = 0xffffffffffffffff, bytes = '16000PiB' } n:pause(1e300) n:pause('-5s')",
        "for number = 1, 8 do weaken.literal(tree, number) end weaken.all_times(tree) "
        "return #fold.loops(text) > 0",
        "true");
}

/* ---- Loops ------------------------------------------------------------------------------------- */

struct fold_row {
    const char *name, *text, *folded;
};

#define FLUSH "c:flush() c:sleep(\"2s\") "
#define FILES "    local f = {}\n"

static const struct fold_row folds[] = {
    {"pairs of steps", FLUSH FLUSH FLUSH "c:settle()",
     "for _ = 1, 3 do\n  c:flush()\n  c:sleep(\"2s\")\nend c:settle()"},
    {"too few", FLUSH FLUSH, FLUSH FLUSH},
    {"steps that differ", "a(1) a(2) a(3) a(4) a(5)", "a(1) a(2) a(3) a(4) a(5)"},
    {"moments by equal steps", "c:at(2.5, f) c:at(4.5, f) c:at(6.5, f) c:at(8.5, f) c:at(10.5, f)",
     "for i = 1, 5 do\n  c:at(0.5 + 2 * i, f)\nend"},
    {"moments by other steps", "c:at(1, f) c:at(2, f) c:at(3, f) c:at(5, f) c:at(9, f)",
     "c:at(1, f) c:at(2, f) c:at(3, f) c:at(5, f) c:at(9, f)"},
    {"a name that is taken", "x(f[1], i) x(f[2], i) x(f[3], i) x(f[4], i) x(f[5], i)",
     "for j = 1, 5 do\n  x(f[j], i)\nend"},
    {"a name that nobody needs", "g(i) g(i) g(i) g(i) g(i)", "for _ = 1, 5 do\n  g(i)\nend"},
    {"files that nobody names", FILES "f[1] = g()\nf[2] = g()\nf[3] = h()", "g()\ng()\nh()"},
    {"one file of a loop, after a gap",
     FILES "f[1] = g()\nf[3] = g()\nf[4] = g()\nf[5] = g()\nf[9] = g()\nc:delete(f[4][1])",
     FILES "for i = 1, 5 do\n  f[i] = g()\nend\nc:delete(f[3][1])"},
    {"steps that differ in their files",
     FILES "f[1] = a()\nf[2] = g()\nf[3] = g()\nf[4] = g()\nf[5] = g()\nf[6] = g()\n"
           "x(f[2][1])\nx(f[3][1])\nx(f[4][1])\nx(f[5][1])\nx(f[6][1])",
     FILES "a()\nfor i = 1, 5 do\n  f[i] = g()\nend\nfor i = 1, 5 do\n  x(f[i][1])\nend"},
    {"what a judgement asks", "c:always('x', function() g() g() g() g() g() return c:now() end)",
     "c:always('x', function() g() g() g() g() g() return c:now() end)"},
    {"a remark between them", "g()\ng()\n-- here\ng()\ng()\ng()",
     "g()\ng()\n-- here\ng()\ng()\ng()"},
    {"lines of a block", "  do\n    g()\n    g()\n    g()\n    g()\n    g()\n  end",
     "  do\n    for _ = 1, 5 do\n      g()\n    end\n  end"},
};

TEST(repeated_steps_become_a_loop, .end = ROWS(folds))
{
    const struct fold_row *row = &folds[_i];
    char *folded = shrink_evaluate(row->text, "return fold.loops(text)");
    ck_assert_msg(strcmp(folded, row->folded) == 0, "%s:\n%s", row->name, folded);
    free(folded);
}

TEST(sleeps_in_a_row_become_one)
{
    shrink_expect(
        "c:sleep(\"2s\")\nc:sleep(\"1500ms\") c:sleep(\"1s\")\ng() c:sleep(\"1s\")\nc:sleep(t)",
        "return fold.sleeps(tree)", "c:sleep(\"4500ms\")\ng() c:sleep(\"1s\")\nc:sleep(t)");
}

TEST(calls_on_lost_files_go)
{
    shrink_expect("f[2] = g()\npcall(function() c:delete(f[1][1]) end)\n"
                  "c:at(1, function() pcall(function() c:delete(f[3][1]) end) end)\n"
                  "pcall(function() c:delete(f[2][1]) end)",
                  "return fold.drop_dead_calls(tree)",
                  "f[2] = g()\npcall(function() c:delete(f[2][1]) end)");
}
