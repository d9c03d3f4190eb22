-- Reads each window of the scenarios (c:window) as `report --window` does, and applies limits to the windows.
local compare = require "reports.lag.compare"
local comparison = require "reports.lag.comparison"
local details = require "reports.lag.details"
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local outcome = require "reports.run.outcome"
local read = require "reports.lag.read"

local windows = {}

local BY_WINDOW = list.set_of("visible lag late never_visible missing") -- Outages have no window.

local function applies_to_windows(limit) return limit.figure:find("^visible%.") ~= nil end

local function is_about_copies(limit)
  return limit.figure == "missing" or limit.figure:find("^lag%.") ~= nil
end

--- Gives each group the member `windows`: the same group for each window in which its runs have writes.
---@param results lag.Results
---@param request lag.Request
function windows.read(results, request)
  local limits = list.copy(request.limits)
  for _, group in ipairs(results.groups) do
    group.windows = {}
    list.extend(limits, group.own_limits or {})
  end
  local depth = list.filter(limits, is_about_copies)[1] and details.METRICS or details.WRITES
  local names = list.filter(request.window and {} or results.windows,
    function(name) return results.has_writes[name] end)
  for _, alike in ipairs(list.group(names, tostring)) do
    local part = read.results(request.paths,
      list.copy(request, { window = alike[1], has_pages = false }), depth)
    for _, group in ipairs(results.groups) do
      local own = part.by_key[group.key] or { runs = {} }
      own.runs =
        list.filter(own.runs, function(run) return run.visible and run.visible.copies > 0 end)
      own.name, own.window = group.name, native.printable(alike[1])
      group.windows[#group.windows + 1] = own.runs[1] and own
    end
  end
end

--- Returns the members `windows` of a scenario. A window does not know which of its writes were lost.
---@param group lag.Group
---@param has_means boolean
---@return { name: string, outcome: outcome.Figures, mean: lag.Row? }[]
function windows.summarize(group, has_means)
  return list.map(group.windows, function(part)
    local columns = {}
    for _, run in ipairs(part.runs) do
      outcome.add(columns, run.outcome, read.shown_seed(run.seed))
    end
    columns.lost = nil
    return { name = part.window, outcome = outcome.combine(columns),
      mean = list.filter(has_means and comparison.means(part) or {},
        function(row) return row.figure == "visible.p99" end)[1] }
  end)
end

--- Returns the results of a limit in the windows, the worst first.
local function check_windows(group, limit)
  local own_limit = list.copy(limit, { is_default = false, is_implied = true })
  local is_known = BY_WINDOW[limit.figure:match("^[^.]*")]
  local checks = list.map(is_known and group.windows or {}, function(part)
    return list.copy(compare.with_limit(part, own_limit), { window = part.window, gate = limit })
  end)
  return list.sort_by(checks, function(each) return -each.exceeded_runs, -(each.worst or 0) end)
end

--- Adds the window to a limit that the whole runs have exceeded, if they exceed it in only one. Returns the limit.
---@param group lag.Group
---@param checked table the result of compare.with_limit
---@return table
function windows.locate(group, checked)
  local exceeded = list.filter(checked.exceeded and check_windows(group, checked.gate) or {},
    function(each) return each.exceeded end)
  checked.window = #exceeded == 1 and exceeded[1].window or nil
  return checked
end

--- Checks a limit of the report. A percentile of the whole run would let a long quiet window hide a short bad one, so
--- each window must meet it too.
---@param group lag.Group
---@param limit lag.Gate
---@return table checked like the result of compare.with_limit
function windows.check_limit(group, limit)
  local whole = compare.with_limit(group, limit)
  if not applies_to_windows(limit) then return windows.locate(group, whole) end
  local checks = check_windows(group, limit)
  local exceeded = list.filter(checks, function(each) return each.exceeded end)
  if exceeded[1] and exceeded[1].exceeded_runs >= whole.exceeded_runs then
    exceeded[1].other_windows =
      list.map(exceeded, function(each, at) return at > 1 and each.window end)
    return exceeded[1]
  end
  local open = list.filter(checks, function(each) return each.undecided end)[1]
  return not (whole.exceeded or whole.undecided) and open or whole
end

return windows
