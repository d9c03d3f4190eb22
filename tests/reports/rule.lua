-- The bodies of the tests in test_many.c that check the rule for comparisons on generated runs: its properties, and how
-- often it is right. All draws are seeded.
local comparison = require "reports.lag.comparison"
local figures = require "reports.lag.figures"
local gate = require "reports.lag.gate"
local list = require "sim.base.lua.list"
local verdicts = require "reports.lag.verdict"
local view = require "reports.lag.comparison_view"

local parse_gate, draws = ...
local tests = {}

collectgarbage("incremental", 1000) -- These tests make much garbage, and keep little.

local SEEDS = 30
local NONE = { median = 0 }
local EXACT = {} -- the ceilings of a run without lower bounds
local TIMES = { "incomplete", "no_reader", "no_writer", "dead_endpoint" }

--- The key in the outcome of each generated row, and the limits that gates give it, from the smallest.
local ROWS = {
  { name = "lost", key = "lost", is_count = true, limits = { { "0", "1", "20", "1000" } } },
  { name = "refused", key = "refused", is_count = true,
    limits = { { "0", "5", "500" }, { "0%", "0.2%", "3%", "50%" } } },
  { name = "no_reader", key = "no_reader_s",
    limits = { { "0s", "200ms", "5s", "1m" }, { "0%", "10%", "100%", "1000%" } } },
  { name = "visible.p90", key = "p90_s", has_never = true, limits = {} },
  { name = "lag.p99", has_never = true, limits = { { "0s", "1s", "1m" }, { "0%", "5%", "300%" } } },
}

--- Adds the runs that a group lacks. `columns` has the values of each key of the outcome, or of each metric, by seed.
local function add_runs(group, columns, bounds)
  local timed, metrics = { median = 100 }, {}
  for key in next, columns do metrics[key] = key:gsub("_s$", "") end
  for seed = #group.runs + 1, #select(2, next(columns)) do
    local is_bound = bounds and bounds[seed]
    local values, ceilings, outcome = {}, is_bound and {} or EXACT, { timed = timed }
    for key, metric in next, metrics do
      local value = columns[key][seed]
      values[metric] = value
      outcome[key] = is_bound and { median = value, lower_bound = true }
        or value == 0 and NONE or { median = value }
      if is_bound then ceilings[metric] = math.huge end
    end
    if outcome.refused then outcome.refused_or_unanswered = outcome.refused end
    if outcome.late then outcome.late_or_never_visible = outcome.late end
    local run = { group = group, seed = seed, values = values, ceilings = ceilings, outcome = outcome,
      ["repeat"] = "a command" }
    group.runs[seed], group.by_seed[seed] = run, run
  end
  return group
end

local function empty_group(name)
  return { name = name, scenario = name, runs = {}, by_seed = {}, settings = {} }
end

local function new_group(name, columns, bounds) return add_runs(empty_group(name), columns, bounds) end

--- Parsing a gate costs more than a small comparison, so each list of gates is parsed once.
local known_figures = {}
local function figures_of(gates)
  local key = table.concat(gates, " ")
  known_figures[key] = known_figures[key] or figures.with_gates(list.map(gates, parse_gate))
  return known_figures[key]
end

