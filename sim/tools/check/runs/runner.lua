-- Makes all runs of a check, counts them and shows their progress. No scenario runs twice with one seed.
local native = require "sim.tools.check.model.native"

---@alias preflight.StopReason "signal"|"budget"|"fail_fast"

---@class preflight.Runner
---@field results table<string, table<integer, table>> by the text of the scenario, then by seed
---@field checks_properties boolean the runs of Arc's models keep all checkers, although no verdict reads them
---@field runs integer
---@field events integer
---@field share number of the whole check; an estimate that never decreases
---@field stop_reason? preflight.StopReason no run starts once this is set
---@field is_cut_short? boolean the stop has prevented some run
local Runner = {}
Runner.__index = Runner

local LATER_RUNS = 80 -- The progress assumes that this many runs follow those that are planned.
local STOPPED = {} -- the error that Runner.abandon raises

---@param checks_properties boolean
---@return preflight.Runner
function Runner.new(checks_properties)
  return setmetatable({ results = {}, checks_properties = checks_properties, runs = 0, events = 0,
    share = 0 }, Runner)
end

--- Runs the tasks. Returns false if the check was stopped before all had ended.
---@param tasks preflight.Task[]
---@param title string labels the progress
---@param on_result preflight.OnResult
---@return boolean
function Runner:run(tasks, title, on_result)
  local started_count, ended_count = 0, 0
  local function deliver(task, result)
    ended_count = ended_count + 1
    on_result(task, result, started_count)
  end
  local function take()
    while tasks[started_count + 1] and not self.stop_reason do
      started_count = started_count + 1
      local task = tasks[started_count]
      self.results[task.text] = self.results[task.text] or {}
      task.is_lean = task.skips_guarantees and not self.checks_properties
      if not self.results[task.text][task.seed] then return task end
      deliver(task, self.results[task.text][task.seed])
    end
  end
  local reason = native.run(take, function(task, result)
    result.seed, self.results[task.text][task.seed] = task.seed, result
    self.runs, self.events = self.runs + 1, self.events + (result.events or 0)
    self.share = self.share + (1 - self.share) / (#tasks - ended_count + LATER_RUNS)
    deliver(task, result)
    native.show_progress(title, self.runs, self.share)
    return not self.stop_reason
  end)
  self.stop_reason = self.stop_reason or reason
  self.is_cut_short = self.is_cut_short or ended_count < #tasks
  assert(self.stop_reason or not self.is_cut_short)
  return ended_count == #tasks
end

--- Ends the enclosing Runner.try, because the check was stopped.
function Runner.abandon() error(STOPPED) end

--- Like Runner:run, but a stop ends the enclosing Runner.try.
---@param tasks preflight.Task[]
---@param title string
---@param on_result preflight.OnResult
function Runner:run_all(tasks, title, on_result)
  if not self:run(tasks, title, on_result) then Runner.abandon() end
end

--- Returns the result of `work`, or nil if the check was stopped during it.
---@param work function
---@param ... any
---@return any
function Runner.try(work, ...)
  local is_done, result = pcall(work, ...)
  if not is_done and result ~= STOPPED then error(result, 0) end
  return is_done and result or nil
end

return Runner
