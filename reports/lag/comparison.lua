-- Compares groups of runs in the rows of figures.lua, by the rule of rule.lua.
local figures = require "reports.lag.figures"
local guarantees = require "reports.run.guarantees"
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local rule = require "reports.lag.rule"
local settings = require "reports.lag.settings"

local comparison = {}

---@class lag.Match
---@field old lag.Group
---@field new lag.Group
---@field old_name string
---@field new_name string?
---@field is_one_sided boolean? the same scenario runs on the manifests of only one side

---@class lag.Row
---@field verdict "worse"|"cannot tell"|"better"|"same"|"not compared"
---@field is_suspect boolean? a rise is not proven but deserves a look, or the figure is no longer measured
---@field closed boolean the row fails its gate
---@field is_undecided boolean? the row keeps its gate from passing
---@field is_newly_open boolean? most new values are only lower bounds, and no old one is
---@field is_close boolean? the means differ by no more than the allowance
---@field is_proven_alone boolean? the rise would be proven if the row shared its risk with no other
---@field is_provisional boolean? only a few runs with new harm make the row worse
---@field [string] any

local LOWER_QUANTILES = { max = "p99", p99 = "p90", p90 = "p50" }
local GATE_SEEDS_MAX = 120
local LOSS_GATES = list.set_of("lost lost_files never_visible missing visible.missing")

local TYPICAL_DELAYS = list.set_of("visible.p50 visible.p90")

local function count_kinds(runs)
  local early, measure_only, former, timed = 0, 0, 0, 0
  for index = 1, #runs do
    local run = runs[index]
    if run.has_ended_early then early = early + 1 end
    if run.has_former_visible then former = former + 1 end
    if run.outcome and run.outcome.timed then timed = timed + 1 end
    if run.guarantees and guarantees.has_measure_only(run.guarantees) then
      measure_only = measure_only + 1
    end
  end
  return { early = early, measure_only = measure_only, former = former, timed = timed }
end

