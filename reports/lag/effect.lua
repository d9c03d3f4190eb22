-- Puts a comparison into one sentence, which gives the effect and its size.
local clients = require "reports.run.clients"
local document = require "reports.lag.document"
local list = require "sim.base.lua.list"
local words = require "reports.lag.words"

local effect = {}

---@class lag.Effect
---@field old string the name of one side
---@field new string
---@field old_value string? a shorter name of the old side, for use after `new`
---@field changes table[] from compare.lua
---@field is_diluted boolean? the sides differ in their number of pods, but not in the longest wait
---@field key string? in a study, the key in which the sides differ
---@field with string? the value of its other key
---@field indexes integer[]? the scenarios of all values of `key`

local FACTOR_MAX = 1000 -- A change from or to "never" counts as this factor.

--- Ranks the change of a metric. What clients see weighs twice as much as the rest.
---@param figure string
---@param before number
---@param now number
---@return number
function effect.size(figure, before, now)
  if before == now then return 0 end
  local factor = math.max(before, now, 1e-3) / math.max(math.min(before, now), 1e-3)
  return math.log(math.min(factor, FACTOR_MAX)) * (figure:find("^visible") and 2 or 1)
end

local function size_of(change)
  if not change.pooled_before or change.doubt == "counted otherwise" then return -1 end
  local added = change.gate.unit == "count" and 1 or 0
  local size = effect.size(change.figure, change.pooled_before + added, change.pooled_now + added)
  -- The share that never arrived says more than a percentile that is "never".
  return change.doubt == "never arrived" and math.min(size, 0.01) or size
end

--- Returns the largest change with each outcome, the most important outcome first.
---@param compared lag.Effect
---@return table[]
function effect.leads(compared)
  local changes = document.changes(compared, { "slower", "faster", "cannot tell", "same" })
  return list.map(list.group(changes, function(change) return change.outcome end), function(alike)
    return list.sort_by(alike,
      function(change) return change.is_split and 1 or 0, -size_of(change) end)[1]
  end)
end

