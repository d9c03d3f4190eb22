-- A report over many runs as CSV: a row for each scenario, node and statistic. Numbers have no units, "inf" means
-- never, and an unknown bound is empty.
local clients = require "reports.run.clients"
local document = require "reports.lag.document"
local words = require "reports.lag.words"

local csv = {}

--- Escapes a field as sim/base/csv.h does, so that a spreadsheet neither splits it nor runs it as a formula.
local function escape_field(text)
  local guarded = text:find("^'*[=+%-@\t]") and "'" .. text or text
  return text:find('[",;\t\r\n]') and '"' .. guarded:gsub('"', '""') .. '"' or guarded
end

local function format_number(value)
  return value and ("%.9g"):format(value) or ""
end

--- Adds the totals of `visible` or `per_node`.
local function add_writes(add, report, samples)
  add("", samples.delay .. ".samples", samples.copies)
  add("", samples.delay .. ".missing", samples.missing)
  for _, stage in ipairs(report.stages.visible) do
    add("", samples.delay .. ".stage." .. stage.key, samples.stages[stage.key])
  end
  for _, node in ipairs(samples.delay == "per_node" and samples.nodes or {}) do
    add(node.node, "per_node.max", node.max)
  end
end

local function add_scenario(lines, report, scenario)
  local name = escape_field(scenario.scenario)
  local settings = escape_field(words.combination(scenario.varied, scenario.params))
  local function add(node, statistic, value, low, high)
    if not value then return end
    lines[#lines + 1] = ("%s,%s,%s,%s,%s,%s,%d,%s\n"):format(name, escape_field(node), statistic,
      format_number(value), format_number(low), format_number(high), scenario.seeds, settings)
  end
  for measure, median in pairs(scenario.median_run) do
    local delay, quantile = measure:match("^([%l_]+)%.(.*)")
    local samples = delay == "lag" and scenario or scenario[delay]
    if samples and (samples.is_distributed or quantile == "max") then
      add("", measure, table.unpack(samples.lag[quantile]))
    end
    add("", "run." .. measure, table.unpack(median))
  end
  add("", "copies", scenario.copies)
  add("", "missing", scenario.missing)
  add("", "refill.p99", scenario.refill_p99)
  add("", "refill.max", scenario.refill_max)
  add("", "lost", scenario.lost_files)
  add("", "failed_runs", scenario.failed_runs)
  for _, kind in ipairs(clients.PROBLEMS) do
    add("", kind.key .. ".max", scenario[kind.key] and scenario[kind.key].max)
  end
  for _, key in ipairs(scenario.load and { "growing_runs", "files_per_s", "bytes_per_s" } or {}) do
    add("", "load." .. key, scenario.load[key])
  end
  if scenario.recovery and scenario.recovery.unfinished_runs == 0 then
    add("", "recovery", table.unpack(scenario.recovery.seconds))
  end
  if scenario.visible or scenario.per_node then add("", "lost_writes", scenario.lost_writes) end
  if scenario.visible then add_writes(add, report, scenario.visible) end
  if scenario.per_node then add_writes(add, report, scenario.per_node) end
  for _, node in ipairs(scenario.nodes) do
    add(node.node, "lag.max", node.max)
    for _, key in ipairs(report.ends) do add(node.node, key, node[key]) end
    add(node.node, "stale.max", node.stalest)
    if node.runs > 0 then
      add(node.node, "stale.ready", node.ready_stalest)
      for _, key in ipairs({ "behind", "down", "not_ready" }) do add(node.node, key, node[key]) end
    end
  end
end

---@param report lag.Report
---@return string
function csv.text(report)
  local lines = { "scenario,node,statistic,value,low,high,seeds,parameters\n" }
  for _, scenario in ipairs(report.scenarios) do add_scenario(lines, report, scenario) end
  return table.concat(lines)
end

---@param source table the document of report.lua
---@return string
function csv.render(source)
  return csv.text(document.load(source))
end

return csv
