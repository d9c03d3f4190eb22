-- What both sides of `replisim fuzz --peer` share: the limits of a run, its counters, its findings and their reduction.
-- A process has one run.
local answer = require("sim.tools.peer.answer")
local client = require("sim.tools.peer.client")
local native = require("sim.tools.peer.native")
local request = require("sim.tools.peer.request")
local rules = require("sim.tools.peer.rules")

collectgarbage("generational") -- Nearly all objects die with their case.

-- All work ends this long after --budget. A node's timeouts and the confirmation of a leak need the longer span.
local LONG_OVERTIME_S = 120
local OVERTIME_S = native.options.listen and LONG_OVERTIME_S or 40
local EXTRA_NS_MAX = 10 * client.SECOND

local options = native.options
local began_ns, elapsed_ns = native.now_ns(), 0
local search_began_ns ---@type integer? The budget begins after the replays.

local run = {
  LONG_OVERTIME_S = LONG_OVERTIME_S,
  cases = 0, random_cases = 0, requests = 0,
  extra_ns = 0, -- the time of leak checks or of cases.SEQUENCE, of which EXTRA_NS_MAX do not count towards --budget
  unconfirmed = 0, -- cases that went wrong, but could not be confirmed
  findings = {}, -- those that fail the run, worst first
  known = {}, -- those that --baseline accepts
  differences = {}, -- without --strict
  skipped = {}, notes = {},
  untested = {}, ---@type ("fixed_cases"|"time_limits"|"fix")[] what a pass does not cover
  reason = nil, ---@type string? why the run is incomplete or undecided
  replays = options.replays or {}, -- the findings of --corpus or --replay, each with its `file` and `verdict`
}
for _, replay in ipairs(run.replays) do replay.verdict = "incomplete" end
-- A finding is attributed to this replay, unless its outcome names another.
run.replayed = #run.replays == 1 and run.replays[1] or nil
local listed = {} -- the set of the ids in the three lists
local renamed = {} -- the set of their former ids
local baseline = options.baseline or { ids = {}, skipped = {} }

---@class fuzz.Outcome how a case went wrong
---@field kind "died"|"hang"|"leak"|"bytes"|"differs"
---@field expected string
---@field observed string
---@field rule? string a name in rules.lua. Without one, the outcome is a difference.
---@field section? string the section of wire.md that permits a difference, or that overrides the rule's
---@field detail? string tells the findings of one rule or section apart
---@field former_id? string the id that baselines of earlier versions have for it
---@field flaw? string see fuzz.Judgement
---@field gain? integer see fuzz.Judgement
---@field exit? string how the node's process ended
---@field output? string its last output
---@field output_start? integer the bytes that it had printed before the case
---@field is_repeated? boolean its steps were tried again
---@field replay? table the element of run.replays that caused it

--- Returns the id of a finding. It is the same in all runs, so it has nothing of the case or of a message.
---@param outcome fuzz.Outcome
---@return string
function run.id(outcome)
  local detail = (outcome.detail or "") ~= "" and "/" .. outcome.detail or ""
  local side = options.is_client and "client" or options.listen and "puller" or "server"
  return ("%s/%s%s"):format(side, outcome.rule or ("difference/" .. outcome.section), detail)
end

--- Returns the position of the outcome's rank, from the worst. Differences come last.
---@param outcome { rule: string? }
---@return integer
function run.order(outcome)
  return outcome.rule and rules.BY_NAME[outcome.rule].order or #rules.RANKS + 1
end

---@param id string
---@return boolean
function run.is_listed(id) return listed[id] == true end

--- Returns true once --budget and this many more seconds have passed. The default is OVERTIME_S.
---@param overtime_s? number
---@return boolean
function run.is_overdue(overtime_s)
  return search_began_ns ~= nil and options.seconds > 0
    and (native.now_ns() - search_began_ns) / 1e9 >= options.seconds + (overtime_s or OVERTIME_S)
end

--- Starts the clock of --budget.
function run.begin_search() search_began_ns, run.replayed = native.now_ns(), nil end

--- Records that a replay has run to its end.
---@param replay table an element of run.replays
function run.end_replay(replay)
  if replay.verdict == "incomplete" and not native.is_interrupted() then replay.verdict = "pass" end
end

