-- Says where the time goes: that of the writes that exceeded a limit, or else that of all writes.
local list = require "sim.base.lua.list"
local load = require "reports.run.load"
local outcome = require "reports.run.outcome"
local slow_writes = require "reports.lag.slow_writes"
local words = require "reports.lag.words"

local time_shares = {}

local SHARES_MAX = 4

--- What decides the time of each stage (docs/guides/lag.md).
local ADVICE = {
  buffered = "ingest.max_buffer_age_ms", flushing = "the writers' disks",
  uncommitted = "the time without a leader", down = "the time that a pod takes to catch up",
  unheard = "the latency, and the time without a leader",
  queued = "replication_pull_workers, and the data that a new pod must copy",
  failed = "replication_reconciliation_interval_seconds", transfer = "the network's bandwidth",
  verify = "the speed of the disks",
}
local RESTART_SHARE = 0.01 -- With this share of time on a pod that is down, the writes waited for a restart.

local function list_shares(stages, samples)
  local shares, rest = list.map(stages, function(stage)
    local percent = 100 * samples.stages[stage.key] / samples.stage_sum_s
    return percent >= 1 and { name = stage.description, percent = percent }
  end), 100
  shares = list.head(list.sort_by(shares, function(share) return -share.percent end), SHARES_MAX)
  for _, share in ipairs(shares) do rest = rest - share.percent end
  shares[#shares + 1] = rest >= 1 and { name = "other", percent = rest } or nil
  return shares
end

--- Names what makes writes wait for a pod that restarts.
local function advise_on_restart(scenario, stages)
  local facts, names = scenario.slow_writes, {}
  local function add_defect(name) names[#names + 1] = facts.defects[name] and name end
  if facts.defects["query-gate-off"] and not scenario.config.query_gate_on_catchup then
    names[1] = "query_gate_on_catchup (it is off)"
  elseif outcome.worst(scenario.outcome.no_reader_s) > 0 then
    add_defect("ready-before-catch-up")
  end
  if stages.queued > stages.down + stages.unheard then
    add_defect("walk-sorts-each-page")
    add_defect("pull-queue-overflows")
  end
  return names[1] and table.concat(names, ", ") or ADVICE.down
end

--- Names what decides the longest stage. After a restart, a pod must learn what it has missed and work through that, so
--- these stages count as one.
local function advise(scenario, slow)
  local seconds, longest = list.copy(slow.stages), "buffered"
  if seconds.down >= RESTART_SHARE * slow.stage_sum_s then
    seconds.down = seconds.down + seconds.unheard + seconds.queued
  end
  for key, each in pairs(seconds) do longest = each > seconds[longest] and key or longest end
  return longest == "down" and advise_on_restart(scenario, slow.stages) or ADVICE[longest]
end

--- Returns the exceeded limits, each with its scenario and any stages of its slow writes. The worst comes first.
---@param report lag.Report
---@param shown lag.Scenario[]
---@return { scenario: lag.Scenario, limit: table, slow: lag.SlowWrites|false|nil }[]
local function list_exceeded(report, shown)
  local found = {}
  for _, scenario in ipairs(shown) do
    for _, limit in ipairs(list.extend(list.copy(report.limits), scenario.own_limits)) do
      local slow = scenario.slow_writes.by_limit[slow_writes.key(limit.gate)]
      found[#found + 1] = limit.exceeded and limit.scenario == scenario.name
        and { scenario = scenario, limit = limit, slow = slow and slow.stage_sum_s > 0 and slow }
        or nil
    end
  end
  return list.sort_by(found,
    function(each) return -each.limit.worst / math.max(each.limit.at_most, 1e-9) end)
end

--- Writes that never become visible have no stages, but most are in files that were never registered.
local function explain_invisible(scenario)
  local defect = outcome.worst(scenario.outcome.never_visible) > 0
    and scenario.slow_writes.registration_defect
  return defect and (" Some files are never registered: look at %s."):format(defect) or ""
end

--- Returns the scenario with the longest mean time, and its samples.
local function find_slowest(shown, delay)
  local function samples_of(scenario) return delay == "visible" and scenario.visible or scenario end
  local timed = list.filter(shown, function(each) return samples_of(each).stage_sum_s > 0 end)
  local slowest = list.sort_by(timed, function(each)
    return -samples_of(each).stage_sum_s / math.max(samples_of(each).copies, 1)
  end)[1]
  return slowest, slowest and samples_of(slowest)
end

---@param report lag.Report
---@param shown lag.Scenario[]
---@param delay "visible"|"lag"
---@param quote lag.Quote
---@return { text: string, shares: lag.Share[] }?
function time_shares.of(report, shown, delay, quote)
  local exceeded = list_exceeded(report, shown)
  local first = list.filter(exceeded, function(each) return each.slow end)[1]
  local worst = exceeded[1]
  local scenario, samples = find_slowest(shown, delay)
  if first then scenario, samples = first.scenario, first.slow end
  if not (scenario and samples) then return nil end
  local shares = list_shares(report.stages[samples.delay or "visible"], samples)
  local name = scenario.is_studied and words.combination(scenario.varied) or scenario.name
  local texts = list.map(shares,
    function(share) return share.name .. " " .. load.percent(share.percent / 100) end)
  return { shares = shares, text = ("Where the time goes%s%s: %s.%s%s"):format(
    first and " for the writes over " .. words.seconds(samples.over_s) or "",
    shown[2] and " with " .. quote(name) or scenario.before and " after the change" or "",
    table.concat(texts, ", "), first and (" Look at %s."):format(advise(scenario, samples)) or "",
    explain_invisible(worst and worst.scenario or scenario)) }
end

return time_shares
