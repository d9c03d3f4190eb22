-- Reads the record of a run. sim/script/record/script_record.h defines its lines.
local units = require "sim.tools.search.shrink.units"

local recording = {}

---@class shrink.Call a call of the scenario API, or a decision of c:nemesis
---@field kind "fault"|"work"|"wait"|"judge"|"decision"
---@field source string the call as Lua
---@field drawn? string the same with the values that were drawn from its ranges
---@field task? integer the coroutine, where 0 is the `run` function; nil for a decision
---@field begin_ns integer
---@field end_ns? integer nil if the call never returned
---@field variable? string the name under which later calls refer to its result
---@field file_index? integer the index of its files in the table `f`
---@field has_raised? boolean
---@field is_change? boolean it makes a lasting change (effects.lua)
---@field previous? shrink.Call the call before it in the same coroutine
---@field next? shrink.Call

---@class shrink.File
---@field flush shrink.Call
---@field literal string the path as a Lua literal
---@field reference string "f[3][1]"; unlike the path, this stays valid when earlier flushes are removed

---@class shrink.Violation
---@field time_ns integer
---@field property string
---@field place string
---@field no_leader { voters: integer, text: string } why none could be elected at that time; else 0 and ""

---@class shrink.Recording
---@field sections table<string, string> the source of each field of the scenario's table
---@field calls shrink.Call[] in the order in which they began
---@field files shrink.File[]
---@field warnings string[] the calls of c:warn
---@field fault_count integer the calls that began a fault, including those within decisions
---@field end_ns? integer when the `run` function returned
---@field violations shrink.Violation[]

--- Returns the first `count` fields of a line, with numbers converted, and the rest of the line.
---@param line string
---@param count integer
---@return any first
---@return any ...
local function split_tab_fields(line, count)
  if count == 0 then return line end
  local field, rest = line:match("^([^\t]*)\t?(.*)")
  return field:find("^%d+$") and tonumber(field) or field, split_tab_fields(rest, count - 1)
end

--- Parsers by line tag. Each gets the recording being built, the parser state, and the rest of the line.
local readers = {}

function readers.C(record, state, line)
  local number, begin_ns, task, kind, source = split_tab_fields(line, 4)
  if kind == "look" then return table.insert(record.warnings, source) end
  local call = { kind = kind, source = source, task = task, begin_ns = begin_ns }
  call.previous, state.latest[task] = state.latest[task], call
  if call.previous then call.previous.next = call end
  record.calls[#record.calls + 1], state.numbered[number] = call, call
end

function readers.R(_, state, line)
  local number, drawn = split_tab_fields(line, 1)
  local call = state.numbered[number] or {}
  call.drawn = drawn
end

function readers.E(_, state, line)
  local number, end_ns, variable = split_tab_fields(line, 2)
  local call = state.numbered[number] or {}
  call.end_ns, call.variable = end_ns, variable ~= "" and variable or nil
end

function readers.X(_, state, line)
  local call = state.numbered[split_tab_fields(line, 1)] or {}
  call.has_raised = true
end

function readers.P(record, state, line)
  local number, position, literal = split_tab_fields(line, 2)
  local flush = state.numbered[number]
  if not flush then return end
  if not flush.file_index then
    state.flush_count = state.flush_count + 1
    flush.file_index = state.flush_count
  end
  local reference = (position > 0 and "f[%d][%d]" or "f[%d]"):format(flush.file_index, position)
  record.files[#record.files + 1] = { flush = flush, literal = literal, reference = reference }
end

function readers.N(record, _, line)
  local time_ns, source = split_tab_fields(line, 1)
  record.calls[#record.calls + 1] = { kind = "decision", source = source, begin_ns = time_ns }
end

function readers.D(record, _, line)
  local name, source = split_tab_fields(line, 1)
  record.sections[name] = source
end

function readers.V(record, _, line)
  local time_ns, property, place, voters, text = split_tab_fields(line, 4)
  table.insert(record.violations, { time_ns = time_ns, property = property, place = place,
    no_leader = { voters = voters, text = text } })
end

function readers.T(record, _, line)
  record.end_ns = split_tab_fields(line, 1)
end

--- Ignores unknown lines, and a last line that a crash left incomplete.
---@param text string
---@return shrink.Recording
function recording.read(text)
  local record = {
    sections = {}, calls = {}, files = {}, warnings = {}, violations = {}, fault_count = 0,
  }
  local state = { numbered = {}, latest = {}, flush_count = 0 }
  for line, ending in text:gmatch("([^\n]*)(\n?)") do
    local reader = ending ~= "" and readers[line:match("^(.)\t")]
    if reader then reader(record, state, line:sub(3)) end
  end
  for _, call in ipairs(record.calls) do
    local is_fault = call.kind == "decision" or call.kind == "fault" and not call.has_raised
    for _, node in ipairs(is_fault and units.analyze(call.source).nodes or {}) do
      if node.call_kind == "fault" then
        record.fault_count = record.fault_count + (node.has_fault and 1 or 0)
        call.is_change = call.is_change or node.has_change
      end
    end
  end
  return record
end

--- Returns the first violation with the failure's property and place.
---@param record shrink.Recording
---@param failure shrink.Failure
---@return shrink.Violation?
function recording.find_violation(record, failure)
  for _, violation in ipairs(record.violations) do
    local is_same = violation.property == failure.property and violation.place == failure.place
    if is_same then return violation end
  end
  return nil
end

--- Replaces each reference to a flushed file (`f[n]`) with the path that the file had in the recorded run.
---@param record shrink.Recording
---@param text string
---@return string
function recording.with_paths(record, text)
  local literals = {}
  for _, file in ipairs(record.files) do literals[file.reference] = file.literal end
  return (text:gsub("f%[%d+%]%[%d+%]", literals):gsub("f%[%d+%]", literals))
end

return recording
