-- Remedies that change the configuration of the nodes.
local edit = require "sim.tools.check.remedies.edit"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local loss = require "sim.tools.check.model.loss"
local patch = require "sim.tools.check.model.patch"
local releases = require "sim.base.lua.releases"
local setting = require "sim.tools.import.manifest.setting"

local settings = {}

local ARC_SHUTDOWN_S = 30 -- the default of Arc's server.shutdown_timeout
local WAL_IS_OFF =
  "The write-ahead log is off in @, so acknowledged rows are only in memory until a flush."

--- Returns a time limit for one file, which may share the link with many others.
function settings.transfer_ms(site) return 1000 * edit.copy_s(site, 32 * site.load.file_bytes) end

--- Returns a row's function that turns a switch on if it is explicitly off.
function settings.switch_on(key, cause, caution)
  return function(site)
    if edit.setting(site, key).flag == false then
      local proposal = edit.set(site, key, true, cause)
      proposal.caution = caution
      return proposal
    end
  end
end

--- Returns a row's function that moves a number to `wanted`, unless it is already beyond that.
function settings.tune(key, default, wanted, cause)
  return function(site)
    local old = math.tointeger(edit.setting(site, key).number or 0) or 0
    local new = type(wanted) == "function" and wanted(site) or wanted
    old = old > 0 and old or default
    if (new - old) * (new - default) > 0 or new == default and old < new then
      return edit.set(site, key, new, cause:format(old))
    end
  end
end

function settings.shared_secret(site)
  local variable, workload = "ARC_CLUSTER_SHARED_SECRET", site.workload
  if workload.settings[variable] then return end
  local name = site.model.application:gsub("[^%w.-]", "") .. "-shared-secret"
  local entry = { name = variable, valueFrom = { secretKeyRef = { name = name, key = "secret" } },
    value = patch.find(site.container.env, "name", variable) and patch.NULL }
  local namespace = workload.namespace:gsub("[^%w-]", ""):gsub("^.", " --namespace %0")
  return { cause = variable .. " is not set in @.", at = site.at .. ".env",
    text = ("Create the Secret %s, and set %s from it in @."):format(name, variable),
    command = ('kubectl create secret generic %s%s --from-literal=secret="$(openssl rand -hex 32)"')
      :format(name, namespace),
    spec = edit.container_patch(site, { env = { entry } }) }
end

