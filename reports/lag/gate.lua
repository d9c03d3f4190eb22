-- Decides what fails the gates of a comparison, and applies --accept. Each failure has an id, SCENARIO/ROW.
local list = require "sim.base.lua.list"
local settings = require "reports.lag.settings"

local gate = {}

--- If there is a baseline, the rows judge the limits of a scenario with `expect.judge = "clients"`.
local function failed_run(group, has_baseline)
  return list.filter(group.runs,
    function(run) return run.is_failed and not (has_baseline and run.fails_only_limits) end)[1]
end

--- Returns the name of a failure of a whole scenario, its reason, and the command that shows it.
local function find_problem(match, omits_mistakes)
  local old, new = match.old, match.new
  local failed = failed_run(new, new.baseline)
  if match.is_one_sided then
    return "not-compared", ("it runs only on the %s manifests, as after a workload was renamed")
      :format(new.runs[1] and "new" or "old"), (new.without_result or old.without_result)["repeat"]
  elseif settings.has_new_mistake(new) then
    if omits_mistakes then return nil end
    return "newly-failing", "the manifests have a new mistake", new.runs[1]["repeat"]
  elseif settings.value(new, "release") == "current" and failed
    and not (new.baseline and failed_run(old, true)) then
    return "newly-failing", "a run fails on `current`, which has no known defects", failed["repeat"]
  end
end

--- Returns the name with which --accept accepts a failure of a scenario.
---@param scenario string
---@param name string
---@return string
function gate.id(scenario, name) return scenario:gsub("[^%w._-]", "-") .. "/" .. name end

--- Sets the members `failing`, `accepted`, `problems`, `newly_failing` and `not_compared` of a report.
---@param made table the report, with its `comparisons`
---@param matches lag.Match[] the scenarios that can fail as a whole; `old` is nil for an added one
---@param accepts string[] the values of --accept
---@param omits_mistakes boolean? A new mistake in the manifests fails no scenario.
function gate.apply(made, matches, accepts, omits_mistakes)
  local is_named = list.set_of((table.concat(accepts, " "):gsub(",", " ")))
  made.failing, made.accepted, made.problems = {}, {}, {}
  made.newly_failing, made.not_compared = {}, {}
  local function accept(scenario, name, is_failing)
    local id = gate.id(scenario, name)
    table.insert(is_named[id] and made.accepted or is_failing and made.failing or {}, id)
    return is_named[id]
  end
  for _, each in ipairs(made.comparisons) do
    for _, row in ipairs(each.rows) do
      local name = row.figure .. (row.part and "." .. row.part or "")
      local is_open = row.closed or row.is_gated and row.is_suspect
      if is_open and accept(each.scenario, name, row.closed) then
        row.is_accepted, row.closed, row.is_suspect, row.seeds_needed = true, false, false, nil
        row.is_undecided = row.is_weak
      end
    end
  end
  for _, match in ipairs(matches) do
    local name, reason, command = find_problem(match, omits_mistakes)
    if name and not accept(match.new.name, name, true) then
      table.insert(made.problems, { scenario = match.new.name, text = reason, command = command })
      table.insert(made[name:gsub("-", "_")], match.new.name)
    end
  end
end

return gate
