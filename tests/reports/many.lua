-- The bodies of the tests in test_many.c. They check the verdicts of a comparison (real changes are found, noise is
-- not, and too little data is reported as such), confidence intervals, and what is read from databases.
local changes = require "reports.lag.changes"
local compare = require "reports.lag.compare"
local comparison = require "reports.lag.comparison"
local details = require "reports.lag.details"
local figures = require "reports.lag.figures"
local histogram = require "reports.lag.histogram"
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local read = require "reports.lag.read"
local statistics = require "reports.lag.statistics"
local summary = require "reports.lag.summary"

local parse_gate, new_draws = ...
local tests = {}

local function normal_draws(state) return (new_draws(state)) end

local function equal(found, expected, subject)
  if found == expected then return end
  error(("%s: %s instead of %s"):format(subject or "value", found, expected), 2)
end

local function near(found, expected, tolerance)
  if math.abs(found - expected) < (tolerance or 1e-12) then return end
  error(("%s instead of %s"):format(found, expected), 2)
end

local function refuses(text, call, ...)
  local is_accepted, message = pcall(call, ...)
  assert(not is_accepted and message:find(text, 1, true), message)
end

local function set_lags(run, lag_s)
  run.values = { ["stale.max"] = 0, behind = 0, bytes = 0, missing = 0, lost = 0 }
  for index, quantile in ipairs(details.LAG.quantiles) do
    run.values[quantile.figure] = lag_s * index
  end
end

-- Returns the results of one scenario. Unless `lag_s` is given, lags are log-normal like those of real runs.
local function results(count, first_seed, draws, lag_s)
  local group = { path = "a.lua", scenario = "a", params = "", varied = {}, settings = {},
    runs = {}, by_seed = {} }
  local normal = normal_draws(draws)
  for seed = first_seed, first_seed + count - 1 do
    group.by_seed[seed] = { group = group, seed = seed, wall_s = 0, copies = 1, ceilings = {} }
    set_lags(group.by_seed[seed], lag_s or math.exp(normal()))
    table.insert(group.runs, group.by_seed[seed])
  end
  return { groups = { group }, runs = group.runs, varied = {} }
end

-- Multiplies the lags of each run by its own random factor, and adds a constant.
local function scaled(side, median, spread, normal, added_s)
  for _, run in ipairs(side.runs) do
    local factor = median * math.exp(spread * normal())
    for _, quantile in ipairs(details.LAG.quantiles) do
      run.values[quantile.figure] = run.values[quantile.figure] * factor + (added_s or 0)
    end
  end
  return side
end

-- Returns the member `changes` of a report. The verdict of a count is renamed like that of a time.
local function all_changes(old, new, gates, is_unpaired)
  gates = figures.with_implied(gates)
  local matches = compare.results(old, new, gates, is_unpaired)
  local judged = comparison.judge(matches, figures.with_gates(gates), is_unpaired)
  return list.map(changes.list(judged, gates, is_unpaired), function(change)
    return list.copy(change, { outcome = change.verdict == "more" and "slower" or change.verdict })
  end)
end

local function first_change(old, new, gate, is_unpaired)
  return all_changes(old, new, { parse_gate(gate) }, is_unpaired)[1]
end

-- In 40 pairs of runs, each new run is slower by its own random factor. The variation between seeds is far larger.
function tests.only_a_real_change_is_reported()
  for _, row in ipairs {
    { "15 % slower", 1.15, 0.1, slower = { 95, 100 } },
    { "nothing changed", 1, 0.1, slower = { 0, 5 }, faster = { 0, 5 } },
    { "15 % faster", 1 / 1.15, 0.1, faster = { 95, 100 } },
    { "nothing changed, and it is noisy", 1, 0.5, slower = { 0, 5 } },
    { "slower, but well within the allowance", 1.01, 0.05, slower = { 0, 5 } },
  } do
    local normal, found = normal_draws(1), { slower = 0, faster = 0 }
    for round = 0, 99 do
      local new = scaled(results(40, 1, round), row[2], row[3], normal)
      local outcome = first_change(results(40, 1, round), new, "lag.p99=5%").outcome
      found[outcome] = (found[outcome] or 0) + 1
    end
    for outcome, count in pairs(found) do
      local range = row[outcome] or { 0, 100 }
      assert(count >= range[1] and count <= range[2], ("%s: %d %s"):format(row[1], count, outcome))
    end
  end
