-- The one table of a report. A sweep has its median and its worst run, and a comparison its two sides. Several
-- scenarios or values have a column each. Rows that are zero everywhere become one line.
local comparison_view = require "reports.lag.comparison_view"
local grid = require "reports.lag.grid"
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"
local varied_words = require "reports.lag.varied_words"
local words = require "reports.lag.words"

local metric_table = {}

---@class metric_table.Table
---@field grid grid.Grid
---@field notes string[] they contain no text of a user

---@class metric_table.Row
---@field label string
---@field cells (grid.Cell|false)[]
---@field is_zero? boolean
---@field is_name? boolean the label has text of a user
---@field importance? "minor"|"essential" for an answer that must omit some rows

local COLUMNS_MAX = 6 -- With more scenarios or values, each gets a row instead.
local WINDOWS_MAX, OWN_METRICS_MAX = 4, 3
local MINOR = list.set_of("visible.p90 visible.max lag.p99")
local SCENARIOS_MAX, VALUES_MAX = 10, 200

--- Makes the table of the rows that are not zero, and the line that names the others.
local function finish(corner, heads, rows)
  local columns = { { text = corner.text, is_name = corner.is_name, is_number = false,
    cell_of = function(row)
      return { text = row.label, is_name = row.is_name, importance = row.importance }
    end } }
  for at, head in ipairs(heads) do
    columns[at + 1] = list.copy(head, { is_number = not head.is_text,
      cell_of = function(row) return row.cells[at] or "" end })
  end
  local zeros = list.map(rows, function(row) return row.is_zero and row.label end)
  return { notes = { zeros[1] and "Zero in every run: " .. table.concat(zeros, ", ") .. "." },
    grid = grid.new("Metrics",
      list.filter(rows, function(row) return not row.is_zero end), columns) }
end

---- One scenario

--- Lists the metrics of the outcome. Results without one have their quantiles instead.
local function list_metrics(scenario)
  local metrics = list.map(outcome.shown(scenario.outcome), function(each)
    return each.label and { name = each.name, label = each.label,
      key = each.total, figure = scenario.outcome[each.total],
      unit = each.key:find("_s$") and "seconds" or "count" }
  end)
  for _, delay in ipairs { "per_node", "lag" } do
    local samples, is_needed = scenario.per_node, scenario.has_former_visible
    if delay == "lag" then samples, is_needed = scenario, not scenario.outcome.p50_s end
    local has_samples = samples and samples.copies > 0
    for _, key in ipairs(is_needed and has_samples and { "p50", "p99", "max" } or {}) do
      metrics[#metrics + 1] = { name = delay .. "." .. key, unit = "seconds",
        label = words.metric(delay) .. " " .. key, figure = words.quantile(scenario, delay, key) }
    end
  end
  return metrics
end

local function worst_cell(figure, unit, limit)
  local is_over = limit and (figure.worst or 0) > limit.at_most
  return { text = words.value(figure.worst, unit, figure.worst_lower_bound),
    tone = (is_over or figure.worst == math.huge) and "bad" or nil }
end

--- Returns the median run, followed by the worst run if that differs.
local function joint_cell(figure, unit, limit)
  if not figure then return { text = "" } end
  local cell = worst_cell(figure, unit, limit)
  local median = words.value(figure.median, unit, figure.lower_bound)
  local has_bound = figure.lower_bound and figure.median > 0 -- One "at least" serves both values.
  local worst = has_bound and words.value(figure.worst, unit) or cell.text
  cell.text = median == cell.text and median or ("%s (%s)"):format(median, worst)
  return cell
end

--- Returns the heads of the columns with values, and a function that makes their cells for a metric.
local function value_columns(scenario)
  local windows, has_many = list.head(scenario.windows, WINDOWS_MAX), scenario.seeds > 1
  if windows[1] then
    local heads = list.map(windows, function(each) return { text = each.name, is_name = true } end)
    return list.extend(heads, { { text = "whole run" } }), function(metric, limit)
      local cells = list.map(windows,
        function(each) return joint_cell(each.outcome[metric.key], metric.unit, limit) end)
      return list.extend(cells, { joint_cell(metric.figure, metric.unit, limit) })
    end
  end
  local heads = has_many and { { text = "median run" }, { text = "worst run" } }
  return heads or { { text = "value" } }, function(metric, limit)
    local figure = metric.figure
    local median = { text = words.value(figure.median, metric.unit, figure.lower_bound) }
    return list.extend({ has_many and median or nil }, { worst_cell(figure, metric.unit, limit) })
  end
end

