-- Finds out whether texts still fail as the first run did. Each run has its own process, so that a crash is an answer
-- too, and several run in parallel. The order in which they end does not change what is found.
local control = require "sim.search.shrink.control"
local native = require "sim.search.shrink.native"
local report = require "sim.search.shrink.report"
local serial = require "sim.search.shrink.serial"

local TIMEOUT_DEFAULT_S = 3600
--- These say how well a control run ends: as the target or without a verdict, with another failure, or without one.
local BAD, OTHER, PASSING = 1, 2, 3

---@class shrink.Trials
---@field request shrink.Small
---@field target? shrink.Failure
---@field prefers_loss? boolean a lost file takes precedence over other failures
---@field record_max? integer a run with more events does not fail alike
---@field timeout_s number a run that takes more real time does not fail alike
---@field deadline_s number
---@field controls { make: (fun(text: string): string), text: string, least: integer }[] see control.lua
---@field known table<integer, boolean> whether the text with this hash fails alike
---@field phase string
---@field fault_count integer in the smallest scenario so far
---@field run_s number real seconds that the first run took up to its failure
---@field shown_s number
---@field try_count integer
---@field run_count integer
local Trials = {}
Trials.__index = Trials

---@param request shrink.Small
---@return shrink.Trials
function Trials.new(request)
  return setmetatable({
    request = request, target = request.failure, controls = {}, known = {},
    timeout_s = request.timeout_s > 0 and request.timeout_s or TIMEOUT_DEFAULT_S,
    deadline_s = request.budget_s > 0 and native.now() + request.budget_s or math.huge,
    phase = "", fault_count = 0, run_s = 0, shown_s = 0, try_count = 0, run_count = 0,
  }, Trials)
end

local function is_stopped(self)
  return native.is_interrupted() or native.now() > self.deadline_s
end

--- Returns true after an interrupt, or when time or tries have run out.
---@return boolean
function Trials:is_over()
  return is_stopped(self) or self.try_count >= self.request.tries_max
end

--- Shows the progress, in a new phase if one is given.
---@param phase? string
function Trials:show(phase)
  self.phase = phase or self.phase
  native.show_progress(self.phase, self.fault_count, self.run_count, self.run_s)
  self.shown_s = native.now()
end

--- Runs a text in this process, or without one the scenario file. A cut run ends when it fails as the target.
---@param text? string
---@param is_cut? boolean
---@param simulate? fun(job: shrink.Job): shrink.Facts
---@return shrink.Report
function Trials:simulate(text, is_cut, simulate)
  local facts = (simulate or native.simulate) {
    text = text, target = self.target, is_cut = is_cut, record_max = is_cut and self.record_max,
    is_followed = #self.controls > 0,
  }
  return report.of_facts(facts, {
    target = self.target, prefers_loss = self.prefers_loss,
    property = not text and self.request.property or nil,
  })
end

--- Calls `pool.run` in worker processes, and passes each report to `pool.take`. Returns false if it was stopped.
local function run_pool(self, pool, count)
  function pool.work(index) return serial.encode(pool.run(index)) end
  function pool.ended(index, output, message, signal, is_killed)
    local crash_signal = not is_killed and signal or nil
    pool.take(index, serial.decode(output) or report.incomplete(message, crash_signal))
  end
  return native.run_pool(pool, count, math.max(self.timeout_s, 1))
end

--- Calls `work` in a worker process, and returns its report.
---@param work fun(): shrink.Report
---@param ignores_interrupt? boolean
---@return shrink.Report
function Trials:run(work, ignores_interrupt)
  local pool, run = { run = work }, nil
  function pool.is_needed() return true end
  function pool.is_dropped() return false end
  function pool.is_stopped() return not ignores_interrupt and native.is_interrupted() end
  function pool.take(_, ended) run = ended end
  run_pool(self, pool, 1)
  return run or report.incomplete(pool.start_error or "killed by another process")
end

--- Runs a text, or without one the scenario file, to its end. Returns the report and the record (recording.lua).
---@param text? string
---@param ignores_interrupt? boolean
---@return shrink.Report, string
function Trials:record(text, ignores_interrupt)
  local problem = native.open_record()
  if problem then return report.incomplete(problem), "" end
  local run = self:run(function() return self:simulate(text) end, ignores_interrupt)
  return run, native.close_record()
end

local function standing_of(self, run)
  if run.record_count > self.record_max or run.has_target then return BAD end
  return run.ending == "pass" and PASSING or run.ending == "fail" and OTHER or BAD
end

--- Runs the controls of the text, and requires from now on those that do not fail as it does.
---@param text string
function Trials:add_controls(text)
  for _, make in ipairs { control.as_current, control.without_faults } do
    local other, least = make(text), BAD
    if other ~= text then
      self.run_count = self.run_count + 1
      least = standing_of(self, self:run(function() return self:simulate(other, true) end))
    end
    if least ~= BAD then
      table.insert(self.controls, { make = make, text = other, least = least })
    end
  end
end

--- A text fails alike only if each of its controls ends as well as that of the first text. Known texts need no run.
local function simulate_with_controls(self, text)
  local run = self:simulate(text, true)
  for _, required in ipairs(self.controls) do
    local other = run.has_target and required.make(text) or text
    if other == text then
      run.has_target = false
    elseif other ~= required.text then
      run.control_count = run.control_count + 1
      run.has_target = standing_of(self, self:simulate(other, true)) >= required.least
    end
  end
  return run
end

--- Returns the index of the first text that fails like the original.
---@param texts string[]
---@return integer?
function Trials:first_failing(texts)
  local pool, first, hash = {}, #texts + 1, native.hash
  function pool.run(index) return simulate_with_controls(self, texts[index]) end
  function pool.is_dropped(index) return index > first end
  function pool.is_needed(index)
    if index > first then return false end
    local is_alike = self.known[hash(texts[index])]
    if is_alike then first = index end
    if is_alike == nil then self.run_count = self.run_count + 1 end
    return is_alike == nil
  end
  function pool.take(index, run)
    local key, is_alike = hash(texts[index]), report.is_alike(run, self.target)
    self.known[key] = self.known[key] or is_alike
    self.run_count = self.run_count + run.control_count
    if is_alike then first = math.min(first, index) end
  end
  function pool.is_stopped()
    if native.now() - self.shown_s > 0.5 then self:show() end
    return is_stopped(self)
  end
  local is_complete = run_pool(self, pool, #texts)
  -- Tries are counted as if they ran in sequence, so that --tries stops at the same place with any number of jobs.
  self.try_count = self.try_count + math.min(first, #texts)
  return is_complete and texts[first] and first or nil
end

--- Lets the loss of any file count as the failure. Returns true if only one file counted until now.
---@return boolean
function Trials:accept_any_file()
  local was_strict = self.target.file ~= ""
  self.target.file, self.known = "", {}
  return was_strict
end

return Trials
