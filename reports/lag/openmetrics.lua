-- A report over many runs as OpenMetrics text. The names resemble those of exporters, so that one dashboard can show
-- simulated and real clusters.
local document = require "reports.lag.document"
local words = require "reports.lag.words"

local openmetrics = {}

local function label(name, value)
  return ('%s="%s"'):format(name, (value:gsub('["\\]', "\\%0")))
end

local function format_labels(report, scenario, node)
  local labels = { label("scenario", scenario.scenario) }
  if node and node ~= "" then labels[2] = label("node", node) end
  local params = words.combination(scenario.varied, scenario.params, report.by)
  if params ~= "" then labels[#labels + 1] = label("parameters", params) end
  if scenario.value then
    labels[#labels + 1] = label("by", report.by) .. "," .. label("value", scenario.value)
  end
  return table.concat(labels, ",")
end

local function number(template, value)
  return math.abs(value) == math.huge and "+Inf" or template:format(value)
end

--- Writes only the buckets. `_sum` is omitted because a missing copy has infinite lag, and OpenMetrics then forbids
--- `_count` too.
local function add_histogram(lines, name, labels, node)
  for _, bucket in ipairs(node.histogram or {}) do
    -- OpenMetrics writes a whole bucket bound with a decimal point, such as "1.0".
    local bound = number(bucket[1] % 1 == 0 and "%.1f" or "%g", bucket[1])
    lines[#lines + 1] = ('%s_bucket{%s,le="%s"} %d'):format(name, labels, bound, bucket[2])
  end
end

local function make_gauge_writer(value_of)
  return function(lines, name, labels, node)
    local value = value_of(node)
    if value then lines[#lines + 1] = ("%s{%s} %s"):format(name, labels, number("%.9g", value)) end
  end
end

local function outage_family(key, help, unit)
  unit = unit or "seconds"
  return { name = ("replisim_%s_%s"):format(key, unit), type = "gauge", unit = unit,
    help = help, items = function(scenario) return { scenario[key] } end,
    add = make_gauge_writer(function(outage) return outage.max end) }
end

--- A family has a series for each of a scenario's `items`, which are its nodes by default.
local FAMILIES = {
  { name = "replisim_visible_seconds", type = "histogram", unit = "seconds", add = add_histogram,
    help = "Time from the acknowledgement of a write until queries return it.",
    items = function(scenario) return scenario.visible and scenario.visible.nodes or {} end },
  { name = "replisim_per_node_seconds", type = "histogram", unit = "seconds", add = add_histogram,
    help = "Time until a node could return a write, in results of replisim 0.5.0 or earlier.",
    items = function(scenario) return scenario.per_node and scenario.per_node.nodes or {} end,
    is_optional = true },
  outage_family("unregistered", "Acknowledged files that were never registered, in the worst run.",
    "files"),
  outage_family("incomplete", "How long queries had missing or duplicate rows, in the worst run."),
  outage_family("no_reader", "How long no reader answered queries, in the worst run."),
  outage_family("no_writer", "How long writes were refused, in the worst run."),
  { name = "replisim_writes_lost", type = "gauge",
    help = "Acknowledged writes that were lost from a buffer.",
    items = function(scenario) return { (scenario.visible or scenario.per_node) and scenario } end,
    add = make_gauge_writer(function(scenario) return scenario.lost_writes end) },
  { name = "replisim_lag_seconds", type = "histogram", unit = "seconds", add = add_histogram,
    help = "Time from the commit of a file to its arrival on a node." },
  { name = "replisim_copies_missing", type = "gauge", help = "Copies that never arrived.",
    add = make_gauge_writer(function(node) return node.missing end) },
  { name = "replisim_staleness_max_seconds", type = "gauge", unit = "seconds",
    help = "Maximum age of a committed file that the node was missing.",
    add = make_gauge_writer(function(node) return node.stalest end) },
  { name = "replisim_ready_behind_seconds", type = "gauge", unit = "seconds",
    help = "How long the node was ready and over a second behind, in all runs.",
    add = make_gauge_writer(function(node) return node.runs > 0 and node.behind end) },
}

---@param source table the document of report.lua
---@return string
function openmetrics.render(source)
  local report, lines = document.load(source), {}
  for _, family in ipairs(FAMILIES) do
    local series = {}
    for _, scenario in ipairs(report.scenarios) do
      for _, item in ipairs(family.items and family.items(scenario) or scenario.nodes) do
        family.add(series, family.name, format_labels(report, scenario, item.node), item)
      end
    end
    if series[1] or not family.is_optional then
      lines[#lines + 1] = ("# TYPE %s %s"):format(family.name, family.type)
      if family.unit then lines[#lines + 1] = ("# UNIT %s %s"):format(family.name, family.unit) end
      lines[#lines + 1] = ("# HELP %s %s"):format(family.name, family.help)
      table.move(series, 1, #series, #lines + 1, lines)
    end
  end
  return table.concat(lines, "\n") .. "\n# EOF\n"
end

return openmetrics
