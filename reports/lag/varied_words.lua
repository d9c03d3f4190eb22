-- Puts overload and the conclusions of varied.lua into sentences and a table.
local clients = require "reports.run.clients"
local format = require "sim.base.lua.format"
local grid = require "reports.lag.grid"
local list = require "sim.base.lua.list"
local load = require "reports.run.load"
local outcome = require "reports.run.outcome"
local words = require "reports.lag.words"

local varied_words = {}

---@alias lag.Quote fun(text: string): string marks a text that comes from a user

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

--- Returns a paragraph for the overloaded scenarios that belong to no study, or nil if there are none.
---@param report lag.Report
---@param scenarios lag.Scenario[]
---@param quote lag.Quote
---@return string?
function varied_words.overload(report, scenarios, quote)
  local found = list.map(scenarios, function(scenario)
    local is_studied = scenario.is_studied and #scenarios == #report.scenarios
    return not is_studied and scenario.load and scenario.load.growing_runs > 0 and scenario
  end)
  if #found == 0 then return nil end
  local first = found[1].load
  local template = "The backlog%s was still growing when the load of %s ended, in %d of %s."
  local parts = { template:format(
    #scenarios > 1 and " of " .. quote(found[1].name) or "",
    load.rate(first.files_per_s, first.bytes_per_s), first.growing_runs,
    words.counted(found[1].seeds, "run")) }
  parts[2] = ("The limit is %s."):format(load.limit(first, quote))
  parts[3] = load.advice(first, quote)
  if #found > 1 then
    parts[#parts + 1] = ("It also grew in %s."):format(words.counted(#found - 1, "other scenario"))
  end
  parts[#parts + 1] = varied_words.basis({ found[1] }, quote)
  return table.concat(parts, " ")
end

local TOO_SHORT = "that needs 20 files and 20 s of load, without a node that is down or \z
  catching up at its end."
local EXCEEDED = { overloaded = "overloads it", unclear = "overloads it in some runs",
  full = "leaves no room" }

---@param key string
---@param capacity lag.Capacity
---@param quote lag.Quote
---@return string
function varied_words.bounds(key, capacity, quote)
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

---@param study lag.Study
---@param capacity lag.Capacity
---@param quote lag.Quote
---@return string[]
local function describe_capacity(study, capacity, quote)
  local key, parts = study.keys[study.load_key], {}
  parts[1] = varied_words.bounds(key, capacity, quote) .. "."
  local rate = capacity.files_per_s and load.rate(capacity.files_per_s, capacity.bytes_per_s)
    or capacity.bytes_per_s and format.bytes(capacity.bytes_per_s) .. "/s"
  local resource = capacity.limit and load.resource(capacity.limit, quote)
  if not capacity.exceeded then
    parts[2] = resource and rate and ("The busiest resource is %s, at %s, which would be full at \z
      about %s."):format(resource, load.percent(capacity.limit.busy), rate)
  elseif resource then
    parts[2] = ("The limit is %s%s.")
      :format(load.limit(capacity, quote), rate and ", at about " .. rate or "")
    parts[3] = load.advice(capacity, quote)
    parts[#parts + 1] = capacity.next
      and ("The next limit is close: %s."):format(load.resource(capacity.next, quote))
  else
    parts[2] = ("The limit is %s."):format(load.limit(capacity, quote))
  end
  if capacity.estimate and not (capacity.sustained and capacity.exceeded) then
    parts[#parts + 1] =
      ("To confirm that, try values around %s."):format(setting(key, capacity.estimate, quote))
  elseif not capacity.sustained and resource then
    parts[#parts + 1] = "Try lower loads."
  end
  parts[#parts + 1] = capacity.unjudged[1] and ("%s is not judged, because %s")
    :format(setting(key, table.concat(capacity.unjudged, ","), quote), TOO_SHORT)
  return parts
end

--- Returns the conclusions of a study, each as a list of sentences. One that holds for several values of the other key
--- is stated once.
---@param study lag.Study
---@param quote lag.Quote
---@return string[][]
function varied_words.conclusions(study, quote)
  local found = list.map(study.capacities, function(capacity)
    return { key = study.keys[3 - study.load_key], with = capacity.with,
      sentences = describe_capacity(study, capacity, quote) }
  end)
  if study.load_key and #found == 0 then
    found[1] = { sentences = { "No value is judged for overload, because " .. TOO_SHORT } }
  end
  local groups = list.group(found, function(each) return table.concat(each.sentences) end)
  local basis =
    varied_words.basis(list.map(study.points, function(point) return point.scenario end), quote)
  return list.map(groups, function(alike)
    local values, first = list.map(alike, function(each) return each.with end), alike[1]
    if values[1] then
      first.sentences[1] = ("With %s: %s")
        :format(setting(first.key, table.concat(values, ","), quote), first.sentences[1])
    end
    first.sentences[#first.sentences + 1] = alike == groups[#groups] and basis or nil
    return first.sentences
  end)
end

--- Returns what the reader of a study's table must know, or nil.
---@param report lag.Report
---@param study lag.Study
---@return string?
function varied_words.note(report, study)
  local first = assert(study.points[1].scenario)
  if first.recovery and report.window then return "The recovery is that of the whole run." end
  return first.recovery and first.load and first.load.window == "steady"
    and "The delays include those during the recovery. To omit them, use --window steady." or nil
end

---@param study lag.Study
---@return string
function varied_words.title(study)
  return ("%s by %s"):format(study.scenario, table.concat(study.keys, " and "))
end

---- The table

local function bad_if(is_bad, text) return { text = text, tone = is_bad and "bad" or nil } end

local function backlog_cell(scenario)
  local summary = scenario.load
  if summary.backlog == "sustained" then return { text = "sustained", tone = "good" } end
  if summary.growing_runs == 0 then
    return { text = summary.backlog == "full" and "no room" or "not judged", tone = "warn" }
  end
  return bad_if(true, summary.growing_runs == scenario.seeds and "growing"
    or ("growing in %d of %d"):format(summary.growing_runs, scenario.seeds))
end

local function busiest(scenario)
  return scenario.load and (scenario.load.limit or scenario.load.busiest)
end

local function recovery_cell(scenario)
  local recovery = scenario.recovery
  if recovery.unfinished_runs == 0 then return words.estimate(recovery.seconds) end
  local text = recovery.unfinished_s and "over " .. format.seconds(recovery.unfinished_s)
    or "never recovers"
  if scenario.load and scenario.load.backlog == "overloaded" then text = "never recovers" end
  return bad_if(true, recovery.unfinished_runs == recovery.runs and text
    or ("%s in %d of %d"):format(text, recovery.unfinished_runs, recovery.runs))
end

local function failures_cell(scenario)
  local never = outcome.worst(scenario.outcome.never_visible)
  local parts = list.map({ { scenario.lost_files, "files lost" },
    { never > 0 and 0 or scenario.missing, "copies missing" }, { never, "never visible in a run" },
    { scenario.failed_runs + scenario.without_result, "failed" } },
    function(row) return row[1] > 0 and words.count(row[1]) .. " " .. row[2] end)
  return parts[1] and bad_if(true, table.concat(parts, ", "))
end

local function quantile_cell(estimate)
  return estimate and bad_if(estimate[1] == math.huge, words.estimate(estimate))
end

local function visible_column(key)
  return { key, is_of_visible = true, function(row)
    local has_writes = row.visible and row.visible.copies > 0
    return has_writes and quantile_cell(words.visible_estimate(row, key))
  end }
end

--- Returns the longest outage of some kind in any run, if there was one.
local function outage_column(kind)
  return { kind.label, function(row)
    local found = row[kind.key]
    return found and found.max > 0
      and bad_if(found.max > (kind.normal_s or 0),
        words.value(found.max, kind.is_count and "count" or "seconds", found.is_lower_bound))
  end }
end

--- Each column is omitted if no point has a cell for it.
local COLUMNS = {
  { "failures", failures_cell, is_text = true },
  { "backlog", function(row) return row.load and backlog_cell(row) end, is_text = true,
    is_of_load = true },
  { "load", function(row) return row.load and format.bytes(row.load.bytes_per_s) .. "/s" end,
    is_of_load = true },
  { "between zones", function(row)
    local bytes_per_s = row.load and row.load.zone_bytes_per_s or 0
    return bytes_per_s > 0 and format.bytes(bytes_per_s) .. "/s"
  end },
  visible_column("p50"), visible_column("p99"),
  { "lag p99", function(row) return row.copies > 0 and quantile_cell(row.lag.p99) end },
  { "recovery", function(row) return row.recovery and recovery_cell(row) end },
}
for _, kind in ipairs(clients.PROBLEMS) do table.insert(COLUMNS, outage_column(kind)) end
table.insert(COLUMNS,
  { "busy", is_of_load = true,
    function(row) return busiest(row) and load.percent(busiest(row).busy) end })
table.insert(COLUMNS, { "busiest resource", is_text = true, is_of_load = true, function(row)
  return busiest(row) and { text = load.resource_name(busiest(row)), is_name = true }
end })

local CAPACITY = { "capacity", function(row)
  return row.load and row.load.capacity
    and format.bytes(row.load.bytes_per_s * row.load.capacity) .. "/s"
end }

--- Returns a table with a row for each combination of values.
---@param study lag.Study
---@param has_pages boolean links each row to its page
---@return grid.Grid
function varied_words.table(study, has_pages)
  local columns, measures = {}, table.move(COLUMNS, 1, #COLUMNS, 1, {})
  for at, key in ipairs(study.keys) do
    columns[at] = { text = key, is_name = true, is_number = false, cell_of = function(point)
      return { text = point.values[at], is_name = true,
        link = has_pages and at == 1 and point.scenario.page or nil }
    end }
  end
  if not study.load_key then table.insert(measures, 4, CAPACITY) end
  local is_judged = study.load_key or list.filter(study.points,
    function(point) return point.scenario.load and point.scenario.load.runs > 0 end)[1]
  for _, measure in ipairs(measures) do
    local function cell_of(point) return measure[2](point.scenario) end
    if list.map(study.points, cell_of)[1] and (is_judged or not measure.is_of_load) then
      local title = measure.is_of_visible
        and words.visible_title(study.points[1].scenario, measure[1]) or measure[1]
      table.insert(columns, { text = title, is_number = not measure.is_text,
        cell_of = function(point) return cell_of(point) or "" end })
    end
  end
  return grid.new(varied_words.title(study), study.points, columns)
end

return varied_words
