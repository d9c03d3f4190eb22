-- The tables about replication in the folded sections of a report over many runs.
local format = require "sim.base.lua.format"
local grid = require "reports.lag.grid"
local list = require "sim.base.lua.list"
local words = require "reports.lag.words"

local tables = {}

local function left(text, cell_of) return { text = text, is_number = false, cell_of = cell_of } end
local function right(text, cell_of) return { text = text, is_number = true, cell_of = cell_of } end

local function name(text, link) return { text = text, is_name = true, link = link } end
local function bad_if(is_bad, text) return { text = text, tone = is_bad and "bad" or nil } end
local function failure_count_cell(count) return bad_if(count > 0, words.count(count)) end
local function seconds(value) return bad_if(value == math.huge, words.seconds(value)) end
local function estimate_cell(value) return bad_if(value[1] == math.huge, words.estimate(value)) end

--- Returns a cell function that formats the field `key` of a row with `show`.
local function member(key, show)
  return function(item) return show(item[key]) end
end

local function behind_runs_cell(scenario)
  if scenario.watched_runs == 0 then return "not known" end
  return bad_if(scenario.behind_runs > 0 and not scenario.is_healthy, words.behind_runs(scenario))
end

--- Returns the lag of each scenario over all its copies, with 95 % confidence intervals.
---@param report lag.Report
---@return grid.Grid
function tables.scenarios(report)
  local function quantile(key)
    return right("lag " .. key, function(scenario) return estimate_cell(scenario.lag[key]) end)
  end
  return grid.new("Lag over all copies", report.ranked, {
    left("scenario", function(row) return name(row.name, report.scenarios[2] and row.page) end),
    right("missing", member("missing", failure_count_cell)),
    right("ready but behind", behind_runs_cell),
    quantile("p50"), quantile("p99"), quantile("max"),
    right("refill p99",
      function(row) return words.value(row.refill_p99, "seconds", row.is_refill_p99_open) end),
    right("copies", member("copies", words.count)),
  })
end

--- Returns a table that compares real and simulated runs, by the range of the lag of single runs.
---@param report lag.Report
---@return grid.Grid
function tables.side_by_side(report)
  local function range_cell_getter(key)
    return function(scenario)
      local _, low, high = table.unpack(scenario.run_range[key])
      return low and words.seconds(low) .. " to " .. words.seconds(high) or ""
    end
  end
  return grid.new("Side by side", report.scenarios, {
    left("name", member("name", name)),
    right("range of p50", range_cell_getter("lag.p50")),
    right("range of p99", range_cell_getter("lag.p99")),
    right("runs", member("seeds", words.count)),
    left("nodes", function(scenario) return scenario.node_kind or "simulated" end),
  })
end

-- A page has at most this many rows in a table. report.csv and --json have all.
local ROWS_MAX = 200

---@param scenario lag.Scenario
---@param report lag.Report
---@return grid.Grid
function tables.stages(scenario, report)
  local stages = report.stages.lag
  local rows, columns = {}, { left("node", member("title", name)) }
  for _, node in ipairs((list.head(scenario.nodes, ROWS_MAX))) do
    local sum_s, copies = 0, 0.0
    for _, stage in ipairs(stages) do sum_s = sum_s + node.stages[stage.key] end
    for _, key in ipairs(report.ends) do copies = copies + node[key] end
    if sum_s > 0 and copies > 0 then
      rows[#rows + 1] = { title = node.title, stages = node.stages, sum_s = sum_s, copies = copies }
    end
  end
  for _, stage in ipairs(stages) do
    table.insert(columns, right(stage.description, function(row)
      return ("%.0f %%"):format(100 * row.stages[stage.key] / row.sum_s)
    end))
  end
  table.insert(columns, right("mean lag", function(row) return seconds(row.sum_s / row.copies) end))
  return grid.new("Stages of the lag", rows, columns)
end

---@param scenario lag.Scenario
---@return grid.Grid
function tables.nodes(scenario)
  local function mean_cell_getter(key)
    return function(node) return seconds(node.runs > 0 and node[key] and node[key] / node.runs) end
  end
  return grid.new("Nodes", list.head(scenario.nodes, ROWS_MAX), {
    left("node", member("title", name)),
    right("ready but behind", mean_cell_getter("behind")),
    right("max staleness while ready", member("ready_stalest", seconds)),
    right("max lag", member("max", seconds)),
    right("max staleness", member("stalest", seconds)),
    right("missing", member("missing", failure_count_cell)),
    right("arrived", member("arrived", words.count)),
    right("arrived in the final checks", member("after_story", words.count)),
    right("replaced or deleted",
      function(node) return words.count(node.superseded + node.deleted) end),
    right("not ready", mean_cell_getter("not_ready")),
    right("down", mean_cell_getter("down")),
  })
end

---@param scenario lag.Scenario
---@return grid.Grid
function tables.transfers(scenario)
  return grid.new("Transfers between nodes", list.head(scenario.transfers, ROWS_MAX), {
    left("from", function(pair) return name(pair.server == "" and "all others" or pair.from) end),
    left("to", member("to", name)),
    right("files", member("files", words.count)),
    right("bytes", member("bytes", format.bytes)),
    right("wasted", member("wasted_bytes", format.bytes)),
    right("refused", member("refused", words.count)),
    right("aborted", member("broken", words.count)),
    right("retries", member("retries", words.count)),
  })
end

---@param scenario lag.Scenario
---@param report lag.Report
---@return grid.Grid
function tables.slow_copies(scenario, report)
  local columns = {
    left("node", member("title", name)),
    left("file", member("path", name)),
    right(scenario.is_traced and "run" or "seed", member("seed", words.count)),
    right("lag", member("lag_s", seconds)),
  }
  for _, stage in ipairs(report.stages.lag) do
    table.insert(columns,
      right(stage.description, function(copy) return seconds(copy.stages[stage.key]) end))
  end
  table.insert(columns, right("attempts", member("attempts", words.count)))
  table.insert(columns, left("last failure",
    function(copy) return name(format.fetch_failure(copy.last_code or "")) end))
  return grid.new("The slowest copies", scenario.slow_copies, columns)
end

return tables