end

function tests.other_seeds_of_one_program_are_not_slower()
  local found, old = { slower = 0, faster = 0 }, nil
  for round = 0, 199 do
    old = results(20, 1, 2 * round)
    local outcome = first_change(old, results(20, 21, 2 * round + 1), "lag.p99=5%", true).outcome
    found[outcome] = (found[outcome] or 0) + 1
  end
  assert(found.slower + found.faster <= 20, found.slower .. " and " .. found.faster)
  local new = scaled(results(20, 21, 1), 100, 0.1, normal_draws(1))
  equal(first_change(old, new, "lag.p99=5%", true).outcome, "slower")
end

function tests.a_limit_decides()
  for _, row in ipairs {
    { "the same runs", "lag.p99=0%", 1, 0, 20, "same" },
    { "one run, and it is the same", "lag.p99=5%", 1, 0, 1, "same" },
    { "20 % slower", "lag.p99=5%", 1.2, 0, 20, "slower" },
    { "20 % slower, and it may be", "lag.p99=30%", 1.2, 0, 20, "same" },
    { "20 % slower in five runs", "lag.p99=5%", 1.2, 0, 5, "cannot tell" },
    { "100 ms slower", "lag.p50=50ms", 1, 0.1, 20, "slower" },
    { "100 ms slower, and it may be", "lag.p50=200ms", 1, 0.1, 20, "same" },
    { "never", "lag.max=50%", math.huge, 0, 20, "slower" },
  } do
    local name, gate, factor, added_s, count, outcome = table.unpack(row)
    local new = scaled(results(count, 1, 7), factor, 0, normal_draws(1), added_s)
    local change = first_change(results(count, 1, 7), new, gate)
    equal(change.outcome, outcome, name)
    equal(change.closed, outcome == "slower", name)
    assert(outcome ~= "cannot tell" or change.seeds_needed >= statistics.SEEDS_MIN)
  end
end

-- Each of these makes a run's p99 later, infinite, or a lower bound of its true value.
local DEGRADATIONS = {
  function(value, size) return value * (1 + size) end,
  function() return math.huge end,
  function(value, size) return value / (1 + 3 * size), math.huge end,
  function(value, size) return value / (1 + 3 * size), value * (1 + size) end,
}

