/* Tests of the calls of a scenario, as a user writes them: literals and handles in every form that
 * docs/reference/calls.md has, and what a mistake is answered with. Each row is the body of a story. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/script/script.h"
#include "tests/lib/case_folder.h"
#include "tests/lib/test.h"

/* ---- Helpers ------------------------------------------------------------------------------------ */

static struct case_folder cases;

static void set_up(void)
{
    case_folder_make(&cases);
}

static void tear_down(void)
{
    case_folder_remove(&cases);
}

struct story_row {
    const char *name;
    const char *body;     /* `w` is writer-1, `r` is reader-1; the body begins on line 4 */
    const char *keys;     /* of the returned table */
    const char *expected; /* of mistakes: the error after the folder */
};

static void run_story(const struct story_row *row, uint64_t seed, struct script_outcome *outcome)
{
    const char *keys = row->keys == NULL ? "" : row->keys;
    case_folder_write(&cases, "case.lua",
                      "return { name = 'x', closing = 'short', %s%s\n"
                      "run = function(c)\n"
                      "local w, r = c:node('writer-1'), c:node('reader-1')\n%s\nend }\n",
                      keys, keys[0] == '\0' ? "" : ",", row->body);
    struct script_options options = {.path = cases.path, .seed = seed};
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
}

/* ---- What a user may write ------------------------------------------------------------------------ */

/* Leaves `path`, `why` and, at last, `is_over`. */
#define COMPACT_BESIDE(options)                                                                    \
    "local n, path, why, is_over = c:compactors()[1] c:flush{files = 2} c:settle()\n"              \
    "c:go(function() path, why = c:compact{inputs = 2" options "} is_over = true end)\n"

