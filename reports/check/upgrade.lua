-- What all views of a check say about the manifests of --to. The texts come from the member `upgrade` of the document.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local words = require "reports.lag.words"

local counted, seconds = words.counted, format.rough_seconds
local upgrade = {}

upgrade.TITLE = "The upgrade and the way back"
local LATER_S = 30 -- A recovery that ends this soon after the rollout is not mentioned.

local CAUTIONS = {
  failed_flush = "Not simulated: with the write-ahead log on, the old release loses the rows of a \z
    failed flush when it stops gracefully. If a writer has logged \"Flush failed\" since its \z
    start, stop its writes, wait for its buffers to flush, and kill it with SIGKILL, so that the \z
    new release replays the log.",
  wal_stream = "Not simulated: readers or compactors have the write-ahead log on, and the new \z
    release no longer streams it to them. Upgrade them before the writers.",
  pre_vote = "Old writers do not answer pre-votes. If the leader fails while an old writer lags \z
    behind, which few runs hit, nobody may be elected until it returns. To rule that out, set \z
    ARC_CLUSTER_RAFT_PRE_VOTE=false until all pods are new.",
  release_notes = "Not simulated: the new release refuses some column names and storage paths, \z
    and moves retention, tiering and continuous queries into the cluster for good. Read its \z
    upgrade notes.",
}
local ROLLBACKS = {
  { "rollback-midway", "While one old pod is left" }, { "rollback", "Right after the rollout" },
  { "rollback-late", "After the new pods have restarted" },
}
local OUTAGES = {
  { "incomplete_s", "incomplete results" }, { "no_reader_s", "no reader" },
  { "no_writer_s", "refused writes" }, { "no_leader_s", "no leader" },
}

local function find_operation(check, name)
  return list.filter(check.operations,
    function(operation) return operation.name == name and operation.runs > 0 end)[1]
end

