-- Reads the CSV files of a result (docs/reference/results.md). A file may come from anywhere: whatever it holds gives
-- either rows or an error with the row's number.
local delays = require "reports.run.delays"
local lag = require "reports.run.lag"
local load = require "reports.run.load"
local pod_names = require "reports.run.pod_names"
local timeline = require "reports.run.timeline"

local files = {}

---@class run.Run report.c supplies the members up to `stages`, and files.read adds the others.
---@field result table result.json as it was read, with all numbers as reals
---@field seed string
---@field arguments table? see sim/base/arguments.h
---@field remarks remarks.Remarks
---@field stages table<string, run.Stage[]> by delay
---@field faults run.Fault[]
---@field timeline timeline.Timeline?
---@field visible run.Samples
---@field lag run.Samples

---@alias run.Fault { kind: string, node: string, detail: string, from_s: number, to_s: number }

---@class run.History The files that describe a run over time.
---@field nodes { name: string, points: timeline.Points, spans: timeline.Span[] }[] with their staleness and states
---@field faults run.Fault[]
---@field attacks run.Fault[] `detail` is "accepted", "refused" or "late" for an answered request
---@field usage { measure: string, kind: string, name: string, points: timeline.Points }[]

---@alias run.Stage { key: string, label: string, description: string }

---@class run.Samples The condensed CSV file of one delay.
---@field stages run.Stage[]
---@field count integer the samples that ended or are missing
---@field missing_count integer
---@field missing { node: string, path: string, from_s: number }[] the first of those that are missing
---@field groups run.Group[]
---@field distribution run.Distribution?

local COLUMNS_MAX, MISSING_ROWS_MAX = 32, 200
local ATTACKS = { send = true, replay = true, flood = true, tamper = true, drop = true }
local TEXT_COLUMNS = { node = true, path = true, ["end"] = true, state = true, fault = true,
  detail = true, kind = true, measure = true, name = true }

--- Calls `take` with each row, as a table by column name that is reused. `take` returns false if the row is malformed.
--- Only lag.csv must exist, because older results lack the other files.
local function read_rows(output, folder, name, required_columns, take)
  local path = folder .. "/" .. name
  local text, problem, exists = output.read(path)
  if not text then return (exists or name == "lag.csv") and output.refuse(problem) end
  local header, is_number, fields, row, row_number = {}, {}, {}, {}, 1
  local function check(is_valid)
    if is_valid then return end
    output.refuse(("%s: row %d is malformed"):format(path:sub(1, 300), row_number))
  end
  local column_count, offset = output.split_record(text, 0, {}, header)
  check(column_count and column_count <= COLUMNS_MAX)
  local counts = {}
  for index, column in ipairs(header) do
    is_number[index], counts[column] = not TEXT_COLUMNS[column], (counts[column] or 0) + 1
  end
  for _, column in ipairs(required_columns) do check(counts[column] == 1) end
  while offset < #text do
    local field_count
    field_count, offset = output.split_record(text, offset, is_number, fields)
    for index = 1, column_count do row[header[index]] = fields[index] end
    row_number = row_number + 1
    check(field_count == column_count and take(row))
  end
end

local function is_amount(value) return type(value) == "number" and value >= 0 and value < 1e19 end

local function is_interval(row)
  return is_amount(row.from_s) and is_amount(row.to_s) and row.from_s <= row.to_s
end

