-- Explains a failure. The search has found a few faults that suffice to cause it. This module repeats the whole run
-- without each of them, and tells the story of the reduced run, or else of the original one.
local Trials = require "sim.tools.search.shrink.trials"
local defect_cards = require "sim.base.lua.defect_cards"
local edit = require "sim.tools.search.shrink.edit"
local guards = require "sim.tools.search.shrink.guards"
local list = require "sim.base.lua.list"
local native = require "sim.tools.search.shrink.native"
local picture = require "sim.tools.search.explain.picture"
local recording = require "sim.tools.search.shrink.recording"
local report = require "sim.tools.search.shrink.report"
local story = require "sim.tools.search.explain.story"
local units = require "sim.tools.search.shrink.units"
local violations = require "reports.run.violations"
local witness = require "sim.tools.search.explain.witness"

local explain = {}

local EXIT_BROKEN = 3
local JSON_LINES_MAX = 40
--- If the search leaves more faults, removing any of them merely changes the timing, so none is tested or listed.
local FAULTS_MAX = 6

---@class explain.Tried
---@field fault string
---@field without string the outcome of the whole run without this fault

---@class explain.Explanation: shrink.Small
---@field rule? {about: string} the property that failed
---@field necessary explain.Tried[] the faults without which the whole run passes
---@field contributing explain.Tried[] the other faults of the reduced run
---@field majority_lost? string when the majority of voters was lost, and why
---@field untried_count integer the faults that were too many to test, or that there was no time for
---@field has_hidden_faults boolean the reduced run has faults, but none is a statement that can be removed
---@field is_faultless_limit boolean the failure is a limit that is exceeded without any fault
---@field reduced? shrink.Report the run with only the necessary and the contributing faults
---@field story? explain.Story
---@field is_story_reduced boolean the story is that of `reduced`, not of the original run
---@field picture string
---@field error? string why the events are missing
---@field exit_code? integer set if that is a bug in replisim
---@field is_model boolean some node ran a model of Arc
---@field diagnosis? { defects: string[]?, is_unfinished: boolean? } the result of search_known_defects
---@field advice string what to make of a failure that has no named defect
---@field is_model_in_doubt boolean a model of Arc fails for no known reason
---@field json table the output of --json

--- Describes how a rerun with one fault removed ended. The text completes the sentence "the run ...".
local function describe_trial_outcome(target, run)
  local failure = run.failure
  if not run.is_complete and not failure then return "did not finish: " .. run.error end
  if report.is_alike(run, target) then return "fails in the same way" end
  if failure and failure.is_crash then return "crashes: " .. run.error end
  -- The error is not shown, because it is about the edited scenario. The original one does not have it.
  if run.ending ~= "pass" and run.ending ~= "fail" then
    return "is inconclusive, because the scenario cannot run to its end"
  end
  if not failure then return "passes" end
  if failure.place == target.place and target.file ~= "" then
    return ("fails in another way: it loses %d file%s, but not this file in this way")
      :format(run.lost_count, run.lost_count == 1 and "" or "s")
  end
  local needs_message = failure.check ~= "" or failure.is_loss -- `place` alone does not identify these.
  local message = needs_message and ": " .. run.message or ""
  return ("fails in another way: %s at %s%s"):format(failure.property, failure.place, message)
end

