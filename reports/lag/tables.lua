-- The tables of a report over many runs. Failures come first, since a narrow screen shows only the first columns.
local clients = require "reports.run.clients"
local delays = require "reports.run.delays"
local document = require "reports.lag.document"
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

local function lost_files_cell(scenario)
  return scenario.median_run.lost[1] and failure_count_cell(scenario.lost_files) or "not known"
end

local function failed_runs_cell(scenario)
  return failure_count_cell(scenario.failed_runs + scenario.without_result)
end

local function behind_runs_cell(scenario)
  if scenario.watched_runs == 0 then return "not known" end
  return bad_if(scenario.behind_runs > 0 and not scenario.is_healthy, words.behind_runs(scenario))
end

local function p50(scenario) return estimate_cell(scenario.lag.p50) end
local function worst(scenario) return estimate_cell(scenario.lag.max) end
local function p99(scenario)
  return estimate_cell(scenario.lag[scenario.copies < words.P99_COPIES_MIN and "max" or "p99"])
end

---@param report lag.Report
---@param has_pages boolean links each scenario to its page, which then names the worst run
---@return grid.Grid
function tables.scenarios(report, has_pages)
  local columns = {
    left("scenario", function(row) return name(row.name, has_pages and row.page or nil) end),
    right("lost files", lost_files_cell),
    right("failed runs", failed_runs_cell),
    right("missing", member("missing", failure_count_cell)),
    right("ready but behind", behind_runs_cell),
    right("max", worst),
    right("p99", p99),
    right("p50", p50),
    right("copies", member("copies", words.count)),
    right("runs", member("seeds", words.count)),
  }
  if not has_pages then
    table.insert(columns, 7, right("in run",
      function(row) return row.copies > 0 and name(words.worst_run(row)) or " " end))
  end
  return grid.new("Scenarios", document.by_rank(report), columns)
end

--- Returns a cell function that shows a scenario's member `key`, which older results and traces lack.
local function if_known(key, show)
  return function(scenario) return scenario[key] and show(scenario[key]) or "not known" end
end

--- Counts the writes of the worst run. Older results have only the samples of all runs.
local function never_visible_cell(scenario)
  local writes, samples = scenario.outcome.never_visible, (scenario.visible or {}).missing
  if writes then return failure_count_cell(writes.worst) end
  return samples and bad_if(samples > 0, words.counted(samples, "sample")) or "not known"
end

--- Returns the titles and cell functions of what clients saw. A problem that no scenario measured is omitted.
local function client_rows(scenarios)
  local rows = list.map(clients.PROBLEMS, function(kind)
    local measured = list.map(scenarios, function(scenario) return scenario[kind.key] end)
    return measured[1] and { kind.label, if_known(kind.key,
      function(found)
        return bad_if(found.max > (kind.normal_s or 0),
          words.value(found.max, kind.is_count and "count" or "seconds", found.is_lower_bound))
      end) }
  end)
  local function visible_row(key)
    return { words.visible_title(scenarios[1] or {}, key), function(scenario)
      if not scenario.visible then return "not known" end
      return estimate_cell(words.visible_estimate(scenario, key))
    end }
  end
  return { { "never visible", never_visible_cell }, visible_row("max"), visible_row("p99"),
    visible_row("p50"), table.unpack(rows) }
end

--- Returns the table of the time until writes were visible, and of the outages in the worst run.
---@param report lag.Report
---@param has_pages boolean links each scenario to its page
---@return grid.Grid
function tables.clients(report, has_pages)
  local columns = list.map(client_rows(report.scenarios),
    function(row) return right(row[1], row[2]) end)
  table.insert(columns, 1,
    left("scenario", function(row) return name(row.name, has_pages and row.page or nil) end))
  return grid.new("What clients saw", document.by_rank(report), columns)
end

local BY_ROWS = {
  { "seeds", member("seeds", words.count) },
  { "lag p50", p50 }, { "lag p99", p99 }, { "lag max", worst },
  { "ready but behind", behind_runs_cell }, { "missing", member("missing", failure_count_cell) },
  { "lost files", lost_files_cell }, { "failed runs", failed_runs_cell },
}
local BY_VALUES_MAX = 23