--- Reads the samples of a delay that ended or are missing, and skips those that were no longer needed.
---@param run run.Run
---@param delay run.Delay
---@param names pod_names.Names
---@param output report.Output
---@return run.Samples
local function read_samples(run, delay, names, output)
  local stages, start, duration = run.stages[delay.key], table.unpack(delay.columns)
  local samples = { stages = stages, count = 0, missing_count = 0, missing = {} }
  local copies = { nodes = {}, counts = {}, arrived_on = {}, lags_s = {}, stages_s = {} }
  for index in ipairs(stages) do copies.stages_s[index] = {} end
  local columns = { "node", "path", start, duration }
  read_rows(output, output.folder, delay.file, columns, function(row)
    if type(row[start]) ~= "number" then return false end
    if is_amount(row[duration]) then
      local copy = #copies.lags_s + 1
      copies.arrived_on[copy], copies.lags_s[copy] = row.node, row[duration]
      for index, stages_s in ipairs(copies.stages_s) do
        stages_s[copy] = row[stages[index].key] or 0
        if not is_amount(stages_s[copy]) then return false end
      end
    elseif row[duration] == "" and (row["end"] or "missing") == "missing" then
      samples.missing_count = samples.missing_count + 1
      samples.missing[samples.missing_count] = samples.missing_count <= MISSING_ROWS_MAX
        and { node = names[row.node], path = row.path, from_s = row[start] } or nil
    else
      return row[duration] == ""
    end
    if not copies.counts[row.node] then table.insert(copies.nodes, row.node) end
    copies.counts[row.node] = (copies.counts[row.node] or 0) + 1
    samples.count = samples.count + 1
    return true
  end)
  local shown = run.timeline and run.timeline.stalest
    or #copies.nodes <= timeline.STALEST_MAX and copies.nodes or {}
  if delay == delays.visible then shown = {} end -- A write waits for all nodes.
  samples.groups, samples.distribution = lag.condense(copies, samples.count, shown)
  return samples
end

local function add_point(points, time_s, value)
  local count = #points
  points[count + 1], points[count + 2] = time_s, value
end

local function read_nodes(output, folder)
  local nodes, by_name = {}, {}
  local function node_named(name)
    if not by_name[name] then
      by_name[name] = { name = name, points = {}, spans = {} }
      nodes[#nodes + 1] = by_name[name]
    end
    return by_name[name]
  end
  read_rows(output, folder, "lanes.csv", { "node", "from_s", "to_s", "state" }, function(row)
    local text = timeline.STATE_TEXTS[row.state]
    table.insert(node_named(row.node).spans,
      { kind = row.state, text = text, from_s = row.from_s, to_s = row.to_s })
    return text and is_interval(row)
  end)
  read_rows(output, folder, "staleness.csv", { "node", "time_s", "staleness_s" }, function(row)
    add_point(node_named(row.node).points, row.time_s, row.staleness_s)
    return is_amount(row.time_s) and is_amount(row.staleness_s)
  end)
  return nodes
end

--- Reads each series as a step function.
local function read_usage(output, folder, names)
  local usage, columns = {}, { "measure", "kind", "name", "from_s", "to_s", "value" }
  read_rows(output, folder, "usage.csv", columns, function(row)
    local series = usage[#usage] or {}
    if series.measure ~= row.measure or series.kind ~= row.kind or series.name ~= row.name then
      series = { measure = row.measure, kind = row.kind, name = row.name, points = {},
        title = pod_names.in_list(row.name, names) }
      usage[#usage + 1] = series
    end
    add_point(series.points, row.from_s, row.value)
    add_point(series.points, row.to_s, row.value)
    return is_interval(row) and is_amount(row.value)
  end)
  return usage
end

---@param output report.Output
---@param folder string the folder of a run
---@param names pod_names.Names for the faults and the resources; lanes keep the ids, which choose their colours
---@return run.History
function files.read_history(output, folder, names)
  local faults, attacks, columns = {}, {}, { "fault", "node", "detail", "from_s", "to_s" }
  read_rows(output, folder, "faults.csv", columns, function(row)
    local lists_nodes = row.fault == "partition" or row.fault == "link"
    table.insert(ATTACKS[row.fault] and attacks or faults, { kind = row.fault,
      node = names[row.node], from_s = row.from_s, to_s = row.to_s,
      detail = lists_nodes and pod_names.in_list(row.detail, names) or row.detail })
    return is_interval(row)
  end)
  return { nodes = read_nodes(output, folder), faults = faults, attacks = attacks,
    usage = read_usage(output, folder, names) }
end

--- Adds the contents of all CSV files to the run, condensed to what fits into plots.
---@param run run.Run
---@param result table as result.read returns it
---@param output report.Output
function files.read(run, result, output)
  local history = files.read_history(output, output.folder, result.names)
  local window = load.choose(result.load, result.recovery ~= nil)
  local is_healthy = (result.verdict == "pass" or result.verdict == "measured")
    and not (window and window.backlog == "growing")
    and result.lost.count + result.lag_seconds.unbounded == 0
  run.faults, run.timeline = history.faults, timeline.condense(history, result, is_healthy)
  run.lag = read_samples(run, delays.lag, result.names, output)
  run.visible = read_samples(run, delays.visible, result.names, output)
end

return files
