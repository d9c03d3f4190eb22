-- The themes of everything.lua. Most defects need several features of one subsystem at once, and features that are
-- drawn independently seldom meet. A seed with a theme enables most of the theme's features, and few others.
local actions = require "sim.nemesis.actions"
local draw = require "sim.nemesis.draw"
local tables = require "replisim.tables"

local themes = {}

--- Each text is a list of words. Except in `faults`, a word stands for all names that begin with it.
---@class everything.Theme
---@field operations? string rows of _workload.lua
---@field faults? string kinds and actions of c:nemesis; a repeated one is injected more often
---@field events? string protocol events
---@field keys? string configuration keys
---@field limits? string compiled-in limits
---@field background? string rows of _background.lua
---@field writers? integer the fewest writers
---@field has_snapshots? boolean nodes take snapshots every few seconds
---@field has_hot_paths? boolean the operations work on the same four paths
---@field is_long? boolean the run and its faults last minutes
---@field is_huge? boolean a file exceeds 4 GiB. Only the theme's features occur, since others would hash gigabytes.
---@field is_slow? boolean transfers take seconds
---@field is_large? boolean the manifest has many pages

---@type everything.Theme[]
local THEMES = {
  { -- transfers
    operations = "rewrite delete reuse_name burst", events = "download- serve- pull-",
    faults = "hostile hostile hostile link link late segment disk stop pause refuse corrupt",
    keys = "replication_retry replication_pull_workers", limits = "partial_files", is_slow = true,
    background = "hostile links disk_errors disk_delays" },
  { -- catch-up
    operations = "delete rewrite burst query merge damage", events = "barrier- walk- snapshot- started pull-begin",
    faults = "kill stop rotate fall_behind crash_loop bad_disk_restart remove corrupt refuse hostile",
    keys = "replication_queue_size replication_pull_workers replication_catchup_queue query_gate max_staleness",
    limits = "page_size", is_large = true, background = "brief_errors disk_delays leaders" },
  { -- registration and recovery
    operations = "rewrite reuse_name repeat_request delete odd_name",
    events = "file-stored flush-queued command- registration-done started barrier-end",
    faults = "kill cut_off_crash cut_off_crash partition leader bad_disk_restart stat_error crash_loop drop late stop snapshot",
    keys = "flush_leader_timeout shutdown_timeout", limits = "registrar_ forward_queue page_size",
    background = "brief_errors disk_errors disk_delays leaders" },
  { -- merges
    operations = "merge rewrite delete reuse_name query", events = "merge- file-removed file-deleted",
    faults = "kill cut_off_crash stop rotate disk bad_disk_restart fall_behind refuse remove hostile",
    keys = "max_staleness", limits = "merge_batch page_size", background = "brief_errors disk_errors disk_delays" },
  { -- full volumes
    operations = "merge rewrite reuse_name query damage", events = "merge- download-acked file-stored",
    faults = "resize resize disk hostile link stop", keys = "replication_retry", is_slow = true,
    background = "disk_space brief_errors links hostile", writers = 2 },
  { -- reconciliation
    operations = "reconcile reuse_name rewrite merge", events = "reconcile-",
    faults = "clock disk disk link late partition stat_error pause drop", limits = "page_size",
    background = "disk_errors disk_delays" },
  { -- members and votes
    operations = "demote", events = "leader- join- stop- peer-changed alias-",
    faults = "stop stop rotate leader partition kill rollout stop_together scale_in scale_out twin force restore",
    keys = "health_check_interval unhealthy_threshold flush_leader_timeout max_staleness shutdown_timeout",
    limits = "crowded_nodes", background = "leaders" },
  { -- hand-overs
    operations = "burst merge rewrite damage", events = "stop- handover- file-stored",
    faults = "stop stop rotate corrupt remove stat_error stop_together scale_in partition refuse drop",
    keys = "shutdown_timeout", limits = "handover_files page_size", background = "brief_errors disk_errors links" },
  { -- authentication and validation
    operations = "bad_command repeat_request odd_name", events = "join- stop- started",
    faults = "replay replay tamper rogue rogue flood clock misconfigure misconfigure secret neighbour stop",
    background = "attacks" },
  { -- lost, restored and copied volumes
    operations = "rewrite delete reuse_name merge repeat_request", events = "snapshot- leader- alias- started",
    faults = "force force restore restore restore_all twin wrong_volume rotate fall_behind snapshot",
    limits = "deletion_memory page_size", has_snapshots = true, writers = 2 },
  { -- many versions of a few paths
    operations = "reuse_name rewrite delete repeat_request reconcile merge",
    events = "reconcile-delete file- download-verified command-", faults = "kill stop partition late disk pause leader",
    background = "disk_delays", has_hot_paths = true, writers = 2 },
  { -- back-offs, rescans and other long timers
    operations = "delete merge query", events = "pull-end file-given-up merge-committed",
    faults = "refuse hostile hostile disk disk partition remove corrupt stop pause rotate drop firewall",
    keys = "replication_retry scrub_interval raft_snapshot_interval max_staleness", limits = "crowded_nodes page_size",
    background = "disk_errors", is_long = true },
}