--- Returns the effect with the largest proven change, or else with the largest one.
---@param effects lag.Effect[]
---@return lag.Effect?
function effect.largest(effects)
  return list.sort_by(list.head(effects, #effects), function(each)
    local lead = effect.leads(each)[1]
    return (lead.outcome == "slower" or lead.outcome == "faster") and 0 or 1, -size_of(lead)
  end)[1]
end

local DELAYS = { lag = "lag", visible = "time until writes are visible" }
local QUANTILES = { p50 = "median", p90 = "p90", p99 = "p99", max = "longest" }
local NEVER =
  { missing = "copies never arrive", ["visible.missing"] = "writes never become visible" }

local function describe_factor(change)
  local before, now = change.pooled_before, change.pooled_now
  if change.doubt or change.outcome == "same" or before == now or math.min(before, now) <= 0 then
    return ""
  end
  local factor = math.max(before, now) / math.min(before, now)
  local size = factor < 2 and ("%.0f %%"):format(100 * math.abs(now / before - 1))
    or (factor < 10 and "%.1f times" or "%.0f times"):format(factor)
  return (" (%s %s)"):format(size, now > before and "higher" or "lower")
end

--- Returns "the p99 lag is 3.1 s instead of 37 s (12 times lower)".
---@param change table
---@return string
function effect.clause(change)
  if not change.pooled_before then return change.figure .. " was not measured on both sides" end
  if NEVER[change.figure] and change.samples then
    local function share(count, side)
      return ("%.3g %%"):format(100 * count / math.max(change.samples[side], 1))
    end
    local before, now = share(change.pooled_before, 1), share(change.pooled_now, 2)
    return ("%s of the %s%s"):format(now, NEVER[change.figure],
      before == now and " on both sides" or ", instead of " .. before)
  end
  local delay, key = change.figure:match("^(%l+)%.(.*)")
  local subject = DELAYS[delay] and QUANTILES[key]
    and ("the %s %s"):format(QUANTILES[key], DELAYS[delay]) or change.figure
  if change.undecided == "counted otherwise" then return subject .. " counts other pods" end
  if math.min(change.pooled_before, change.pooled_now) == math.huge then
    return subject .. " is infinite on both sides, because some data never arrived"
  end
  local function amount(value, is_bound)
    return value == math.huge and "infinite" or words.value(value, change.gate.unit, is_bound)
  end
  local before = amount(change.pooled_before, change.is_before_bound)
  local now = amount(change.pooled_now, change.is_now_bound)
  if before == now then return ("%s is %s on both sides"):format(subject, now) end
  return ("%s is %s instead of %s%s"):format(subject, now, before, describe_factor(change))
end

--- Returns the two largest changes other than `lead` and those that a mixed verdict names.
local function also_changed(compared, lead)
  local other = effect.leads(compared)[2]
  local changes = list.filter(compared.changes, function(change)
    local is_named = change == lead or change == other and other.outcome == "faster"
    return not is_named and (change.pooled_before or 0) + (change.pooled_now or 0) > 0
      and not change.undecided and change.scenario == lead.scenario
      and (change.outcome ~= "same" or change.samples)
  end)
  return (list.head(list.sort_by(changes, function(change) return -size_of(change) end), 2))
end

local HEADLINES = { slower = "%s is slower than %s", faster = "%s is faster than %s",
  more = "%s is worse than %s", less = "%s is better than %s", same = "%s is as fast as %s",
  ["cannot tell"] = "These runs cannot tell whether %s differs from %s" }

--- Returns the sentence without its period, and sentences on other metrics.
---@param compared lag.Effect
---@param quote lag.Quote
---@return string, string
function effect.sentence(compared, quote)
  local lead, other = table.unpack(effect.leads(compared))
  local has_several = list.group(compared.changes, function(change) return change.scenario end)[2]
  local function describe(change)
    return (has_several and ("in %s, "):format(quote(change.scenario)) or "")
      .. effect.clause(change)
  end
  local template, clause = HEADLINES[lead.verdict], describe(lead)
  if compared.is_diluted and lead.verdict == "faster" and lead.figure:find("%.p%d+$") then
    template = "%s has about the same longest wait as %s"
    clause = "over its different number of pods, " .. clause
  elseif other and other.outcome == "faster" then
    template = "%s is partly worse and partly better than %s"
    clause = clause .. ", but " .. describe(other)
  elseif lead.is_split then
    template, clause = template .. " in a typical run", "over all runs, " .. clause
  end
  local old = compared.old_value or compared.old
  local verdict = template:format(quote(compared.new:sub(1, 255)), quote(old:sub(1, 255)))
  local remarks = list.map(also_changed(compared, lead), function(change)
    local doubt =
      change.outcome == "cannot tell" and not change.undecided and ", which may be chance"
    return clients.sentence(describe(change) .. (doubt or ""))
  end)
  remarks[#remarks + 1] =
    lead.seeds_needed > 0 and ("Try %d seeds."):format(lead.seeds_needed) or nil
  remarks[#remarks + 1] = words.counted_otherwise(compared.changes)
  return verdict:gsub("^the ", "The ") .. ": " .. clause, table.concat(remarks, " ")
end

--- Returns the comparison of two sweeps, or nil if the report has none. If they differ in one setting, it names them.
---@param report lag.Report
---@return lag.Effect?
function effect.of_report(report)
  if not report.comparison then return report.sides end
  local compared = { old = "the baseline", new = "the change", changes = report.changes }
  local only = not report.differences[2] and report.differences[1]
  if only and only.kind ~= "file" and only.before and only.now then
    compared.old, compared.new = only.name .. "=" .. only.before, only.name .. "=" .. only.now
    compared.old_value = only.before
  end
  return compared
end

return effect