--- Returns the first word of a report, its tables and its headline. Each match is a pair of groups.
local function report(pairs_of_groups, gates)
  local matches = list.map(pairs_of_groups, function(pair) return { old = pair[1], new = pair[2] } end)
  local used = list.filter(figures_of(gates),
    function(figure) return figure.read(matches[#matches].new.runs[1]) end)
  local made = { unfinished = {}, comparison = { is_gated = true }, limits = {}, scenarios = {},
    comparisons = comparison.tables(comparison.judge(matches, used), true) }
  gate.apply(made, {}, {})
  return verdicts.of(made), made.comparisons, view.headline(made, tostring).text
end

local function column(count, value_of)
  local values = {}
  for seed = 1, count do values[seed] = value_of(seed) end
  return values
end

---- Properties

--- Draws the values of a row: zeros, ties, rare harm, heavy tails and "never" all occur.
local function draw_values(row, count, uniform, normal)
  local rate, scale, spread = uniform() ^ 2 * 1.5, math.exp(1 + 2 * normal()), uniform() ^ 2 * 2
  local never_rate = row.has_never and math.max(0, uniform() - 0.6) or 0
  return column(count, function()
    if uniform() < never_rate then return math.huge end
    local value = uniform() < rate and scale * math.exp(spread * normal()) or 0
    return row.is_count and math.floor(value) + 0.0 or value
  end)
end

--- Calls `check` with 700 generated pairs of sweeps. `judge` gives the first word and the row of some values.
local function for_generated_sweeps(state, check)
  local normal, uniform = draws(state)
  for round = 1, 700 do
    local row, count = ROWS[1 + round % #ROWS], ({ 5, 8, 12, 30, 70 })[1 + round // 5 % 5]
    local old, new = draw_values(row, count, uniform, normal), draw_values(row, count, uniform, normal)
    local kept_rate = math.max(0, 2 * uniform() - 1)
    for seed = 1, count do new[seed] = uniform() < kept_rate and old[seed] or new[seed] end
    local noise = column(count, function() return 10 * math.exp(0.3 * normal()) end)
    local other_noise = column(count, function() return 10 * math.exp(0.3 * normal()) end)
    local bounds = column(count, function() return round % 7 == 0 and uniform() < 0.5 end)
    local function judge(before, now, gates)
      local key = row.key or row.name
      local verdict, tables, headline = report({ {
        new_group("a", { [key] = before, no_writer_s = noise }, bounds),
        new_group("a", { [key] = now, no_writer_s = other_noise }, bounds) } }, gates)
      local rows = list.filter(tables[1].rows, function(each) return each.figure == row.name end)
      return verdict, rows[1], headline
    end
    check({ row = row, old = old, new = new, judge = judge, uniform = uniform, round = round })
  end
end

local function assert_often(count, least, subject)
  assert(count >= least, ("only %d generated cases %s"):format(count, subject))
end

function tests.a_smaller_allowance_never_passes_more()
  local turns = 0
  for_generated_sweeps(1, function(case)
    for _, limits in ipairs(case.row.limits) do
      local has_passed, has_failed = false, false
      for _, limit in ipairs(limits) do
        local gates = { case.row.name .. "=" .. limit, case.round % 2 == 0 and "all" or nil }
        local is_failed = case.judge(case.old, case.new, gates) == "fail"
        assert(not (is_failed and has_passed), case.round .. ": " .. gates[1])
        has_passed, has_failed = has_passed or not is_failed, has_failed or is_failed
      end
      turns = turns + (has_passed and has_failed and 1 or 0)
      local strictest = { "all", case.row.name .. "=" .. limits[1] }
      assert(case.judge(case.old, case.new, { "all" }) ~= "fail"
        or case.judge(case.old, case.new, strictest) == "fail", case.round .. ": " .. strictest[2])
    end
  end)
  assert_often(turns, 100, "depend on the allowance")
end

local function rank(row)
  if row.is_undecided and row.is_suspect then return 3.5 end
  return row.closed and 4 or row.verdict == "worse" and 3 or row.is_suspect and 2
    or row.verdict == "better" and 0 or 1
end

function tests.more_harm_never_improves_a_verdict()
  local rises = 0
  for_generated_sweeps(2, function(case)
    local gates = { case.row.key and "all" or case.row.name .. "=5%" }
    local _, row = case.judge(case.old, case.new, gates)
    for _ = 1, 4 do
      local rate, size = case.uniform() ^ 3, 1000 ^ case.uniform() / 10
      for seed, value in ipairs(case.new) do
        local is_never = case.row.has_never and case.uniform() < 0.2
        local more = is_never and math.huge or case.row.is_count and math.ceil(size) or size
        case.new[seed] = case.uniform() < rate and value + more or value
      end
      local _, worse = case.judge(case.old, case.new, gates)
      assert(rank(worse) >= rank(row), ("%d: %s, then %s"):format(case.round, row.verdict, worse.verdict))
      rises, row = rises + (rank(worse) > rank(row) and 1 or 0), worse
    end
  end)
  assert_often(rises, 200, "became worse")
end

function tests.two_sweeps_are_never_both_worse()
  local worse_count = 0
  for_generated_sweeps(3, function(case)
    local limits = case.row.limits[1 + case.round % 2] or {}
    local gates = { "all", limits[1] and case.row.name .. "=" .. limits[1] }
    local _, forward, headline = case.judge(case.old, case.new, gates)
    local _, backward = case.judge(case.new, case.old, gates)
    local is_worse = forward.verdict == "worse"
    assert(not (is_worse and backward.verdict == "worse"), case.round)
    assert(not is_worse or headline:find(forward.label, 1, true), headline)
    assert(backward.verdict ~= "better" or is_worse, case.round .. ": a fall counts more than a rise")
    worse_count = worse_count + (is_worse and 1 or 0)
  end)
  assert_often(worse_count, 70, "are worse")
end

function tests.a_sweep_is_the_same_as_itself()
  for_generated_sweeps(4, function(case)
    for _, limits in ipairs(case.row.limits[1] and case.row.limits or { {} }) do
      local _, row = case.judge(case.old, case.old,
        { "all", limits[1] and case.row.name .. "=" .. limits[1] })
      assert(row.verdict == "same" and not row.is_suspect, case.round .. ": " .. row.verdict)
    end
  end)
end

--- Whatever is gated, only a gate that names a loss can allow one that the baseline lacks.
function tests.a_new_loss_never_passes()
  local count = 0
  for_generated_sweeps(12, function(case)
    if case.row.name ~= "lost" or math.max(table.unpack(case.new)) == 0 then return end
    local none = column(#case.new, function() return 0 end)
    for _, gates in ipairs { { "all" }, { "no_writer=1000%" }, { "all", "lost=0" } } do
      assert(case.judge(none, case.new, gates) ~= "pass", case.round .. ": " .. gates[#gates])
    end
    local _, allowed = case.judge(none, case.new, { "lost=1000000" })
    assert(not (allowed.closed or allowed.is_undecided), case.round)
    count = count + 1
  end)
  assert_often(count, 80, "lose writes")
end

function tests.only_few_seeds_or_a_new_loss_are_undecided()
  local count = 0
  for_generated_sweeps(13, function(case)
    local verdict, row = case.judge(case.old, case.new, { "all" })
    local is_new_loss = case.row.name == "lost" and math.max(table.unpack(case.old)) == 0
      and math.max(table.unpack(case.new)) > 0
    local is_open = #case.old <= 5 or is_new_loss
    if verdict ~= "fail" and #case.old ~= 8 then -- Eight seeds suffice only for few rows.
      assert((verdict == "undecided") == is_open, case.round .. ": " .. verdict)
    end
    count = count + (verdict == "pass" and row.is_suspect and 1 or 0)
  end)
  assert_often(count, 20, "pass with an unproven rise")
end

---- Examples

function tests.rare_harm_and_never_are_not_overlooked()
  local function only(from, to, value, other)
    return column(SEEDS, function(seed) return seed >= from and seed <= to and value or other or 0 end)
  end
  local never = math.huge
  for index, case in ipairs {
    { "lost", only(0, 0, 0), only(1, 5, 1), "fail" },
    { "lost", only(0, 0, 0), only(1, 4, 1), "undecided" },
    { "lost", only(0, 0, 0), only(1, 1, 1), "undecided" },
    { "lost", only(30, 30, 9), only(1, 7, 9), "unproven" },
    { "lost", only(30, 30, 1), only(1, 5, 20), "fail" },
    { "lost", only(30, 30, 1), only(1, 4, 20), "unproven" },
    { "p90_s", only(1, 30, 5), only(1, 4, never, 5), "unproven" },
    { "p90_s", only(1, 30, 5), only(1, 1, never, 5), "unproven" },
    { "p90_s", only(2, 3, 50, 5), only(1, 1, never, 5), "pass" },
    { "p90_s", only(4, 9, 50, 5), only(1, 2, never, 5), "unproven" },
    { "lost", only(1, 4, 2), only(5, 8, 2), "pass" },
    { "lost", only(1, 4, 2), only(5, 9, 2), "more seeds" },
    { "lost", only(1, 30, 40), only(1, 30, 41), "fail" },
    { "no_reader_s", only(1, 15, 10), only(8, 22, 300), "fail" },
    { "p90_s", only(1, 30, 7200), only(1, 30, never), "fail" },
    { "p90_s", only(1, 30, never), only(1, 30, 7200), "pass" },
    { "p90_s", only(1, 3, never, 5), only(1, 3, never, 15), "fail" },
    { "p90_s", only(1, 2, never, 5), only(1, 30, 50), "fail" },
    { "p90_s", only(1, 3, never, 5), only(4, 7, never, 5), "more seeds" },
  } do
    local key, old, new, expected = table.unpack(case)
    local verdict, tables, headline =
      report({ { new_group("a", { [key] = old }), new_group("a", { [key] = new }) } }, { "all" })
    if verdict == "pass" and tables[1].needs_seeds and headline:find("^unproven") then
      local suspects = list.filter(tables[1].rows, function(row) return row.is_suspect end)
      verdict = suspects[1] and "unproven" or "more seeds"
    end
    assert(verdict == expected, ("case %d: %s"):format(index, verdict))
    assert(verdict == "pass" or verdict == "more seeds" or tables[1]["repeat"],
      ("case %d has no command"):format(index))
  end
end

--- Returns the headline of a comparison in which each key of the outcome has one value in all seeds.
local function headline_of(seeds, before, now, gates)
  local function group(values)
    local columns = {}
    for key, value in pairs(values) do columns[key] = column(seeds, function() return value end) end
    return new_group("a", columns)
  end
  return (select(3, report({ { group(before), group(now) } }, gates or { "all" })))
end

function tests.the_headline_names_the_greatest_ratio()
  local before = { no_reader_s = 100, no_writer_s = 10, p90_s = 900 }
  local function expect(wanted, ...)
    local text = headline_of(...)
    assert(text == wanted, text)
  end
  expect("worse: no writer from 10 s to 50 s; also no reader",
    SEEDS, before, { no_reader_s = 200, no_writer_s = 50, p90_s = 1 })
  expect("better: no writer from 10 s to 1 s; also no reader",
    SEEDS, before, { no_reader_s = 50, no_writer_s = 1, p90_s = 900 })
  expect("unproven: visible p50 from 28 s to 1.1 s; too few seeds; try 30 seeds",
    3, { p50_s = 28 }, { p50_s = 1.1 })
  expect("no change", SEEDS, before, before)
  expect("no change in the metrics that both sides have",
    SEEDS, { no_writer_s = 10 }, before, { "no_writer=5%" })
end

---- Rates

--- Counts the first words of 200 reports. Each has 40 times with 30 % of noise, and the scenarios of `make_change`.
local function count_verdicts(state, make_change)
  local normal, uniform = draws(state)
  local counts = { pass = 0, undecided = 0, fail = 0 }
  local function noisy(factor)
    return column(SEEDS, function() return factor * math.exp(3 + 0.3 * normal()) end)
  end
  local function rare(rate) return column(SEEDS, function() return uniform() < rate and 2 or 0 end) end
  local function times(name)
    local columns = { lost = rare(0) }
    for _, time in ipairs(TIMES) do columns[time .. "_s"] = noisy(1) end
    return new_group(name, columns)
  end
  for _ = 1, 200 do
    local matches = list.map(make_change(noisy, rare),
      function(pair) return { new_group("change", pair[1]), new_group("change", pair[2]) } end)
    for index = 1, 40 // #TIMES do
      matches[#matches + 1] = { times("noise" .. index), times("noise" .. index) }
    end
    local verdict = report(matches, { "all" })
    counts[verdict] = counts[verdict] + 1
  end
  return counts, ("%d PASS, %d UNDECIDED, %d FAIL"):format(counts.pass, counts.undecided, counts.fail)
end

function tests.noise_passes()
  local counts, text = count_verdicts(5, function() return {} end)
  assert(counts.fail <= 10 and counts.undecided == 0, text)
end

function tests.a_longer_time_fails_beside_noise()
  local counts, text = count_verdicts(6, function(noisy)
    return { { { no_reader_s = noisy(1) }, { no_reader_s = noisy(1.5) } } }
  end)
  assert(counts.fail >= 170, text)
end

function tests.a_new_loss_fails_beside_noise()
  local counts, text = count_verdicts(7, function(_, rare)
    return { { { lost = rare(0) }, { lost = rare(0.3) } } }
  end)
  assert(counts.fail >= 190, text)
end

function tests.rare_harm_on_both_sides_seldom_fails()
  local counts, text = count_verdicts(8, function(_, rare)
    return column(10, function() return { { lost = rare(0.05) }, { lost = rare(0.05) } } end)
  end)
  assert(counts.fail <= 20, text)
end

---- Further seeds

--- Judges scenarios as `check --scenarios` does: each begins with 30 seeds, and gets more while it is undecided. Each
--- scenario has a pair of functions for each key, which draw its old and its new value. Returns the first and the last
--- verdict, and the mean number of seeds.
local function judge_with_further_seeds(scenarios)
  local first, verdict
  local sides = list.map(scenarios, function(drawers, index)
    return { name = "s" .. index, drawers = drawers, seeds = SEEDS, old = {}, new = {},
      old_group = empty_group("s" .. index), new_group = empty_group("s" .. index) }
  end)
  repeat
    local by_name, has_more = {}, false
    local tables
    verdict, tables = report(list.map(sides, function(each)
      for key, draw in pairs(each.drawers) do
        each.old[key], each.new[key] = each.old[key] or {}, each.new[key] or {}
        for seed = #each.old[key] + 1, each.seeds do
          each.old[key][seed], each.new[key][seed] = draw[1](), draw[2]()
        end
      end
      by_name[each.name] = each
      return { add_runs(each.old_group, each.old), add_runs(each.new_group, each.new) }
    end), { "all" })
    first = first or verdict
    for _, compared in ipairs(tables) do
      local each = by_name[compared.scenario]
      local seeds = comparison.next_seed_count(compared, each.seeds)
      each.seeds, has_more = seeds or each.seeds, has_more or seeds ~= nil
    end
  until not has_more
  return first, verdict, sides[1].seeds
end

--- Returns the failures in 200 trials with 30 seeds, and with further ones. There are 20 times with 30 % of noise in
--- five scenarios. `loss_rates` has the old and the new probability of a loss in a run of the first few.
local function count_failures(state, loss_rates)
  local normal, uniform = draws(state)
  local function noisy() return math.exp(3 + 0.3 * normal()) end
  local function rare(rate) return function() return uniform() < (rate or 0) and 2 or 0 end end
  local scenarios = column(20 // #TIMES, function(index)
    local rates = loss_rates[index] or {}
    local drawers = { lost = { rare(rates[1]), rare(rates[2]) } }
    for _, time in ipairs(TIMES) do drawers[time .. "_s"] = { noisy, noisy } end
    return drawers
  end)
  local at_first, at_last, seed_sum = 0, 0, 0
  for _ = 1, 200 do
    local first, last, seeds = judge_with_further_seeds(scenarios)
    at_first, at_last = at_first + (first == "fail" and 1 or 0), at_last + (last == "fail" and 1 or 0)
    seed_sum = seed_sum + seeds
  end
  return at_last, ("of 200, %d fail with 30 seeds and %d with further ones; the first scenario gets %.0f"):format(
    at_first, at_last, seed_sum / 200)
end

function tests.further_seeds_seldom_fail_without_a_change()
  local count, text = count_failures(9, {})
  assert(count <= 10, text)
end

function tests.further_seeds_find_a_rare_new_loss()
  local count, text = count_failures(10, { { 0, 0.1 } })
  assert(count >= 180, text)
end

function tests.further_seeds_seldom_fail_equal_rare_harm()
  local count, text = count_failures(11, { { 0.05, 0.05 }, { 0.05, 0.05 }, { 0.05, 0.05 } })
  assert(count <= 24, text)
end

function tests.further_seeds_find_a_rise_of_rare_harm()
  local count, text = count_failures(14603, { { 0.1, 0.3 } })
  assert(count >= 180, text)
end

--- The rows are in twelve scenarios, because each gets its further seeds by itself.
function tests.further_seeds_seldom_fail_twelve_rows_of_equal_harm()
  local _, uniform = draws(14604)
  local function rare() return uniform() < 0.07 and 2 or 0 end
  local scenarios, count = column(12, function() return { lost = { rare, rare } } end), 0
  for _ = 1, 200 do
    count = count + (select(2, judge_with_further_seeds(scenarios)) == "fail" and 1 or 0)
  end
  assert(count <= 16, count .. " of 200 fail")
end

return tests