static const struct story_row naturals[] = {
    {"a clock's range", "w:clock{skew = '-6m..-1m'} r:clock{jump = '-10s..5s', drift_ppm = -3}",
     NULL, NULL},
    {"an operation with an inner table before another one",
     "c:check(w:propose{type = 'BatchFileOps', ops = {{type = 'RegisterFile', file = {path = "
     "'db/a'}},"
     " {type = 'DeleteFile', path = 'db/a'}}}.status == 'ok')",
     NULL, NULL},
    {"a global named next", "next = 1 c:add{config = {replication_pull_workers = 2}}", NULL, NULL},
    {"a tick's interval is drawn each time",
     "local last, gaps = 0, {}\n"
     "c:every('1s..9s', function() gaps[#gaps + 1] = c:now() - last last = c:now() end)\n"
     "c:sleep('1m')\n"
     "for _, gap in ipairs(gaps) do c:check(gap >= 1 and gap <= 9, 'gap ' .. gap) end\n"
     "c:check(gaps[1] ~= gaps[2] and gaps[2] ~= gaps[3], 'drawn once')",
     NULL, NULL},
    {"ticks that passed while the function slept are skipped",
     "local times = {}\n"
     "c:every(1, function() times[#times + 1] = c:now() c:sleep('2500ms') end)\n"
     "c:sleep('10s')\n"
     "c:check(times[1] == 1 and times[2] == 4 and times[3] == 7, 'other ticks')",
     NULL, NULL},
    {"a watch's interval may be a range",
     "local count = 0\n"
     "c:always('seen', function() count = count + 1 return true end, {every = '1s..2s'})\n"
     "c:sleep('20s') c:check(count >= 10 and count <= 21, count .. ' times')",
     NULL, NULL},
    {"a wait has a time-out of its own", "c:wait(function() return c:now() >= 3 end)", NULL, NULL},
    {"conditions may measure, check and draw",
     "c:wait(function() c:metric('m', 1) c:check(true, 'x') c:sometimes('s', true)\n"
     "return c.rng:int(1, 3) > 0 and c:now() >= 1 end, '5s', 'time')",
     NULL, NULL},
    {"a wait sees a variable that another function changes",
     "local is_set = false c:at(2, function() is_set = true end)\n"
     "c:wait(function() return r:ready() and is_set end, '5s') c:check(c:now() == 2, 'late')",
     NULL, NULL},
    {"a wait sees a variable that another wait changes",
     "local is_set = false\n"
     "c:go(function() c:wait(function() is_set = c:now() >= 1 return false end) end)\n"
     "c:wait(function() return r:ready() and is_set end, '5s')",
     NULL, NULL},
    {"a wait sees a call that follows a changed answer",
     "r:kill() r:start() c:wait(function() return r:ready() and c:now() >= 9 end, '20s')", NULL,
     NULL},
    {"a wait sees a file arrive",
     "local path = w:flush{}[1]\n"
     "c:wait(function() return r:ready() and r:has(path) end, '5s') c:check(c:now() < 1, 'late')",
     NULL, NULL},
    {"a wait may draw", "c:wait(function() return r:ready() and math.random() < 0.1 end, '1m')",
     NULL, NULL},
    {"a wait with unchanged answers is not evaluated",
     "local count = 0\n"
     "c:go(function() c:wait(function() count = count + 1 return not r:ready() end) end)\n"
     "c:sleep('20s') c:check(count <= 2, count .. ' evaluations')",
     NULL, NULL},
    {"a pod joins without a word",
     "local n = c:add()\n"
     "c:check(n.id == 'reader-4' and not n:up() and not n:ready(), 'it had booted already')\n"
     "c:wait(function() return n:ready() end)",
     NULL, NULL},
    {"what is down has a status",
     "c:check(r:status().ready and r:status().completed_at > 0, 'status of a ready node')\n"
     "r:kill() c:check(r:status().ready == false and r:status().completed_at == 0, 'status')\n"
     "c:check(r:stats().pulled == 0 and not r:ready() and r:query().gated, 'the rest')",
     NULL, NULL},
    {"all counters of the puller",
     "local s = r:stats()\n"
     "for name in ([[enqueued skipped_self skipped_local pulled failed dropped checksum_mismatch\n"
     "peer_lookup_failure queue_depth skipped_dup catchup_started_at catchup_completed_at\n"
     "catchup_entries_walked catchup_enqueued catchup_skipped_local bad_offset_server\n"
     "bad_offset_backend inflight_count catchup_inflight catchup_failed catchup_dropped]])\n"
     ":gmatch('%S+') do c:check(math.type(s[name]) == 'integer', name .. ' is missing') end",
     NULL, NULL},
    {"a list is shuffled in place, and given back",
     "local list = {}\n"
     "for i = 1, 20 do list[i] = i end\n"
     "local same = c.rng:shuffle(list)\n"
     "c:check(same == list, 'another list')\n"
     "c:check(table.concat(list) ~= '1234567891011121314151617181920', 'in order')\n"
     "table.sort(list) for i = 1, 20 do c:check(list[i] == i, 'something is missing') end",
     NULL, NULL},
    {"lists where one node is enough",
     "c.net:isolate({r, 'reader-2'}, {for_ = '1s..2s'}) c.net:refuse('all')\n"
     "c.net:blackhole{w} c.net:heal()",
     NULL, NULL},
    {"a compaction takes as long as it may",
     "c:flush{files = 2} c:settle() c.net:isolate(w)\n"
     "local path, why = c:compact{inputs = 2, timeout = '20s'}\n"
     "c:check(path == nil and why == 'timed out' and c:now() < 60, tostring(why))\n"
     "c.net:heal() c:settle() c:check(#c:manifest() == 1, 'it did not go on')",
     NULL, NULL},
    {"a compaction whose node restarts is over for its caller, and goes on",
     COMPACT_BESIDE("") "c:sleep('2ms') n:restart{} c:wait(function() return is_over end)\n"
                        "c:check(path == nil and why == 'stopped' and #c:manifest() == 2)\n"
                        "c:settle() c:sleep('10s') c:check(#c:manifest() == 1, 'it did not go on')",
     "cluster = {compactors = 1}", NULL},
    {"a compaction whose node is killed answers as the manifest does",
     COMPACT_BESIDE(
         "") "c:sleep('100us') n:kill{host = false} c:wait(function() return is_over end)\n"
             "c:check(path == nil and why == 'stopped' and #c:manifest() == 2, tostring(why)) "
             "n:start()",
     "cluster = {compactors = 1}", NULL},
    {"a compaction whose node hears of nothing answers as the manifest does",
     COMPACT_BESIDE(", timeout = '5s'") "c:wait(function() return #c:manifest() == 1 end, '5s') "
                                        "c.net:isolate(n)\n"
                                        "c:wait(function() return is_over end) c.net:heal()\n"
                                        "c:check(path == c:manifest()[1].path, tostring(why))",
     "cluster = {compactors = 1}", NULL},
    {"one size", "c.net:segment(w, 'all', {sizes = '1..3', coalesce = false}) c.net:heal()", NULL,
     NULL},
    {"a capture of any type",
     "local a, cap = c:attacker{on_path = {w, r}}\n"
     "c:go(function() cap = a:capture() end)\n"
     "c:sleep('20s') c:check(cap.type and cap.bytes and cap.fields, 'nothing passed')",
     NULL, NULL},
    {"ranges of counts",
     "local a = c:attacker{}\n"
     "a:flood(w, {connections = '3..7', rate = '10..20'}) c:sleep(1)\n"
     "c:rotate{nodes = c:readers(), max_unavailable = '1..2', grace = '1s..2s'}\n"
     "r:kill_at{event = '1000000..2000000'} r:stop_at{event = 1e6}",
     "limit = '10m..20m', cluster = {voters = '3..4', readers = '2..3'}", NULL},
    {"a reader that leads registers its own files",
     "c:transfer_leader(r) c:check(#r:flush{files = 2} == 2, 'flushed') c:settle()\n"
     "c:check(#c:manifest() == 2, 'registered')",
     NULL, NULL},
    {"nothing is everything of a disk", "r:disk{full = true} r:disk() w:flush() c:settle()", NULL,
     NULL},
    {"a restart is done when the process runs again",
     "r:restart{down = '1s'} c:check(r:up(), 'down') r:restart() c:check(r:up(), 'down')", NULL,
     NULL},
    {"a configuration key in full", "",
     "cluster = {config = {['cluster.replication_pull_workers'] = 2}}", NULL},
    {"values as people write them",
     "c:flush{bytes = '64 Ki', files = '2'} c:sleep('0m30s') r:restart{down = '1 S', grace = '1m "
     "30s'}\n"
     "c.net:link(w, r, {latency = '1 ms .. 2 ms', loss = '0.1%', bandwidth = '100Mbps'}) "
     "c:settle()\n"
     "c:check(c:manifest()[1].size_bytes == 65536 and c:now() > 30, 'other values')",
     "storage = {capacity = '100Gi'}, cluster = {config = {replication_fetch_timeout_ms = '1m30s',"
     "replication_pull_workers = '8', replication_catchup_queue_high_water = '75%'}}",
     NULL},
    {"a share of the pods may be unavailable",
     "local down = 0\n"
     "c:always('two at most', function() local n = 0\n"
     "for _, r in ipairs(c:readers()) do n = n + (r:ready() and 0 or 1) end\n"
     "down = math.max(down, n) return n <= 2 end)\n"
     "c:rotate{nodes = c:readers(), max_unavailable = '25%'} c:check(down == 2, down .. ' at a "
     "time')",
     "cluster = {readers = 5}", NULL},
    {"load goes on while the only writer restarts",
     "local paths = {}\n"
     "c:go(function() for i = 1, 40 do paths[i] = c:flush{}[1] c:sleep('500ms') end end)\n"
     "c:sleep(1) w:kill() c:sleep(2) w:start() c:sleep(2) w:restart() c:sleep('1m')\n"
     "c:check(#paths > 35, #paths .. ' flushed') c:settle()",
     NULL, NULL},
    {"load goes on through a rotation of all, on handles too",
     "c:go(function() for i = 1, 40 do w:flush{} c:sleep('500ms') end end)\n"
     "c:rotate{start_delay = '1s..2s'} c:sleep('1m') c:settle()\n"
     "c:check(#c:manifest() > 35, #c:manifest() .. ' registered')",
     NULL, NULL},
    {"one flush over time goes on after whatever kept its writer from storing",
     "for i, trouble in ipairs{\n"
     "  function() w:restart{down = '5s'} end, function() w:kill() c:sleep(5) w:start() end,\n"
     "  function() w:pause('8s') end, function() w:disk{full = true} c:sleep(8) w:disk{} end,\n"
     "  function() w:replace{identity = 'stable', volume = 'keep'} end } do\n"
     "local p c:go(function() p = w:flush{files = 10, every = '1s'} end)\n"
     "c:sleep('3500ms') trouble() c:wait(function() return p end, '1m', 'the flush, ' .. i)\n"
     "c:check(#p == 10, 'trouble ' .. i .. ': ' .. #p .. ' files') end c:settle()",
     NULL, NULL},
    {"that of the cluster goes on at the writer that took the place of the last one",
     "local p c:go(function() p = c:flush{files = 20, every = '1s'} end) c:sleep('3500ms')\n"
     "c:rotate{nodes = {w}, identity = 'new'} c:wait(function() return p end, '2m', 'the flush')\n"
     "c:check(#p == 20, #p .. ' files') c:settle()",
     NULL, NULL},
    {"the story itself waits five minutes for a writer, then has what was stored",
     "c:at('3500ms', function() w:kill() end)\n"
     "local p = w:flush{files = 10, every = '1s'}\n"
     "c:check(#p == 4 and c:now() > 300 and c:now() < 310, #p .. ' files at ' .. c:now())\n"
     "w:start() c:settle()",
     NULL, NULL},
    {"a fault at a protocol event strikes before the node's next event",
     "c:go(function() c:flush{} end) local n, path = c:wait_event('download-verified')\n"
     "local count = c:events(n) n:kill() c:sleep(1)\n"
     "c:check(c:events(n) == count and path == c:manifest()[1].path and not n:has(path)) n:start()",
     NULL, NULL},
    {"a wait sees a later protocol event of the same turn",
     "r:restart() c:wait_event('barrier-end', {node = r}) local count = c:events(r)\n"
     "c:check(c:wait_event('walk-begin', {timeout = 1}) == r and c:events(r) == count)",
     NULL, NULL},
    {"a wait ignores protocol events that preceded it",
     "c:wait_event('any', {timeout = 0}) r:replace{identity = 'stable'}\n"
     "c:check(c:wait_event('stop-begin', {timeout = 20}) == nil and c:now() == 20)",
     NULL, NULL},
    {"a rotation's stop is reported in its instant",
     "c:at(1, function() c:rotate{nodes = {r}} end)\n"
     "c:check(c:wait_event('stop-begin') == r and c:now() == 1) c:sleep(30)",
     NULL, NULL},
    {"a node loads its own snapshot, and installs the leader's",
     "c:flush{} c:settle() c:truncate_log() c:sleep(1) r:kill() c:flush{files = 9} c:sleep(1)\n"
     "c:truncate_log() r:start() c:check(c:wait_event('snapshot-loaded') == r)\n"
     "c:check(c:wait_event('snapshot-installed') == r)",
     NULL, NULL},
    {"a wait for a protocol event may be cut off",
     "c:go(function() c:wait_event('alias-taken', {timeout = 2}) c:check(false) end) c:sleep(1)",
     NULL, NULL},
    {"files that are flushed at once end with their writer",
     "w:kill_at{event = c:events(w) + 200} local p = w:flush{files = 1000}\n"
     "c:check(#p < 1000 and c:now() < 60, #p .. ' files at ' .. c:now()) w:start() c:settle()",
     NULL, NULL},
    {"what the old release lost while it stopped is not the new one's doing",
     "c:go(function() for i = 1, 30 do c:flush{} c:sleep('500ms') end end)\n"
     "c:rotate{release = 'current'} c:sleep('30s')",
     "cluster = {release = 'arc'}, expect = {accept = {'arc'}}", NULL},
    {"what is asked of a pod that is about to boot waits for it",
     "local p = c:flush{files = 4}[1] c:settle() w:kill() w:start() c:flush{} w:kill() w:start() "
     "w:flush{}\n"
     "w:kill() w:start() w:rewrite(p) w:kill() w:start() c:delete(p) c:settle()\n"
     "c:check(#c:manifest() >= 3, #c:manifest() .. ' files')",
     NULL, NULL},
    {"what is asked of a leader waits for one",
     "w:kill() c:truncate_log() c:leader():kill() w:start() c:force_election()\n"
     "c:leader():restart() c:transfer_leader(w) c:check(c:leader() == w, 'leader')",
     "cluster = {readers = 4}", NULL},
    {"files are compacted right after their flush",
     "c:flush{files = 4} c:check(c:compact{inputs = 4}, 'compacted') c:settle()\n"
     "c:check(#c:manifest() == 1, #c:manifest() .. ' files')",
     "cluster = {compactors = 1}", NULL},
    {"random damage is healed like other trouble, so all settles",
     "c:nemesis{faults = {'corrupt', 'remove'}, swarm = false, every = '1s', heal = '1s..3s', "
     "until_ = '30s'}\n"
     "c:flush{files = 20} c:sleep('40s') c:settle('2m')",
     NULL, NULL},
    {"a file is on a disk before it is registered and after it is deleted",
     "local p = c:flush{}[1] c:check(w:has(p) and not r:has(p), 'flushed') c:settle()\n"
     "c.net:isolate(r) c:delete(p) c:sleep('10s')\n"
     "c:check(r:has(p) and not w:has(p), 'deleted') r:corrupt(p) c:check(not r:has(p), 'damaged')",
     NULL, NULL},
    {"files are looked through when they are told to be",
     "local p = c:flush{files = 5} c:settle() r:corrupt(p[2]) r:remove(p[4])\n"
     "c:sleep('1m') c:check(not r:has(p[2]) and not r:has(p[4]), 'nothing was damaged')\n"
     "r:scrub() c:settle()",
     NULL, NULL},
    {"the path of a compaction goes into a list",
     "local l = {} c:flush{files = 4} c:settle() table.insert(l, c:compact{inputs = 4})\n"
     "c:check(#l == 1 and c:manifest()[1].path == l[1], 'one path')",
     "cluster = {compactors = 1}", NULL},
    {"deletions come true, though nobody can commit them when they are asked for",
     "local p = c:flush{files = 4} c:settle() r:kill() for i = 1, 3 do c:delete(p[i]) end\n"
     "r:start() c:settle() c:check(#c:manifest() == 1, #c:manifest() .. ' files')",
     "cluster = {readers = 1}", NULL},
    {"who has another secret is left out, not waited for",
     "c:flush{files = 3} c:settle() local n = c:add{config = {shared_secret = 'last-years'}}\n"
     "c:sleep('1m') c:check(not n:ready() and #n:files() == 0, 'it got in') c:settle()",
     "cluster = {readers = 2, configs = {['reader-2'] = {shared_secret = 'other'}}}", NULL},
    {"who has another cluster's name, too",
     "c:flush{files = 3} c:settle() local n = c:add{config = {cluster_name = 'staging'}}\n"
     "c:sleep('1m') c:check(not n:ready() and #n:files() == 0, 'it got in') c:settle()",
     NULL, NULL},
    {"a story settles while files keep coming",
     "c:every('50ms', function() c:flush{} end) c:sleep('5s') c:settle('1m')\n"
     "c:check(c:now() < 8, 'after ' .. c:now() .. ' s')",
     "cluster = {readers = 2}", NULL},
    {"a fresh volume has the files of before when a story settles under load",
     "c:every('50ms', function() c:flush{} end) c:sleep('2s') local paths = c:manifest()\n"
     "r:replace{identity = 'stable'} c:settle('1m')\n"
     "for _, file in ipairs(paths) do c:check(r:has(file.path), file.path) end",
     "cluster = {readers = 2}", NULL},
    {"compactors", "c:check(c:compactors()[2].id == 'compactor-2', 'order')",
     "cluster = {compactors = 2}", NULL},
};

