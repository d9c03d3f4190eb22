-- The changes that `replisim check` can recommend. The modules in remedies/ say when each applies, and what it patches.
local addresses = require "sim.tools.check.remedies.addresses"
local controllers = require "sim.tools.check.remedies.controllers"
local list = require "sim.base.lua.list"
local many_files = require "sim.tools.check.remedies.many_files"
local placement = require "sim.tools.check.remedies.placement"
local pods = require "sim.tools.check.remedies.pods"
local services = require "sim.tools.check.remedies.services"
local settings = require "sim.tools.check.remedies.settings"
local volumes = require "sim.tools.check.remedies.volumes"

---@class preflight.Change
---@field name string
---@field size integer how much it costs its user; of two that do the same, the smaller is recommended
---@field helps string the kinds of symptom that it can remove
---@field propose fun(site: preflight.Site): preflight.Proposal? returns nil if the change does not apply
---@field operations? string the only operations that it can affect
---@field is_for_all? boolean the workloads must agree in it, so it is never applied to only some
---@field is_safeguard? boolean manifests that need it fail against a baseline that did not
---@field is_tuning? boolean it corrects no known mistake, so it is tried only for what the other changes leave

local ANY = "lost unregistered stuck incomplete no_reader no_writer no_leader visible"
local ROLLOUTS = "rolling-restart upgrade"

--- The changes, by ascending size. Of equal sizes the earlier is preferred.
---@class preflight.Changes
---@field [integer] preflight.Change
local changes = {}

