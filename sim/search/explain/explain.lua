-- Explains a failure. The search has found a few faults that suffice to cause it. This module repeats the whole run
-- without each of them, and records the events of the reduced run.
local Trials = require "sim.search.shrink.trials"
local edit = require "sim.search.shrink.edit"
local evidence = require "sim.search.explain.evidence"
local guards = require "sim.search.shrink.guards"
local list = require "sim.base.lua.list"
local native = require "sim.search.shrink.native"
local picture = require "sim.search.explain.picture"
local recording = require "sim.search.shrink.recording"
local report = require "sim.search.shrink.report"
local units = require "sim.search.shrink.units"
local witness = require "sim.search.explain.witness"

local explain = {}

local EXIT_BROKEN = 3

---@class explain.Tried
---@field fault string
---@field without string the outcome of the whole run without this fault

---@class explain.Explanation: shrink.Small
---@field rule? {about: string, judged: string} the property that failed
---@field necessary explain.Tried[] the faults without which the whole run passes
---@field contributing explain.Tried[] the other faults of the reduced run
---@field majority_lost? string when the majority of voters was lost, and why
---@field untried_count integer the faults that an interrupt left no time for
---@field reduced? shrink.Report the run with only the necessary and the contributing faults
---@field sections {heading: string, lines: string[]}[] the events of that run
---@field omitted_count integer the events of the reduced run that are not shown
---@field picture string
---@field error? string why the events are missing
---@field exit_code? integer set if that is a bug in replisim
---@field json table the output of --json

--- Describes how a rerun with one fault removed ended. The text completes the sentence "the run ...".
local function describe_trial_outcome(target, run)
  local failure = run.failure
  if not run.is_complete and not failure then return "did not finish: " .. run.error end
  if report.is_alike(run, target) then return "fails in the same way" end
  if failure and failure.is_crash then return "crashes: " .. run.error end
  if run.ending == "error" then return "is inconclusive, because the scenario "
    .. "stops: " .. run.error end
  if not failure then return "passes" end
  if failure.place == target.place and target.file ~= "" then
    return ("fails in another way: it loses %d file%s, but not this file in this way")
      :format(run.lost_count, run.lost_count == 1 and "" or "s")
  end
  local message = failure.check ~= "" and ": " .. run.message or "" -- `place` alone does not identify a check.
  return ("fails in another way: %s at %s%s"):format(failure.property, failure.place, message)
end

--- Returns the necessary and the contributing faults. The reduced run cannot decide this: a fault that it needs may
--- have a substitute among those that the search removed.
local function rerun_without_each_fault(small, record, trials)
  local text, necessary, contributing = small.replay.text, {}, {}
  local faults = units.faults(units.analyze(text))
  for _, index in ipairs(small.replay.kept) do
    local fault = faults[index]
    local run = not native.is_interrupted()
      and trials:run(function() return trials:simulate(edit.apply(text, { fault })) end)
    if native.is_interrupted() then break end
    local one_line = text:sub(fault.node.first, fault.node.last):gsub("[ \t\n]+", " ")
    local without = describe_trial_outcome(small.failure, run)
    table.insert(without == "passes" and necessary or contributing, {
      fault = recording.with_paths(record, guards.unwrap(units.analyze(one_line))),
      without = without,
    })
  end
  return necessary, contributing
end

--- Ignores a cluster that has no leader because it has no voters at all.
local function describe_majority_loss(small, record)
  local violation = recording.find_violation(record, small.failure)
  local before, at_end = violation and violation.no_leader, small.first.no_leader
  if before and before.voters > 0 then return "before this failure: " .. before.text end
  return at_end and at_end.voters > 0 and "by the end of the run: " .. at_end.text or nil
end

--- Returns a JSON object with its members in this order (sim/base/lua/json.lua).
local function object(members)
  local values, keys = {}, {}
  for index, member in ipairs(members) do keys[index], values[member[1]] = member[1], member[2] end
  return setmetatable(values, keys)
end

local function faults_to_json(faults)
  return list.map(faults, function(tried)
    local without = tried.without == "passes" and "holds" or tried.without
    return utf8.len(tried.fault) and utf8.len(without)
      and object { { "fault", tried.fault }, { "without", without } }
  end)
end

--- Omits the faults and events whose text is not UTF-8, which JSON cannot hold.
local function explanation_to_json(explanation)
  local failure, first, reduced = explanation.failure, explanation.first, explanation.reduced
  local lines = {}
  for _, section in ipairs(explanation.sections) do
    for _, line in ipairs(section.lines) do lines[#lines + 1] = utf8.len(line) and line end
  end
  return object {
    { "property", failure.property }, { "place", failure.place },
    { "node", first.node }, { "detail", first.detail }, { "time_s", first.time_s },
    { "crash", failure.is_crash }, { "decisions", explanation.fault_count },
    { "necessary", faults_to_json(explanation.necessary) },
    { "contributing", faults_to_json(explanation.contributing) },
    { "majority_lost", explanation.majority_lost or "" },
    { "reduced", reduced and object {
      { "time_s", reduced.time_s }, { "node", reduced.node }, { "detail", reduced.detail },
    } },
    { "last", lines }, { "left_out", explanation.omitted_count },
    { "rule", explanation.rule and explanation.rule.about or "" },
    { "cut_short", explanation.is_cut_short },
    { "repeat", "replisim run " .. explanation.arguments.text },
    { "lost", first.lost_count }, { "lost_first", first.lost },
    { "releases", first.remarks.releases }, { "previews", first.remarks.previews },
    { "warnings", first.remarks.warnings },
  }
end

--- Runs the reduced scenario up to its failure. Returns the report, and the evidence or the recorder's Lua error. A run
--- that does not end by itself leaves neither.
local function run_with_witness(small, trials)
  local recorder, failure = witness.new(small), small.failure
  local run = trials:run(function()
    local run = trials:simulate(small.text, true, function(job)
      local time_s = small.last.time_s
      return native.witness(recorder, failure.property, failure.place, time_s, job)
    end)
    run.evidence, run.recorder_error = not recorder.error and recorder.evidence, recorder.error
    return run
  end)
  local seen = run.evidence
  run.evidence = nil
  return run, seen, run.recorder_error
end

--- Explains the failure of a shrunk scenario. Returns the explain.Explanation fields to set on the shrinker's result.
---@param small explain.Explanation
---@return table
function explain.run(small)
  local trials = Trials.new(small)
  local found = { sections = {}, omitted_count = 0, picture = "" }
  local record = recording.read(small.record)
  found.necessary, found.contributing = rerun_without_each_fault(small, record, trials)
  found.untried_count = #small.replay.kept - #found.necessary - #found.contributing
  found.majority_lost = describe_majority_loss(small, record)
  local run, seen, recorder_error = run_with_witness(small, trials)
  if recorder_error then
    found.error = "internal error while recording the events before the failure: " .. recorder_error
    found.exit_code = EXIT_BROKEN
  elseif not (seen or small.failure.is_crash or native.is_interrupted()) then
    found.error = "warning: the events before the failure could not be recorded: " .. run.error
  end
  -- Recording stops at the loss, so files that are rescued later would count as lost. Use the full run's report.
  if small.failure.is_loss then run = small.last end
  found.reduced = run.has_target and run or nil
  if seen then
    evidence.prepare(seen, small)
    found.sections, found.omitted_count = evidence.sections(seen)
    found.picture = picture(seen, small.message)
  end
  found.is_cut_short = small.is_cut_short or native.is_interrupted()
  for key, value in pairs(found) do small[key] = value end
  found.json = explanation_to_json(small)
  return found
end

return explain
