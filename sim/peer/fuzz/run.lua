-- What both sides of `replisim fuzz --peer` share: the limits of a run, its counters, its findings and their reduction.
-- A process has one run.
local answer = require("sim.peer.answer")
local client = require("sim.peer.client")
local native = require("sim.peer.native")
local request = require("sim.peer.request")

local options = native.options
local began_ns, elapsed_ns = native.now_ns(), 0

local run = {
  cases = 0, requests = 0,
  unconfirmed = 0, -- cases that went wrong, but could not be confirmed
  findings = {}, notes = {},
}

---@class fuzz.Outcome how a case went wrong
---@field kind "died"|"hang"|"bytes"|"differs"
---@field expected string
---@field observed string

--- Reports progress. Returns false if the run must not start another case.
---@return boolean
function run.continues()
  local previous_s = elapsed_ns // client.SECOND
  elapsed_ns = native.now_ns() - began_ns
  local seconds = elapsed_ns // client.SECOND
  if seconds ~= previous_s then
    native.progress({ requests = run.requests, seconds = seconds, findings = #run.findings })
  end
  if native.is_interrupted() or #run.findings > 0 and not options.keeps_going then return false end
  if run.cases == 0 then return true end
  return not options.replay and run.cases < options.cases_max
    and (options.seconds == 0 or elapsed_ns / 1e9 < options.seconds)
end

local FINDING_KEYS = { "kind", "expected", "observed", "reproduced", "case", "steps" }

---@param outcome fuzz.Outcome
---@param list string[] the steps
---@param is_reproduced boolean the steps alone caused the finding again
function run.add_finding(outcome, list, is_reproduced)
  table.insert(run.findings, setmetatable({
    kind = outcome.kind, expected = outcome.expected, observed = outcome.observed,
    reproduced = is_reproduced, case = run.cases, steps = list,
  }, FINDING_KEYS))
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
  return status
end

local REPORT_KEYS = { "seconds", "cases", "requests", "unconfirmed", "notes", "findings" }

--- Returns the result for the command.
---@param status peer.Status
---@return { status: peer.Status, report: table }
function run.result(status)
  local report = { seconds = (native.now_ns() - began_ns) / 1e9 }
  for _, key in ipairs(REPORT_KEYS) do report[key] = report[key] or run[key] end
  return {
    status = native.is_interrupted() and "interrupted" or status,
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