function tests.worse_or_unknown_values_never_look_fine()
  local normal, seen = normal_draws(89), {}
  for round = 0, 599 do
    local count, is_unpaired, gate = 8 + round % 13, round % 5 == 0, "lag.p99=5%"
    local old, new = results(count, 1, round, 1), results(count, 1, round, 1)
    scaled(new, 1.5 + math.abs(normal()), 0.05, normal)
    local limit = { figure = "lag.p99", amount = 0.99 * new.runs[1].values["lag.p99"] }
    equal(first_change(old, new, gate, is_unpaired).outcome, "slower")
    local threshold = 2 * normal()
    for index, run in ipairs(new.runs) do
      if normal() > threshold then
        local degrade = DEGRADATIONS[1 + (round + (round % 3 == 0 and index or 0)) % #DEGRADATIONS]
        run.values["lag.p99"], run.ceilings["lag.p99"] =
          degrade(run.values["lag.p99"], math.abs(normal()))
        if round % 7 == 0 and run.values["lag.p99"] == math.huge then
          old.runs[index].values["lag.p99"] = math.huge
        end
      end
    end
    local outcome = first_change(old, new, gate, is_unpaired).outcome
    local checked = compare.with_limit(new.groups[1], limit)
    assert(outcome == "slower" or outcome == "cannot tell", round .. ": " .. outcome)
    assert(checked.exceeded or checked.undecided, round .. ": the limit is met")
    seen[outcome], seen[checked.undecided or "exceeded"] = true, true
  end
  assert(seen.slower and seen["cannot tell"] and seen.exceeded and seen["lower bound"])
end

function tests.an_undecided_gate_uses_a_lower_percentile()
  for factor, outcome in pairs { [1] = "same", [7] = "slower" } do
    local old, new = results(10, 1, 7, 1), results(10, 1, 7, factor)
    for index, run in ipairs(new.runs) do
      run.values["lag.p99"], old.runs[index].values["lag.p99"] = math.huge, math.huge
    end
    local found = all_changes(old, new, { parse_gate("lag.p99=5%") }, false)
    equal(found[1].outcome, "cannot tell")
    equal(found[1].undecided, "never arrived")
    equal(found[2].figure, "lag.p90")
    equal(found[2].outcome, outcome)
    equal(found[2].closed, outcome == "slower")
  end
end

-- The verdict "cannot tell" comes with a number of seeds, and that many are enough for a definite verdict.
function tests.suggested_seeds_are_enough()
  local normal, decided, asked = normal_draws(3), 0, 0
  for round = 0, 149 do
    local function attempt(count)
      local new = scaled(results(count, 1, round), 1.15, 0.2, normal)
      return first_change(results(count, 1, round), new, "lag.p99=5%")
    end
    local needed = attempt(12).seeds_needed
    if needed > 0 and needed <= 200 then
      asked, decided = asked + 1, decided + (attempt(needed).outcome ~= "cannot tell" and 1 or 0)
    end
  end
  assert(asked >= 10 and decided * 2 >= asked, decided .. " of " .. asked)
end

function tests.a_missing_copy_fails_any_gate()
  local old, new = results(8, 1, 7), results(8, 1, 7)
  new.runs[6].values.missing = 1
  local function those_with(key, value, gates)
    return table.concat(list.map(all_changes(old, new, gates, false),
      function(change) return change[key] == value and change.figure end), " ")
  end
  equal(those_with("closed", true, { parse_gate("lag.p50=50%") }), "missing")
  equal(those_with("closed", true, {}), "")
  equal(those_with("outcome", "slower", {}), "missing")
  equal(first_change(old, new, "missing=0").closed, true)
  equal(first_change(old, new, "missing=1").closed, false)
end

function tests.unrelated_results_are_not_compared()
  local old, new = results(8, 1, 7), results(8, 9, 7)
  refuses("--unpaired", compare.results, old, new, {}, false)
  new.groups[1].scenario = "b"
  refuses("no scenario in common: b here, and a in --against", compare.results, old, new, {}, true)
  new = results(8, 1, 7)
  for _, run in ipairs(new.runs) do run.values.behind = nil end
  local change = first_change(old, new, "behind=5%") -- Missing copies can still be compared.
  equal(change.outcome, "cannot tell")
  equal(change.seeds_needed, 0)
end

-- Differing settings are named in the comparison, and never prevent it.
function tests.other_settings_are_compared_and_named()
  local function side(kind, name, value)
    local made = results(8, 1, 7)
    made.groups[1].settings = { { kind = "origin", name = "release", value = "current" },
      value and { kind = kind, name = name, value = value } }
    return made
  end
  local workers = "replication_pull_workers"
  for _, row in ipairs {
    { "config", workers, now = "8", text = workers .. ": 4 -> 8" },
    { "config", workers, now = "4" },
    { "config", workers, before = "8", text = workers .. ": 8 -> 4" },
    { "param", "files", before = "3", now = "4", text = "files: 3 -> 4" },
    { "param", "files", now = "4", text = "files: as in the scenario -> 4" },
    { "origin", "replisim", before = "1", now = "2", text = "replisim: 1 -> 2" },
    { "origin", "replisim", now = "2" },
    { "file", "x/a.lua", "y/a.lua", before = "1", now = "2", text = "a.lua has changed" },
    { "file", "x/a.lua", "y/a.lua", before = "1", now = "1" },
  } do
    local _, differences = compare.results(side(row[1], row[2], row.before),
      side(row[1], row[3] or row[2], row.now), {}, false)
    equal(#differences, row.text and 1 or 0, row[2])
    equal(differences[1] and differences[1].text, row.text)
  end
end

-- A microsecond added to several seconds is not reported as a change, unless the gate allows nothing.
function tests.a_negligible_difference_is_none()
  local old, new = results(8, 1, 7, 8), results(8, 1, 7, 8.000001)
  equal(first_change(old, new, "lag.p50=200ms").change[3], 0)
  assert(first_change(old, new, "lag.p50=0ms").change[3] > 0)
  assert(first_change(old, new, "lag.p50=0ms").closed)
end

-- 0.05 ms to 0.5 ms is not "+900 %", and 0 to 2 s is not "2,000,000 times".
function tests.a_tiny_baseline_has_no_percentage()
  for _, row in ipairs { { 0.00005, 0.0005, "same", 0 }, { 0, 0, "same", 0 }, { 0, 2, "slower", 2 } } do
    local change = first_change(results(8, 1, 7, row[1]), results(8, 1, 7, row[2]), "lag.p50=5%")
    equal(change.outcome, row[3])
    equal(change.change_is, "difference")
    near(change.change[1], row[4])
    near(change.before[1], row[1])
  end
end

-- One run above an absolute limit exceeds it, and a copy that never arrived exceeds any limit.
function tests.no_run_may_be_above_a_limit()
  for text, is_exceeded in pairs { ["lag.max=3s"] = false, ["lag.max=2s"] = true, ["missing=0"] = true,
    ["missing=1"] = false, ["stale.max=1h"] = true } do
    local group, limit = results(4, 1, 7, 0.5).groups[1], parse_gate(text)
    local values = group.runs[3].values
    values["lag.max"], values.missing, values["stale.max"] = 2.5, 1, math.huge
    equal(compare.with_limit(group, limit).exceeded, is_exceeded, text)
    equal(compare.with_limit(group, limit).seed, 3)
    group.runs[1].values[limit.figure] = nil
    refuses("lack this metric", compare.with_limit, group, limit)
  end
end

-- The first differences are those of Darwin's plants, for which Fisher counted 863 of 2^15 arrangements in each tail.
function tests.p_values_are_those_of_the_tables()
  local up = { 1, 2, 3, 4, 5, 6 }
  near(statistics.sign_flip { 49, -67, 8, 16, 6, 23, 28, 41, 14, 29, 56, 24, 75, 60, -48 }, 1726 / 32768)
  near(statistics.sign_flip(up), 2 / 64)
  near(statistics.sign_flip { -1, 2, 3, 4, 5, 6, 7, 8 }, 4 / 256)
  near(statistics.sign_flip { -1, -1, -1, -1, -1, -1, 0, 0 }, 2 / 64)
  equal(statistics.sign_flip { 0, 0 }, 1)
  assert(statistics.mann_whitney(up, { 7, 8, 9, 10, 11, 12 }) < 0.01)
  assert(statistics.mann_whitney(up, up) > 0.9)
  local probabilities = { 0.04, 0.01, 0.03 }
  statistics.holm(probabilities)
  for index, expected in ipairs { 0.06, 0.03, 0.06 } do near(probabilities[index], expected) end
end

-- The interval of a median contains the true median in 95 of 100 cases, for any distribution.
function tests.an_interval_has_its_confidence()
  for _, count in ipairs { 6, 20, 101 } do
    local normal, held = normal_draws(5), 0
    for _ = 1, 2000 do
      local values = {}
      for index = 1, count do values[index] = math.exp(3 * normal()) end
      local median = statistics.median(values)
      if median[2] <= 1 and 1 <= median[3] then held = held + 1 end
    end
    assert(held >= 1880 and held < 2000, held .. " of 2000 with " .. count)
  end
end

-- Half of the variance of the lags comes from the run.
local function correlated_runs(normal)
  local runs, log = {}, math.log
  for index = 1, 30 do
    local shared, counts = normal(), {}
    for _ = 1, 200 do
      local bucket = ((log(0.1e9) + shared + normal()) * 32 / log(2) + 0.5) // 1 | 0
      counts[bucket] = (counts[bucket] or 0) + 1
    end
    runs[index] = { lags = { counts = counts }, values = { missing = 0 } }
  end
  return runs
end

-- The lags of 6,000 copies from 30 runs are only 30 independent samples. An interval that treated all 6,000 as
-- independent would usually miss the true value. With 30 runs the coverage is a little below 95 % in the tail.
function tests.an_interval_over_copies_allows_for_runs()
  local normal = normal_draws(11)
  local rows = { { share = 0.5, truth = 0.1, least = 275 }, { share = 0.9, truth = 0.6126, least = 275 },
    { share = 0.99, truth = 2.6845, least = 260 } }
  for _ = 1, 300 do
    local pool = histogram.pool(correlated_runs(normal), "missing")
    for _, row in ipairs(rows) do
      local value, low, high = table.unpack(histogram.pooled_quantile(pool, row.share))
      high = high == high and high or math.huge
      assert(low <= value and value <= high)
      local is_held = low <= row.truth * 1.011 and high * 1.011 >= row.truth
      row.held = (row.held or 0) + (is_held and 1 or 0)
    end
  end
  for _, row in ipairs(rows) do assert(row.held >= row.least, row.held .. " of 300") end
end

local WHOLE_RUN = { fresh_s = 1 }

-- Each generated run has 40 copies, of which 39 arrived, and one window that contains ten copies.
function tests.a_database_is_read_as_it_is_written()
  local groups = read.results({ "a.db" }, WHOLE_RUN, details.ALL).groups
  local scenario = summary.of(groups[1], WHOLE_RUN)
  equal(#groups, 1)
  for key, expected in pairs { path = "scenarios/fill.lua", params = "readers=3", copies = 320,
    watched_runs = 8, behind_runs = 8 } do
    equal(scenario[key], expected, key)
  end
  near(scenario.lag.p50[1], 0.01, 0.0002)
  equal(scenario.lag.p99[1], math.huge)
  equal(scenario.stages[native.stages.lag[1].key], 8 * 2.5)
  equal(#scenario.slow_copies, 8)
  equal(scenario.slow_copies[1].lag_s, math.huge)
  equal(scenario.transfers[1].refused, 16)
  local run = read.results({ "a.db" }, { window = "update", fresh_s = 1 }, details.ALL).runs[1]
  equal(run.values.missing, 0)
  near(run.values["lag.p99"], 0.02, 0.0005)
  equal(run.copies, 10)
end

function tests.older_results_count_what_is_missing()
  local values = read.results({ "a.db" }, WHOLE_RUN, details.ALL).runs[1].values
  equal(values["lag.p90"], 0.2)
  equal(values["lag.p99"], math.huge)
  equal(values["lag.max"], math.huge)
end

function tests.a_run_counts_once()
  local found = read.results({ "a.db", "b.db" }, WHOLE_RUN, details.ALL)
  equal(#found.runs, 12)
  equal(found.groups[1].nodes[1].arrived, 468)
  refuses("a.db and c.db have two results of scenarios/fill.lua with seed 6",
    read.results, { "a.db", "c.db" }, WHOLE_RUN, details.ALL)
end

return tests