/* docs/reference/calls.md: what is written there, or is but a step away from it, runs. */
TEST(natural_story_passes, .end = ROWS(naturals))
{
    const struct story_row *row = &naturals[_i];
    struct script_outcome outcome;
    for (uint64_t seed = 1; seed <= 3; seed += 1) {
        run_story(row, seed, &outcome);
        const struct sim_result *result = outcome.result;
        ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s: %s%s", row->name, outcome.error,
                      result != NULL && result->violation_count > 0 ? result->violations[0].detail
                                                                    : "");
        script_outcome_clear(&outcome);
    }
}

/* ---- Mistakes --------------------------------------------------------------------------------------- */

static const struct story_row mistakes[] = {
    {"a dot for a colon", "c.flush{files = 3}", NULL, "c:flush: call it with a colon, as in c:flu"},
    {"of a check", "c.check(false, 'x')", NULL, "c:check: call it with a colon"},
    {"of a node", "w.stop()", NULL, "n:stop: call it with a colon"},
    {"of a question", "w.up()", NULL, "call a node's method with a colon, as in n:up()"},
    {"of the network", "c.net.partition(w, r)", NULL,
     "net:partition: call it with a colon, as in "},
    {"of chance", "c.rng.int(1, 2)", NULL, "rng:int: call it with a colon, as in c.rng:int(...)"},
    {"a call misspelt", "c:flsuh{}", NULL,
     "c.flsuh: there is no such call or field (did you mean 'flush'?)"},
    {"of a node", "w:isready()", NULL, "n.isready: there is no such call or field"},
    {"of the network", "c.net:partitoin(w, r)", NULL,
     "c.net.partitoin: there is no such call or field (did you mean 'partition'?)"},
    {"a capture without a table of fields",
     "c:attacker{}:replay({type = 'FetchFile', fields = 1, to = w}, {fields = {type = "
     "'Heartbeat'}})",
     NULL, "a:replay: the first argument is not a capture"},
    {"a driver whose list is a number",
     "require('sim.nemesis.driver').list_events = function() return 1 end c:nemesis{events = "
     "{'x'}}",
     NULL, "list_events: expected a table, got number"},
    {"a driver that lists a table",
     "require('sim.nemesis.driver').list_events = function() return {{}} end c:nemesis{events = "
     "{'x'}}",
     NULL, "list_events: expected a string, got table"},
    {"a driver that omits a node",
     "require('sim.nemesis.driver').start = function(_, _, native) native.reaches(w) end "
     "c:nemesis{faults = {'everything'}}",
     NULL, "reaches: expected a node or its id"},
    {"a window twice", "c:window('a') c:window('b') c:window('a')", NULL,
     "c:window: 'a': a window of that name already exists"},
    {"a window without a name", "c:window('')", NULL,
     "c:window: name: a name must have 1 to 100 bytes"},
    {"windows in a loop", "for i = 1, 101 do c:window('w' .. i) end", NULL,
     "c:window: more than 100 windows"},
    {"a reader's flush", "r:flush{}", NULL,
     "n:flush: reader-1 is a reader, whose files the leader does not register; flush on a writer"},
    {"a key misspelt", "c:flush{file = 3}", NULL,
     "flush.file: unknown key (did you mean 'files'?)"},
    {"a key cut short", "r:disk{writeerror = 1}", NULL,
     "n:disk.writeerror: unknown key (did you mean 'write_error'?)"},
    {"a key of the configuration misspelt", "c:add{config = {replication_pull_wokers = 1}}", NULL,
     "c:add: config.replication_pull_wokers: unknown key (did you mean "
     "'replication_pull_workers'?)"},
    {"a key from elsewhere", "c:rotate{ids = {r}}", NULL,
     "c:rotate.ids: unknown key; the choices are nodes, max_unavailable, grace, identity, "
     "volume, "},
    {"no function", "c:wait(true)", NULL, "c:wait: expected a function, got boolean"},
    {"no function either", "c:go('x')", NULL, "c:go: expected a function, got string"},
    {"a range the wrong way", "c:sleep('5s..1s')", NULL, "c:sleep: '5s..1s' is not a duration"},
    {"half a range", "w:clock{skew = '-5s..1'}", NULL,
     "n:clock: skew: in the range '-5s..1', 1 lacks a unit"},
    {"a duration without a unit", "c:sleep('1..5ms')", NULL,
     "c:sleep: in the range '1..5ms', 1 lacks a unit"},
    {"a size without a unit", "c:flush{bytes = '4..8KiB'}", NULL,
     "flush: bytes: in the range '4..8KiB', 4 lacks a unit"},
    {"a duration without a disk fault", "r:disk{for_ = 1}", NULL, "n:disk: for_ needs a fault"},
    {"a duration without a link fault", "c.net:link(w, r, {for_ = 1})", NULL,
     "net:link: for_ needs a fault"},
    {"a jump with a duration", "r:clock{jump = 1, for_ = 1}", NULL,
     "n:clock: for_ applies only to skew and drift_ppm"},
    {"back in time", "c:sleep('-5s')", NULL, "c:sleep: '-5s' is not a duration"},
    {"missing nodes", "c.net:refuse()", NULL, "net:refuse: expected a node or its id, got "},
    {"no interval", "c:every(0, print)", NULL, "c:every: the interval is zero"},
    {"a misspelt protocol event", "c:wait_event('barier-begin')", NULL,
     "c:wait_event 'barier-begin' is unknown (did you mean 'barrier-begin'?)"},
    {"the zeroth protocol event", "c:wait_event('ready', {count = 0})", NULL,
     "c:wait_event: count: must be at least 1"},
    {"an event that is over", "r:kill_at{event = 1}", NULL,
     "n:kill_at: event 1 has passed: the node has had "},
    {"a method that is not called", "c:check(r.ready, 'ready')", NULL,
     "c:check: the condition is a function"},
    {"one that a wait gives", "c:wait(function() return r.ready end, 1, 'ready')", NULL,
     "ready: its result is a function"},
    {"one that is worth reaching", "c:sometimes('ready', r.ready)", NULL,
     "c:sometimes: the condition is a function"},
    {"a reader's rewrite", "local p = c:flush{} c:settle() r:rewrite(p[1])", NULL,
     "n:rewrite: reader-1 is a reader, whose files the leader does not register; rewrite on a"},
    {"more than all pods at a time", "c:rotate{max_unavailable = '110%'}", NULL,
     "c:rotate: max_unavailable: '110%' is neither a count nor a share such as \"25%\""},
    {"a key that the place decides", "c:add{config = {node_id = 'x'}}", NULL,
     "c:add: config.node_id: cannot be set: it follows from the node's place in the cluster"},
    {"coroutines without end", "while true do c:go(function() c:sleep('1h') end) end", NULL,
     "the script was stopped: 50 million instructions"},
    {"calls in each other without end", "local function deep() return 1 + deep() end deep()", NULL,
     "stack overflow: more than 10000 nested calls"},
    {"a file that takes days to hash", "c:flush{bytes = 2^53}", NULL,
     "flush: bytes: more than 1 TiB in one file"},
    {"a cluster that goes by a node's name", "c:cluster{name = 'reader-1'}", NULL,
     "c:cluster: a cluster or node named 'reader-1' already exists"},
    {"a sleep of no time", "while true do c:sleep(0) end", NULL,
     "the script was stopped: 50 million instructions"},
    {"a role misspelt", "c:nodes{role = 'raeder'}", NULL,
     "c:nodes: role 'raeder' is unknown (did you mean 'reader'?); the choices are writer, reader "
     "and compactor"},
    {"an ordinal of Kubernetes", "c:node('reader-0'):restart()", NULL,
     "c:node: unknown node 'reader-0'; known names: reader-1 to reader-3, writer-1 (node ids count "
     "from 1, StatefulSet ordinals from 0)"},
    {"a node that does not exist, to the network", "c.net:isolate('reader-9')", NULL,
     "net:isolate: unknown node 'reader-9'; known names: reader-1 to reader-3, writer-1"},
    {"nodes with names of their own",
     "c:add{id = 'spare'} r:replace{identity = 'new', grace = 0} c:sleep(1) c:node('raeder-2')",
     NULL, "c:node: unknown node 'raeder-2'; known names: reader-2 to reader-4, spare, writer-1"},
    {"the grace of Kubernetes", "r:restart{terminationGracePeriodSeconds = 30}", NULL,
     "n:restart.terminationGracePeriodSeconds: unknown key (use 'grace' of n:stop, "},
    {"its drain", "c:drain('reader-1')", NULL,
     "c.drain: there is no such call or field (use c:machine(n):drain())"},
    {"its drain of a node", "r:drain{}", NULL, "n.drain: there is no such call or field (use "},
    {"its delete", "r:delete{}", NULL,
     "n.delete: there is no such call or field (use n:delete_pod; "},
    {"its scale", "c:scale(5)", NULL,
     "c.scale: there is no such call or field (use set:scale, where set is from c:statefulset or "
     "c:deployment)"},
    {"its evict", "r:evict()", NULL, "n:evict: reader-1 has no controller; c:statefulset or "},
    {"its cordon", "r:cordon()", NULL,
     "n.cordon: there is no such call or field (use c:machine(n):cordon())"},
    {"its exec", "r:exec('ls')", NULL, "n.exec: there is no such call or field (not supported: "},
    {"its rollout", "c:rollout{}", NULL,
     "c.rollout: there is no such call or field (use set:rollout, "},
    {"a word of kubectl as an option", "c:rotate{scale = 1}", NULL,
     "c:rotate.scale: unknown key; the choices are nodes, "},
    {"a node's call of the cluster", "c:kill('reader-1')", NULL,
     "c.kill: there is no such call or field (use n:kill)"},
    {"the network's call of a node", "r:isolate()", NULL,
     "n.isolate: there is no such call or field (use c.net:isolate)"},
    {"the cluster's call of a node", "r:settle()", NULL,
     "n.settle: there is no such call or field (use c:settle)"},
    {"its rolling update", "c:rotate{maxUnavailable = 1}", NULL,
     "c:rotate.maxUnavailable: unknown key (use 'max_unavailable' of c:rotate; "},
    {"a kind of damage misspelt", "r:corrupt('x', {kind = 'truncated'})", NULL,
     "n:corrupt: kind 'truncated' is unknown (did you mean 'truncate'?); the choices are flip, "
     "truncate, "},
    {"a command misspelt", "w:propose{type = 'RegisterFiles'}", NULL,
     "n:propose: type 'RegisterFiles' is unknown (did you mean 'RegisterFile'?); the choices are "},
    {"a message misspelt", "c:attacker{on_path = {w, r}}:drop{type = 'FetchFiles'}", NULL,
     "a:drop: type: there is no message type 'FetchFiles' (did you mean 'FetchFile'?)"},
    {"a value of the configuration", "c:add{config = {health_check_interval = '5M'}}", NULL,
     "c:add: config.health_check_interval: '5M' is not a duration such as "},
    {"a path to itself", "c:attacker{on_path = {w, w}}", NULL,
     "c:attacker: on_path: the two ends must be different"},
    {"a number for a command", "c:attacker{}:send(w, {type = 'ForwardApply', command = 5})", NULL,
     "a:send: command: expected a table with a type"},
    {"a type to send misspelt", "c:attacker{}:send(w, {type = 'Fetchfile'})", NULL,
     "a:send: there is no message type 'Fetchfile' (did you mean 'FetchFile'?)"},
    {"a number for bytes", "c:attacker{}:send(w, 5)", NULL, "a:send: expected bytes, or a table"},
    {"a plural forgotten", "c:cluster{name = 'o', reader = 3}", NULL,
     "c:cluster.reader: unknown key (did you mean 'readers'?)"},
    {"a flush by who is gone", "r:replace{identity = 'new', grace = 0} r:rewrite('x')", NULL,
     "n:rewrite: the node was replaced"},
    {"a count beyond its bound", "c:attacker{}:flood(w, {rate = '1..2000000'})", NULL,
     "a:flood: rate: 2000000 is above the limit of 1000000"},
};