function settings.seeds(site)
  local addresses = {}
  for _, other in ipairs(site.model.workloads) do
    local service = site.model.objects[other.object].value.spec.serviceName
    local port = setting.shown(other, "ARC_CLUSTER_COORDINATOR_ADDR"):match(":%d+$") or ":9100"
    for _, pod in ipairs(service and other.pods or {}) do
      local host = pod.name .. "." .. service
      -- The list may become part of a shell command in the container.
      if #addresses < 5 and (pod.role == "writer" or not site.model.is_arc)
        and host:find("^[%w.-]+$") then
        addresses[#addresses + 1] = host .. port
      end
    end
  end
  if #addresses == 0 or not site.workload.settings.ARC_CLUSTER_SEEDS then return end
  return edit.set(site, "SEEDS", table.concat(addresses, ","),
    "The seed addresses of @ omit pods that a restarted pod may need in order to rejoin.")
end

-- Moves the log to the data volume, and turns it on if it is off.
local function move_log(site, log)
  local proposal = edit.set_variable(site, "ARC_WAL_DIRECTORY", log.better_directory,
    ("In @, %s."):format(loss.describe_misplaced(log)))
  if log.is_enabled then return proposal end
  local both = edit.set_variable(site, "ARC_WAL_ENABLED", true, WAL_IS_OFF)
  both.text = both.text .. " " .. proposal.text
  both.spec = patch.merge(both.spec, proposal.spec, true)
  return both
end

function settings.write_ahead_log(site)
  local workload = site.workload
  if workload.role ~= "writer" or not loss.is_wal_sound(workload) then return end
  local log = workload.wal
  if log and log.better_directory then
    return move_log(site, log)
  elseif log and log.is_enabled then
    return nil
  elseif not setting.of(workload, "ARC_WAL_ENABLED").flag then
    return edit.set_variable(site, "ARC_WAL_ENABLED", true, WAL_IS_OFF)
  elseif releases.ingest(workload.exact_release).has_ack_mode then
    return setting.of(workload, "ARC_WAL_ACK_MODE").text == "queued"
      and edit.set_variable(site, "ARC_WAL_ACK_MODE", "durable",
        "Pods of @ acknowledge writes before the write-ahead log is synced.") or nil
  elseif setting.of(workload, "ARC_WAL_SYNC_MODE").text == "async" then
    return edit.set_variable(site, "ARC_WAL_SYNC_MODE", "fdatasync",
      "The write-ahead log of @ is never synced.")
  end
end

function settings.reconciliation_dry_run(site)
  return site.workload.role == "writer" and loss.deletes_orphans(site.workload)
    and edit.set_variable(site, loss.DRY_RUN, true,
      "Reconciliation in @ deletes the files that the cluster has not registered.") or nil
end

function settings.reader_without_log(site)
  for _, problem in ipairs(site.model.problems) do
    if problem.workload == site.workload.name and problem.code == "wal_on_reader" then
      return edit.set_variable(site, problem.variable, false, problem.text)
    end
  end
end

function settings.shutdown_timeout(site)
  local variable, workload = "ARC_SERVER_SHUTDOWN_TIMEOUT", site.workload
  local seconds = setting.of(workload, variable).number
  if site.model.is_arc and seconds and seconds > 0 and seconds < ARC_SHUTDOWN_S
    and releases.ingest(workload.exact_release).honours_shutdown_timeout
    and not releases.by_name[workload.release].divides_shutdown_timeout then
    return edit.set_variable(site, variable, ARC_SHUTDOWN_S, ("server.shutdown_timeout is %d s in \z
      @. Arc pauses for 10 s of it, and skips its last flush and leave notice when it runs out.")
      :format(seconds))
  end
end

--- The numbers that can cause a symptom if they are far from their default.
settings.DEFAULTS = {
  { key = "cluster.raft_election_timeout", value = 1000 },
  { key = "cluster.raft_heartbeat_timeout", value = 500 },
  { key = "cluster.health_check_interval", value = 5 },
  { key = "cluster.unhealthy_threshold", value = 3 },
  { key = "cluster.replication_retry_max_attempts", value = 3, is_minimum = true },
  { key = "cluster.replication_fetch_timeout_ms", value = 60000, is_minimum = true },
  { key = "cluster.replication_serve_timeout_ms", value = 120000, is_minimum = true },
  { key = "cluster.replication_queue_size", value = 1024, is_minimum = true },
  { key = "cluster.replication_pull_workers", value = 4, is_minimum = true },
  { key = "cluster.write_forward_timeout_ms", value = 60000, is_minimum = true },
  { key = "ingest.max_buffer_age_ms", value = 5000, is_maximum = true },
}

--- Returns a row's function that gives a setting its default, if the manifests change it.
function settings.restore(default)
  local variable = "ARC_" .. default.key:upper():gsub("%.", "_")
  return function(site)
    local old = setting.of(site.workload, variable).number or 0
    if old > 0 and (old < default.value and not default.is_maximum
      or old > default.value and not default.is_minimum) then
      return edit.set_variable(site, variable, default.value,
        ("%s is not %d, its default, in @."):format(default.key, default.value))
    end
  end
end

--- Returns true if the workload votes, and asks for pre-votes unless raft_pre_vote is off.
local function can_ask_pre_votes(workload)
  local facts = releases.by_name[workload.release]
  return workload.role == "writer" and facts.is_arc and facts.uses_pre_vote
end

local function replaces_voters_without_pre_vote(site)
  return list.filter(site.old_model and site.old_model.workloads or {}, function(workload)
    return workload.role == "writer" and not releases.by_name[workload.release].uses_pre_vote
  end)[1] ~= nil
end

function settings.pre_vote(site)
  return can_ask_pre_votes(site.workload) and not replaces_voters_without_pre_vote(site)
    and settings.switch_on("RAFT_PRE_VOTE",
      "Pre-vote is off in @, so a writer that returns deposes the leader.")(site) or nil
end

function settings.no_pre_vote_in_upgrade(site)
  if not (can_ask_pre_votes(site.workload) and replaces_voters_without_pre_vote(site))
    or edit.setting(site, "RAFT_PRE_VOTE").flag == false then
    return nil
  end
  local proposal = edit.set(site, "RAFT_PRE_VOTE", false, "New pods of @ ask for pre-votes, which \z
    old pods do not answer. One old and one new writer may then elect no leader.")
  proposal.caution = "Remove the variable once all pods are upgraded, which takes another rollout."
  return proposal
end

--- Returns a word of a command, or a script, with raft_bootstrap turned off.
local function without_bootstrap(text)
  for _, name in ipairs { "ARC_CLUSTER_RAFT_BOOTSTRAP", "raft_bootstrap" } do
    text = text:gsub("(" .. name .. "=[\"']?)[%w_${}]+", "%1false")
  end
  return (text:gsub("%-%-bootstrap", "--config=raft_bootstrap=false"))
end

--- Returns the proposal that edits the start script, which is in the container's command or in a ConfigMap.
local function edit_start_script(site)
  local text = "Turn raft_bootstrap off in the command or start script of @."
  for _, key in ipairs { "command", "args" } do
    local words = list.map(site.container[key] or {}, tostring)
    local rewritten = list.map(words, without_bootstrap)
    if not patch.are_equal(words, rewritten) then
      return { text = text, at = site.at .. "." .. key,
        spec = edit.container_patch(site, { [key] = rewritten }) }
    end
  end
  for number, object in ipairs(site.model.objects) do
    local data = object.value.kind == "ConfigMap" and object.value.data
    for key, script in json.pairs(patch.is_map(data) and data or {}) do
      if type(script) == "string" and without_bootstrap(script) ~= script then
        return { text = text, object = number, at = "data." .. key, replacement =
          patch.merge(object.value, { data = { [key] = without_bootstrap(script) } }) }
      end
    end
  end
end

function settings.raft_bootstrap(site)
  local old, volume = edit.setting(site, "RAFT_BOOTSTRAP"), site.workload.volume
  local is_founder = list.set_of(table.concat(site.model.bootstrap, " "))
  local has_founder = list.filter(site.workload.node_ids, function(id) return is_founder[id] end)[1]
  -- A script that chooses one pod does no harm while that pod keeps its volume.
  local can_start_empty = volume.is_pinned or not volume.kind:find("Claim")
  if not (old.flag or has_founder and can_start_empty) then return end
  local proposal = old.source == "command" and edit_start_script(site)
    or old.source and edit.set(site, "RAFT_BOOTSTRAP", false)
  if not proposal then return end
  proposal.cause =
    "With raft_bootstrap, pods of @ that start on an empty volume can form a second cluster."
  proposal.caution = site.workload.role == "writer"
    and "Apply this only after the cluster has formed." or nil
  return proposal
end

function settings.query_gate(site)
  if releases.ingest(site.workload.exact_release).precedes_query_gate then return end
  local is_routed = #list.filter(site.model.workloads,
    function(workload) return (workload.query_routes or {})[1] end) > 0
  if edit.setting(site, "QUERY_GATE_ON_CATCHUP").flag or not site.model.is_arc
    or site.workload.role == "compactor"
    or is_routed and not (site.workload.query_routes or {})[1] then
    return
  end
  local proposal = edit.set(site, "QUERY_GATE_ON_CATCHUP", true,
    "Pods of @ answer queries while they catch up, because /ready does not wait for that.")
  proposal.trade_off = "query-gate"
  proposal.price = "If a registered file is ever lost, each pod that restarts refuses all \z
    queries until you delete the file's entry."
  local hashing_s = edit.hashing_s(site)
  if hashing_s then
    proposal.caution = ("In this upgrade, each new pod refuses queries for \z
      up to %d s while it hashes its files. Without a longer minReadySeconds, all do so at once.")
      :format(hashing_s)
  end
  return proposal
end

function settings.shorter_max_staleness(site)
  if site.model.is_arc then return end
  local proposal = edit.set(site, "MAX_STALENESS", "1m",
    "Pods of @ stay ready too long while they are behind.")
  proposal.caution = "A bulk import can then take all readers out of the Service at once."
  return proposal
end

function settings.max_staleness(site)
  return (edit.setting(site, "MAX_STALENESS").number or 0) <= 0
    and settings.shorter_max_staleness(site) or nil
end

function settings.longer_max_staleness(site)
  return edit.setting(site, "MAX_STALENESS").text and edit.set(site, "MAX_STALENESS", "5m",
    "max_staleness is so short in @ that one late file makes all its pods unready.") or nil
end

return settings
