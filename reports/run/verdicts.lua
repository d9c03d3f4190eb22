-- Turns the results of runs into a verdict, for `sweep`, `report`, `lag` and the scenarios of `check`
-- (docs/reference/running.md, "Verdicts and exit codes").
local native = ...

local verdicts = {}

---@alias verdicts.Name "pass"|"measured"|"undecided"|"incomplete"|"review"|"error"|"fail"|"interrupted"

---@class verdicts.Run
---@field ending string the name of an enum sweep_end, such as "pass" or "timeout"
---@field is_measured? boolean its properties were not checked
---@field reservations? { undecided: "nothing"|"run"|"sweep" }[] see sim/base/reservation.h

---@class verdicts.Tally What the runs of one scenario have shown. It does not depend on their order.
---@field runs integer
---@field undecided_runs integer
---@field worst verdicts.Name that of the worst run, if one run is enough to decide it

local RANKS = native.verdict_ranks() ---@type table<verdicts.Name, integer>
-- Any other ending is an error. A live run is inconclusive if it failed on an overloaded host.
local BY_ENDING = { pass = "pass", fail = "fail", inconclusive = "undecided" }

--- Returns the verdict with the highest rank, or "pass" if there is none.
---@param names verdicts.Name[]
---@return verdicts.Name
function verdicts.worst(names)
  local worst = "pass" ---@type verdicts.Name
  for _, name in ipairs(names) do
    if RANKS[name] > RANKS[worst] then worst = name end
  end
  return worst
end

--- Returns the reservation that leaves a run undecided, or nil. One that leaves its whole sweep undecided comes first.
---@param run verdicts.Run
---@return table?
function verdicts.find_doubt(run)
  local found
  for _, each in ipairs(run.ending == "pass" and run.reservations or {}) do
    if each.undecided == "sweep" then return each end
    if each.undecided == "run" then found = found or each end
  end
  return found
end

---@return verdicts.Tally
function verdicts.new_tally() return { runs = 0, undecided_runs = 0, worst = "pass" } end

---@param tally verdicts.Tally
---@param run verdicts.Run
function verdicts.add(tally, run)
  local doubt = verdicts.find_doubt(run)
  local names = { tally.worst, BY_ENDING[run.ending] or "error" }
  if run.is_measured then table.insert(names, "measured") end
  if doubt and doubt.undecided == "sweep" then table.insert(names, "undecided") end
  tally.runs, tally.worst = tally.runs + 1, verdicts.worst(names)
  tally.undecided_runs = tally.undecided_runs + (doubt and 1 or 0)
end

--- Returns the verdict of a scenario. A few runs may miss their subject by chance, but most must not.
---@param tally verdicts.Tally
---@return verdicts.Name
function verdicts.of(tally)
  local is_undecided = 2 * tally.undecided_runs > tally.runs
  return verdicts.worst { tally.worst, is_undecided and "undecided" or "pass" }
end

return verdicts