--- Reports progress. Returns false if the run must not start another case.
---@param keeps_going? boolean as with --keep-going
---@param is_fixed? boolean the case is a fixed one, which --budget does not prevent
---@return boolean
function run.continues(keeps_going, is_fixed)
  local previous_s = elapsed_ns // client.SECOND
  elapsed_ns = native.now_ns() - began_ns
  local seconds = elapsed_ns // client.SECOND
  if seconds ~= previous_s then
    native.progress({ requests = run.requests, seconds = seconds, findings = #run.findings })
  end
  keeps_going = keeps_going or options.keeps_going
  if native.is_interrupted() or #run.findings > 0 and not keeps_going then return false end
  if run.cases == 0 then return true end
  local overtime_s = is_fixed and OVERTIME_S or math.min(run.extra_ns, EXTRA_NS_MAX) / 1e9
  return not options.is_replay and run.cases < options.cases_max and not run.is_overdue(overtime_s)
end

local FINDING_KEYS = { "id", "rule", "section", "rank", "kind", "expected", "observed",
  "reproduced", "case", "steps", "exit", "output", options.is_replay and "file" or nil }

--- Lists a violation or a difference, unless its id is listed already. Each file of --replay gets its own findings.
--- `reproduced` is null if the steps were not tried again.
---@param outcome fuzz.Outcome
---@param list string[] the steps
---@param is_reproduced boolean the steps alone caused the finding again
function run.add_finding(outcome, list, is_reproduced)
  local id, rule = run.id(outcome), rules.BY_NAME[outcome.rule] or {}
  local target = not (outcome.rule or options.is_strict) and run.differences
    or (baseline.ids[id] or baseline.ids[outcome.former_id]) and run.known or run.findings
  local replay = target ~= run.differences and (outcome.replay or run.replayed) or {}
  if replay.verdict ~= "fail" then replay.verdict = target == run.known and "known" or "fail" end
  local key = options.is_replay and id .. (replay.file or "") or id
  if listed[key] then return end
  listed[id], listed[key] = true, true
  if outcome.former_id then renamed[outcome.former_id] = true end
  local position = #target + 1
  while position > 1 and run.order(target[position - 1]) > run.order(outcome) do
    position = position - 1
  end
  table.insert(target, position, setmetatable({
    id = id, rule = outcome.rule, section = outcome.section or rule.section, rank = rule.rank,
    kind = outcome.kind, expected = outcome.expected, observed = outcome.observed,
    case = run.cases, steps = list, exit = outcome.exit, output = outcome.output,
    file = replay.file,
  }, FINDING_KEYS))
  if is_reproduced or outcome.is_repeated then target[position].reproduced = is_reproduced end
end

--- Returns the list without each element that `still_fails` does not need. The result is not empty.
---@generic T
---@param list T[]
---@param still_fails fun(shorter: T[]): boolean
---@return T[]
function run.reduce(list, still_fails)
  repeat
    local count = #list
    for index = count, 1, -1 do
      local shorter = table.move(list, 1, #list, 1, {})
      table.remove(shorter, index)
      if #shorter > 0 and still_fails(shorter) then list = shorter end
    end
  until #list == count
  return list
end

--- Prints why the run ends early, and returns the status.
---@param status peer.Status
---@param reason string
---@return peer.Status
function run.stop(status, reason)
  native.warn(reason)
  run.reason = reason
  return status
end

--- Prints why the steps of a finding are invalid, and returns the status.
---@param replay table an element of run.replays
---@param problem string
---@return peer.Status
function run.refuse_steps(replay, problem)
  if options.is_replay then return run.stop("invalid", replay.file .. ": " .. problem) end
  return run.stop("incomplete", ("a finding in --corpus: %s: %s"):format(replay.file, problem))
end

--- Records what a pass does not cover.
---@param name "fixed_cases"|"time_limits"|"fix"
---@param note string
function run.omit(name, note)
  table.insert(run.untested, name)
  table.insert(run.notes, note)
end

-- Steps that have never reproduced their finding are only suspects, except those of a server's slow case, which is
-- never repeated. Only --replay measures whether given steps leak.
local function is_fix_unproven(finding)
  local is_suspect = finding.reproduced == false or finding.id and not finding.reproduced
  if is_suspect and not finding.is_slow then return true end
  if options.is_replay then return run.unconfirmed > 0 end
  return finding.kind == "leak"
end

local REPORT_KEYS = { "seconds", "cases", "requests", "unconfirmed", "notes", "findings", "known",
  "differences", "skipped", "fails_for_skipped", "resolved", "untested", "random_cases", "files",
  "reason" }

-- A replay tries only its own cases, so it says nothing about other messages and findings.
local function compare_with_baseline(report, status)
  report.resolved, report.fails_for_skipped = {}, false
  if options.is_replay then return end
  for _, name in ipairs(run.skipped) do
    if options.is_strict and not baseline.skipped[name] then report.fails_for_skipped = true end
  end
  if status ~= "ok" or #run.findings > 0 or native.is_interrupted() then return end
  for id in pairs(baseline.ids) do
    if not (listed[id] or renamed[id]) then table.insert(report.resolved, id) end
  end
  table.sort(report.resolved)
end

--- Returns the result for the command. `omission` makes a run incomplete that has otherwise ended well.
---@param status peer.Status
---@param omission? string
---@return peer.Result
function run.result(status, omission)
  if status == "ok" and omission then status, run.reason = "incomplete", omission end
  local files, may_pass = {}, #run.findings == 0 and not native.is_interrupted()
  for index, replay in ipairs(run.replays) do
    if replay.verdict == "incomplete" and status == "ok" and may_pass then
      status = run.stop("incomplete", replay.file .. ": the node stopped answering, so the replay "
        .. "has no verdict")
    elseif replay.verdict == "pass" and is_fix_unproven(replay) then
      run.omit("fix", ("The steps of %s alone are not known to reproduce it. To prove a fix, rerun "
        .. "the search that found it."):format(replay.file))
      replay.verdict = "undecided"
    end
    if options.is_replay then files[index] = { file = replay.file, verdict = replay.verdict } end
  end
  if status == "ok" and may_pass and options.is_replay and run.untested[1] then
    status, run.reason = "undecided", "a replay does not prove a fix"
  end
  if status == "ok" and run.replays[1] and not options.is_replay then
    table.insert(run.notes, ("Findings in --corpus, which run first: %d."):format(#run.replays))
  end
  local report = { seconds = (native.now_ns() - began_ns) / 1e9, files = files }
  for _, key in ipairs(REPORT_KEYS) do report[key] = report[key] or run[key] end
  compare_with_baseline(report, status)
  return {
    status = native.is_interrupted() and "interrupted" or status,
    is_failed = #run.findings > 0 or status ~= "invalid" and report.fails_for_skipped,
    report = setmetatable(report, REPORT_KEYS),
  }
end

--- Returns the usage and the effect of each step, for `fuzz --steps`.
---@return table<"server"|"puller", string[][]>
function run.list_steps()
  local sides = { server = request.STEPS, puller = answer.STEPS }
  for side, kinds in pairs(sides) do
    sides[side] = {}
    for index, kind in ipairs(kinds) do sides[side][index] = { kind[1], kind[2] } end
  end
  return sides
end

return run
