-- Ranks the symptoms of a check by their harm to clients, and says each in a few words.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"

local harm = {}

harm.GATED = " because of ARC_CLUSTER_QUERY_GATE_ON_CATCHUP"

--- The kinds of symptom, the worst first: destroyed rows, rows that queries do not return, and outages. Manifests that
--- do not work follow the destroyed rows, because all simulated harm assumes that they are corrected.
--- %s stands for the amount.
local KINDS = {
  { "lost", "%s of acknowledged rows are destroyed" },
  { "refused" }, { "locked_out" }, { "cannot_start" }, { "no_room" },
  { "unregistered", "%s of rows never reach other pods" },
  { "incomplete", "queries miss rows for %s" },
  { "stuck", "the cluster does not recover" },
  { "no_reader", "no reader answers for %s" },
  { "no_writer", "writes are refused for %s" },
  { "no_leader", "there is no leader for %s" },
  { "visible", "rows take %s to reach queries" },
}
local RANKS = {}
for rank, row in ipairs(KINDS) do RANKS[row[1]] = rank end

--- Returns true if the cluster waits for the last file of a writer that is gone.
local function is_stranded(symptom)
  return symptom.kind == "stuck" and symptom.is_from_buffer and symptom.scaled ~= nil
end

--- Returns the keys for list.sort_by that put the worst symptom first.
---@param symptom table
---@return integer, number
function harm.rank(symptom)
  return RANKS[is_stranded(symptom) and "unregistered" or symptom.kind],
    -(symptom.bytes or symptom.seconds or 0)
end

--- Returns the worst of the symptoms. A failure is worse than anything within its limit.
---@param symptoms table[]
---@return table?
function harm.worst(symptoms)
  return list.sort_by({ table.unpack(symptoms) },
    function(symptom) return symptom.is_failure and 0 or 1, harm.rank(symptom) end)[1]
end

--- Returns false for a symptom whose comparison with the old manifests was left undecided.
---@param symptom table
---@return boolean
function harm.is_proven(symptom) return (symptom.baseline or {}).status ~= "unsure" end

--- Returns the failure of the worst kind in the most routine operation.
---@param symptoms table[] in the order of the operations, which begins with the most routine
---@return table
function harm.most_routine(symptoms)
  local worst = assert(harm.worst(symptoms))
  local alike = list.filter(symptoms, function(each)
    return each.is_failure == worst.is_failure and harm.rank(each) == harm.rank(worst)
  end)
  return assert(harm.worst(
    list.filter(alike, function(each) return each.operation == alike[1].operation end)))
end

--- Returns the symptom with the amount of a typical run among those that show it, but no more than in the worst.
---@param symptom table
---@return table
function harm.typical(symptom)
  local key, typical = symptom.bytes and "bytes" or "seconds", symptom.typical or math.huge
  return list.copy(symptom, { [key] = symptom[key] and math.min(typical, symptom[key]) })
end

--- Returns the size or duration of a symptom, if it has one. Files are not counted, since a fix can change their size.
---@param symptom table
---@return string?
function harm.amount(symptom)
  return symptom.bytes and format.bytes(symptom.bytes)
    or symptom.seconds and format.rough_seconds(symptom.seconds)
end

--- Returns a clause such as "queries miss rows for 7 min", or nil for a symptom that the manifests alone show.
---@param symptom table
---@return string?
function harm.clause(symptom)
  local text = KINDS[RANKS[symptom.kind]][2]
  if not (text and (symptom.failed_seeds[1] or symptom.is_small_only)) then return nil end
  text = symptom.is_closed_gate and "the query gate stays closed for good"
    or symptom.is_orphan and "reconciliation will destroy %s of acknowledged rows"
    or symptom.is_after_start and text .. " in a writer's first hour or 100 MiB"
    or symptom.has_doubled_rows and "queries return rows twice for %s"
    or is_stranded(symptom) and "some rows never reach other pods"
    or symptom.kind == "visible" and not symptom.seconds and "some rows never reach queries"
    or text
  return text:format(harm.amount(symptom)) .. (symptom.is_gated and harm.GATED or "")
end

return harm
