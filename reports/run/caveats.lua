-- Describes what happened to clients although a guarantee held (sim/result/caveat.h).
local clients = require "reports.run.clients"
local format = require "sim.base.lua.format"

local caveats = {}

--- Maps each caveat to the words that replace "held".
caveats.LABELS = { ["excused-loss"] = "loss excused", ["partly-judged"] = "partly judged",
  ["after-recovery"] = "held after recovery" }

local LACKS = { copy = "some writes are on no running node",
  writer = "no writer was running at the end", reader = "no reader was running at the end" }
local OUTAGES =
  { { key = "incomplete", text = "queries were incomplete" }, table.unpack(clients.OUTAGES) }

local function counted(count, singular, plural)
  return ("%.0f %s"):format(count, count == 1 and singular or plural)
end

local function describe_loss(lost)
  local causes = {}
  if lost.by_fault then causes[1] = "a fault destroyed the last copy" end
  if lost.by_timeout then causes[#causes + 1] = "a stop ran out of time" end
  return ("%.0f %s (%s) %s lost%s%s"):format(lost.count, clients.lost_noun(lost.count, lost.writes),
    format.bytes(lost.bytes), lost.count == 1 and "was" or "were", causes[1] and " because " or "",
    table.concat(causes, " or "))
end

--- Returns the best evidence of the harm: outages, or else staleness, or else single events.
local function describe_harm(item)
  local outages = {}
  for _, kind in ipairs(OUTAGES) do
    if item[kind.key] then
      outages[#outages + 1] = kind.text .. " for " .. format.seconds(item[kind.key].seconds)
    end
  end
  if outages[1] then
    local rest = item.held_after_s
      and (", and at most %s after the scenario"):format(format.seconds(item.held_after_s))
    return table.concat(outages, ", ") .. (rest or "")
  elseif item.behind_s then
    return ("ready nodes were up to %s behind"):format(format.seconds(item.behind_s))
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
  return table.concat(clauses, "; ")
end

return caveats
