-- Puts overload and the conclusions of varied.lua into sentences and rows.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local load = require "reports.run.load"
local words = require "reports.lag.words"

local varied_words = {}

local function setting(key, value, quote) return quote(key .. "=" .. value) end

--- Returns a sentence on the files and the hardware that the scenarios have in common, and on any other hardware that
--- limited one of them. Returns nil if the results record none.
---@param scenarios lag.Scenario[]
---@param quote lag.Quote
---@return string?
function varied_words.basis(scenarios, quote)
  local all, limits = {}, {}
  for _, scenario in ipairs(scenarios) do
    list.extend(all, load.basis(scenario.load or { machine = scenario.machine }))
    list.extend(limits, load.other_hardware(scenario.load or {}, quote))
  end
  local phrases =
    list.map(list.group(all, tostring),
      function(alike) return #alike == #scenarios and alike[1] end)
  list.extend(phrases, list.map(list.group(limits, tostring), function(alike) return alike[1] end))
  return phrases[1] and "Simulated with " .. table.concat(phrases, ", ") .. "."
end

--- Returns the overloaded scenarios that no capacity describes.
local function list_overloaded(report)
  local is_described = {}
  for _, study in ipairs(report.studies) do
    for _, point in ipairs(study.capacities[1] and study.points or {}) do
      is_described[point.scenario] = true
    end
  end
  return list.filter(report.scenarios, function(scenario)
    return not is_described[scenario] and scenario.load and scenario.load.growing_runs > 0
  end)
end

--- Returns a sentence on the overloaded scenarios that no capacity describes, or nil if there are none.
---@param report lag.Report
---@param quote lag.Quote
---@return string?
function varied_words.overload(report, quote)
  local found = list_overloaded(report)
  local first = found[1]
  if not first then return nil end
  local name = first.is_studied and words.combination(first.varied) or first.name
  return ("the backlog grows in %d of %s%s%s; the bottleneck is %s"):format(first.load.growing_runs,
    words.counted(first.seeds, "run"), report.scenarios[2] and " with " .. quote(name) or "",
    found[2] and " and in " .. words.counted(#found - 1, "other case") or "",
    load.limit(first.load, quote))
end

local TOO_SHORT = "that needs 20 files and 20 s of load, without a node that is down or \z
  catching up at its end"
local EXCEEDED = { overloaded = "overloads it", unclear = "overloads it in some runs",
  full = "leaves no room" }

local function describe_bounds(key, capacity, quote)
  local exceeded = capacity.exceeded
    and ("%s %s"):format(setting(key, capacity.exceeded, quote), EXCEEDED[capacity.exceeded_as])
  if not capacity.sustained then
    return "The cluster sustains none of the loads: even " .. exceeded
  end
  if not exceeded then
    return "The cluster sustains " .. setting(key, capacity.sustained, quote)
      .. ", the highest load that was judged"
  end
  return ("The cluster sustains %s, but %s")
    :format(setting(key, capacity.sustained, quote), exceeded)
end

--- Calls `describe` for each capacity of each study, and says for which scenario and values each result holds.
local function for_each_capacity(report, quote, describe)
  local all = {}
  for _, study in ipairs(report.studies) do
    local found = list.map(study.capacities, function(capacity)
      return { with = capacity.with, text = describe(study.keys[study.load_key], capacity) }
    end)
    local by_text = list.group(found, function(each) return each.text end)
    list.extend(all, list.map(by_text, function(alike)
      local values = list.map(alike, function(each) return each.with end)
      local scope = { report.studies[2] and study.scenario }
      scope[#scope + 1] = values[1]
        and study.keys[3 - study.load_key] .. "=" .. table.concat(values, ",")
      return (scope[1] and ("With %s: "):format(quote(table.concat(scope, " "))) or "")
        .. alike[1].text
    end))
  end
  return all
end

--- Returns the highest load that is sustained, for each scenario and value of the other key.
---@param report lag.Report
---@param quote lag.Quote
---@return lag.Statement[]
function varied_words.capacities(report, quote)
  local texts = for_each_capacity(report, quote, function(key, capacity)
    return describe_bounds(key, capacity, quote)
      .. (capacity.exceeded and "; the bottleneck is " .. load.limit(capacity, quote) or "")
  end)
  return list.map(texts, function(text) return { text = text } end)
end

--- Names the values of a setting that are equally fast, if there are several and each other value is proven slower.
local function describe_plateau(choice, quote)
  local values = { same = { choice.value }, slower = {} }
  for _, other in ipairs(choice.verdict == "same" and choice.others or {}) do
    table.insert(values[other.outcome], other.value)
  end
  list.sort_by(values.same, function(value) return tonumber(value:match("^%d+")) or 0 end)
  return values.slower[1] and ("%s is the same with %s, and higher with %s"):format(
    words.metric(choice.figure), setting(choice.key, table.concat(values.same, ","), quote),
    quote(table.concat(values.slower, ",")))
end

--- Returns the statements that follow the comparison of varied values.
---@param report lag.Report
---@param quote lag.Quote
---@return lag.Statement[]
function varied_words.notes(report, quote)
  local unjudged = list.filter(report.studies,
    function(study) return study.load_key and not study.capacities[1] end)
  local texts = { unjudged[1] and "no value is judged for overload, because " .. TOO_SHORT }
  local choices = #report.studies == 1 and report.studies[1].choices or {}
  texts[#texts + 1] = #choices == 1 and describe_plateau(choices[1], quote) or nil
  return list.map(texts, function(text) return { text = text } end)
end

local function advise(key, capacity, quote)
  local rate = capacity.files_per_s and load.rate(capacity.files_per_s, capacity.bytes_per_s)
    or capacity.bytes_per_s and format.bytes(capacity.bytes_per_s) .. "/s"
  local resource = capacity.limit and load.resource(capacity.limit, quote)
  local parts = { resource and rate
    and ("The load would fill %s at about %s."):format(resource, rate) }
  parts[#parts + 1] = capacity.exceeded and load.advice(capacity, quote)
  parts[#parts + 1] = capacity.exceeded and capacity.next
    and ("The next bottleneck is close: %s."):format(load.resource(capacity.next, quote))
  if capacity.estimate and not (capacity.sustained and capacity.exceeded) then
    parts[#parts + 1] =
      ("To confirm that, try values around %s."):format(setting(key, capacity.estimate, quote))
  elseif not capacity.sustained and resource then
    parts[#parts + 1] = "Try lower loads."
  end
  parts[#parts + 1] = capacity.unjudged[1] and ("%s is not judged, because %s.")
    :format(setting(key, table.concat(capacity.unjudged, ","), quote), TOO_SHORT)
  return parts[1] and table.concat(parts, " ")
end

--- Returns the estimates of the capacity, and what would raise it.
---@param report lag.Report
---@param quote lag.Quote
---@return string[]
function varied_words.advice(report, quote)
  local texts = for_each_capacity(report, quote,
    function(key, capacity) return advise(key, capacity, quote) end)
  local overloaded, first = list_overloaded(report)[1], report.scenarios[1]
  texts[#texts + 1] = overloaded and load.advice(overloaded.load, quote)
  if first.recovery and report.window then
    texts[#texts + 1] = "The recovery is that of the whole run."
  elseif first.recovery and first.load and first.load.window == "steady" then
    texts[#texts + 1] = "The times include the recovery. To omit it, use --window steady."
  end
  return texts
end

---- The rows

local function backlog_cell(scenario)
  local summary = scenario.load
  if summary.backlog == "sustained" then return { text = "steady", tone = "good" } end
  if summary.growing_runs == 0 then
    return { text = summary.backlog == "full" and "no room" or "not judged", tone = "warn" }
  end
  return { tone = "bad", text = summary.growing_runs == scenario.seeds and "grows"
    or ("grows in %d of %d"):format(summary.growing_runs, scenario.seeds) }
end

local function rate_cell(bytes_per_s)
  return (bytes_per_s or 0) > 0 and { text = format.bytes(bytes_per_s) .. "/s" }
end

--- Omits the estimate of a steady column that another column disproves: it extrapolated from too small a load.
local function capacity_cell(scenario, scenarios)
  local estimate = scenario.load.bytes_per_s * (scenario.load.capacity or 0)
  local is_steady = scenario.load.backlog == "sustained"
  local higher = list.filter(is_steady and scenarios or {}, function(each)
    return each.load and each.load.backlog == "sustained" and each.load.bytes_per_s > estimate
  end)
  return not higher[1] and rate_cell(estimate)
end

local function bottleneck_cell(scenario)
  local busiest = scenario.load.limit or scenario.load.busiest
  return busiest and { text = load.kind_name(busiest) }
end

local function utilization_cell(scenario)
  local busiest = scenario.load.limit or scenario.load.busiest
  return busiest and { is_name = true,
    text = ("%s (%s)"):format(load.percent(busiest.busy), busiest.title or busiest.name) }
end

local function recovery_cell(scenario)
  local recovery = scenario.recovery
  if recovery.unfinished_runs == 0 then return { text = words.seconds(recovery.seconds[1]) } end
  local text = recovery.unfinished_s and "over " .. format.seconds(recovery.unfinished_s) or "never"
  if scenario.load and scenario.load.backlog == "overloaded" then text = "never" end
  return { tone = "bad", text = recovery.unfinished_runs == recovery.runs and text
    or ("%s in %d of %d"):format(text, recovery.unfinished_runs, recovery.runs) }
end

--- Each row has its label, the member of a scenario that it needs, and the function that makes a cell.
local ROWS = {
  { "backlog", "load", backlog_cell, is_major = true },
  { "capacity", "load", capacity_cell, is_major = true },
  { "bottleneck", "load", bottleneck_cell },
  { "its utilization", "load", utilization_cell },
  { "load", "load", function(row) return rate_cell(row.load.bytes_per_s) end, is_varying = true },
  { "between zones", "load", function(row) return rate_cell(row.load.zone_bytes_per_s) end },
  { "recovery", "recovery", recovery_cell },
}

--- Returns the rows on the load and the recovery of some values. The former need a load that was judged.
---@param scenarios lag.Scenario[]
---@return metric_table.Row[]
function varied_words.rows(scenarios)
  local has = { recovery = true, load = list.filter(scenarios,
    function(each) return each.load and each.load.runs > 0 end)[1] }
  return list.map(ROWS, function(row)
    local cells, texts = {}, {}
    for at, scenario in ipairs(has[row[2]] and scenarios or {}) do
      cells[at] = scenario[row[2]] and row[3](scenario, scenarios) or false
      texts[#texts + 1] = cells[at] and cells[at].text or nil
    end
    return list.group(texts, tostring)[row.is_varying and 2 or 1]
      and { label = row[1], cells = cells, importance = not row.is_major and "minor" or nil }
  end)
end

return varied_words
