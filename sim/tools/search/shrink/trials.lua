-- Finds out whether texts still fail as the first run did. Each run has its own process, so that a crash is an answer
-- too, and several run in parallel. The order in which they end does not change what is found.
local native = require "sim.tools.search.shrink.native"
local report = require "sim.tools.search.shrink.report"
local serial = require "sim.tools.search.shrink.serial"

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
---@field known table<integer, integer|false> by the hash of a text, the `course` of its run if that has the same bug
---@field rejected_count integer the texts that have the same bug, but do not pass with the other program
---@field stage "start"|"search"|"result" The deadline ends only the search, and an interrupt also ends the start.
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
    rejected_count = 0, stage = "search",
  }, Trials)
end

--- Returns whether the limit on CPU time leaves room for this many more runs, which may be slower than the first.
---@param run_count number
---@return boolean
function Trials:can_afford(run_count)
  local request = self.request
  return request.cpu_max_s <= 0
    or native.cpu_s() + 1.5 * run_count * (request.run_cpu_s or 0) < request.cpu_max_s
end

local function is_stopped(self)
  if self.stage == "result" then return false end
  -- The workers that are running, the result and its story are still to be paid for.
  if not self:can_afford(self.request.jobs + 3) then return true end
  return native.is_interrupted() or self.stage == "search" and native.now() > self.deadline_s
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
    text = text, target = self.target, is_cut = is_cut, record_max = self.record_max,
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
  function pool.ended(index, output, message, signal, is_killed, course, printed)
    local run = serial.decode(output) or report.incomplete(message, not is_killed and signal or nil)
    run.course = run.course or course
    run.last_words = not run.is_complete and printed:match("([^\n]+)\n*$") or nil
    pool.take(index, run)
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
---@param makers (fun(text: string): string)[] functions of control.lua
function Trials:add_controls(text, makers)
  for _, make in ipairs(makers) do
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

local function has_same_bug(self, run)
  return report.is_same_bug(run, self.target, self.request.first)
end

--- A text fails alike only if each of its controls ends as well as that of the first text. Known texts need no run.
--- For `shrink` the text runs to its end, since whatever goes wrong after the violation may not be due to the bug.
local function simulate_with_controls(self, text)
  local is_cut = self.request.is_faults_only
  local run = self:simulate(text, is_cut)
  run.has_target = has_same_bug(self, run) and (is_cut or run.ending == "fail")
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

--- Runs the program of --passes-with on a text, or without one on the original. Returns nil if it passes, and else how
--- it ended.
---@param text? string
---@return string?
function Trials:run_other_program(text)
  self.run_count = self.run_count + 1
  return self:run(function() return { error = native.run_other_program(text) } end,
    self.stage == "result").error
end

--- Like Trials:first_failing, but ignores --passes-with. Returns an index past the end if there is no such text.
local function first_with_same_bug(self, texts, course)
  local pool, first, hash = {}, #texts + 1, native.hash
  local function note(index)
    local known = self.known[hash(texts[index])]
    if known and known == (course or known) then first = math.min(first, index) end
    return known ~= nil
  end
  function pool.run(index) return simulate_with_controls(self, texts[index]) end
  function pool.is_dropped(index) return index > first end
  function pool.is_needed(index)
    if index > first or note(index) then return false end
    self.run_count = self.run_count + 1
    return true
  end
  function pool.take(index, run)
    local key = hash(texts[index])
    self.known[key] = self.known[key] or has_same_bug(self, run) and run.course
    self.run_count = self.run_count + run.control_count
    note(index)
  end
  function pool.is_stopped()
    if native.now() - self.shown_s > 0.5 then self:show() end
    return is_stopped(self)
  end
  return run_pool(self, pool, #texts) and first or nil
end

--- Returns the index of the first text that has the original's bug, and passes with the program of --passes-with.
---@param texts string[]
---@param course? integer accepts only a run that has the same events as the one with this `course`
---@return integer?
function Trials:first_failing(texts, course)
  local first = first_with_same_bug(self, texts, course)
  while self.request.passes_with and texts[first] and self:run_other_program(texts[first]) do
    self.known[native.hash(texts[first])], self.rejected_count = false, self.rejected_count + 1
    first = first_with_same_bug(self, texts, course)
  end
  -- Tries are counted as if they ran in sequence, so that --tries stops at the same place with any number of jobs.
  self.try_count = self.try_count + math.min(first or #texts, #texts)
  return texts[first] and first or nil
end

--- Lets the loss of any file count as the failure. Returns true if only one file counted until now.
---@return boolean
function Trials:accept_any_file()
  local was_strict = self.target.file ~= ""
  self.target.file, self.known = "", {}
  return was_strict
end

return Trials
