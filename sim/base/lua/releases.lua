-- Facts about the releases (sim/base/release_facts.c). Modules ask for a fact, and never compare the name of a release.
local native = ...
local releases = {}

---@class releases.Preview an item of the member `previews` of the JSON documents
---@field release string
---@field version string
---@field commit string
---@field text string the notice that accompanies every verdict about the release

---@class releases.Facts
---@field name string
---@field first_version? string the oldest version of Arc that selects the release
---@field version? string the version of Arc that the release models exactly, such as "26.09.4"
---@field preview_commit? string the commit that the model follows, if Arc has not released that version
---@field preview? releases.Preview set if `preview_commit` is
---@field stop_delay_s integer how long a node keeps working after SIGTERM, with the default `shutdown_timeout`
---@field is_arc boolean the release is a model of Arc
---@field honours_server_host boolean all of its versions listen on the address in `server.host`
---@field refuses_unknown_roles boolean a node with an unknown role does not start
---@field all_nodes_vote boolean every member votes
---@field only_writers_vote boolean readers and compactors never vote
---@field manages_votes boolean the leader moves votes from absent nodes to reachable ones
---@field empty_volume_votes boolean a voter that returns on an empty volume is still a voter
---@field uses_pre_vote boolean a voter asks the others before it starts an election
---@field hashes_unknown_copies boolean a node hashes the files that an older release has left, at its first start
---@field verifies_files boolean a node checks the contents of its files when it starts
---@field hands_over_files boolean a stopping node waits until others have its files
---@field retries_registrations boolean a writer retries a registration that has failed
---@field recovers_flushes boolean a starting node registers what an earlier process left unregistered
---@field merges_atomically boolean a merged file replaces its sources in one step
---@field stages_compaction boolean once all nodes can stage compaction, the cluster refuses nodes that cannot
---@field divides_shutdown_timeout boolean the pause after SIGTERM is at most a fifth of `shutdown_timeout`
---@field has_failover_switch boolean only `failover_enabled` replaces a failed primary writer
---@field rescans boolean a node looks for missing files every `replication_reconciliation_interval_seconds`
---@field renews_idle_connections boolean a follower dials the leader again after an idle period

--- The facts by the name of the release. `pairs` visits Arc's releases from the oldest to the newest, then `current`.
---@type table<string, releases.Facts>
releases.by_name = native.release_facts()

---@class releases.Ingest
---@field has_buffer boolean writes are acknowledged before they are in a file
---@field has_ack_mode boolean a write is acknowledged after the log is synced, unless `wal.ack_mode` is "queued"
---@field keeps_wal_local boolean the write-ahead log is not streamed to readers
---@field wal_recovers boolean the write-ahead log saves the buffer in a crash
---@field replays_flushed_rows boolean recovery doubles the rows that were flushed before the crash
---@field registers_last_flush boolean the file that a stopping writer makes is registered
---@field honours_shutdown_timeout boolean
---@field has_ready_write boolean the path /ready/write exists
---@field has_ready_read boolean the path /ready/read exists
---@field guards_metrics boolean with authentication, the paths of metrics need a token
---@field fences_writes boolean only the primary writer takes writes
---@field precedes_query_gate boolean the version is too old to know `query_gate_on_catchup`

local known_ingest = {}

--- Returns the rules of ingest for the name of a release or a version of Arc.
---@type fun(release: string): releases.Ingest
releases.ingest = function(name)
  known_ingest[name] = known_ingest[name] or native.ingest_facts(name)
  return known_ingest[name]
end

---@class releases.Defect a row of protocol/release_defects.c
---@field name string for a scenario's `cluster.without`
---@field text string completes "In Arc 26.09.4, ..."
---@field scenario string the name of a scenario that shows it
---@field explains string the kinds of symptom of `check` that it can cause, separated by spaces
---@field fixed_in? string the first later version of Arc without it
---@field fixed_in_preview? string if `fixed_in` is known only as a preview, the commit that its model follows

--- Returns the defects of a release or a version of Arc, the most common causes of symptoms first.
---@type fun(release: string): releases.Defect[]
releases.defects = native.defects

--- Returns Arc's versions up to and including a release or a version, the oldest first. Returns false if the text
--- selects no model of Arc.
---@type fun(release: string): { name: string, refuses_predecessors: boolean }[]|false
releases.history = native.history

--- Returns the versions that refuse their predecessors and that an upgrade or a downgrade crosses, the oldest first.
--- Returns nil if there are none, or if either side is not Arc.
---@param old_version? string an image tag, a version, or the name of a release, which stands for its last version
---@param new_version? string
---@return string[]?
function releases.find_full_stop(old_version, new_version)
  local old, new = releases.history(old_version or ""), releases.history(new_version or "")
  if not (old and new) then return nil end
  local crossed = {}
  for index = math.min(#old, #new) + 1, math.max(#old, #new) do
    local version = old[index] or new[index]
    if version.refuses_predecessors then crossed[#crossed + 1] = version.name end
  end
  return crossed[1] and crossed
end

local arc_names = {}
for name, facts in pairs(releases.by_name) do
  arc_names[#arc_names + 1] = facts.is_arc and name or nil
  --- The newest release that models a released version of Arc.
  releases.newest = facts.version and not facts.preview_commit and facts or releases.newest
end

--- Returns the previews among the releases of the rows, each once. Unknown names are skipped.
---@param ... { release: string }[] lists, such as the workloads of several models
---@return releases.Preview[]
function releases.previews(...)
  local is_member, previews = {}, {}
  for _, rows in ipairs { ... } do
    for _, row in ipairs(rows) do is_member[row.release] = true end
  end
  for name, facts in pairs(releases.by_name) do
    previews[#previews + 1] = is_member[name] and facts.preview or nil
  end
  return previews
end

--- Returns true if a node hashes all its files when it changes from one release to the other.
---@param old string
---@param new string
---@return boolean
function releases.starts_hashing(old, new)
  return releases.by_name[new].hashes_unknown_copies
    and not releases.by_name[old].hashes_unknown_copies
end

--- Formats a set of releases, as in "phase2, arc and later Arc models". A release that only inherits changes no text.
---@param rows { release: string }[]
---@return string
function releases.format(rows)
  local is_member, words, since = {}, {}, #arc_names + 1
  for _, row in ipairs(rows) do is_member[row.release] = true end
  while is_member[arc_names[since - 1]] do since = since - 1 end
  for index = 1, since - 1 do
    words[#words + 1] = is_member[arc_names[index]] and arc_names[index] or nil
  end
  local later = arc_names[since] and arc_names[since] .. " and later Arc models"
  words[#words + 1] = since == 1 and "all Arc models" or later
  words[#words + 1] = is_member.current and "current" or nil
  return table.concat(words, ", ")
end

return releases