local function of_sweep(report, scenario)
  local metrics, limit_of = list_metrics(scenario), {}
  local limits = list.extend(list.extend({}, scenario.own_limits), report.limits)
  for _, limit in ipairs(list.sort_by(limits, function(each) return -each.at_most end)) do
    local name = limit.figure
    if not limit_of[name]
      and not list.filter(metrics, function(each) return each.name == name end)[1] then
      local median = scenario.median_run[name] or {}
      metrics[#metrics + 1] = { name = name, label = words.metric(name), unit = limit.gate.unit,
        figure = { median = median[1], lower_bound = median.is_lower_bound, worst = limit.worst,
          worst_lower_bound = limit.lower_bound, seed = limit.seed } }
    end
    limit_of[name] = limit
  end
  local has_seed, has_limits = scenario.seeds > 1 and not scenario.is_traced, limits[1] ~= nil
  local heads, cells_of = value_columns(scenario)
  heads[#heads + 1] = has_seed and { text = "seed" } or nil
  heads[#heads + 1] = has_limits and { text = "limit" } or nil
  local rows = list.map(metrics, function(metric)
    local figure, limit = metric.figure, limit_of[metric.name]
    local cells = cells_of(metric, limit)
    cells[#cells + 1] = has_seed and { text = tostring(figure.seed or "") } or nil
    cells[#cells + 1] = has_limits and { text = limit and words.gate(limit.gate) or "" } or nil
    local part = (figure.runs or scenario.seeds) < scenario.seeds
      and (" (measured in %d of %d runs)"):format(figure.runs, scenario.seeds) or ""
    return { label = metric.label .. part, cells = cells,
      importance = limit and "essential" or MINOR[metric.name] and "minor" or nil,
      is_zero = figure.worst == 0 and not (figure.worst_lower_bound or limit) }
  end)
  local legend = scenario.windows[1] and scenario.seeds > 1 and ": median (worst)" or ""
  local made = finish({ text = words.counted(scenario.seeds, "run") .. legend }, heads, rows)
  made.notes[#made.notes + 1] = #scenario.windows > WINDOWS_MAX
    and ("`report --window` shows the other %d windows."):format(#scenario.windows - WINDOWS_MAX)
    or nil
  return made
end

---- Several scenarios or values

--- Returns the metrics of the scenarios, with the verdict of each value that is compared with the first.
local function mean_rows(report, scenarios)
  local verdicts, all = {}, {}
  for _, each in ipairs(report.comparisons) do
    for _, row in ipairs(each.rows) do
      verdicts[each.index .. comparison_view.label(row)] = row
    end
  end
  for at, scenario in ipairs(scenarios) do
    for _, row in ipairs(scenario.means) do all[#all + 1] = { at = at, row = row } end
  end
  return list.map(list.group(all, function(each) return comparison_view.label(each.row) end),
    function(alike)
      local row = { label = comparison_view.label(alike[1].row), cells = {}, is_zero = true,
        importance = MINOR[alike[1].row.figure] and "minor" }
      for _, each in ipairs(alike) do
        local compared = verdicts[scenarios[each.at].index .. row.label]
        row.cells[each.at] = comparison_view.mean_cell(each.row, compared)
        row.is_zero = row.is_zero and comparison_view.is_zero(each.row)
      end
      -- The line of zeros would also speak for the scenarios that lack this metric.
      return (#alike == #scenarios or not row.is_zero) and row
    end)
end

--- The scenarios are the columns, so each window gets a row with its p99.
local function window_rows(scenarios)
  local all = {}
  for at, scenario in ipairs(scenarios) do
    list.extend(all, list.map(scenario.windows,
      function(each) return each.mean and { at = at, name = each.name, mean = each.mean } end))
  end
  local by_name = list.head(list.group(all, function(each) return each.name end), WINDOWS_MAX)
  return list.map(by_name, function(alike)
    local row = { label = "visible p99 in " .. alike[1].name, is_name = true, cells = {},
      importance = "essential" }
    for _, each in ipairs(alike) do row.cells[each.at] = comparison_view.mean_cell(each.mean) end
    return row
  end)
end

--- Returns a row for each c:metric that all the scenarios record.
local function own_rows(scenarios)
  local all = {}
  for _, scenario in ipairs(scenarios) do list.extend(all, scenario.own_metrics or {}) end
  local rows = list.map(list.group(all, function(each) return each.name end), function(alike)
    return #alike == #scenarios and { label = alike[1].name, is_name = true,
      cells = list.map(alike, function(each) return { text = ("%.4g"):format(each.mean) } end) }
  end)
  return (list.head(rows, OWN_METRICS_MAX))
end

--- Returns a row with the failed runs, and one for each limit with the runs that exceeded it.
local function failure_rows(report, scenarios)
  local function share(count, runs)
    return { text = ("%d of %d"):format(count, runs), tone = count > 0 and "bad" or nil }
  end
  local failed, at_of = { label = "failed runs", cells = {}, is_zero = true }, {}
  for at, scenario in ipairs(scenarios) do
    local count = scenario.failed_runs + scenario.without_result
    failed.cells[at] = share(count, scenario.seeds + scenario.without_result)
    failed.is_zero, at_of[scenario.name] = failed.is_zero and count == 0, at
  end
  local by_gate = list.group(report.limits, function(each) return each.figure .. each.at_most end)
  return list.extend({ not failed.is_zero and failed or nil }, list.map(by_gate, function(alike)
    local row = { cells = {}, importance = "essential",
      label = ("runs with %s over %s"):format(words.metric(alike[1].figure),
        words.gate(alike[1].gate)) }
    for _, limit in ipairs(alike) do
      row.cells[at_of[limit.scenario] or 0] = share(limit.exceeded_runs, limit.runs)
    end
    return row
  end))
end

--- Returns the cells that head the scenarios, and the one above the metrics. Values of one scenario need no name.
local function heads_of(scenarios)
  local is_one =
    #list.group(scenarios, function(each) return each.base_name .. each.params end) == 1
  local function joined(scenario, member)
    return table.concat(list.map(scenario.varied, function(key) return key[member] end), ", ")
  end
  is_one = is_one and scenarios[1].varied[1]
  return list.map(scenarios, function(scenario)
    return { text = is_one and joined(scenario, "value") or scenario.name, is_name = true,
      link = scenario.page }
  end), { text = is_one and joined(scenarios[1], "name") or "scenario", is_name = is_one and true }
end

--- Returns the table with a column for each scenario, or with a row for each if there are many.
---@param report lag.Report
---@param scenarios lag.Scenario[]
---@return metric_table.Table
function metric_table.of_scenarios(report, scenarios)
  local heads, corner = heads_of(scenarios)
  local rows = list.extend(varied_words.rows(scenarios), failure_rows(report, scenarios))
  list.extend(rows, window_rows(scenarios))
  list.extend(rows, mean_rows(report, scenarios))
  local made = finish(corner, heads, list.extend(rows, own_rows(scenarios)))
  if #scenarios > COLUMNS_MAX then made.grid = grid.transpose(made.grid) end
  local seeds = list.group(scenarios, function(scenario) return scenario.seeds end)
  made.notes[1] = ("Each number is the mean of %s. %s"):format(seeds[2] and "its runs"
    or words.counted(scenarios[1].seeds, "run"), made.notes[1] or ""):gsub(" $", "")
  return made
end

--- Returns the table of one scenario of a comparison.
---@param report lag.Report
---@param each table a member of `comparisons`
---@return metric_table.Table
function metric_table.of_comparison(report, each)
  local heads = list.map({ "before", "after", report.comparison.is_gated and "allowed", "verdict" },
    function(text) return text and { text = text, is_text = text == "verdict" } end)
  local corner = each.seeds > 0 and "mean of " .. words.counted(each.seeds, "seed") or "no seeds"
  return finish({ text = corner }, heads, list.map(each.rows, function(row)
    return { label = comparison_view.label(row), is_zero = comparison_view.is_zero(row),
      cells = comparison_view.cells(row, each.seeds, report.comparison.is_gated) }
  end))
end

--- Returns how many of the scenarios the table shows. Varied values stay together; other scenarios are cut by harm.
---@param report lag.Report
---@param shown lag.Scenario[]
---@return integer
function metric_table.shown_max(report, shown)
  return shown == report.ranked and SCENARIOS_MAX or VALUES_MAX
end

local function choose(report, shown)
  if report.comparison and report.comparisons[1] then
    return metric_table.of_comparison(report, report.comparisons[1])
  end
  if shown[2] then
    local scenarios, rest = list.head(shown, metric_table.shown_max(report, shown))
    local made = metric_table.of_scenarios(report, scenarios)
    made.notes[2] = rest > 0 and ("%d more are in the details."):format(rest) or nil
    return made
  end
  local made = of_sweep(report, shown[1])
  if not (shown[1].visible or shown[1].per_node) then
    table.insert(made.notes, "These results do not record visible.")
  end
  list.extend(made.notes, outcome.footnotes(shown[1].outcome))
  return made
end

---@param report lag.Report
---@param shown lag.Scenario[]
---@return metric_table.Table
function metric_table.of(report, shown)
  local made = choose(report, shown)
  local function tolerance_of(scenario) return outcome.worst(scenario.outcome.tolerance_s) end
  local late = list.filter(shown, function(each) return outcome.worst(each.outcome.late) > 0 end)
  if late[1] and #list.group(shown, tolerance_of) == 1 then
    local text = ("In time means within %s."):format(words.seconds(tolerance_of(late[1])))
    made.notes[1] = table.concat({ text, made.notes[1] }, " ")
  end
  return made
end

return metric_table