--- Returns the necessary and the contributing faults. The reduced run cannot decide this: a fault that it needs may
--- have a substitute among those that the search removed.
local function rerun_without_each_fault(small, record, trials)
  local text, necessary, contributing = small.replay.text, {}, {}
  local faults = units.faults(units.analyze(text))
  for _, index in ipairs(#small.replay.kept <= FAULTS_MAX and small.replay.kept or {}) do
    if native.is_interrupted() or not trials:can_afford(1) then break end
    local fault = faults[index]
    local run = trials:run(function() return trials:simulate(edit.apply(text, { fault })) end)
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

local function defect_to_json(name)
  local card = defect_cards.get(name)
  return object { { "name", name }, { "source", card.source }, { "notes", card.notes or nil } }
end

--- Omits the faults and events whose text is not UTF-8, which JSON cannot hold.
local function explanation_to_json(explanation)
  local failure, first, reduced = explanation.failure, explanation.first, explanation.reduced
  local account = explanation.story or { steps = {}, endings = {}, event_count = 0 }
  local lines, omitted_count = story.lines(account, JSON_LINES_MAX - #account.endings)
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
    { "last", list.filter(lines, utf8.len) }, { "left_out", omitted_count },
    { "last_of", explanation.is_story_reduced and "reduced" or "original" },
    { "waiting", list.filter(account.endings, utf8.len) },
    { "untested", explanation.untried_count },
    { "rule", explanation.rule and explanation.rule.about or "" },
    { "cut_short", explanation.is_cut_short },
    { "repeat", "replisim run " .. explanation.arguments.text },
    { "lost", first.lost_count }, { "lost_first", first.lost },
    { "releases", first.remarks.releases }, { "previews", first.remarks.previews },
    { "warnings", first.remarks.warnings }, { "slowest", account.slowest },
    { "model", explanation.is_model },
    { "defects", list.map((explanation.diagnosis or {}).defects or {}, defect_to_json) },
    { "model_may_be_wrong", explanation.is_model_in_doubt },
  }
end

--- Repeats a run up to its failure. Returns the story, or else the report, which has the recorder's Lua error if there
--- was one.
local function run_with_witness(small, trials, is_reduced, is_faultless_limit)
  local failure, earlier = small.failure, is_reduced and small.last or small.first
  local recorder = witness.new(failure, earlier, is_faultless_limit)
  local releases = list.set_of(table.concat(small.first.remarks.releases, " "))
  recorder.is_reduced = is_reduced
  recorder.shows_code = small.is_verbose or releases.current or failure.is_crash
  local function simulate(job)
    local time_s, course = recorder.failure_s, 0
    if failure.is_crash then time_s, course = math.huge, earlier.course end
    return native.witness(recorder, failure.property, failure.place, time_s, course, job)
  end
  local run = trials:run(function()
    local text = is_reduced and small.text or nil
    local has_ended, run = pcall(trials.simulate, trials, text, true, simulate)
    if not has_ended then -- A run that is about to crash leaves by an error.
      assert(recorder.story or recorder.error, run)
      run = report.incomplete("the run is about to crash")
    end
    run.story, run.recorder_error = not recorder.error and recorder.story or nil, recorder.error
    return run
  end)
  return run.story, run
end

--- Explains the failure of a shrunk scenario. Returns the explain.Explanation fields to set on the shrinker's result.
---@param small explain.Explanation
---@return table
function explain.run(small)
  local trials = Trials.new(small)
  local record, kept_count = recording.read(small.record), #small.replay.kept
  local found = { picture = "", majority_lost = describe_majority_loss(small, record) }
  found.is_model =
    list.filter(small.first.remarks.releases, function(name) return name ~= "current" end)[1] ~= nil
  found.reduced = small.text ~= "" and small.last.has_target and small.last or nil
  found.has_hidden_faults = found.reduced ~= nil and kept_count == 0 and small.kept_count > 0
  found.is_faultless_limit = small.failure.limit ~= nil
    and (small.fault_count == 0 or found.reduced ~= nil and small.kept_count == 0)
  -- A reduced run that fails on another node may have drifted to another cause.
  local has_same_cause = small.last.node == small.first.node or found.is_faultless_limit
  found.is_story_reduced = found.reduced ~= nil and kept_count <= FAULTS_MAX
    and has_same_cause and not found.has_hidden_faults
  local account, run =
    run_with_witness(small, trials, found.is_story_reduced, found.is_faultless_limit)
  if run.recorder_error then
    found.error = "internal error while recording the events before the failure: "
      .. run.recorder_error
    found.exit_code = EXIT_BROKEN
  elseif account then
    found.story = account
    found.picture = picture(account, small.failure,
      found.is_story_reduced and small.last or small.first)
  elseif not (small.failure.is_crash or native.is_interrupted()) then
    found.error = "warning: the events before the failure could not be recorded: " .. run.error
  end
  found.necessary, found.contributing = rerun_without_each_fault(small, record, trials)
  found.untried_count = kept_count - #found.necessary - #found.contributing
  found.is_cut_short = small.is_cut_short or native.is_interrupted()
    or found.untried_count > 0 and kept_count <= FAULTS_MAX
  if found.has_hidden_faults then found.untried_count = small.kept_count end
  return found
end

local function describe_other_cause(explanation)
  local first = explanation.first
  local violation = first.violation_index and first.members.violations[first.violation_index + 1]
  -- A warning that the reduced run lacks is about a fault that the failure does not need.
  local is_warned = first.has_warned_of_cause and (explanation.reduced or first).has_warned_of_cause
  if explanation.is_faultless_limit then
    return "The limit is exceeded without any fault. Compare it with the settings and the load."
  elseif is_warned or explanation.failure.place == "manifests/mistake" then
    return "A warning names the probable cause."
  elseif explanation.story and explanation.story.has_full_disk then
    return "The probable cause is a full disk."
  elseif violation and violations.is_only_known(violation) then
    return ("Arc is known to violate this internal rule; `replisim describe %s` says how.")
      :format(violation.property)
  end
end

--- Returns the explain.Explanation fields that depend on the diagnosis.
---@param explanation explain.Explanation
---@return table
function explain.conclude(explanation)
  local has_defect = (explanation.diagnosis or {}).defects ~= nil
  local other_cause = describe_other_cause(explanation)
  explanation.is_model_in_doubt = explanation.is_model and not has_defect and not other_cause
  local advice = other_cause or "The model may be wrong, or the scenario may expect too much. \z
    Compare the events with Arc's source."
  return { advice = advice, json = explanation_to_json(explanation) }
end

return explain
