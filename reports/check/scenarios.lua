-- What all views of a check say about its scenarios: the member `scenarios` of the document.
local change = require "reports.check.change"
local defect_texts = require "sim.base.lua.defect_texts"
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local words = require "reports.lag.words"

local scenarios = {}

scenarios.TITLE = "Scenarios"
local NAMES_MAX = 3
local NOT_JUDGED = { error = true, incomplete = true }
local NOT_COMPARED = {
  unchanged = "Not compared or judged, because nothing that they simulate has changed.",
  cached = "Their runs are cached as the baseline of later checks.",
}

--- Returns the scenarios with a verdict.
---@param check table
---@param verdict string
---@return table[]
function scenarios.with_verdict(check, verdict)
  return list.filter(check.scenarios and check.scenarios.each or {},
    function(each) return each.verdict == verdict end)
end

--- Returns true if the check has scenarios of --scenarios.
---@param check table
---@return boolean
function scenarios.has_own(check)
  return list.filter(check.scenarios and check.scenarios.each or {},
    function(each) return not each.is_built_in end)[1] ~= nil
end

--- Returns the part of the first line, such as "1 of 3 scenarios worse".
---@param check table
---@return string
function scenarios.count(check)
  local summary = check.scenarios
  local all = words.counted(#summary.each, "scenario")
  if NOT_JUDGED[summary.verdict] then return all .. " not judged" end
  if NOT_COMPARED[summary.mode] then return all .. " not compared" end
  local count = #scenarios.with_verdict(check, summary.verdict)
  local word = ({ pass = "passed", fail = summary.mode == "alone" and "failed" or "worse" })
    [summary.verdict] or summary.verdict
  return ("%s%s %s"):format(count < #summary.each and count .. " of " or "", all, word)
end

--- Returns the beginning of a sentence about some of the scenarios, such as "drain has".
local function name_subject(group, all)
  local names, rest = list.head(list.map(group, function(each) return each.name end), NAMES_MAX)
  if not group[2] then return names[1] .. " has" end
  return (#group == #all and "all scenarios" or table.concat(names, ", ")
    .. (rest > 0 and (" and %d more"):format(rest) or "")) .. " have"
end

--- Says which load each scenario had.
local function describe_loads(all)
  local texts = list.map(list.group(all, function(each) return each.load or "" end), function(group)
    local own = group[2] and "their own" or "its own"
    return name_subject(group, all) .. " " .. (group[1].load or own)
  end)
  local reduced = list.filter(all, function(each) return each.reduction end)
  for _, group in ipairs(list.group(reduced, function(each) return each.reduction end)) do
    texts[#texts + 1] = name_subject(group, all) .. " " .. group[1].reduction
  end
  return table.concat(texts, "; ")
end

local function describe_seeds(summary)
  local counts = list.sort_by(list.map(summary.each, function(each) return each.seeds end),
    function(count) return count end)
  return (counts[1] < counts[#counts] and counts[1] .. " to " or "")
    .. words.counted(counts[#counts], "seed")
    .. (summary.is_out_of_budget and ", until --budget ended" or "")
end

local function describe_result(summary)
  if NOT_COMPARED[summary.mode] then return NOT_COMPARED[summary.mode] end
  local texts = { describe_seeds(summary) }
  texts[#texts + 1] = summary.mode == "alone" and "judged by their own verdicts" or nil
  texts[#texts + 1] = summary.verdict == "pass" and summary.text or nil
  texts[#texts + 1] = summary.mode == "alone" and summary.accepted[1]
    and "accepted: " .. table.concat(summary.accepted, ", ") or nil
  texts[#texts + 1] = summary.shared_loss
  return table.concat(texts, "; ")
end

--- Returns the rows that say how the scenarios ran, or else why they did not.
---@param check table
---@return html.Row[]
function scenarios.rows(check)
  local summary = check.scenarios
  local failure = summary and summary.error
  if failure then
    local place = failure.scenario and failure.scenario .. ": " or ""
    return { { "error", { place .. failure.reason } },
      { "reproduce", { failure.reproduce }, is_command = true } }
  end
  if not summary or NOT_JUDGED[summary.verdict] then return {} end
  return { { "scenarios", { describe_result(summary) } },
    { "load", { summary.mode ~= "unchanged" and describe_loads(summary.each) or nil } } }
end

local function describe_defects(each)
  return each.defects and table.concat(list.map(each.defects, function(name)
    return ("%s: %s"):format(name, defect_texts[name].harm)
  end), " ")
end

--- Returns the scenarios that fail, and then those that are undecided.
---@param check table
---@return brief.Failure[]
function scenarios.findings(check)
  local open =
    list.extend(scenarios.with_verdict(check, "fail"), scenarios.with_verdict(check, "undecided"))
  return list.map(open, function(each)
    local cause = describe_defects(each)
    local label = cause and "defect"
    if each.has_culprit then
      local defects = cause and " It triggers the defect " .. cause or ""
      label, cause = change.culprit(check)
      cause = cause .. defects
    end
    return { text = scenarios.sentence(check, each), command = each.reproduce,
      explain = each.explain, label = label, remedy = cause }
  end)
end

--- Returns the result of one scenario.
---@param check table
---@param each table
---@return string
function scenarios.sentence(check, each)
  local verbs = { pass = "passes", undecided = "is undecided", skipped = "was not judged",
    fail = check.scenarios.mode == "alone" and "fails" or "is worse", error = "has an error" }
  return ("Scenario %s %s%s."):format(each.name, verbs[each.verdict],
    each.text and ": " .. each.text or "")
end

--- Returns the scenarios that have a table of metrics, each with the rows that follow it.
---@param check table
---@return { text: string, grid: grid.Grid, is_open: boolean, rows: html.Row[] }[]
function scenarios.details(check)
  return list.map(check.scenarios and check.scenarios.each or {}, function(each)
    if not each.table then return nil end
    local load = (each.load or "its own") .. (each.reduction and "; " .. each.reduction or "")
    return { text = scenarios.sentence(check, each), grid = each.table,
      is_open = each.verdict ~= "pass",
      rows = { { "notes", { each.table.notes[1] and table.concat(each.table.notes, " ") } },
        { "load", { load } }, { "defect", { describe_defects(each) } },
        { "reproduce", { each.reproduce }, is_command = true },
        { "explain", { each.explain }, is_command = true } } }
  end)
end

--- Returns the row with the command that plots the runs of the scenarios.
---@param check table
---@return html.Row
function scenarios.plots(check)
  local function path(name)
    return format.shell_word((check.folder:gsub("^%-", "./-")) .. "/" .. name)
  end
  local command = check.folder and scenarios.details(check)[1]
    and ("replisim report %s%s --out %s"):format(path("new.db"),
      check.scenarios.mode == "compared" and " --against " .. path("old.db") or "", path("report"))
  return { "plots", { command or nil }, is_command = true }
end

return scenarios
