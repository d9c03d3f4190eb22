-- Reads the CSV files of a result (docs/results.md). A file may come from anywhere: whatever it holds gives either rows
-- or an error with the row's number.
local delays = require "reports.run.delays"
local lag = require "reports.run.lag"
local staleness = require "reports.run.staleness"

local files = {}

---@class run.Run report.c supplies the members up to `stages`, and files.read adds the others.
---@field result table result.json as it was read, with all numbers as reals
---@field seed string
---@field arguments table? see sim/base/arguments.h
---@field remarks remarks.Remarks
---@field stages table<string, run.Stage[]> by delay
---@field faults { kind: string, node: string, detail: string, from_s: number, to_s: number }[]
---@field staleness staleness.Plot?
---@field visible run.Samples
---@field lag run.Samples

---@alias run.Stage { key: string, label: string, description: string }

---@class run.Samples The condensed CSV file of one delay.
---@field stages run.Stage[]
---@field count integer the samples that ended or are missing
---@field missing_count integer
---@field missing { node: string, path: string, from_s: number }[] the first of those that are missing
---@field groups run.Group[]
---@field distribution run.Distribution?

local COLUMNS_MAX, MISSING_ROWS_MAX = 32, 200
local TEXT_COLUMNS =
  { node = true, path = true, ["end"] = true, state = true, fault = true, detail = true }

--- Calls `take` with each row, as a table by column name that is reused. `take` returns false if the row is malformed.
--- Only lag.csv must exist, because older results lack the other files.
local function read_rows(output, name, required_columns, take)
  local path = output.folder .. "/" .. name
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

local function is_amount(value) return type(value) == "number" and value >= 0 end

local function is_interval(row)
  return is_amount(row.from_s) and is_amount(row.to_s) and row.from_s <= row.to_s
end

--- Reads the samples of a delay that ended or are missing, and skips those that were no longer needed.
---@param run run.Run
---@param delay run.Delay
---@param output report.Output
---@return run.Samples
local function read_samples(run, delay, output)
  local stages, start, duration = run.stages[delay.key], table.unpack(delay.columns)
  local samples = { stages = stages, count = 0, missing_count = 0, missing = {} }
  local copies = { nodes = {}, counts = {}, arrived_on = {}, lags_s = {}, stages_s = {} }
  for index in ipairs(stages) do copies.stages_s[index] = {} end
  read_rows(output, delay.key .. ".csv", { "node", "path", start, duration }, function(row)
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
        and { node = row.node, path = row.path, from_s = row[start] } or nil
    else
      return row[duration] == ""
    end
    if not copies.counts[row.node] then table.insert(copies.nodes, row.node) end
    copies.counts[row.node] = (copies.counts[row.node] or 0) + 1
    samples.count = samples.count + 1
    return true
  end)
  local coloured = run.staleness and run.staleness.coloured
    or #copies.nodes <= staleness.CURVES_MAX and copies.nodes or {}
  samples.groups, samples.distribution = lag.condense(copies, samples.count, coloured)
  return samples
end

--- Adds the faults and the staleness of the nodes to the run.
---@param run run.Run
---@param output report.Output
function files.read_staleness(run, output)
  local curves, curves_by_node, periods = {}, {}, {}
  read_rows(output, "staleness.csv", { "node", "time_s", "staleness_s" }, function(row)
    local curve = curves_by_node[row.node]
    if not curve then
      curve = { node = row.node, times_s = {}, values_s = {} }
      curves[#curves + 1], curves_by_node[row.node] = curve, curve
    end
    table.insert(curve.times_s, row.time_s)
    table.insert(curve.values_s, row.staleness_s)
    return is_amount(row.time_s) and is_amount(row.staleness_s)
  end)
  read_rows(output, "lanes.csv", { "node", "from_s", "to_s", "state" }, function(row)
    local state = staleness.STATES[row.state]
    table.insert(periods,
      { node = row.node, state = state, from_s = row.from_s, to_s = row.to_s })
    return state and is_interval(row)
  end)
  run.faults = {}
  read_rows(output, "faults.csv", { "fault", "node", "detail", "from_s", "to_s" }, function(row)
    table.insert(run.faults, { kind = row.fault, node = row.node, detail = row.detail,
      from_s = row.from_s, to_s = row.to_s })
    return is_interval(row)
  end)
  run.staleness = staleness.condense(periods, curves, run.faults)
end

--- Adds the contents of all CSV files to the run, condensed to what fits into plots.
---@param run run.Run
---@param output report.Output
function files.read(run, output)
  files.read_staleness(run, output)
  run.lag = read_samples(run, delays.lag, output)
  run.visible = read_samples(run, delays.visible, output)
end

return files