/* docs/reference/scenario-api.md, Values: one line with file, line, and what was meant. */
TEST(mistake_is_answered_at_its_line, .end = ROWS(mistakes))
{
    const struct story_row *row = &mistakes[_i];
    struct script_outcome outcome;
    char expected[256];
    (void)snprintf(expected, sizeof expected, "%s:4: %s", cases.path, row->expected);
    run_story(row, 1, &outcome);
    ck_assert_msg(outcome.end == SCRIPT_END_ERROR, "%s: end %d", row->name, outcome.end);
    ck_assert_msg(strncmp(outcome.error, expected, strlen(expected)) == 0, "%s: '%s'", row->name,
                  outcome.error);
    script_outcome_clear(&outcome);
}

/* ---- What the scenario judges itself --------------------------------------------------------------- */

static const struct story_row broken[] = {
    {"of a story that returns at once", "c:always('never so', function() return false end)", NULL,
     NULL},
    {"and is looked at now and then",
     "c:always('never so', function() return false end, {every = '1s'})", NULL, NULL},
    {"by the last that the story does",
     "c:always('never so', function() return r:up() end) c:sleep(1) r:kill()", NULL, NULL},
};

/* docs/reference/calls.md, `c:always`: after every event, that in which the story returns too. */
TEST(broken_watch_fails_the_run, .end = ROWS(broken))
{
    const struct story_row *row = &broken[_i];
    struct script_outcome outcome;
    run_story(row, 1, &outcome);
    ck_assert_msg(outcome.end == SCRIPT_END_FAIL, "%s: end %d", row->name, outcome.end);
    ck_assert_uint_eq(outcome.result->violation_count, 1);
    ck_assert_str_eq(outcome.result->violations[0].property, "scenario-check");
    ck_assert_ptr_nonnull(strstr(outcome.result->violations[0].detail, "never so"));
    script_outcome_clear(&outcome);
}