local HUGE = { operations = "delete query scrub", events = "download- serve-", is_huge = true,
  faults = "kill stop stop partition pause rotate refuse remove" }

--- The theme of the busy runs (_busy.lua).
---@type everything.Theme
themes.BUSY = { operations = "query delete", events = "started barrier- walk- stop- handover-",
  faults = "stop stop kill leader fall_behind",
  keys = "replication_queue_size replication_pull_workers" }

--- The theme of the chains (_chain.lua).
---@type everything.Theme
themes.SIEGE = { operations = "rewrite delete reuse_name merge burst repeat_request", writers = 2, is_slow = true,
  keys = "replication_queue_size replication_pull_workers replication_retry", limits = "page_size" }

--- Draws a theme. An empty one leaves all features independent.
---@param rng replisim.Rng
---@param is_tiny boolean
---@return everything.Theme
function themes.draw(rng, is_tiny)
  return not is_tiny and rng:chance(0.015) and HUGE or rng:chance(0.7) and rng:pick(THEMES) or {}
end

--- Returns true for most of the names that one of the words begins, and false for all other names.
---@param rng replisim.Rng
---@param words? string
---@param name string
---@return boolean
function themes.enables(rng, words, name)
  for word in (words or ""):gmatch("%S+") do
    if name:sub(1, #word) == word then return rng:chance(0.7) end
  end
  return false
end

-- These events occur only in a preview release. Drawing them would change the runs of all other releases.
local PREVIEW_EVENTS = { ["staging-enabled"] = true, ["join-refused"] = true }

--- Draws the protocol events to react to: most of the theme's, and others with probability `share`.
---@param c replisim.Cluster
---@param share number
---@return string[]
function themes.draw_events(c, share)
  local words = c.drawn.theme.events
  local events = {}
  for _, event in ipairs(c:protocol_events()) do
    if not PREVIEW_EVENTS[event] then events[#events + 1] = event end
  end
  return draw.some(c.rng, events, function(event)
    return themes.enables(c.rng, words, event) or c.rng:chance(words and share / 5 or share)
  end)
end

--- Draws the faults of a theme: about half of its own, a random kind and a random action.
---@param rng replisim.Rng
---@param theme everything.Theme
---@return string[]
function themes.draw_faults(rng, theme)
  -- The first of these takes effect in any cluster, so that no run is without a fault.
  local faults = theme.is_huge and { "kill" } or { rng:pick{ "kill", "stop", "partition", "pause", "disk" },
    rng:pick(tables.nemesis), rng:chance(0.5) and rng:pick(actions.list).name or nil }
  for kind in (theme.faults or ""):gmatch("%S+") do faults[#faults + 1] = rng:chance(0.6) and kind or nil end
  return faults
end

return themes
