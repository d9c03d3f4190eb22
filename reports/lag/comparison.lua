-- Compares the outcomes of groups of runs, in the rows of figures.lua. One rule judges all rows.
--
-- Two runs with the same seed differ if a figure has changed by more than its least change; otherwise they tie. A row
-- is worse or better if Wilcoxon's test finds that in the pairs that differ. Unlike a median, this also finds harm that
-- only a minority of the seeds has.
local figures = require "reports.lag.figures"
local guarantees = require "reports.run.guarantees"
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local settings = require "reports.lag.settings"
local statistics = require "reports.lag.statistics"

local comparison = {}

---@class lag.Match
---@field old lag.Group
---@field new lag.Group
---@field old_name string
---@field new_name string?
---@field indexes integer[] the scenarios that a chart overlays

---@class lag.Row
---@field verdict "worse"|"cannot tell"|"better"|"same"|"not compared"
---@field before number? the median run of a time, and otherwise the mean
---@field now number?
---@field is_suspect boolean? it cannot tell, but has seen new or more harm, has too few seeds, or has lost the figure
---@field closed boolean the row fails its gate
---@field [string] any

local RISK = 0.05
local SUSPECT_RISK = 0.1 -- Without the correction, this is enough for a mention in the headline.
local MARGIN = 0.1 -- This share of the pairs may differ in a row that is the same, and counts this close are equal.
local GRAVITY = { worse = 1, ["cannot tell"] = 3, better = 4, same = 5, ["not compared"] = 6 }

local function exceeds(figure, value, other)
  if figure.unit == "failures" then return value > other end
  return value > other + figure.amount and value > other * (figure.factor or figures.FACTOR)
end

--- Returns the difference between two samples, or 0 if it does not matter or a lower bound leaves its sign open.
local function difference(figure, old, new)
  if exceeds(figure, new.value, old.value) and (new.is_bound or not old.is_bound) then
    return new.value - old.value
  end
  return exceeds(figure, old.value, new.value) and not new.is_bound and new.value - old.value or 0
end

local function sample_runs(runs, read, part)
  return list.map(runs, function(run)
    local value, is_bound, count = read(run, part)
    return value and { value = value, is_bound = is_bound, count = count, run = run }
  end)
end

local function values_of(samples) return list.map(samples, function(each) return each.value end) end

local function summarize(figure, samples)
  if not samples[1] then return {} end
  local sum, count, greatest, is_bound = 0, 0, 0, false
  for _, sample in ipairs(samples) do
    sum, greatest = sum + sample.value, math.max(greatest, sample.value)
    is_bound, count = is_bound or sample.is_bound, count + (sample.count or 0) / #samples
  end
  local is_time = figure.unit == "seconds"
  return { value = is_time and statistics.upper_median(values_of(samples)) or sum / #samples,
    greatest = greatest, is_bound = is_bound, count = count }
end

--- The longest wait that ended grows when writes that never became visible are only late, and the reverse.
local function is_traded(figure, old, new, change)
  if figure.name ~= "visible.max" then return false end
  local before, now = old.values["visible.missing"] or 0, new.values["visible.missing"] or 0
  return math.min(before, now) == 0 and (now - before) * change < 0
end

--- Returns whether both runs harm writes, and differ by only one. That depends on the instant at which a fault hits the
--- load. One write that is never visible can also make a quantile infinite.
local function is_one_write_apart(figure, old, new)
  local function count(sample)
    local never = (sample.run.outcome or {}).never_visible
    local is_infinite = math.max(old.value, new.value) == math.huge
    return is_infinite and never and never.median or sample.count or 0
  end
  local least, most = math.min(count(old), count(new)), math.max(count(old), count(new))
  return figure.name ~= "attacks" and least > 0 and most == least + 1
end