--- Returns the runs to compare, and what they have in common.
local function select_sides(match, is_unpaired)
  local function paired(group, other)
    return list.filter(group.runs, function(run) return other.by_seed[run.seed] end)
  end
  local old, new = paired(match.old, match.new), paired(match.new, match.old)
  is_unpaired = is_unpaired or not new[1]
  if is_unpaired then old, new = match.old.runs, match.new.runs end
  local before, now = count_kinds(old), count_kinds(new)
  return { old = old, new = new, is_unpaired = is_unpaired, is_partial = now.early > 0,
    has_row = {}, -- by name, the rows so far that can replace a limit
    early_count = math.min(before.early, now.early),
    is_measure_only = before.measure_only + now.measure_only > 0,
    has_former_visible = before.former + now.former > 0,
    has_outcomes = before.timed + now.timed == #old + #new }
end

--- Reads a figure from the runs that have it.
local function read_sample(runs, read, part, has_row)
  local values, kept, count, sum, greatest, bound_count = {}, {}, 0, 0, 0, 0
  for index = 1, #runs do
    local value, is_bound, total = read(runs[index], part, has_row)
    if value then
      count = count + 1
      values[count], kept[count] = value, runs[index]
      if total then sum = sum + total end
      if value > greatest then greatest = value end
      if is_bound then bound_count = bound_count + 1 end
    end
  end
  return { values = values, runs = kept, total = sum / math.max(count, 1), greatest = greatest,
    is_bound = bound_count > 0, bound_count = bound_count }
end

--- Returns the runs of a sample whose seed the other sample has too.
local function paired_runs(sample, other)
  local has_seed = {}
  for _, run in ipairs(other.runs) do has_seed[run.seed] = true end
  return list.filter(sample.runs, function(run) return has_seed[run.seed] end)
end

--- A gate on a time that the outcome lacks, such as `behind` in runs with clients, reads the metric of its name.
local function uses_fallback(figure, sides)
  if not (figure.fallback and sides.has_outcomes) then return figure.fallback ~= nil end
  return figure.gate and #sides.old * #sides.new > 0
    and not (figure.read(sides.old[1]) and figure.read(sides.new[1]))
end

local function new_test(figure, part, sides)
  local test = { figure = figure, part = part, is_unpaired = sides.is_unpaired,
    uses_fallback = uses_fallback(figure, sides) }
  local reader = test.uses_fallback and figure.fallback or figure.read
  local function read(runs) return read_sample(runs, reader, part, sides.has_row) end
  local old, new = read(sides.old), read(sides.new)
  local has_gaps = #old.runs < #sides.old or #new.runs < #sides.new
  local pairs_left = has_gaps and not test.is_unpaired and paired_runs(new, old) or {}
  if pairs_left[1] then
    old, new = read(paired_runs(old, new)), read(pairs_left)
  elseif has_gaps or not new.runs[1] then
    test.is_unpaired = true
  end
  test.old, test.new = old, new
  test.is_newly_open = test.old.values[1] ~= nil and not test.old.is_bound
    and 2 * test.new.bound_count > #test.new.values
  test.may_be_understated = sides.is_partial or test.is_newly_open
  test.has_harm = math.max(test.old.greatest, test.new.greatest) > 0
  test.is_new_loss = figure.is_loss and test.old.values[1] ~= nil
    and test.new.greatest > 0 and test.old.greatest == 0
  if test.is_new_loss and sides.gates_new_loss then
    test.figure = list.copy(figure, { family = figure.family or "named" })
  end
  rule.test(test)
  return test
end

--- A gate on a percentile that is "never" or a lower bound could hide a rise, so it also applies to the next lower one.
local function lower_figure(test, is_named)
  local gate, is_open = test.figure.gate, test.old.never_count > 0 or test.old.is_bound
  local delay, key = test.figure.name:match("^(%l+)%.(.*)")
  local name = LOWER_QUANTILES[key] and delay ~= "stale" and delay .. "." .. LOWER_QUANTILES[key]
  if not (gate and name and (is_open or test.new.is_bound)) or is_named[name] then return nil end
  is_named[name] = true
  return figures.of_gate(list.copy(gate, { figure = name, is_implied = true }))
end

local function test_match(match, used, sides)
  local tests, is_named = {}, {}
  for _, figure in ipairs(used) do is_named[figure.name] = is_named[figure.name] or figure.gate end
  local is_gated = list.filter(used, function(figure) return figure.family end)[1] ~= nil
  local loss_gates = list.filter(used, function(figure)
    return LOSS_GATES[figure.name] and figure.gate and not figure.gate.is_implied
  end)
  sides.gates_new_loss = is_gated and not loss_gates[1]
  -- A run that ends when a refill does has fewer quick writes if that refill is faster.
  local ends_on_recovery = settings.value(match.new, "ends_on_recovery") == "true"
  local function add(figure)
    if ends_on_recovery and TYPICAL_DELAYS[figure.name] and not figure.gate then
      figure = list.copy(figure)
      figure.family = nil
    end
    if figure.needs_full_run and sides.is_measure_only then
      return figure.family and native.refuse(("--gate: %s ran with --measure-only, which does not \z
        measure %s; run the sweep without that option"):format(match.new.scenario, figure.label))
    end
    local found = figure.list_parts and figure.list_parts(sides.old, sides.new) or {}
    local parts = list.map(found[1] and found or figure.parts or { "" },
      function(part) return new_test(figure, part, sides) end)
    local is_judged = figure.family ~= nil or not is_gated
    sides.has_row[figure.name] = is_judged and parts[1].pairs > 0
    local harmed = list.filter(parts, function(test) return test.has_harm end)
    list.extend(tests, harmed[1] and harmed or { parts[1] })
    local lower = lower_figure(parts[1], is_named)
    return lower and add(lower)
  end
  for _, figure in ipairs(used) do add(figure) end
  return tests
end

--- Tests some figures in each match. Returns the runs of each, with the member `tests`.
---@param matches lag.Match[]
---@param used lag.Figure[]
---@param is_unpaired boolean?
---@return { match: lag.Match, tests: lag.Test[], [string]: any }[]
function comparison.judge(matches, used, is_unpaired)
  local all_tests = {}
  local judged = list.map(matches, function(match)
    local sides = select_sides(match, is_unpaired)
    sides.match, sides.tests = match, test_match(match, used, sides)
    list.extend(all_tests, sides.tests)
    return sides
  end)
  local families = list.group(all_tests, function(test) return test.figure.family or "" end)
  for _, tests in ipairs(families) do rule.judge(tests) end
  return judged
end

--- Returns the position of the run whose value rose most, and in how many pairs the value rose.
local function find_rises(test)
  local example, greatest, count = nil, 0, 0
  for index, value in ipairs(test.new.values) do
    local rise = value - (not test.is_unpaired and test.old.values[index] or 0)
    if rise > greatest then example, greatest = index, rise end
    if rise > 0 then count = count + 1 end
  end
  return example, not test.is_unpaired and count or nil
end

--- Returns the value that was tested, and that which --json has as `before` or `now`.
local function describe_sample(test, sample)
  local count = #sample.values
  if count == 0 then return nil end
  local shown = { value = sample.mean * (test.is_sum and count or 1), is_bound = sample.is_bound,
    never_count = sample.never_count }
  return shown, sample.mean / (test.figure.unit == "share" and math.max(sample.total, 1) or 1)
end

local function list_pairs(test)
  return list.map(test.is_unpaired and {} or test.new.runs, function(run, index)
    return { seed = run.seed, old = test.old.values[index], new = test.new.values[index] }
  end)
end

local function new_row(test, sides, has_pairs)
  local figure, gate = test.figure, test.figure.gate
  local is_named = gate and not gate.is_implied
  local is_absent = not (test.old.values[1] or test.new.values[1])
  local lacks_visible = figure.is_of_visible and sides.has_former_visible
  local is_needed = is_named or lacks_visible and figure.family ~= nil
  if not is_needed and (is_absent or figure.is_optional and not test.has_harm) then return nil end
  local row = { figure = figure.name, unit = figure.unit, verdict = test.verdict,
    label = test.uses_fallback and figure.fallback_label or figure.label,
    part = figure.parts and test.has_harm and test.part or nil,
    is_gated = figure.family ~= nil, closed = figure.family ~= nil and test.is_exceeded == true,
    is_sum = test.is_sum, allowance = test.allowed, is_weak = test.is_weak,
    probability = test.probability, seeds_needed = test.seeds_needed,
    is_close = test.is_close, is_provisional = test.is_provisional,
    deserves_seeds = test.deserves_seeds, is_proven_alone = test.is_proven_alone,
    is_suspect = test.is_suspect, is_named = is_named, least_change = figure.least.amount }
  row.pairs = has_pairs and list_pairs(test) or nil
  row.worst_before, row.worst_now = test.old.greatest, test.new.greatest
  local example
  example, row.risen_count = find_rises(test)
  if example then
    local run = test.new.runs[example]
    row["repeat"] = run["repeat"]
    row.example =
      { seed = run.seed, before = test.old.values[example], now = test.new.values[example] }
  end
  local needs_both_sides = is_needed or row.part or not test.new.values[1]
  local is_unknown = test.pairs == 0 and #sides.old * #sides.new > 0 and needs_both_sides
  local is_allowed = is_named and not test.is_suspect
  local is_open_loss = test.is_new_loss and not (test.is_exceeded or is_allowed)
  row.is_newly_open = test.is_newly_open and not test.is_exceeded
  if is_unknown or is_open_loss or row.is_newly_open then
    row.is_suspect, row["repeat"] = true, row["repeat"] or sides.new[1]["repeat"]
  end
  row.is_undecided =
    row.is_gated and (is_unknown or is_open_loss or row.is_newly_open or test.is_weak)
  row.tested_before, row.before = describe_sample(test, test.old)
  row.tested_now, row.now = describe_sample(test, test.new)
  return row
end

local function gravity(row, is_gated)
  local is_open = row.is_suspect and (row.is_gated or not is_gated)
  local ranks = { worse = is_gated and 3 or 1, better = 4 }
  if row.closed then return 1 end
  if is_open then return row.is_undecided and 1.5 or 2 end
  return ranks[row.verdict] or 5
end

--- Returns whether further seeds could decide the gate on a row.
local function needs_seeds(row)
  return row.is_gated and row.verdict ~= "not compared"
    and (row.is_suspect or row.is_weak or row.deserves_seeds)
end

--- Returns whether a few seeds give a reason to run more: a gated value exceeds its allowance in every pair, or only
--- new runs lose writes, strand them or are stuck.
local function fails_screen(test)
  if not (test.figure.family and test.allowed) then return false end
  if test.is_new_loss then return true end
  if test.part == "waits" and test.old.greatest == 0 then return test.new.greatest > 0 end
  for index, value in ipairs(test.new.values) do
    if value <= (test.old.values[index] or 0) + test.allowed then return false end
  end
  return true
end

--- Returns one table for each match, those with the gravest row first. `repeat` reproduces the harm of that row.
---@param judged table[] the result of comparison.judge
---@param is_gated boolean?
---@param has_pairs boolean? Each row lists the values of each seed, which takes much memory in a large sweep.
---@return { scenario: string, rows: lag.Row[], [string]: any }[]
function comparison.tables(judged, is_gated, has_pairs)
  return list.sort_by(list.map(judged, function(sides)
    local match = sides.match
    local rows = list.map(sides.tests, function(test) return new_row(test, sides, has_pairs) end)
    local lead = list.sort_by(list.extend({}, rows),
      function(row) return gravity(row, is_gated) end)[1] or {}
    local rank = gravity(lead, is_gated)
    return { scenario = match.new.name, old = match.old_name, new = match.new_name, rows = rows,
      index = match.new.index, seeds = math.min(#sides.old, #sides.new), gravity = rank,
      ended_early = sides.early_count, has_former_visible = sides.has_former_visible,
      needs_seeds = list.filter(rows, needs_seeds)[1] ~= nil,
      is_almost_worse = list.filter(rows,
        function(row) return row.is_gated and row.is_proven_alone end)[1] ~= nil,
      fails_screen = list.filter(sides.tests, fails_screen)[1] ~= nil,
      ["repeat"] = rank < 4 and lead["repeat"] or nil }
  end), function(each) return each.gravity end)
end

--- Returns the seeds with which a gate should repeat a comparison, or nil if that is decided or has enough. The result
--- does not depend on --accept or on other failing rows, so accepting those leads to the same runs.
---@param compared table a result of comparison.tables
---@param seed_count integer
---@return integer?
function comparison.next_seed_count(compared, seed_count)
  local count_max = compared.is_almost_worse and 2 * GATE_SEEDS_MAX or GATE_SEEDS_MAX
  return compared.needs_seeds and seed_count < count_max and math.min(2 * seed_count, count_max)
    or nil
end

--- Returns true if a report fails for a reason that further seeds need not confirm.
---@param report lag.Report
---@return boolean
function comparison.has_final_failure(report)
  for _, compared in ipairs(report.comparisons) do
    for _, row in ipairs(compared.rows) do
      if row.closed and not row.is_provisional then return true end
    end
  end
  return report.problems[1] ~= nil
end

--- Returns the rows that a comparison would have for a group. `tested_now` has its means.
---@param group lag.Group
---@return lag.Row[]
function comparison.means(group)
  local match = { old = group, new = group, old_name = group.scenario }
  local former = count_kinds(group.runs).former > 0 and figures.PER_NODE or {}
  local judged = comparison.judge({ match }, list.extend(figures.with_gates({}), former))
  return comparison.tables(judged)[1].rows
end

return comparison
