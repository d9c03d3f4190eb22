-- The results of a conformance suite, which is a catalogue of checks (items) of what a node must do by wire.md.
local faults = require("sim.tools.peer.faults")
local native = require("sim.tools.peer.native")
local rules = require("sim.tools.peer.rules")
local suite = {}

---@class conform.Item
---@field [1] string the name
---@field [2] string the section of wire.md
---@field [3] string the claim
---@field weak? string[] the trait of the releases that are known to fail the item, and what they do instead
---@field needs_time? boolean it waits for a timeout, so --quick skips it
---@field [string] any

suite.QUICK = "skipped because of --quick"

local RESULT_KEYS = { "number", "name", "section", "claim", "verdict", "note", "seconds",
  "id", "rank", "broken_section" }
local REPORT_KEYS = { "peer", "release", "items", "held", "failed", "weak", "skipped", "differs",
  "known", "skipped_messages", "needs_node_id", "reason" }

local function describe(items, number)
  local item = items[number]
  return { number = number, name = item[1], section = item[2], claim = item[3] }
end

--- Returns the items, with the releases that are known to fail them.
---@param items conform.Item[]
---@return table[]
function suite.list(items)
  local rows = {}
  for number, item in ipairs(items) do
    local releases, weak = {}, item.weak or {}
    for name, traits in pairs(native.releases) do
      releases[#releases + 1] = traits[weak[1]] and name or nil
    end
    rows[number] = { item = describe(items, number), weak_releases = releases, weakness = weak[2] }
  end
  return rows
end

local function is_in_baseline(id)
  for _, known in ipairs(native.options.baseline or {}) do
    if known == id then return true end
  end
  return false
end

-- Completes a result. "weak" is a failure unless the release has that weakness. "unanswered" means that the node lacks
-- an optional message. That and "differs" are failures only with --strict, and have no rank.
local function judge(result, weak, rule_name, fault)
  local verdict = result.verdict
  if verdict == "weak" and native.traits[weak[1]] then
    result.note = weak[2]
  elseif verdict == "weak" or verdict == "failed" then
    local rule = rules.BY_NAME[rule_name]
    result.id, result.rank = result.name .. "/" .. rule_name, rule.rank
    result.broken_section = fault and faults.BY_NAME[fault].section or rule.section
  elseif native.options.is_strict and (verdict == "differs" or verdict == "unanswered") then
    result.id = result.name .. "/" .. verdict
  elseif verdict == "unanswered" then
    result.verdict = "skipped"
  end
  if result.id then result.verdict = is_in_baseline(result.id) and "known" or "failed" end
  for _, former in ipairs(result.id and (faults.FORMER[fault] or {}).rules or {}) do
    if is_in_baseline(result.name .. "/" .. former) then result.verdict = "known" end
  end
end

--- Returns the output of `conform --json`, and a function that records the first verdict of an item in it. Its `rule`
--- is a name of rules.lua, by default "valid-refused", and its `fault` one of faults.lua.
--- Results are printed in the order of the catalogue.
---@param items conform.Item[]
---@return table
---@return fun(number: integer, verdict: string, note: string?, took_ns: integer?, rule: string?, fault: string?)
function suite.begin(items)
  local results, report = {}, {
    peer = native.options.peer, release = native.release, items = {},
    held = 0, failed = 0, weak = 0, skipped = 0, differs = 0, known = 0, skipped_messages = {},
  }
  return setmetatable(report, REPORT_KEYS), function(number, verdict, note, took_ns, rule, fault)
    if results[number] then return end
    local result = setmetatable(describe(items, number), RESULT_KEYS)
    result.verdict, result.note, result.seconds = verdict, note or "", (took_ns or 0) / 1e9
    judge(result, items[number].weak or {}, rule or "valid-refused", fault)
    results[number], report[result.verdict] = result, report[result.verdict] + 1
    while results[#report.items + 1] do
      table.insert(report.items, results[#report.items + 1])
      native.progress(report.items[#report.items])
    end
  end
end

--- Returns the result for the command. `reason` says what the run has not judged, if anything.
---@param report table
---@param status peer.Status
---@param reason? string
---@return peer.Result
function suite.result(report, status, reason)
  if status == "ok" and reason then status, report.reason = "incomplete", reason end
  return { status = status, is_failed = report.failed > 0, report = report }
end

return suite
