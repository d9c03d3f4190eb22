-- Converts a recorded run into a scenario that makes the same API calls, without loops, random draws or parameters.
local edit = require "sim.tools.search.shrink.edit"
local fold = require "sim.tools.search.shrink.fold"
local guards = require "sim.tools.search.shrink.guards"
local list = require "sim.base.lua.list"
local lua_tree = require "sim.tools.search.shrink.lua_tree"

local retell = {}

---@class shrink.RetellOptions
---@field is_absolute? boolean schedules every call at its time, instead of waiting for the calls before it
---@field is_exact? boolean writes a restart by c:nemesis as the replacement that it is, which is harder to read
---@field keeps_ranges? boolean draws from ranges again
---@field cut_ns? integer omits all calls from this time on, but completes the procedures that are under way
---@field has_violation? boolean the run went on to the violation, even if a call never returned

local SECTIONS = {
  "name", "about", "params", "cluster", "network", "storage", "closing", "limit", "shortcuts",
}
local AS_REPLACEMENT =
  ':replace{ identity = "stable", volume = "keep", address = "keep", start_delay ='
local CHILD_DELAY_NS = 10 -- A coroutine starts this long after the call that started it.

--- Returns the fields of the new scenario's `expect` table. That scenario must fail, so it drops the original's
--- `violates`. Its limits are those of the run, which the command line may have added to.
local function expect_fields(sections)
  local tree, fields = assert(lua_tree.parse("return " .. (sections.expect or "{}"))), {}
  for _, field in ipairs(tree.returned or {}) do
    if field.name ~= "violates" and field.name ~= "lost" and field.name ~= "at_most" then
      fields[#fields + 1] = lua_tree.source(tree, field):gsub(",$", "")
    end
  end
  if (sections.limits or "") ~= "" then
    fields[#fields + 1] = ("at_most = { %s }"):format(sections.limits)
  end
  return table.concat(fields, ", ")
end

--- Returns the source text that opens the new scenario's table: the sections that precede its `run` function.
---@param sections table<string, string>
---@param has_params boolean
---@return string
function retell.head(sections, has_params)
  local lines, expect = { "return {\n" }, expect_fields(sections)
  for _, name in ipairs(SECTIONS) do
    if sections[name] and (name ~= "params" or has_params and sections.params ~= "{}") then
      lines[#lines + 1] = ("  %s = %s,\n"):format(name, sections[name])
    end
  end
  if expect ~= "" then lines[#lines + 1] = ("  expect = { %s },\n"):format(expect) end
  return table.concat(lines)
end

local Writer = {}
Writer.__index = Writer

function Writer:line(template, ...)
  self.lines[#self.lines + 1] = template:format(...) .. "\n"
end

function Writer:includes(call)
  return call.kind ~= "judge" and not call.has_raised and call.begin_ns < self.cut_ns
    and not (call.kind == "wait" and self.options.is_absolute)
end

--- Returns the expression that refers to this path in the generated scenario's table of flushed files, `f`. Returns nil
--- if the flush that creates the file has not ended by `now_ns`.
function Writer:reference(literal, now_ns)
  for _, file in ipairs(self.files_by_literal[literal] or {}) do
    local flush = file.flush
    if self:includes(flush) and (flush.end_ns or 0) <= now_ns then return file.reference end
  end
end

function Writer:with_references(source, now_ns)
  local edits, first = {}, source:find('"', 1, true)
  while first do
    local last = lua_tree.string_end(source, first)
    local reference = self:reference(source:sub(first, last), now_ns)
    edits[#edits + 1] = reference and { first = first, last = last, text = reference }
    first = source:find('"', last + 1, true)
  end
  return edit.apply(source, edits)
end

function Writer:statement(call)
  local target = call.variable or call.file_index and ("f[%d]"):format(call.file_index)
  local source = not self.options.keeps_ranges and call.drawn or call.source
  source = self:with_references(source, call.begin_ns)
  return guards.wrap(target and target .. " = " .. source or source)
end

--- Returns when a call starts in the new scenario. A call is delayed slightly if it followed a wait that is now
--- omitted, or is the first of its coroutine, so that it still runs after the other events of that instant.
function Writer:start_ns(call)
  local previous = call.previous
  if not previous then
    local is_child = call.task ~= 0 and self.task_at[call.begin_ns] ~= call.task
    return call.begin_ns + (is_child and CHILD_DELAY_NS or 0)
  end
  local follows_wait = (previous.kind == "judge" or previous.kind == "wait")
    and not self:includes(previous) and previous.end_ns == call.begin_ns
  return call.begin_ns + (follows_wait and 1 or 0)
end

--- Returns whether both calls appear in the new scenario, and the second began exactly when the first ended.
function Writer:are_adjacent(call, following)
  return call and following and self:includes(call) and self:includes(following)
    and call.end_ns == following.begin_ns
end

--- Writes one c:at block that contains the call and the calls that follow it without a pause.
function Writer:scheduled_block(call)
  local time = edit.seconds(self:start_ns(call))
  if not self:are_adjacent(call, call.next) then
    return self:line("    c:at(%s, function() %s end)", time, self:statement(call))
  end
  self:line("    c:at(%s, function()", time)
  while call do
    self:line("      %s", self:statement(call))
    call = self:are_adjacent(call, call.next) and call.next
  end
  self:line("    end)")
end

function Writer:sleep(indent, duration_ns)
  if duration_ns > 0 then self:line("%sc:sleep(%s)", indent, edit.duration(duration_ns)) end
end

--- Writes the calls of one coroutine with sleeps between them. Returns when the last one ends, and whether it does.
function Writer:sequence(calls, indent, now_ns)
  for _, call in ipairs(calls) do
    local start_ns = math.max(self:start_ns(call), now_ns)
    self:sleep(indent, start_ns - now_ns)
    self:line("%s%s", indent, self:statement(call))
    now_ns = start_ns + (call.end_ns or call.begin_ns) - call.begin_ns
  end
  return now_ns, #calls == 0 or calls[#calls].end_ns ~= nil
end

local function calls_of_task(calls, task)
  return list.filter(calls, function(call) return call.task == task end)
end

--- Writes the faults that c:nemesis chose, and the calls that ran concurrently with the `run` function. A coroutine
--- that makes a lasting change becomes one block, which is a procedure (units.lua).
function Writer:concurrent_calls(calls)
  local is_written = {}
  for _, call in ipairs(calls) do
    if call.kind == "decision" then
      local body = assert(call.source:match("function%(%) (.*) end%)$"), "a decision is a c:at")
      if self.options.is_exact then body = body:gsub(":restart{ down =", AS_REPLACEMENT) end
      self:line("    c:at(%s, function() %s end)", edit.seconds(call.begin_ns),
        guards.wrap(self:with_references(body, call.begin_ns)))
    elseif call.task ~= 0 and self.has_change[call.task] then
      if not is_written[call.task] then
        self:line("    c:at(%s, function()", edit.seconds(self:start_ns(call)))
        self:sequence(calls_of_task(calls, call.task), "      ", self:start_ns(call))
        self:line("    end)")
      end
      is_written[call.task] = true
    elseif (call.task ~= 0 or self.options.is_absolute)
      and not self:are_adjacent(call.previous, call) then
      self:scheduled_block(call)
    end
  end
end

--- Returns the coroutines that make a lasting change, and the first time from `cut_ns` on that interrupts none of them.
local function find_procedures(calls, cut_ns)
  local has_change, end_ns = {}, {}
  for _, call in ipairs(calls) do
    if call.kind == "fault" then
      has_change[call.task] = has_change[call.task] or call.is_change
      end_ns[call.task] = call.end_ns or call.begin_ns
    end
  end
  for _, call in ipairs(calls) do
    if call.kind == "fault" and has_change[call.task] and call.begin_ns < cut_ns then
      cut_ns = math.max(cut_ns, end_ns[call.task] + 1)
    end
  end
  return has_change, cut_ns
end

local function new_scenario_writer(record, options)
  local files_by_literal, task_at = {}, {} -- task_at[time_ns] is false if several coroutines acted then.
  for _, file in ipairs(record.files) do
    files_by_literal[file.literal] = files_by_literal[file.literal] or {}
    table.insert(files_by_literal[file.literal], file)
  end
  for _, call in ipairs(record.calls) do
    for _, time_ns in ipairs(call.task and { call.begin_ns, call.end_ns } or {}) do
      task_at[time_ns] = (task_at[time_ns] == nil or task_at[time_ns] == call.task) and call.task
    end
  end
  local has_change, cut_ns = find_procedures(record.calls, options.cut_ns or math.maxinteger)
  return setmetatable({
    options = options, cut_ns = cut_ns, has_change = has_change, lines = {},
    files_by_literal = files_by_literal, task_at = task_at,
  }, Writer)
end

---@param record shrink.Recording
---@param options shrink.RetellOptions
---@return string
function retell.scenario(record, options)
  local writer, calls, variables = new_scenario_writer(record, options), {}, {}
  for _, call in ipairs(record.calls) do
    if writer:includes(call) then
      calls[#calls + 1], variables[#variables + 1] = call, call.variable
    end
  end
  writer:line("%s  run = function(c)", retell.head(record.sections, false))
  if #variables > 0 then writer:line("    local %s", table.concat(variables, ", ")) end
  if #record.files > 0 then table.insert(writer.lines, fold.FILES_DECLARATION) end
  writer:concurrent_calls(calls)
  local last_call = record.calls[#record.calls] -- If no end was recorded, the run crashed in this call.
  local end_ns = record.end_ns or last_call and last_call.begin_ns or 0
  local own_calls = options.is_absolute and {} or calls_of_task(calls, 0)
  local now_ns, has_returned = writer:sequence(own_calls, "    ", 0)
  if has_returned or options.has_violation then
    writer:sleep("    ", math.min(end_ns, writer.cut_ns) + 1 - now_ns)
  end
  writer:line("  end,\n}")
  return table.concat(writer.lines)
end

return retell
