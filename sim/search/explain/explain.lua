-- Explains a failure: runs the reduced scenario without each of its faults, and once more recording its events.
local edit = require "sim.search.shrink.edit"
local evidence = require "sim.search.explain.evidence"
local guards = require "sim.search.shrink.guards"
local picture = require "sim.search.explain.picture"
local recording = require "sim.search.shrink.recording"
local units = require "sim.search.shrink.units"

local explain = {}

---@class explain.Trials
---@field run fun(text: string): shrink.Report
---@field witness fun(): shrink.Report, explain.Evidence? runs the reduced scenario; a crash leaves no evidence
---@field is_interrupted fun(): boolean

---@class explain.Explanation: shrink.Small
---@field rule? {about: string, judged: string} the property that failed
---@field necessary {fault: string, without: string}[] the faults that were tried, and the outcome without each
---@field untried_count integer the faults that an interrupt left no time for
---@field reduced? shrink.Report the run with only the necessary faults
---@field sections {heading: string, lines: string[]}[] the events of that run
---@field omitted_count integer the events of the reduced run that are not shown
---@field picture string
---@field json table the output of --json

--- Describes how a rerun with one fault removed ended. The text completes the sentence "the run ...".
local function describe_trial_outcome(target, run)
  local failure = run.failure
  if not run.is_complete and not failure then return "has no known end: " .. run.error end
  local is_crash = failure and failure.is_crash
  if run.has_target or is_crash and target.is_crash and failure.signal == target.signal then
    return "fails in the same way"
  end
  if is_crash then return "crashes: " .. run.error end
  if run.is_script_error then return "proves nothing, since the script stops: " .. run.error end
  if not failure then return "passes" end
  if failure.place == target.place and target.file ~= "" then
    return ("fails in another way: it loses %d file%s, but not this file in this way")
      :format(run.lost_count, run.lost_count == 1 and "" or "s")
  end
  local message = failure.check ~= "" and ": " .. run.message or "" -- `place` alone does not identify a check.
  return ("fails in another way: %s at %s%s"):format(failure.property, failure.place, message)
end

local function rerun_without_each_fault(small, trials)
  local tree, record, necessary = units.analyze(small.text), recording.read(small.record), {}
  local faults = units.faults(tree)
  for index, fault in ipairs(faults) do
    local run = not trials.is_interrupted() and trials.run(edit.apply(small.text, { fault }))
    if trials.is_interrupted() then break end
    local one_line = small.text:sub(fault.node.first, fault.node.last):gsub("[ \t\n]+", " ")
    necessary[index] = {
      fault = recording.with_paths(record, guards.unwrap(units.analyze(one_line))),
      without = describe_trial_outcome(small.failure, run),
    }
  end
  return necessary, #faults - #necessary
end

--- Returns a JSON object with its members in this order (sim/base/lua/json.lua).
local function object(members)
  local values, keys = {}, {}
  for index, member in ipairs(members) do keys[index], values[member[1]] = member[1], member[2] end
  return setmetatable(values, keys)
end

--- Omits the faults and events whose text is not UTF-8, which JSON cannot hold.
local function explanation_to_json(explanation)
  local failure, first, reduced = explanation.failure, explanation.first, explanation.reduced
  local necessary, lines = {}, {}
  for _, tried in ipairs(explanation.necessary) do
    local without = tried.without == "passes" and "holds" or tried.without
    if utf8.len(tried.fault) and utf8.len(without) then
      necessary[#necessary + 1] = object { { "fault", tried.fault }, { "without", without } }
    end
  end
  for _, section in ipairs(explanation.sections) do
    for _, line in ipairs(section.lines) do lines[#lines + 1] = utf8.len(line) and line end
  end
  return object {
    { "property", failure.property }, { "place", failure.place },
    { "node", first.node }, { "detail", first.detail }, { "time_s", first.time_s },
    { "crash", failure.is_crash }, { "decisions", explanation.fault_count },
    { "necessary", necessary },
    { "reduced", reduced and object {
      { "time_s", reduced.time_s }, { "node", reduced.node }, { "detail", reduced.detail },
    } },
    { "last", lines }, { "left_out", explanation.omitted_count },
    { "rule", explanation.rule and explanation.rule.about or "" },
    { "cut_short", explanation.is_cut_short },
    { "repeat", "replisim run " .. explanation.arguments.text },
    { "lost", first.lost_count }, { "lost_first", first.lost },
    { "releases", first.remarks.releases }, { "warnings", first.remarks.warnings },
  }
end

--- Explains the failure of a shrunk scenario. Returns the explain.Explanation fields to set on the shrinker's result.
---@param small explain.Explanation
---@param trials explain.Trials
---@return table
function explain.run(small, trials)
  local found = { sections = {}, omitted_count = 0, picture = "" }
  found.necessary, found.untried_count = rerun_without_each_fault(small, trials)
  local run, seen = trials.witness()
  -- Recording stops at the loss, so files that are rescued later would count as lost. Use the full run's report.
  if small.failure.is_loss then run = small.last end
  found.reduced = run.has_target and run or nil
  if seen then
    evidence.prepare(seen, small)
    found.sections, found.omitted_count = evidence.sections(seen)
    found.picture = picture(seen, small.message)
  end
  found.is_cut_short = small.is_cut_short or trials.is_interrupted()
  for key, value in pairs(found) do small[key] = value end
  found.json = explanation_to_json(small)
  return found
end

return explain