/* ---- What the result counts --------------------------------------------------------------------------- */

/* docs/reference/results.md, `files`: those of the committed manifest at the end. */
TEST(files_are_those_of_the_manifest)
{
    static const struct story_row row = {
        .body = "local paths = c:flush{files = 10} c:settle() c:compact{inputs = 4} "
                "c:delete(paths[10])\n"
                "c:wait(function() return #c:manifest() == 6 end)",
    };
    struct script_outcome outcome;
    run_story(&row, 1, &outcome);
    ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s", outcome.error);
    ck_assert_uint_eq(outcome.result->files, 6);
    script_outcome_clear(&outcome);
}

/* ---- Ends in the middle -------------------------------------------------------------------------- */

static const struct story_row abandoned[] = {
    {"a proposal", "r:kill() c:go(function() r:propose{type = 'DeleteFile', path = 'x'} end)", NULL,
     NULL},
    {"anti-entropy", "r:kill() c:go(function() c:reconcile(r) end)", NULL, NULL},
    {"a replacement", "c:go(function() r:replace{grace = 0} end)", NULL, NULL},
    {"a new identity", "c:go(function() r:replace{identity = 'new', start_delay = '1h'} end)", NULL,
     NULL},
    {"a stop", "r:kill() c:go(function() r:stop() end)", NULL, NULL},
    {"a flush", "c:go(function() c:flush{files = 10, every = '1s'} end)", NULL, NULL},
    {"a rotation", "c:go(function() c:rotate() end)", NULL, NULL},
    {"an exchange", "c:go(function() c:attacker():send(w, 'x') end)", NULL, NULL},
};

/* The story fails while something is on its way to it: the run ends then and there, and its memory is
 * given back (which the sanitizers see). */
TEST(abandoned_call_leaves_nothing, .end = ROWS(abandoned))
{
    struct story_row row = abandoned[_i];
    struct script_outcome outcome;
    char body[512];
    (void)snprintf(body, sizeof body, "%s c:sleep(0) error('enough')", row.body);
    row.body = body;
    run_story(&row, 1, &outcome);
    ck_assert_msg(outcome.end == SCRIPT_END_ERROR, "%s: end %d", row.name, outcome.end);
    ck_assert_msg(strstr(outcome.error, "enough") != NULL, "%s: %s", row.name, outcome.error);
    script_outcome_clear(&outcome);
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)
