-- Explains the data that a run lost: files, the rows in Arc's write buffers, and what follows later from either.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local releases = require "sim.base.lua.releases"
local setting = require "sim.tools.import.manifest.setting"
local words = require "reports.lag.words"

local loss = {}

loss.DRY_RUN = "ARC_RECONCILIATION_MANIFEST_ONLY_DRY_RUN"

--- By the `cause` of a lost buffer: the end of its sentence, and what to do if the search finds no patch.
local BUFFER_CAUSES = {
  buffer = { "the write-ahead log is off" },
  shutdown = { "the pod stops before its last flush",
    "Give Arc more than its pause of 10 s to stop: set terminationGracePeriodSeconds to at least \z
    30 s more than preStop, and server.shutdown_timeout to at least 30." },
  ["wal-discarded"] = { "this version of Arc deletes its write-ahead log when it starts" },
  ["wal-purged"] = { "the flush failed, and the stop deletes the write-ahead log",
    "Give the writers larger volumes." },
  ["wal-unsynced"] = { "the write-ahead log was not synced",
    "Set ARC_WAL_SYNC_MODE=fdatasync in the writers." },
  ["wal-volume"] = { "the write-ahead log is lost with the volume" },
  ["wal-failed"] = { "the volume has no room for the write-ahead log",
    "Give the writers larger volumes." },
  ["wal-stalled"] = { "the write-ahead log was waiting for the disk" },
  ["wal-unread"] = { "the write-ahead log could not be read" },
  ["flush-failed"] = { "the flush failed, and the write-ahead log is off" },
}
local TURN_WAL_ON = "set ARC_WAL_ENABLED=true in the writers, with wal.directory on their data \z
  volume. Leave the write-ahead log off in readers."

--- Returns true if a write-ahead log would save the buffers of these pods, and would not double their rows.
---@param workload preflight.Workload
---@return boolean
function loss.is_wal_sound(workload)
  local facts = releases.ingest(workload.exact_release)
  return facts.has_buffer and facts.wal_recovers and not facts.replays_flushed_rows
end

--- Returns true if a setting, or a release without a defect, can prevent any loss in an operation that kills writers.
--- After a power loss that also needs a volume that outlives the Node, and without `wal.ack_mode` a synced log may
--- still lose its last moment.
---@param model preflight.Model
---@param cuts_power? boolean
---@return boolean
function loss.is_preventable(model, cuts_power)
  local has_remedy = false
  for _, workload in ipairs(model.workloads) do
    if workload.role == "writer" and workload.replicas > 0 then
      local facts, volume = releases.ingest(workload.exact_release), workload.volume
      local keeps_volume = not cuts_power or volume.kind:find("Claim") and not volume.is_pinned
      if not (facts.has_buffer and keeps_volume) then return false end
      has_remedy = has_remedy or facts.has_ack_mode or not facts.wal_recovers
        or not setting.of(workload, "ARC_WAL_ENABLED").flag
        or setting.of(workload, "ARC_WAL_SYNC_MODE").text == "async"
    end
  end
  return has_remedy or not cuts_power
end

--- Returns the result without the lost files that a retained claim still has, and their totals if there are any. Those
--- files are not destroyed: scaling out brings them back.
---@param result table
---@return table, { count: integer, bytes: integer, pod: string? }?
function loss.separate_stranded(result)
  local lost, totals = result.lost, result.lost.on_claims
  if not totals then return result end
  local rest, stranded = list.copy(result), list.copy(totals)
  rest.lost = { count = lost.count - totals.count, bytes = lost.bytes - totals.bytes,
    files = list.filter(lost.files, function(file) return not file.on_claim end) }
  stranded.pod = list.map(lost.files, function(file) return file.on_claim and file.pod end)[1]
  return rest, stranded
end

--- Returns the lost buffers of a run, and the number of its lost files.
---@param result table
---@return table[], integer
function loss.split(result)
  local buffers = {}
  for _, entry in ipairs(result.lost.files) do buffers[#buffers + 1] = entry.writes and entry end
  return buffers, result.lost.count - #buffers
end

--- Returns the name of the defect that explains all that a run lost, except files that had no time to be copied. A log
--- that is off counts too if turning it on would save nothing.
---@param result table
---@param workload? preflight.Workload
---@return string?
function loss.find_defect(result, workload)
  local buffers, file_count = loss.split(result)
  if not (buffers[1] and workload) or releases.ingest(workload.exact_release).wal_recovers
    or file_count > 0 and result.service.avoidable_loss.count > 0 then
    return nil
  end
  for _, buffer in ipairs(buffers) do
    if buffer.cause ~= "wal-discarded" and buffer.cause ~= "buffer" then return nil end
  end
  return "wal-deleted-at-start"
end

--- Returns the clause that says why a log in this directory saves nothing.
---@param log import.MisplacedLog
---@return string
function loss.describe_misplaced(log)
  return ("the write-ahead log in %s %s"):format(log.directory, log.fate)
end

--- Returns the reason for a lost buffer, and advice if there is any.
---@param cause string
---@param workload? preflight.Workload
---@return string, string?
local function explain_cause(cause, workload)
  local reason, advice = table.unpack(BUFFER_CAUSES[cause])
  if not workload then return reason, advice end
  if cause == "wal-unsynced" and releases.ingest(workload.exact_release).has_ack_mode then
    return "wal.ack_mode is queued, so writes are acknowledged before the log is synced",
      "Set ARC_WAL_ACK_MODE=durable in the writers."
  elseif cause == "shutdown" and releases.by_name[workload.release].divides_shutdown_timeout then
    return reason, "Arc pauses for a fifth of server.shutdown_timeout (6 s by default, at most \z
      10 s) before it flushes. Set terminationGracePeriodSeconds to at least preStop plus that \z
      timeout, which is 30 s by default."
  end
  return reason, advice
end

local function advise_upgrade(workload, next_step)
  local needs_stop = releases.find_full_stop((workload or {}).version, releases.newest.version)
  return ("Upgrade to Arc %s%s, and then %s"):format(releases.newest.version,
    needs_stop and " (stop all pods for that)" or "", next_step)
end

local function describe_buffers(buffers, subject, workload)
  local bytes, cause = 0, buffers[1].cause
  for _, buffer in ipairs(buffers) do
    bytes = bytes + buffer.size_bytes
    cause = buffer.had_time and buffer.cause or cause
  end
  local reason, advice = explain_cause(cause, workload)
  local log = workload and workload.wal
  if log and log.is_enabled and (cause == "shutdown" or cause == "flush-failed") then
    reason = ("%s, and %s"):format(cause == "shutdown" and reason or "the flush failed",
      loss.describe_misplaced(log))
  elseif log and log.is_enabled and cause == "buffer" then
    reason = loss.describe_misplaced(log)
    advice = ("Set ARC_WAL_DIRECTORY to %s in the writers."):format(log.better_directory
      or "a directory on a volume claim, outside storage.local_path,")
    if not loss.is_wal_sound(workload) then
      advice = advise_upgrade(workload, "s" .. advice:sub(2))
    end
  elseif cause == "buffer" and workload and loss.is_wal_sound(workload) then
    advice = TURN_WAL_ON:gsub("^s", "S")
  elseif cause == "buffer" then
    reason = reason .. "; in this version of Arc it would lose or double rows too"
    advice = advise_upgrade(workload, TURN_WAL_ON)
  end
  return ("%s of acknowledged rows are lost from the write buffer of %s%s, because %s"):format(
    format.bytes(bytes), subject or "a writer", #buffers > 1 and " and others" or "", reason),
    advice
end

--- Returns the clause that explains why files had no other copy, or "".
---@param result table
---@return string
local function explain_files(result)
  for _, entry in ipairs(result.lost.files) do
    if entry.shutdown_timeout_s then
      return (", because shutdown_timeout (%g s) ended the handover"):format(
        entry.shutdown_timeout_s)
    end
  end
  return result.service.avoidable_loss.count == 0 and ", before there was time to make a copy" or ""
end

--- Returns the clause of the symptom "lost", and advice if there is any.
---@param result table a run that lost something
---@param subject? string the pod that the symptom names
---@param workload? preflight.Workload that of the pod
---@return string, string?
function loss.describe(result, subject, workload)
  local buffers, count = loss.split(result)
  local clause, advice
  if buffers[1] then clause, advice = describe_buffers(buffers, subject, workload) end
  if clause and count == 0 then return clause, advice end
  local bytes = result.lost.bytes
  for _, buffer in ipairs(buffers) do bytes = bytes - buffer.size_bytes end
  return ("%s (%s) %s lost%s%s%s"):format(words.counted(count, "file"), format.bytes(bytes),
    count == 1 and "is" or "are", subject and " with " .. subject or "",
    explain_files(result),
    clause and (". So are the rows in %s"):format(words.counted(#buffers, "write buffer")) or ""),
    advice
end

--- Returns true if the pods refuse queries from their start until they have every registered file.
---@param workload preflight.Workload
---@return boolean
function loss.has_query_gate(workload)
  return releases.by_name[workload.release].is_arc
    and setting.of(workload, "ARC_CLUSTER_QUERY_GATE_ON_CATCHUP").flag == true
end

--- Returns a clause and advice if the pod refuses queries at the end of a run that lost a registered file.
---@param result table
---@param pod table an entry of `service.pods`
---@return string?, string?
function loss.describe_closed_gate(result, pod)
  for _, entry in ipairs(pod.lane[#pod.lane].state == "refusing" and result.lost.files or {}) do
    if entry.committed_s then
      return ("a lost file stays registered, so %s refuses all queries after a restart, as does \z
        every pod with the query gate"):format(pod.subject),
        "Delete the entry of each lost file with Arc's DELETE /api/v1/cluster/files (26.09.2 or \z
        later), or turn ARC_CLUSTER_QUERY_GATE_ON_CATCHUP off until you have. To prevent the \z
        loss, give the writers volumes that outlive their Nodes."
    end
  end
end

--- Returns true if Arc's sweepOrphanStorage deletes the unregistered files of these pods.
---@param workload? preflight.Workload
---@return boolean
function loss.deletes_orphans(workload)
  return workload ~= nil and releases.by_name[workload.release].is_arc
    and setting.of(workload, "ARC_RECONCILIATION_ENABLED").flag == true
    and setting.of(workload, loss.DRY_RUN).flag == false
end

return loss