local function row(size, name, helps, propose, change)
  change = change or {}
  change.size, change.name, change.helps, change.propose = size, name, helps, propose
  changes[#changes + 1] = change
end

local function tuning(...)
  row(...)
  changes[#changes].is_tuning = true
end

row(1, "shared-secret", "cannot_start", settings.shared_secret, { is_for_all = true })
row(1, "clustering", "cannot_start " .. ANY,
  settings.switch_on("ENABLED", "Clustering is off in @."))
row(1, "replication", "cannot_start " .. ANY,
  settings.switch_on("REPLICATION_ENABLED", "Replication is off in @, so its pods copy no files."))
row(1, "catch-up", "lost stuck incomplete", settings.switch_on("REPLICATION_CATCHUP_ENABLED",
  "Catch-up is off in @, so a pod does not fetch the files that it missed."))

row(1, "readiness-probe", "cannot_start " .. ANY, pods.readiness_probe)
row(1, "liveness-probe", "cannot_start stuck no_reader no_leader",
  pods.health_probe("livenessProbe"))
row(1, "startup-probe", "cannot_start stuck no_reader no_leader", pods.health_probe("startupProbe"))
row(1, "probe-address", "cannot_start", pods.probe_address)
row(1, "raft-address", "cannot_start", addresses.advertise)
row(1, "service-selector", "cannot_start",
  services.correct "service_selects_none service_wrong_role")
row(1, "service-port", "cannot_start", services.correct "service_closed_port")
row(1, "service-endpoints", "cannot_start", services.correct "service_unready_pods")
row(1, "traffic-policy", "cannot_start", services.correct "service_local_traffic")
row(1, "route-port", "cannot_start", services.correct "route_unknown_port")
row(1, "dns-policy", "cannot_start", services.dns_policy)
row(1, "network-policy", "cannot_start", services.network_policy)
row(1, "probe-host", "cannot_start", services.probe_host)
row(1, "volume-mount", "cannot_start " .. ANY, volumes.volume_mount)

row(1, "published-addresses", "unregistered stuck incomplete no_reader no_writer no_leader",
  controllers.publish_addresses)
row(1, "update-strategy", ANY, controllers.update_strategy, { operations = ROLLOUTS })

row(1, "reader-without-log", "cannot_start", settings.reader_without_log)
row(1, "shutdown-timeout", "lost unregistered no_leader", settings.shutdown_timeout)
row(1, "reconciliation-dry-run", "lost", settings.reconciliation_dry_run)
row(2, "write-ahead-log", "lost", settings.write_ahead_log)

row(2, "single-budget", "stuck", placement.single_budget, { operations = "node-drain" })
row(2, "disruption-budget", "lost stuck no_reader no_writer no_leader", placement.budget,
  { operations = "node-drain" })

row(2, "raft-bootstrap", "cannot_start " .. ANY, settings.raft_bootstrap)
row(2, "pre-vote", "no_leader no_writer", settings.pre_vote)
row(2, "no-pre-vote", "stuck no_leader no_writer", settings.no_pre_vote_in_upgrade)
tuning(2, "seeds", "cannot_start unregistered stuck no_leader", settings.seeds,
  { is_for_all = true })
row(2, "grace-period", "lost unregistered stuck incomplete no_leader", pods.enough_grace)
row(2, "probe-patience", "stuck no_reader no_writer no_leader", pods.probe_patience)
row(2, "failover", "no_writer stuck incomplete", many_files.failover)
-- This precedes the query gate, so it is tried only if the user's manifests have one.
row(2, "await-hashing", "no_reader", pods.await_hashing)
row(2, "query-gate", "incomplete", settings.query_gate)
row(2, "max-staleness", "incomplete", settings.max_staleness)
tuning(2, "shorter-max-staleness", "incomplete", settings.shorter_max_staleness)
tuning(2, "longer-max-staleness", "no_reader", settings.longer_max_staleness)
for _, default in ipairs(settings.DEFAULTS) do
  row(2, "default-" .. default.key:match("%.(.*)"):gsub("_", "-"), ANY, settings.restore(default))
end
row(2, "burst-queue", "stuck incomplete visible", many_files.burst_queue)
row(2, "reconciliation-interval", "stuck incomplete visible", many_files.rescan_interval)
row(2, "flush-interval", "stuck incomplete no_reader", many_files.flush_interval)
tuning(2, "fetch-timeout", "lost stuck incomplete",
  settings.tune("REPLICATION_FETCH_TIMEOUT_MS", 60000, settings.transfer_ms,
    "Pods of @ abandon the download of a file after %d ms."))
tuning(2, "serve-timeout", "lost stuck incomplete",
  settings.tune("REPLICATION_SERVE_TIMEOUT_MS", 120000,
    function(site) return 2 * settings.transfer_ms(site) end,
    "Pods of @ stop sending a file after %d ms."))
tuning(3, "pull-queue", "stuck incomplete", settings.tune("REPLICATION_QUEUE_SIZE", 1024,
  function(site) return site.model.is_arc and math.max(1024, 2 * site.load.file_count) or 1024 end,
  "Pods of @ drop downloads when more than %d are waiting."))
tuning(3, "pull-workers", "incomplete", settings.tune("REPLICATION_PULL_WORKERS", 4, 16,
  "Pods of @ download too few files in parallel (%d)."))
tuning(3, "longer-grace-period", "lost unregistered no_leader", pods.grace(45))
tuning(3, "pre-stop", "lost unregistered", pods.pre_stop)
tuning(3, "min-ready", "lost unregistered no_reader no_writer no_leader", pods.min_ready,
  { operations = ROLLOUTS })
row(4, "pod-management", "unregistered stuck no_reader no_leader", controllers.parallel)

row(4, "node-pin", "cannot_start " .. ANY, placement.unpin_node,
  { operations = "start node-drain node-loss zone-loss" })
row(4, "zone-pin", "cannot_start " .. ANY, placement.unpin_zone, { operations = "start zone-loss" })

row(4, "volume-size", "no_room stuck", volumes.volume_size)
row(5, "volume-claim", ANY, volumes.volume_claim)
tuning(6, "long-grace-period", "lost", pods.grace())
row(7, "pods-behind-service", "cannot_start", services.pods_behind_service)
row(7, "readers", "lost no_reader", controllers.replicas("reader", 2, "@ has a single pod."))
row(7, "voters", "lost stuck no_leader", controllers.voters)
row(7, "writers", ANY, controllers.replicas("writer", 3,
  "@ has fewer than three pods, so it cannot tolerate the loss of one."))
row(8, "stateful-set", ANY, volumes.stateful_set)

local SAFEGUARDS = [[ readiness-probe published-addresses update-strategy write-ahead-log
  disruption-budget grace-period query-gate pod-management volume-claim readers voters writers ]]
for _, change in ipairs(changes) do
  change.is_safeguard = SAFEGUARDS:find("%s" .. change.name:gsub("%p", "%%%0") .. "%s") ~= nil
end

--- How messages refer to the changes whose names do not say which setting they change.
changes.SETTINGS = {
  ["published-addresses"] = "publishNotReadyAddresses", ["seeds"] = "seed addresses",
  ["node-pin"] = "choice of Nodes", ["zone-pin"] = "choice of zones",
  ["pre-stop"] = "preStop", ["pod-management"] = "podManagementPolicy",
  ["min-ready"] = "minReadySeconds", ["stateful-set"] = "the kind of controller",
  ["await-hashing"] = "minReadySeconds", ["burst-queue"] = "pull queue",
  ["readers"] = "number of readers", ["voters"] = "number of voters",
  ["writers"] = "number of writers", ["pre-vote"] = "pre-vote", ["no-pre-vote"] = "pre-vote",
  ["write-ahead-log"] = "write-ahead log", ["shutdown-timeout"] = "server.shutdown_timeout",
}

--- Returns the set of the names of --without-fix, and a message if one is unknown.
---@param words string[] each may list several names, separated by commas
---@return table<string, true>, string?
function changes.parse_names(words)
  local known = table.concat(list.map(changes, function(change) return change.name end), " ")
  local names = list.set_of((table.concat(words, " "):gsub(",", " ")))
  for name in pairs(names) do
    if not list.set_of(known)[name] then
      return names, ('--without-fix: "%s" is not a remedy; choose from %s')
        :format(name, (known:gsub(" ", ", ")))
    end
  end
  return names
end

return changes
