-- The actions of c:nemesis: procedures of operators and attackers, and faults that take several calls. They use the
-- ordinary calls of scenarios, so a recording shows each step. Other faults continue while an action runs, so after
-- each wait a node may be down or replaced.

---@class nemesis.Action
---@field name string
---@field about string
---@field run fun(self: nemesis.Context, node: replisim.Node): boolean? returns false if it did nothing
---@field on? "pod"|"bare" needs a node with a controller, or a cluster without controllers
---@field takes_down? boolean begins only while `max_down` allows the node to be down
---@field is_exclusive? boolean never runs concurrently with another exclusive action
---@field is_attack? boolean may begin while another action works on the node
---@field leaves_model? boolean is outside the fault model
---@field weight? number multiplies the probability that a swarm includes the action

local actions = { list = {}, by_name = {} }

---@param name string
---@param about string
---@param traits table
---@param run fun(self: nemesis.Context, node: replisim.Node): boolean?
local function action(name, about, traits, run)
  traits.name, traits.about, traits.run = name, about, run
  actions.list[#actions.list + 1], actions.by_name[name] = traits, traits
end

local PATIENCE_S = 20 -- how long an operator waits for a node before the next step
local KILLS_MAX = 50 -- how often an operator takes a node down again before giving up its volume
local GENERATION_INDEXES = 100000000000 -- the log indexes of each generation (behaviour.md 15.5)
local NODES_MAX = 2 -- how many nodes each action may add to the cluster
local MESSAGE_TYPES = { "FetchFile", "FetchFile", "FetchFileAck", "ForwardApply", "ForwardApply",
  "ForwardApplyAck", "Heartbeat", "HeartbeatAck", "JoinRequest", "JoinResponse", "LeaveNotify",
  "AppendEntries", "AppendEntriesResult", "RequestVote", "RequestVoteResult", "InstallSnapshot",
  "TimeoutNow", "ReadIndex", "Leave" }
local EMPTY_VOLUME = { identity = "stable", volume = "lost" }
-- A captured message has these fields as texts, which the attacker's calls do not accept.
local READ_ONLY = { cluster_name = true, sender_addr = true, timestamp = true }

local function merged(base, changes)
  local result = {}
  for key, value in pairs(base) do result[key] = value end
  for key, value in pairs(changes) do result[key] = value end
  return result
end

local function await_ready(self, node)
  return self:await(PATIENCE_S, function() return node:ready() end)
end

local function await_exit(self, node)
  return self:await(PATIENCE_S, function() return not node:up() end)
end

local function grace(self)
  return self.rng:pick{ 0.05, 1, 3, 30, 30, 30 }
end

--- Ends the process by a graceful stop, a crash or a power cut.
local function halt(self, node, way)
  if (way or self.rng:int(1, 2)) == 1 or not self:may_crash(node) then
    node:stop{ grace = grace(self) }
  else
    node:kill(self:options("n:kill"))
  end
end

--- Calls `step` for all nodes concurrently, and waits until each call has returned.
local function concurrently(self, nodes, step)
  local remaining = #nodes
  for _, node in ipairs(nodes) do
    self.c:go(function()
      step(node)
      remaining = remaining - 1
    end)
  end
  self.c:wait(function() return remaining == 0 end, "1h", "the concurrent steps of an action end")
end

local function has_preview(self)
  for _, node in ipairs(self.c:nodes()) do
    if self.draw.is_preview(node.release) then return true end
  end
  return false
end

--- Restarts every node with these keys, one at a time, including the nodes that appear meanwhile.
local function roll_out(self, keys, release)
  local is_done = {}
  self.config = merged(self.config, keys)
  while true do
    local pending = self.draw.some(self.rng, self.c:nodes(), function(n) return not is_done[n] end)
    local node = self.draw.any(self.rng, pending)
    if not node then return end
    is_done[node] = true
    node:restart{ config = self.config, release = release, down = "0s..1s" }
    await_ready(self, node)
  end
end

--- Starts a node with an outdated log, and keeps it down whenever `may_run` is false, until `has_caught_up` is true.
--- An operator who has waited in vain gives the node an empty volume.
local function supervise_start(self, node, may_run, has_caught_up)
  local deadline_s, has_started = self.c:now() + 3 * PATIENCE_S + self.native.heal_max_s, false
  local kill_count = 0 -- The start itself may make `may_run` false, as with a twin's address.
  while self:exists(node) and not (has_started and has_caught_up()) do
    local is_late = self.c:now() >= deadline_s
    if may_run() then
      if not node:up() then node:start() end
      if is_late then return end
      has_started = true
    else
      if node:up() then
        node:kill{ host = false }
        kill_count = kill_count + 1
      end
      if is_late or kill_count >= KILLS_MAX then return node:replace(EMPTY_VOLUME) end
      has_started = false
    end
    self.c:sleep("20ms")
  end
end

--- Adds a node, unless this action has added enough.
local function add(self, name, options)
  self.added[name] = (self.added[name] or 0) + 1
  if self.added[name] > NODES_MAX then return nil end
  options.config = next(self.config) and self.config or nil
  return self.c:add(options)
end

-- Operators --------------------------------------------------------------------------------------

action("rollout", "all pods are replaced, one at a time", { takes_down = true, is_exclusive = true,
  on = "bare", weight = 2 }, function(self)
  local options = self:options("n:replace", { grace = grace(self), start_delay = "0s..2s" })
  local is_volume_lost = options.volume ~= "keep"
  options.identity = options.identity or "new"
  for _, node in ipairs(self.rng:shuffle(self.c:nodes())) do
    if node:ready("/ready") then -- It runs, and is not being replaced already.
      options.volume = is_volume_lost and self.native.may_discard_volume(node) and "lost" or "keep"
      local successor = node:replace(options)
      self:await(PATIENCE_S, function() return not node:ready() end)
      await_ready(self, successor)
    end
  end
end)

action("reconfigure", "all nodes are restarted with other values of some keys",
  { takes_down = true, is_exclusive = true, on = "bare" }, function(self)
  roll_out(self, self:draw_config(0.1, "all", has_preview(self)))
end)

action("upgrade", "all nodes are restarted with the release `current`",
  { takes_down = true, is_exclusive = true, on = "bare", weight = 3 }, function(self)
  -- The wire protocol of a preview is not settled, so nothing is known about a mix with `current`.
  if #self.c:nodes{ release = "current" } == #self.c:nodes() or has_preview(self) then
    return false
  end
  roll_out(self, {}, "current")
end)

action("secret", "the shared secret is changed in three rolling restarts",
  { takes_down = true, is_exclusive = true, on = "bare", weight = 0.6 }, function(self, node)
  if #self.c:nodes{ release = "current" } < #self.c:nodes() or self.config.second_shared_secret then
    return false
  end
  local old, new = self.native.secret(node), "secret-" .. self.rng:int(1, 1000000)
  roll_out(self, { second_shared_secret = new })
  roll_out(self, { shared_secret = new, second_shared_secret = old })
  roll_out(self, { second_shared_secret = "" })
end)

action("misconfigure", "one node runs for a while with extreme values, or with a wrong secret",
  { takes_down = true, is_exclusive = true, on = "bare" }, function(self, node)
  local choices = { { shared_secret = "wrong" }, { shared_secret = " " },
    { cluster_name = "other" }, { enabled = false }, { replication_enabled = false },
    { nonce_memory_size = 8 }, self:draw_config(0.2, "extreme") }
  -- Only the last two choices are within the fault model.
  local keys = choices[self.rng:int(self.is_within_model and #choices - 1 or 1, #choices)]
  local is_normal = {}
  for _, each in ipairs(self.c:nodes()) do is_normal[each] = each ~= node end
  node:restart{ config = merged(self.config, keys), down = "0s..1s" }
  self.c:sleep(self:period())
  -- A new node may be a successor, which has inherited the keys. One may appear during any restart.
  repeat
    local left = self.draw.some(self.rng, self.c:nodes(), function(n) return not is_normal[n] end)
    for _, each in ipairs(left) do
      is_normal[each] = true
      if self:exists(each) then each:restart{ config = self.config, down = 0 } end
    end
  until #left == 0
end)

action("stop_together", "several nodes or all stop or crash at once, regardless of max_down",
  { takes_down = true, is_exclusive = true, weight = 2 }, function(self)
  local nodes = self.draw.some(self.rng, self.c:nodes{ up = true }, self.rng:pick{ 0.6, 1 })
  local way, spread = self.rng:pick{ 1, 1, 2, false }, self.rng:pick{ 0, "0s..20ms", "0s..3s" }
  concurrently(self, nodes, function(node)
    self.c:sleep(spread)
    halt(self, node, way)
    self.c:sleep(self:period())
    self:start(node)
  end)
  return #nodes > 0
end)

action("scale_out", "a node is added", { on = "bare", weight = 2 }, function(self, node)
  return add(self, "scale_out", self:options("c:add", { zone = node.zone })) ~= nil
end)

action("scale_in", "a node is removed with its volume, and may be added again",
  { takes_down = true, on = "bare" }, function(self, node)
  local is_last_writer = node.role == "writer" and #self.c:nodes{ role = "writer", up = true } < 2
  if not self.native.may_discard_volume(node) then return false end
  node:stop{ volume = "lost", grace = self.rng:pick{ 3, 30, 30 } }
  self.c:sleep(self:period())
  local leader = self.c:leader()
  if is_last_writer or self.rng:chance(0.5) then
    self:start(node)
  elseif leader and not node:up() and self.rng:chance(0.5) then
    leader:propose{ type = "RemoveNode", node_id = node.id }
  end
end)

action("twin", "a second pod starts with the id of one that still runs",
  { takes_down = true, on = "bare", weight = 1.5, leaves_model = true },
  function(self, node)
  if self.rng:chance(0.6) then self.c.net:isolate(node, { for_ = self:period() }) end
  self.c:sleep("0s..2s")
  local twin = self:exists(node) and add(self, "twin", { id = node.id })
  if not twin then return false end
  self.c:sleep(2 * self:period())
  if self.rng:chance(0.5) then
    local either = self.rng:pick{ node, twin }
    halt(self, either)
    self.c:sleep(self:period())
    self:start(either)
  end
end)

local function other_voters(self, node)
  return self.draw.some(self.rng, self.c:nodes(), function(other)
    return other ~= node and self.native.is_voter(other)
  end)
end

--- Returns whether a node may start on an earlier state of a voter's volume. behaviour.md 15.6: restore one voter at a
--- time, while the others run, reach each other and have a leader. A single other voter cannot lead.
local function may_restore(self, node, voters)
  local leader = self.c:leader()
  if #voters == 0 or #voters > 1 and not leader then return false end
  for _, voter in ipairs(voters) do
    local is_led = #voters == 1 or voter == leader or self.native.reaches(voter, leader)
    if not (is_led and self.native.reaches(node, voter)) then return false end
  end
  return true
end

action("restore", "a node goes back to an earlier snapshot of its volume",
  { takes_down = true, is_exclusive = true, on = "bare", weight = 1.5, leaves_model = true },
  function(self, node)
  if #other_voters(self, node) == 0 then return false end
  local snapshot, was_voter = node:snapshot_volume(), self.native.is_voter(node)
  self.c:sleep(self:period())
  if not self:await(PATIENCE_S, function() return self.native.may_lose_volume(node) end) then
    return false
  end
  halt(self, node)
  if not self:exists(node) or node:up() then return false end
  if #other_voters(self, node) == 0 then
    node:start()
    return false
  end
  local log_end = self.native.log_end(node)
  was_voter = was_voter or self.native.is_voter(node)
  node:restore_volume(snapshot)
  supervise_start(self, node, function()
    return not was_voter or may_restore(self, node, other_voters(self, node))
  end, function() return self.native.log_end(node) >= log_end end)
  await_ready(self, node)
end)

action("restore_all", "all nodes go back to snapshots of their volumes, which loses newer files",
  { takes_down = true, is_exclusive = true, on = "bare", weight = 0.6, leaves_model = true },
  function(self)
  local snapshots = {}
  for _, node in ipairs(self.c:nodes()) do snapshots[node] = node:snapshot_volume() end
  self.c:sleep(self:period())
  -- A pod that is being replaced has a second process or volume, which would escape the restore.
  local function is_restorable(node) return snapshots[node] and node:ready("/ready") end
  if not self:await(PATIENCE_S, function()
    return #self.draw.some(self.rng, self.c:nodes(), is_restorable) == #self.c:nodes()
  end) then return false end
  local nodes = self.c:nodes()
  for _, node in ipairs(nodes) do node:kill() end
  for _, node in ipairs(nodes) do node:restore_volume(snapshots[node]) end
  for _, node in ipairs(nodes) do node:start() end
end)

--- behaviour.md 17.3: a copy that does not reach its original takes its place, and is then a restored volume.
local function supervise_copy(self, copy, original)
  supervise_start(self, copy, function()
    local voters = self.draw.some(self.rng, other_voters(self, copy), function(voter)
      return voter ~= original
    end)
    return not self.native.is_voter(copy) or self.native.reaches(copy, original)
      or may_restore(self, copy, voters)
  end, function()
    return not copy:up()
      or copy:ready() and self.native.log_end(copy) >= self.native.log_end(original)
  end)
end

action("wrong_volume", "a new pod starts on a copy of a peer's volume, or on another cluster's",
  { is_exclusive = true, on = "bare", leaves_model = true },
  function(self, source)
  if source.release ~= "current" then return false end
  if self.rng:chance(0.5) then
    self.former = self.former or self.c:cluster{ name = "former", readers = self.rng:int(0, 1) }
    self.former:flush{ files = 3, bytes = "1KiB" }
    self.c:sleep("1s")
    source = self.rng:pick(self.former:nodes())
  end
  local node = add(self, "wrong_volume", { role = source.role, release = "current" })
  if not node then return false end
  node:kill()
  node:restore_volume(source:snapshot_volume(), { from = source })
  if self.native.log_end(node) > 0 then supervise_copy(self, node, source) else node:start() end
  self.c:sleep("1s")
  if await_exit(self, node) and self:exists(node) then node:replace(EMPTY_VOLUME) end
end)

action("neighbour", "another cluster starts on the network, perhaps without a licence",
  { weight = 0.5 }, function(self)
  if self.added.neighbour then return false end
  self.added.neighbour = 1
  local is_licensed = self.rng:chance(0.5)
  local other = self.c:cluster{ name = "neighbour", readers = 1,
    share_secret = self.rng:chance(0.5), license = { clustering = is_licensed } }
  if is_licensed then other:flush{ bytes = "1KiB" } end
end)

-- node.md, "Recover from a lost majority": keep the lost nodes down if they cannot reach the survivor.
action("force", "all nodes but one are lost, and a new cluster is forced on the survivor",
  { takes_down = true, is_exclusive = true, on = "bare", weight = 1.5, leaves_model = true },
  function(self, survivor)
  if not survivor:ready() or #self.c:nodes{ release = "current" } < #self.c:nodes() then
    return false
  end
  if self.rng:chance(0.5) then -- The survivor's log is then behind the committed one.
    local period = self:period()
    self.c.net:isolate(survivor, { for_ = period })
    self.c:sleep(period * 0.9)
    if self.rng:chance(0.6) then self.c:truncate_log{ wait = false } end
    self.c:sleep(period * 0.09)
  end
  self.forced_count = self.forced_count + 1
  if not (self:exists(survivor) and survivor:ready()) or self.forced_count > 3 then return false end
  local nodes = self.c:nodes()
  if self.native.log_end(survivor) == 0 then return false end
  for _, node in ipairs(nodes) do node:kill(self:options("n:kill")) end
  local option = { force_new_cluster = self.forced_count + 1 }
  survivor:start(option)
  local function is_forced(node)
    return self.native.log_end(node) >= self.forced_count * GENERATION_INDEXES
  end
  concurrently(self, nodes, function(node)
    local delay_s = self:period()
    local due_s = self.c:now() + delay_s
    if node == survivor then
      while not self:await(delay_s + 1, function() return is_forced(node) end) and self:exists(node)
        and self.native.log_end(node) > 0 and self.c:now() < due_s + 2 * PATIENCE_S do
        node:kill{ host = false } -- A fault has interrupted the start.
        node:start(option)
      end
      self.c:sleep(delay_s)
      self:start(node)
    elseif self.rng:chance(0.3) then
      if self:exists(node) then node:replace(merged(EMPTY_VOLUME, { start_delay = delay_s })) end
    else
      supervise_start(self, node, function()
        return self.c:now() >= due_s and is_forced(survivor) and self.native.reaches(node, survivor)
      end, function() return is_forced(node) end)
    end
  end)
  if self.rng:chance(0.3) and self:exists(survivor) and survivor:ready() then
    survivor:restart(option) -- The option was left in the manifest, and must have no effect.
  end
end)

-- Faults -----------------------------------------------------------------------------------------

local function take_away(self, node, period)
  if self.rng:chance(0.5) then self.c.net:isolate(node, { for_ = period }) else halt(self, node) end
end

action("fall_behind", "a node misses a part of the log that is then dropped, and needs a snapshot",
  { takes_down = true, weight = 2.5 }, function(self, node)
  local period = self:period()
  take_away(self, node, period)
  self.c:sleep(period * 0.75)
  self.c:truncate_log{ wait = false }
  self.c:sleep(period * 0.25)
  local damaged = self.rng:chance(0.2) and self.rng:pick{ node, self.c:leader() }
  if damaged and damaged.release == "current" and self:exists(damaged) then
    damaged:corrupt_snapshot(self:options("n:corrupt_snapshot", { incoming = damaged == node }))
    self:start(node)
    await_exit(self, damaged)
    if self:exists(damaged) then damaged:corrupt_snapshot(false) end
    self:start(damaged)
  end
  self:start(node)
end)

action("outage", "a node is away for one to eleven minutes, regardless of heal and until_",
  { takes_down = true, weight = 0.6 }, function(self, node)
  local period = self.rng:pick{ 70, 70, 330, 660 }
  take_away(self, node, period)
  self.c:sleep(period)
  self:start(node)
end)

action("crash_loop", "a node ends several times in a row, a few events after it has started",
  { takes_down = true, weight = 2 }, function(self, node)
  for _ = 1, self.rng:int(1, 3) do
    if not self:may_crash(node) then return end
    local event = self.c:events(node) + self.draw.magnitude(self.rng, 1, 100)
    node[self.rng:pick{ "kill_at", "kill_at", "stop_at" }](node, { event = event })
    self:await(90, function() return not node:up() end)
    self:start(node)
    self.c:sleep("1ms")
    if not node:up() then return end
  end
end)

action("bad_disk_restart", "a node crashes and starts again while its disk has a fault",
  { takes_down = true, weight = 2.5 }, function(self, node)
  self.native.inject("disk", node)
  self.c:sleep(self:period() / 4)
  halt(self, node, self.native.may_lose_volume(node) and 2 or 1)
  self:start(node)
end)

action("cut_off_crash", "a node is cut off, and crashes before its new files are registered",
  { takes_down = true, weight = 2 }, function(self, node)
  local period = self:period()
  self.c.net:isolate(node, { for_ = period + self.rng:pick{ 0, self:period() } })
  self.c:sleep(period)
  halt(self, node, 2)
  self:start(node)
end)

action("resize", "a volume is nearly too small for its files for a while", {}, function(self, node)
  local used_bytes = 0
  for _, file in ipairs(self.c:manifest()) do
    used_bytes = used_bytes + math.max(0, file.size_bytes) -- Arc registers negative sizes.
  end
  node:resize(1 + used_bytes * self.rng:int(90, 150) // 100)
  self.c:sleep(2 * self:period())
  -- A successor has a volume of the same size.
  for _, each in ipairs(self.c:nodes()) do each:resize("1TiB") end
end)

action("memory", "allocations of a node fail", { weight = 1.5 }, function(self, node)
  if not self:may_crash(node) then return false end
  local period = self:period()
  node:memory{ fail = self.rng:pick{ 0.002, 0.01, 0.05, 0.3 }, for_ = period }
  self.c:sleep(period)
  if not node:up() then self:start(node) end
end)

action("firewall", "a firewall forgets idle connections", {}, function(self, node)
  local options = self:options("c.net:firewall", { for_ = 3 * self:period() })
  self.c.net:firewall(node, "all", options)
end)

-- Attackers --------------------------------------------------------------------------------------

--- Returns an attacker on the links of the node, and the next message of a random type, if one passes in time.
local function capture(self, node)
  local attacker, message = self.c:attacker{ on_path = { node, "all" } }, nil
  for _ = 1, 2 do
    self.c:go(function()
      local seen = attacker:capture{ type = self.rng:pick(MESSAGE_TYPES) }
      if not seen.to:find("^attacker") then message = message or seen end
    end)
  end
  self:await(2 * self:period(), function() return message end)
  return attacker, message
end

--- Returns another value for one field of the message.
local function forge_field(self, message)
  local changes = {}
  for key, value in pairs(message.fields) do
    if math.type(value) == "integer" and value >= 0 then
      changes[#changes + 1] = { [key] = self.rng:pick{ 0, value + 1, value + 1000 } }
    elseif type(value) == "string" and not READ_ONLY[key] then
      changes[#changes + 1] = { [key] = self.rng:pick{ "", value:sub(1, -5), value .. "AAAA" } }
    end
  end
  return self.draw.any(self.rng, changes)
end

action("replay", "an attacker sends a message again: later, changed, or to another node",
  { is_attack = true, weight = 1.5 }, function(self, node)
  local attacker, message = capture(self, node)
  if not message then return false end
  attacker:replay(message)
  for _ = 1, 3 do
    attacker:replay(message, { to = self.rng:chance(0.4) and self.rng:pick(self.c:nodes()) or nil,
      fields = self.rng:chance(0.5) and forge_field(self, message) or nil,
      after = self:period() / 2 })
  end
  attacker:send(node, message.bytes:sub(1, self.rng:int(1, #message.bytes)))
end)

action("tamper", "an attacker changes a field of passing messages", { is_attack = true },
  function(self, node)
  local attacker, message = capture(self, node)
  local fields = message and forge_field(self, message)
  if not (message and fields) then return false end
  attacker:tamper(self:options("a:tamper",
    { type = message.type, fields = fields, for_ = self:period() }))
end)

action("drop", "an attacker discards the messages of one type", { is_attack = true, weight = 2 },
  function(self, node)
  local attacker = self.c:attacker{ on_path = { node, "all" } }
  attacker:drop(self:options("a:drop",
    { type = self.rng:pick(MESSAGE_TYPES), for_ = self.draw.NEVER }))
  self.c:sleep(2 * self:period())
  attacker:stop()
end)

-- Kubernetes -------------------------------------------------------------------------------------

local POD = { on = "pod", takes_down = true, weight = 4 }

local function any_controller(self)
  return self.c:controller(self.rng:pick(self.native.controllers(self.c)))
end

-- An undo returns to the previous revision, so no rollout of any nemesis may come between a broken one and its undo.
local awaits_undo = {} -- by controller name

action("revision", "a controller rolls out a revision, which may be broken and is then undone",
  merged(POD, { weight = 5 }), function(self)
  local controller, is_broken = any_controller(self), self.rng:chance(0.2)
  if awaits_undo[controller.name] then return false end
  awaits_undo[controller.name] = is_broken
  local began_s = self.c:now()
  controller:rollout{ wait = false, crash_after = is_broken and self:period() / 2,
    config = self:draw_config(0.03, "some") }
  self:await(is_broken and self:period() or 3 * PATIENCE_S,
    function() return controller:status().complete end)
  if not is_broken then return end
  local undone_s = self.c:now()
  controller:undo{ wait = false }
  awaits_undo[controller.name] = false
  if self:await(PATIENCE_S, function() return controller:status().complete end) then return end
  -- A StatefulSet does not roll back a pod that is not ready, so Kubernetes' manual tells the operator to delete it.
  for _, event in ipairs(controller:events()) do
    local is_recent = event.time >= began_s and event.time <= undone_s
    local node = event.reason == "Created" and is_recent and event.node
    if node and node:pod() then node:delete_pod() end
  end
end)

action("replicas", "a controller is scaled up or down, and back", merged(POD, {}), function(self)
  local controller = any_controller(self)
  local replicas = controller:status().replicas
  controller:scale(math.max(0, replicas + self.rng:pick{ -2, -1, -1, 1, 1 }), { wait = false })
  self.c:sleep(2 * self:period())
  controller:patch{ replicas = replicas }
end)

action("delete_pod", "a pod is deleted or evicted", merged(POD, {}), function(self, node)
  if self.rng:chance(0.7) then
    node:delete_pod(self:options("n:delete_pod",
      { force = self.is_within_model and self.draw.NEVER or nil }))
  else
    node:evict(self:options("n:evict", { for_ = self:period() }))
  end
end)

action("drain", "a Kubernetes Node is drained", merged(POD, {}), function(self, node)
  local host = self.c:machine(node)
  host:cordon()
  host:drain{ timeout = PATIENCE_S }
  self.c:sleep(self:period())
  host:uncordon()
end)

action("host", "a Kubernetes Node loses power or the control plane, or is destroyed",
  merged(POD, {}), function(self, node)
  local host = self.c:machine(node)
  if self.rng:chance(0.2) and self.native.may_lose_volume(node) then return host:destroy() end
  local outage = self.rng:pick{ "power_off", "disconnect" }
  host[outage](host, self:options("m:" .. outage))
  self.c:sleep(self:period())
  -- The successor of a pod that is deleted by force can run beside it.
  local may_force = outage == "power_off" or not self.is_within_model
  if may_force and node:pod() and self.rng:chance(0.4) then node:delete_pod{ force = true } end
  self.c:sleep(self:period())
  host:recover()
end)

--- Returns a line for each action, with its name and what it does.
---@return string
function actions.describe()
  local lines = {}
  for row, each in ipairs(actions.list) do
    lines[row] = ("    %-13s %s\n"):format(each.name, each.about)
  end
  return table.concat(lines)
end

--- Returns false for an action that needs Kubernetes controllers where there are none, or the reverse.
---@param name string
---@param has_controllers boolean
---@param is_within_model? boolean also excludes the actions that are outside the fault model
---@return boolean
function actions.fits(name, has_controllers, is_within_model)
  local traits = actions.by_name[name] or {}
  return traits.on ~= (has_controllers and "bare" or "pod")
    and not (is_within_model and traits.leaves_model)
end

return actions
