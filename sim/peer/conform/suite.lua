-- The results of a conformance suite, which is a catalogue of checks (items) of what a node must do by wire.md.
local native = require("sim.peer.native")
local suite = {}

---@class conform.Item
---@field [1] string the name
---@field [2] string the section of wire.md
---@field [3] string the claim
---@field weak? string[] the trait of the releases that are known to fail the item, and what they do instead
---@field needs_time? boolean it waits for a timeout, so --quick skips it
---@field [string] any

suite.QUICK = "skipped because of --quick"

local RESULT_KEYS = { "number", "name", "section", "claim", "verdict", "note", "seconds" }
local REPORT_KEYS = { "peer", "release", "items", "held", "failed", "weak", "skipped" }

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

--- Returns the output of `conform --json`, and a function that records the first verdict of an item in it. The verdict
--- "weak" becomes "failed" unless the release has that weakness. Results are printed in the order of the catalogue.
---@param items conform.Item[]
---@return table
---@return fun(number: integer, verdict: string, note: string?, took_ns: integer?)
function suite.begin(items)
  local results, report = {}, {
    peer = native.options.peer, release = native.release, items = {},
    held = 0, failed = 0, weak = 0, skipped = 0,
  }
  return setmetatable(report, REPORT_KEYS), function(number, verdict, note, took_ns)
    if results[number] then return end
    local weak = items[number].weak or {}
    local result = setmetatable(describe(items, number), RESULT_KEYS)
    if verdict == "weak" then
      if native.traits[weak[1]] then note = weak[2] else verdict = "failed" end
    end
    result.verdict, result.note, result.seconds = verdict, note or "", (took_ns or 0) / 1e9
    results[number], report[verdict] = result, report[verdict] + 1
    while results[#report.items + 1] do
      table.insert(report.items, results[#report.items + 1])
      native.progress(report.items[#report.items])
    end
  end
end

return suite