--- Returns the tables of --by, with a column for each value. More values than fit continue in a further table.
---@param report lag.Report
---@return { heading: string, grid: grid.Grid }[]
function tables.by(report)
  local function others(scenario)
    return words.combination(scenario.varied, scenario.params, report.by)
  end
  local parts, scenarios = {}, report.by and report.scenarios or {}
  local rows = report.has_clients and client_rows(scenarios) or {}
  table.move(BY_ROWS, 1, #BY_ROWS, #rows + 1, rows)
  for _, alike in ipairs(list.group(scenarios,
    function(scenario) return scenario.path .. "\n" .. others(scenario) end)) do
    for from = 1, #alike, BY_VALUES_MAX do
      local first, columns = alike[from], { left(report.by, function(row) return row[1] end) }
      for index = from, math.min(from + BY_VALUES_MAX - 1, #alike) do
        table.insert(columns,
          right(alike[index].value or "not set", function(row) return row[2](alike[index]) end))
      end
      for _, column in ipairs(columns) do column.is_name = true end
      local heading = first.base_name .. (others(first) == "" and "" or " " .. others(first))
      parts[#parts + 1] =
        { heading = heading:sub(1, 255), grid = grid.new(first.scenario, rows, columns) }
    end
  end
  return parts
end

--- Returns a table that compares real and simulated runs, by their quantiles and the range of those of single runs.
---@param report lag.Report
---@return grid.Grid
function tables.side_by_side(report)
  local function quantile_cell_getter(key)
    return function(scenario) return seconds(scenario.lag[key][1]) end
  end
  local function range_cell_getter(key)
    return function(scenario)
      local _, low, high = table.unpack(scenario.run_range[key])
      return low and words.seconds(low) .. " to " .. words.seconds(high) or ""
    end
  end
  return grid.new("Side by side", report.scenarios, {
    left("name", member("name", name)),
    right("p50", quantile_cell_getter("p50")),
    right("p99", quantile_cell_getter("p99")),
    right("range of p50", range_cell_getter("lag.p50")),
    right("range of p99", range_cell_getter("lag.p99")),
    right("runs", member("seeds", words.count)),
    left("nodes", function(scenario) return scenario.node_kind or "simulated" end),
  })
end

---@param report lag.Report
---@return grid.Grid
function tables.unmet_limits(report)
  return grid.new("Limits that were not met", report.unmet, {
    left("scenario", member("scenario", name)),
    left("metric", member("figure", tostring)),
    right("at most", member("gate", words.gate)),
    right("worst run", function(limit)
      local text =
        words.value(limit.worst, limit.gate.unit, limit.lower_bound or not limit.exceeded)
      return { text = limit.worst and text or "no samples",
        tone = limit.exceeded and "bad" or "warn" }
    end),
    left("reproduce", function(limit) return name(limit["repeat"] or "") end),
  })
end

local QUANTILES = { "p50", "p90", "p99", "max" }

---@param scenario lag.Scenario or its member `visible`
---@return grid.Grid
function tables.quantiles(scenario)
  local delay = delays[scenario.delay]
  local columns = {
    left(delay.name, tostring),
    right("over all " .. delay.samples, function(row)
      local is_known = scenario.is_distributed or row == "max" or scenario.seeds == 1
      return is_known and words.estimate(scenario.lag[row]) or ""
    end),
  }
  if scenario.seeds ~= 1 then
    columns[3] = right("in the median run",
      function(row) return words.estimate(scenario.median_run[delay.key .. "." .. row]) end)
    columns[4] = right("in the worst run",
      function(row)
        return estimate_cell { scenario.worst[row],
          is_lower_bound = scenario.lag[row].is_lower_bound }
      end)
  end
  return grid.new("Quantiles of " .. delay.name, QUANTILES, columns)
end

-- A page has at most this many rows in a table. report.csv and --json have all.
local ROWS_MAX = 200

---@param scenario lag.Scenario or its member `visible`
---@param report lag.Report
---@return grid.Grid
function tables.stages(scenario, report)
  local delay, stages = delays[scenario.delay], report.stages[scenario.delay]
  local rows, columns = {}, { left("node", member("title", name)) }
  for _, node in ipairs((list.head(scenario.nodes, ROWS_MAX))) do
    local sum_s, copies = 0, 0.0
    for _, stage in ipairs(stages) do sum_s = sum_s + node.stages[stage.key] end
    for _, key in ipairs(report.ends) do copies = copies + node[key] end
    if sum_s > 0 and copies > 0 then
      rows[#rows + 1] = { title = node.node ~= "" and node.title or "all", stages = node.stages,
        sum_s = sum_s, copies = copies }
    end
  end
  for _, stage in ipairs(stages) do
    table.insert(columns, right(stage.description, function(row)
      return ("%.0f %%"):format(100 * row.stages[stage.key] / row.sum_s)
    end))
  end
  table.insert(columns,
    right("mean " .. delay.name, function(row) return seconds(row.sum_s / row.copies) end))
  return grid.new("Stages of the " .. delay.name, rows, columns)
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
