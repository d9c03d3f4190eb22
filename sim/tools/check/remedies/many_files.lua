-- Remedies for pods of Arc that miss files for long, or have too many of them. Their values follow from the user's own
-- manifests, so they do not depend on the order in which remedies are applied.
local edit = require "sim.tools.check.remedies.edit"
local flushes = require "sim.tools.check.model.flushes"
local patch = require "sim.tools.check.model.patch"
local releases = require "sim.base.lua.releases"
local settings = require "sim.tools.check.remedies.settings"
local words = require "reports.lag.words"

local many_files = {}

local RESCAN_DEFAULT_S, RESCAN_STEP_S = 300, 10
local QUEUE_SIZE_DEFAULT = 1024
local ABSENCE_S = 300 -- The queue is to hold the files of this time.

local function has_writers(workload) return patch.find(workload.pods, "role", "writer") ~= nil end

---@param site preflight.Site
---@return preflight.Proposal?
function many_files.flush_interval(site)
  local age_s, own = flushes.age_s(site.workload), flushes.of(site.load.fixed_model, site.load)
  if not (own.sparse and has_writers(site.workload))
    or age_s == 0 or age_s >= flushes.AGE_DEFAULT_S then
    return nil
  end
  local proposal = edit.set_variable(site, flushes.AGE, 1000 * flushes.AGE_DEFAULT_S,
    ("Pods of @ flush every %.0f ms, so the cluster makes %s files a minute.")
      :format(1000 * age_s, words.count((60 * own.files_per_s + 0.5) // 1)))
  proposal.trade_off = "flush-interval"
  proposal.price = ("The buffer age delays rows by up to %d s. A lost volume destroys the \z
    buffered rows, as does a crash without the write-ahead log."):format(flushes.AGE_DEFAULT_S)
  return proposal
end

---@param site preflight.Site
---@return preflight.Proposal?
function many_files.burst_queue(site)
  local own = flushes.of(site.load.fixed_model, site.load)
  local size = QUEUE_SIZE_DEFAULT * math.ceil(own.files_per_s * ABSENCE_S / QUEUE_SIZE_DEFAULT)
  local proposal = site.model.is_arc and own.sparse and size > QUEUE_SIZE_DEFAULT
    and settings.tune("REPLICATION_QUEUE_SIZE", QUEUE_SIZE_DEFAULT, size, "A pod of @ that \z
      returns learns of many files at once, and drops those that overflow its pull queue \z
      of %d.")(site)
  if not proposal then return nil end
  proposal.caution = "The queue then holds the files of five minutes. While a pod catches up, new \z
    files wait behind more old ones."
  return proposal
end

--- Failover replaces a failed primary writer. It also lets a writer merge files if there is no compactor.
---@param site preflight.Site
---@return preflight.Proposal?
function many_files.failover(site)
  local model, workload = site.load.fixed_model, site.workload
  local plan = flushes.of(model, site.load)
  local lacks_merges = plan.merges.obstacle and plan.walk_s > RESCAN_STEP_S
    and model.counts.compactors == 0
  local refuses_writes = releases.ingest(workload.exact_release).fences_writes
  if edit.setting(site, "FAILOVER_ENABLED").flag or not (lacks_merges or refuses_writes) then
    return nil
  end
  local proposal = edit.set(site, "FAILOVER_ENABLED", true, refuses_writes
    and "Failover is off in @, so all writes are refused until a failed primary writer returns."
    or "Failover is off in @, and there is no compactor, so no pod merges files.")
  proposal.caution =
    "Your licence must include failover. Without a compactor, a writer then also merges files."
  return proposal
end

--- Returns about the most files that a pod walks in this time, with two significant digits.
local function count_walkable(model, seconds, files_per_s)
  local count, step = 1000, 100
  while count < 1e8 and flushes.walk_s(model, count + step, files_per_s) <= seconds do
    count = count + step
    step = count == 100 * step and 10 * step or step
  end
  return count
end

--- The pause is at least as long as a rescan. If small files would make it long, the writers also flush less often.
---@param site preflight.Site
---@return preflight.Proposal?
function many_files.rescan_interval(site)
  if not releases.by_name[site.workload.release].rescans then return nil end
  local model = site.load.fixed_model
  local plan = flushes.of(model, site.load)
  local needs_fewer = plan.sparse and plan.walk_s > RESCAN_STEP_S
    and not site.omitted_fixes["flush-interval"]
  if needs_fewer then plan = flushes.of(model, site.load, flushes.AGE_DEFAULT_S) end
  local pause_s = RESCAN_STEP_S * math.max(math.ceil(plan.walk_s / RESCAN_STEP_S), 1)
  local proposal = pause_s < RESCAN_DEFAULT_S
    and settings.tune("REPLICATION_RECONCILIATION_INTERVAL_SECONDS", RESCAN_DEFAULT_S, pause_s,
      "Pods of @ look for missed files only every %d s.")(site)
  if not proposal then return nil end
  local fewer = needs_fewer and many_files.flush_interval(site)
  proposal.caution = ("A rescan every %d s suits up to about %s files, including those that are \z
    not merged yet. With more, each pod spends most of its time on rescans.")
    :format(pause_s, words.count(count_walkable(model, pause_s, plan.files_per_s)))
  if fewer then
    proposal.spec, proposal.companion = patch.merge(proposal.spec, fewer.spec, true), fewer
  end
  return proposal
end

return many_files
