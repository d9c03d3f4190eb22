-- Groups the failures of a sweep by cause.
--
-- The cause of a violation is its property and place (docs/reference/results.md). A scenario's own checks share a few
-- places, so their cause includes the scenario and the message. The cause of any other failure is how the run ended,
-- and the first line of its error without numbers. A run belongs to the group of each of its causes, so that one defect
-- does not hide another.
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local releases = require "sim.base.lua.releases"
local runs = require "sim.tools.search.sweep.summary.runs"
local violations = require "reports.run.violations"

local groups = {}

local RELEASE_ORDER, release_count = {}, 0
for name in pairs(releases.by_name) do
  release_count = release_count + 1
  RELEASE_ORDER[name] = release_count
end

--- Compares two lists item by item.
local function precedes(left, right)
  for index, value in ipairs(left) do
    if value ~= right[index] then return value < right[index] end
  end
  return false
end

--- Counts the run. A group's example is a run without a leader if there is one, then one with the highest `preference`,
--- and then the shortest. Real time is not compared, because it varies. In a tie, the earlier run stays.
local function count_run(by_key, path, run, cause, is_first, preference)
  local key = table.concat({ run["end"], cause.property, cause.place, cause.message,
    cause.is_own_check and run.base_name or "" }, "\0")
  local group = by_key[key] or { runs = 0, first = 0, scenarios = {} }
  by_key[key], group.scenarios[run.scenario] = group, true
  group.runs, group.first = group.runs + 1, group.first + (is_first and 1 or 0)
  local size = { run.is_leaderless and 0 or 1, -preference,
    run.events > 0 and run.events or math.huge, run.virtual_s }
  if not group.size or precedes(size, group.size) then
    group.size, group.path, group.run, group.cause = size, path, run, cause
  end
end

--- Adds a run that did not pass. Runs must come in the order of their paths and seeds.
---@param by_key table<string, table> gets each cause of the run; an example begins with its cause if possible
---@param by_reason table<string, table> gets only the cause that the run's reason describes; an example has the newest
--- release
---@param path string
---@param run summary.Run
function groups.add(by_key, by_reason, path, run)
  local causes = runs.causes(run)
  causes[1] = causes[1] or {
    property = "", place = run.error_kind, message = "", node = "", detail = run.error,
    time_s = 0.0, final_checks = false,
  }
  for index, cause in ipairs(causes) do
    count_run(by_key, path, run, cause, index == 1, index == 1 and 1 or 0)
  end
  local release = type(run.releases) == "table" and run.releases[1]
  count_run(by_reason, path, run, violations.by_rank(causes)[1], true, RELEASE_ORDER[release] or 0)
end

--- Returns the groups: those with the worst exit code first, then those that most runs begin with, then the largest.
---@param by_key table<string, table>
---@return table[]
function groups.sorted(by_key)
  local rows, order = {}, {}
  for _, group in pairs(by_key) do
    local run, cause = group.run, group.cause
    local row = {
      runs = group.runs, first = group.first, scenarios = json.keys(group.scenarios),
      path = group.path, scenario = run.scenario, seed = run.seed, ["end"] = run["end"],
      ["repeat"] = run["repeat"], arguments = run.arguments, reason = run.reason,
      releases = run.releases, index = run.index, outcome = run.outcome,
      is_leaderless = run.is_leaderless,
      example = { releases = run.releases, events = run.events, lost = run.lost,
        lag_seconds = run.lag, violations = run.violations }, -- for search_known_defects
    }
    for key, value in pairs(cause) do row[key] = value end
    rows[#rows + 1] = row
    order[row] = { -runs.GRAVITY[run.exit_code], -group.first, -group.runs, run.end_number,
      cause.property, cause.place, cause.wait or "", cause.message, run.scenario }
  end
  table.sort(rows, function(left, right) return precedes(order[left], order[right]) end)
  return rows
end

--- Returns sorted groups in which those with the same end are ordered by the rank of their violations.
---@param rows table[]
---@return table[]
function groups.worst_first(rows)
  local sorted = {}
  for _, alike in ipairs(list.group(rows, function(row) return row["end"] end)) do
    list.extend(sorted, violations.by_rank(alike))
  end
  return sorted
end

return groups