local function test_pairs(test, figure, olds, news)
  local by_seed, changes, greatest = {}, {}, 0
  for _, old in ipairs(olds) do by_seed[old.run.seed] = old end
  for _, new in ipairs(list.filter(news, function(each) return by_seed[each.run.seed] end)) do
    local old = by_seed[new.run.seed]
    local change = difference(figure, old, new)
    if is_traded(figure, old.run, new.run, change) or is_one_write_apart(figure, old, new) then
      change = 0
    end
    if change > greatest then greatest, test.example = change, new.run["repeat"] end
    changes[#changes + 1] = change
    test.differing = test.differing + (change ~= 0 and 1 or 0)
  end
  test.pairs = #changes
  test.is_tied = #changes >= statistics.SEEDS_MIN and test.differing <= MARGIN * #changes
  test.probability, test.direction = statistics.wilcoxon(changes)
end

--- Returns the evidence on one part of a figure. `sides` has the runs `old` and `new`.
local function new_test(figure, part, sides)
  local read = not sides.has_outcomes and figure.legacy or figure.read
  local olds, news = sample_runs(sides.old, read, part), sample_runs(sides.new, read, part)
  local before, now = summarize(figure, olds), summarize(figure, news)
  local test = { before = before, now = now, pairs = math.min(#olds, #news), differing = 0,
    probability = 1.0, direction = 0, is_gone = olds[1] and not news[1] }
  if test.pairs == 0 then return test end
  if sides.is_unpaired then
    test.direction = difference(figure, before, now)
    test.differing = test.direction ~= 0 and test.pairs or 0
    test.is_tied = test.direction == 0 and test.pairs >= statistics.UNPAIRED_SEEDS_MIN
    test.probability = statistics.mann_whitney(values_of(olds), values_of(news))
  else
    test_pairs(test, figure, olds, news)
  end
  -- The length of a scenario changes a share, although the same writes are harmed.
  local growth = before.count > 0 and now.count / before.count - 1
  local is_diluted = growth and growth >= MARGIN and test.direction < 0 and test.probability < RISK
  if is_diluted or growth and math.abs(growth) < MARGIN then test.direction = 0 end
  test.is_new = is_diluted or exceeds(figure, now.greatest, before.greatest)
    or test.direction > 0 and test.probability < SUSPECT_RISK
  local has_allowance = figure.unit == "failures" and figure.amount > 0
  if has_allowance and now.value <= before.value + figure.amount then
    test.direction, test.is_new = math.min(test.direction, 0), false
  end
  return test
end

--- `needed` is the number of differing pairs that prove a change.
local function judge_test(test, sides, needed)
  local is_open = test.before.is_bound or test.now.is_bound or test.now.value == math.huge
  local direction = test.probability < RISK and test.direction or 0
  if direction > 0 then return "worse" end
  if test.pairs == 0 and not test.is_gone then return "not compared" end
  if direction < 0 and not sides.is_partial then return "better" end
  local is_same = test.is_tied and not (test.is_new or is_open) or sides.is_identical
  if is_same and not (sides.is_partial or test.is_gone or test.is_new) then return "same" end
  test.is_suspect = test.is_new or test.is_gone or test.pairs < needed and test.differing > 0
  if test.is_suspect and test.differing > 0 and test.probability >= RISK then
    test.seeds_needed = math.max(math.ceil(test.pairs * needed / test.differing), test.pairs + 1)
  end
  return "cannot tell"
end

--- Applies Holm's correction, and returns how many pairs must differ. Tests with too few of those cannot be
--- significant, and so do not count (Tarone).
local function correct(tests)
  local differing = list.filter(tests, function(test) return test.differing > 0 end)
  local family =
    list.filter(tests, function(test) return test.differing >= statistics.SEEDS_MIN end)
  local probabilities = list.map(family, function(test) return test.probability end)
  statistics.holm(probabilities)
  for _, test in ipairs(tests) do test.probability = 1.0 end
  for index, test in ipairs(family) do test.probability = probabilities[index] end
  return math.floor(2 + math.log(math.max(#differing, 1) / RISK, 2))
end

local function count_runs(runs, applies) return #list.filter(runs, applies) end

--- Returns the runs to compare, and what they have in common.
local function select_sides(match, is_unpaired)
  local function paired(group, other)
    return list.filter(group.runs, function(run) return other.by_seed[run.seed] end)
  end
  local old, new = paired(match.old, match.new), paired(match.new, match.old)
  is_unpaired = is_unpaired or not new[1]
  if is_unpaired then old, new = match.old.runs, match.new.runs end
  local function has_outcome(run) return run.outcome and run.outcome.timed end
  local function has_ended_early(run) return run.has_ended_early end
  local function is_measure_only(run) return guarantees.has_measure_only(run.guarantees or {}) end
  local function is_identical(run)
    return not is_unpaired and run.fingerprint == match.old.by_seed[run.seed].fingerprint
  end
  local early_count = count_runs(new, has_ended_early)
  return { old = old, new = new, is_unpaired = is_unpaired, is_partial = early_count > 0,
    early_count = math.min(count_runs(old, has_ended_early), early_count),
    is_measure_only = count_runs(old, is_measure_only) + count_runs(new, is_measure_only) > 0,
    is_identical = count_runs(new, is_identical) == #new,
    has_outcomes = count_runs(old, has_outcome) + count_runs(new, has_outcome) == #old + #new }
end

--- Returns the figures with their gates. A gate on a metric has its own test (compare.lua), which replaces the row's.
local function gated_figures(gates)
  local by_name = {}
  for _, gate in ipairs(gates) do by_name[gate.figure] = gate end
  return list.map(figures.ALL, function(figure)
    local gate = by_name[figure.name]
    if not (gate and gate.share) then
      return list.copy(figure, { is_gated = by_name.all and not (gate or figure.is_internal) })
    end
    local is_time = figure.unit == "seconds"
    return list.copy(figure, { is_gated = true, factor = is_time and 1 + gate.share or 1,
      amount = is_time and figure.amount or gate.share })
  end)
end

--- A row has the verdict of its gravest part, and the sum of their values.
local function new_row(figure, tests, sides, needed)
  local row, greatest = { figure = figure.name, label = figure.label, unit = figure.unit }, nil
  if not sides.has_outcomes then row.label = figure.legacy_label or row.label end
  for _, test in ipairs(tests) do
    test.verdict = judge_test(test, sides, needed)
    for _, side in ipairs { "before", "now" } do
      row[side] = test[side].value and (row[side] or 0) + test[side].value or row[side]
      greatest = statistics.greater(greatest, test[side].greatest)
    end
  end
  if not greatest or figure.is_optional and greatest == 0 then return nil end
  list.sort_by(tests, function(test) return test.is_suspect and 2 or GRAVITY[test.verdict] end)
  local lead = tests[1]
  return list.copy(row, { verdict = lead.verdict, is_suspect = lead.is_suspect,
    probability = lead.probability, seeds_needed = lead.seeds_needed, ["repeat"] = lead.example,
    is_before_bound = lead.before.is_bound, is_now_bound = lead.now.is_bound,
    is_internal = figure.is_internal,
    closed = figure.is_gated == true and lead.verdict == "worse" })
end

--- Returns one table for each match, those with the gravest row first.
---@param matches lag.Match[]
---@param gates lag.Gate[]
---@param is_unpaired boolean
---@return { scenario: string, rows: lag.Row[], [string]: any }[]
function comparison.tables(matches, gates, is_unpaired)
  local used, all_tests = gated_figures(gates), {}
  local all_sides = list.map(matches, function(match)
    local sides = select_sides(match, is_unpaired)
    sides.tests = list.map(used, function(figure)
      if figure.needs_full_run and sides.is_measure_only then
        if not figure.is_gated then return {} end
        native.refuse(("--gate: %s ran with --measure-only, which does not measure %s; run the \z
          sweep without that option"):format(match.new.scenario, figure.label))
      end
      local tests =
        list.map(figure.parts or { "" }, function(part) return new_test(figure, part, sides) end)
      list.extend(all_tests, tests)
      return tests
    end)
    return sides
  end)
  local needed = correct(all_tests)
  return list.sort_by(list.map(matches, function(match, index)
    local sides, gravity = all_sides[index], GRAVITY.same
    local rows = list.map(used,
      function(figure, at) return new_row(figure, sides.tests[at], sides, needed) end)
    -- Lag includes the copies of the set-up, so it is only a detail where clients or gates say what matters.
    local has_clients = sides.new[1] and sides.new[1].values.incomplete
    for _, row in ipairs(rows) do
      row.is_detail = row.is_internal and (has_clients or gates[1]) ~= nil
      local is_notable = not row.is_detail and (row.is_suspect or row.verdict ~= "cannot tell")
      if is_notable then gravity = math.min(gravity, GRAVITY[row.verdict]) end
    end
    return { scenario = match.new.name, old = match.old_name, new = match.new_name, rows = rows,
      indexes = match.indexes, seeds = math.min(#sides.old, #sides.new), seeds_needed = needed,
      ended_early = sides.early_count, gravity = gravity, is_notable = gravity < GRAVITY.same }
  end), function(each) return each.gravity end)
end

--- `current` has no known defects. Returns the groups on it that have a failed run, unless their baseline had one too.
--- A new mistake in manifests also counts, since the row of failed checks would miss it if another one was corrected.
---@param groups lag.Group[]
---@return string[] names
function comparison.newly_failing(groups)
  local function has_failed(group)
    return count_runs(group.runs, function(run) return run.is_failed end) > 0
  end
  return list.map(groups, function(group)
    local had_failed = group.baseline and has_failed(group.baseline)
    local is_current = settings.value(group, "release") == "current"
    local is_new = is_current and has_failed(group) and not had_failed
    return (is_new or settings.has_new_mistake(group)) and group.name
  end)
end

return comparison