--- Returns the worst that users noticed in any run of an operation, whether or not it fails the check.
local function describe_effects(operation)
  local texts = list.map({ { operation.lost_files, "lost file" },
    { operation.lost_buffers, "lost write buffer" },
    { operation.unregistered_files, "unregistered file" },
  }, function(row) return row[1] > 0 and counted(row[1], row[2]) end)
  for _, row in ipairs(OUTAGES) do
    local outage_s = operation[row[1]]
    texts[#texts + 1] = outage_s > 0 and ("%s for %s"):format(row[2], seconds(outage_s)) or nil
  end
  if texts[1] then return "at worst " .. table.concat(texts, ", ") end
  return list.filter(operation.symptoms, function(each) return each.is_small_only end)[1]
    and "harm only in the runs with less data" or "no loss and no outage"
end

local function describe_duration(summary, plain)
  if not summary.rollout_s then return "The rollout did not complete in any run." end
  local text = "Kubernetes completes the rollout in " .. seconds(summary.rollout_s)
  if summary.rolled_out_runs < plain.runs then
    return ("%s, but only in %d of %d runs."):format(text, summary.rolled_out_runs, plain.runs)
  elseif not summary.whole_s then
    return text .. ", but the cluster does not always recover."
  end
  return text .. (summary.whole_s > summary.rollout_s + LATER_S
    and (", but the cluster has caught up only after %s."):format(seconds(summary.whole_s)) or ".")
end

--- Returns the warning that the upgrade cannot be rolled back, or nil if it can.
---@param check table
---@return string?
function upgrade.one_way(check)
  local summary = check.upgrade or {}
  if summary.release_change ~= "one_way" then return nil end
  local stop, switch = summary.last_stop, summary.switch
  return ("Do not count on a roll-back to %s once the last old pod stops%s. From then on, the \z
    cluster can lock old pods out for good%s. Take a backup first."):format(
    summary.old_release_title,
    stop and (" (%s, %d s into the rollout)"):format(stop.last_pod, stop.last_stop_s // 1) or "",
    switch and (", and did so %d s into the rollout"):format(switch.staging_s // 1)
      or summary.late_switch and ", and did so when the new pods restarted" or "")
end

--- Returns the event of a pod that preceded the switch in a run.
local function describe_moment(run)
  return run.last_start_s
    and ("%d s after %s had started again"):format((run.staging_s - run.last_start_s) // 1,
      run.last_pod)
    or ("while %s was being replaced"):format(run.last_pod or "a pod")
end

local function describe_switch(check, plain)
  local summary, late = check.upgrade, find_operation(check, "rollback-late")
  local first = summary.switch
  local texts = { "Once all members are known to be new, the cluster turns staged compaction on \z
    by itself. GET /api/v1/cluster then shows compaction_commit.enabled." }
  texts[#texts + 1] = first and ("That happened in %d of %s, at the earliest %d s into the \z
    rollout, %s (seed %d)."):format(summary.switch_runs, counted(plain.runs, "run"),
    first.staging_s // 1, describe_moment(first), first.seed)
  texts[#texts + 1] = summary.switch_runs < summary.rolled_out_runs and ("In %d of %s it was \z
    still off after the rollout, because a pod that joins under an old leader counts as old until \z
    it restarts."):format(summary.rolled_out_runs - summary.switch_runs, counted(plain.runs, "run"))
    or nil
  texts[#texts + 1] = summary.late_switch and ("Restarting the new pods turned it on in %d of %s.")
    :format(summary.late_switch_runs, counted(late.runs, "run"))
  return table.concat(texts, " ")
end

local function describe_rollback(check, name, when)
  local operation = find_operation(check, name)
  if not operation or operation.verdict == "error" or operation.verdict == "skipped" then
    return nil
  end
  local runs = counted(operation.runs, "run")
  if operation.locked_out_runs > 0 then
    return ("%s: it came too late in %d of %s. %s Only a backup leads back."):format(when,
      operation.locked_out_runs, runs, operation.refused_runs > 0
        and "The cluster refused old pods at join."
        or "Old pods skip the new commands in the Raft log, so their lists of files diverge.")
  end
  return ("%s: no old pod was locked out in %s.%s"):format(when, runs, operation.is_trial and ""
    or (" With the upgrade, users notice %s."):format(describe_effects(operation)))
end

local function describe_pause(check)
  local pause, operation = check.upgrade.pause, find_operation(check, "upgrade-pause")
  if not pause or pause.paused_runs < operation.runs then return nil end
  local runs = counted(operation.runs, "run")
  return ("To postpone the switch, set spec.updateStrategy.rollingUpdate.partition to 1 in the \z
    new StatefulSet %s, which keeps one old pod. Do not let that pod be deleted or evicted: %s")
    :format(pause.workload, operation.locked_out_runs > 0
      and ("after the other pods had restarted too, that locked it out in %d of %s.")
        :format(operation.locked_out_runs, runs)
      or ("that locked it out in none of %s, but it depends on which pod leads."):format(runs))
end

--- Returns true for a rollout with a failure that no run shows, such as a change that Kubernetes refuses.
---@param operation table
---@return boolean
function upgrade.is_partial(operation)
  return operation.name == "upgrade"
    and list.filter(operation.symptoms, function(each) return not each.mean end)[1] ~= nil
end

--- Returns how long the upgrade takes and what users notice, or nil if its runs did not show that.
---@param check table
---@return string?
function upgrade.summary(check)
  local plain = find_operation(check, "upgrade")
  if not plain or plain.verdict == "error" or plain.locked_out_runs > 0 then return nil end
  if upgrade.is_partial(plain) then
    return "The runs omit a part of this rollout, so its duration and its harm are unknown."
  end
  local summary = check.upgrade
  local texts = { describe_duration(summary, plain),
    ("Users notice %s."):format(describe_effects(plain)) }
  texts[#texts + 1] = plain.lost_buffers + plain.unregistered_files > 0
    and "Pause writes for the rollout." or nil
  texts[#texts + 1] = summary.hashing_s and ("Each new pod first hashes all its files, which \z
    takes %s with this --data and --disk."):format(seconds(summary.hashing_s))
  texts[#texts + 1] = summary.held_back[1] and ("The simulation also replaces the pods that a \z
    partition or OnDelete holds back in %s."):format(table.concat(summary.held_back, ", "))
  texts[#texts + 1] = summary.is_partial and "Some pods keep an older release. Upgrading them \z
    will be one-way, so check that step too." or nil
  return table.concat(texts, " ")
end

--- Returns the rows of the section about a one-way upgrade. There are none for any other.
---@param check table
---@return html.Row[]
function upgrade.details(check)
  local summary, plain = check.upgrade or {}, find_operation(check, "upgrade")
  if summary.release_change ~= "one_way" or not plain then return {} end
  return {
    { "switch", { describe_switch(check, plain) } },
    { "roll-back", list.map(ROLLBACKS,
      function(row) return describe_rollback(check, table.unpack(row)) end) },
    { "pause", { describe_pause(check) } },
  }
end

--- Returns what Arc's release notes add to the runs of a one-way upgrade.
---@param check table
---@return string[]
function upgrade.cautions(check)
  return list.map(upgrade.details(check)[1] and check.upgrade.cautions or {},
    function(code) return CAUTIONS[code] end)
end

return upgrade
