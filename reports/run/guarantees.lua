-- Counts and describes the outcomes of the guarantees, for all summaries and pages. A result of an older version has no
-- member `guarantees`, so it is not counted and gets no text.
local list = require "sim.base.lua.list"

local guarantees = {}

---@class guarantees.Count the runs in which one guarantee had one outcome, and the first of them
---@field name string
--- An unmet guarantee is also counted as not judged, and one with a caveat also as held.
---@field status "broken"|"tolerated"|"caveat"|"held"|"not-judged"|"unmet"
---@field cause? string why it was not judged, or the caveat
---@field reason? string why it was not judged, as text
---@field runs integer
---@field scenario? string
---@field seed? integer|string
---@field repeat? string

--- Maps the name of each guarantee to its position in lists.
guarantees.ORDER = { kept = 1, readable = 2, ["nothing-else"] = 3, available = 4 }

local STATUS_ORDER =
  { broken = 1, tolerated = 2, caveat = 3, held = 4, ["not-judged"] = 5, unmet = 6 }
local LABELS = { tolerated = "broken but tolerated", ["not-judged"] = "not judged",
  unmet = "not judged and not met", ["excused-loss"] = "loss excused",
  ["partly-judged"] = "partly judged", ["after-recovery"] = "held in the end" }

--- Adds a count to a list of counts, which stays sorted. An unknown name or status is ignored.
---@param counts guarantees.Count[]
---@param count guarantees.Count
function guarantees.merge(counts, count)
  if not (guarantees.ORDER[count.name] and STATUS_ORDER[count.status]) then return end
  for _, known in ipairs(counts) do
    if known.name == count.name and known.status == count.status and known.cause == count.cause then
      known.runs = known.runs + count.runs
      return
    end
  end
  counts[#counts + 1] = list.copy(count)
  list.sort_by(counts, function(each)
    local place = guarantees.ORDER[each.name]
    local severity = each.status == "caveat" and place or 0 -- A loss comes first.
    return STATUS_ORDER[each.status], severity, each.cause or "", place
  end)
end

--- Counts one run.
---@param counts guarantees.Count[]
---@param items table[] the run's member `guarantees`
---@param run { scenario: string?, seed: integer|string?, repeat: string? }
function guarantees.add(counts, items, run)
  local function add(name, status, cause, reason)
    guarantees.merge(counts, { name = name, status = status, cause = cause, reason = reason,
      runs = 1, scenario = run.scenario, seed = run.seed, ["repeat"] = run["repeat"] })
  end
  for _, item in ipairs(items) do
    add(item.name, item.tolerated and "tolerated" or item.status, item.cause, item.reason)
    if item.unmet then add(item.name, "unmet") end
    if item.caveat then add(item.name, "caveat", item.caveat) end
  end
end

--- Returns a copy of the counts in which `held` has only the runs without a caveat.
local function subtract_caveats(counts)
  local runs = {}
  for _, count in ipairs(counts) do
    if count.status == "caveat" then runs[count.name] = (runs[count.name] or 0) + count.runs end
  end
  return list.map(counts, function(count)
    local copy = list.copy(count)
    if count.status == "held" then copy.runs = count.runs - (runs[count.name] or 0) end
    return copy.runs > 0 and copy
  end)
end

local function label(count)
  return LABELS[count.cause] or LABELS[count.status] or count.status
end

--- Returns a line for each outcome. Guarantees share a line if the rest of its text is the same.
---@param counts guarantees.Count[]
---@param describe_runs fun(count: guarantees.Count): string
---@return string[]
local function describe(counts, describe_runs)
  local function line(count, names)
    local reason = count.reason and ", because " .. count.reason or ""
    return ("%s%s: %s%s"):format(label(count), describe_runs(count), names, reason)
  end
  local groups = list.group(subtract_caveats(counts), function(count) return line(count, "") end)
  return list.map(groups, function(group)
    local names = list.map(group, function(count) return count.name end)
    local is_brief = #names == 4 and group[1].reason -- The reason makes the line long.
    return line(group[1], is_brief and "all four guarantees" or table.concat(names, ", "))
  end)
end

--- Returns the lines about one run. The caller escapes them.
---@param items table[] the run's member `guarantees`
---@return string[]
function guarantees.of_run(items)
  local counts = {}
  guarantees.add(counts, items, {})
  local lines = describe(list.filter(counts, function(count) return count.status ~= "unmet" end),
    function() return "" end)
  local left_s = list.map(items, function(item) return item.left_model_s end)[1]
  lines[#lines + 1] = left_s and ("the run left the fault model at %.3f s"):format(left_s)
  for _, item in ipairs(items) do
    lines[#lines + 1] = item.unmet
      and ("%s was not met, which does not fail the run: %s"):format(item.name, item.unmet)
  end
  return lines
end

--- Returns the lines about many runs. The caller escapes them.
---@param counts guarantees.Count[]
---@param names_scenario boolean whether a seed alone does not identify a run
---@return string[]
function guarantees.of_runs(counts, names_scenario)
  return describe(counts, function(count)
    local runs = (" in %d %s"):format(count.runs, count.runs == 1 and "run" or "runs")
    if count.status == "held" then return runs end
    return ("%s (%s%sseed %s)"):format(runs, count.runs > 1 and "first: " or "",
      names_scenario and count.scenario .. ", " or "", count.seed)
  end)
end

--- Returns the rows of a short summary, which names only the guarantees that were broken or not judged.
---@param counts guarantees.Count[] or the member `guarantees` of one run
---@return html.Row[]
function guarantees.rows(counts)
  local function phrase(count, names)
    local runs = count.runs and (" in %d run%s"):format(count.runs, count.runs == 1 and "" or "s")
    local is_tolerated = count.tolerated or count.status == "tolerated"
    return names .. (runs or "") .. (is_tolerated and " (tolerated)" or "")
      .. (count.reason and ", because " .. count.reason or "")
  end
  local function row(title, statuses)
    local groups =
      list.group(counts, function(count) return statuses[count.status] and phrase(count, "") end)
    local phrases = list.map(groups, function(alike)
      local names = table.concat(list.map(alike, function(count) return count.name end), ", ")
      return phrase(alike[1], #alike == 4 and "all four guarantees" or names)
    end)
    return { title, { phrases[1] and table.concat(phrases, "; ") } }
  end
  return { row("broken", list.set_of("broken tolerated")),
    row("not judged", list.set_of("not-judged")) }
end

---@param items table[] the run's member `guarantees`
---@return boolean
function guarantees.are_unjudged(items)
  return #list.filter(items, function(item) return item.status == "not-judged" end) == 4
end

---@param counts guarantees.Count[]
---@return boolean
function guarantees.has_measure_only(counts)
  return list.filter(counts, function(count) return count.cause == "measure-only" end)[1] ~= nil
end

return guarantees
