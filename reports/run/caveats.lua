-- Describes what happened to clients although a guarantee held (sim/result/caveat.h).
local clients = require "reports.run.clients"
local format = require "sim.base.lua.format"

local caveats = {}

--- Maps each caveat to the words that replace "held".
caveats.LABELS = { ["excused-loss"] = "loss excused", ["partly-judged"] = "partly judged",
  ["after-recovery"] = "held in the end" }

local LACKS = { copy = "some writes are on no running node",
  writer = "no writer was running at the end", reader = "no reader was running at the end" }
local OUTAGES =
  { { key = "incomplete", text = "queries were incomplete" }, table.unpack(clients.OUTAGES) }

local function counted(count, singular, plural)
  return ("%.0f %s"):format(count, count == 1 and singular or plural)
end

local function describe_loss(lost)
  local causes, is_stranded = {}, lost.on_claims == lost.count
  if lost.by_fault then
    causes[1] = lost.on_claims > 0 and "a fault left no running copy"
      or "a fault destroyed the last copy"
  end
  if lost.by_timeout then causes[#causes + 1] = "a stop ran out of time" end
  return ("%.0f %s (%s) %s %s%s%s"):format(lost.count, clients.lost_noun(lost.count, lost.writes),
    format.bytes(lost.bytes), lost.count == 1 and "was" or "were",
    is_stranded and "stranded" or "lost", causes[1] and " because " or "",
    table.concat(causes, " or "))
end

local function describe_outages(item)
  local outages, rest = {}, ""
  for _, kind in ipairs(OUTAGES) do
    if item[kind.key] then
      outages[#outages + 1] = kind.text .. " for " .. clients.duration(item[kind.key])
      rest = item[kind.key].at_end and ", past the end of the scenario" or rest
    end
  end
  return outages[1] and table.concat(outages, ", ") .. rest
end

--- Outages and staleness omit uncommitted rows, so a write can wait much longer.
local function describe_invisible(item)
  local shown_s = item.incomplete and item.incomplete.seconds or item.behind_s or 0
  if (item.invisible_s or 0) <= 2 * shown_s then return nil end
  return ("a write took %s to become visible"):format(format.seconds(item.invisible_s))
end

--- Returns the best evidence of the harm: durations, or else single events.
local function describe_harm(item)
  local outages = describe_outages(item)
  if outages then
    return outages
  elseif item.behind_s then
    return ("ready nodes were up to %s behind"):format(format.seconds(item.behind_s))
  elseif item.wrong_rows_s then
    return "ready nodes returned deleted or damaged rows for " .. format.seconds(item.wrong_rows_s)
  elseif item.refused then
    return counted(item.refused, "write was", "writes were") .. " refused"
  elseif item.violated then
    return item.violated .. " was violated meanwhile"
  elseif item.starts and item.starts.excused > 0 then
    return counted(item.starts.excused, "node", "nodes")
      .. " became ready without unreachable or damaged files"
  end
end

--- Returns the facts behind a caveat, as clauses that semicolons separate.
---@param item table an element of a run's member `guarantees`
---@return string
function caveats.describe(item)
  local clauses = {}
  local function add(clause) clauses[#clauses + 1] = clause end
  add(item.lost and describe_loss(item.lost))
  add(item.unjudged_writes and counted(item.unjudged_writes, "write is", "writes are")
    .. " in no file on a running node, and so not judged")
  add(item.unjudged_nodes and counted(item.unjudged_nodes, "node has", "nodes have")
    .. " no room for the data")
  add(LACKS[item.lacks])
  add(describe_harm(item))
  add(describe_invisible(item))
  return table.concat(clauses, "; ")
end

return caveats
