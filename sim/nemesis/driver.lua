-- Schedules a nemesis that has actions or protocol events. It injects the faults of nemesis.c, and runs the actions of
-- actions.lua concurrently. This module runs in the sandbox of a scenario.
local actions = require "sim.nemesis.actions"
local draw = require "sim.nemesis.draw"
local tables = require "replisim.tables"

local driver = {}

-- A swarm includes each kind with one of these probabilities, multiplied by the kind's weight. The weighted kinds have
-- many variants, or take part in most defects.
local SWARM_SHARES = { 0.06, 0.1, 0.16 }
local WEIGHTS = { kill = 4, stop = 3, rotate = 3, partition = 3, disk = 4, hostile = 3, link = 2,
  snapshot = 2, pause = 2, leader = 2, corrupt = 2 }
-- Within a run these kinds are drawn more often, so that each of their variants occurs.
local REPEATS = { hostile = 4, disk = 2 }
-- These kinds take effect in any cluster. Each swarm has one, so that no run is without a fault.
local BASIC = { kill = true, stop = true, partition = true, pause = true, disk = true }

--- The state of a nemesis, which every action receives.
---@class nemesis.Context
---@field c replisim.Cluster
---@field rng replisim.Rng
---@field draw table the module sim.nemesis.draw
---@field native table the functions and times of script_nemesis.c
---@field config table<string, any> the keys that actions have changed for all nodes
---@field busy table<any, boolean> the nodes, action names and locks that running actions hold
---@field added table<string, integer> how many nodes each action has added
---@field forced_count integer
---@field is_within_model boolean the option `within_model`
---@field former? replisim.Cluster another cluster, whose volumes `wrong_volume` uses
local Context = {}
Context.__index = Context

--- Draws how long a fault lasts, in seconds.
---@return number
function Context:period()
  return draw.seconds(self.rng, self.native.heal_min_s, self.native.heal_max_s)
end

--- Draws the options of a call.
---@param call string
---@param given? table<string, any>
---@return table
function Context:options(call, given)
  return draw.options(self.rng, call, given)
end

--- Draws configuration keys, as `draw.config` does.
---@param share number
---@param use "all"|"some"|"extreme"
---@param has_preview? boolean
---@return table<string, any>
function Context:draw_config(share, use, has_preview)
  local config = draw.config(self.rng, share, use, nil, has_preview)
  return self.is_within_model and draw.keep_within_model(config) or config
end

--- Returns false if `within_model` forbids a crash of the node now.
---@param node replisim.Node
---@return boolean
function Context:may_crash(node)
  return not self.is_within_model or self.native.spares_process(node)
end

--- Returns false if a pod with another name has replaced the node.
---@param node replisim.Node
---@return boolean
function Context:exists(node)
  return #draw.some(self.rng, self.c:nodes(), function(each) return each == node end) > 0
end

--- Starts the node, unless it was replaced.
---@param node replisim.Node
function Context:start(node)
  if self:exists(node) then node:start() end
end

--- Waits as an operator does: running out of patience violates nothing. Returns whether the condition holds.
---@param patience_s number
---@param holds fun(): any
---@return boolean
function Context:await(patience_s, holds)
  local deadline_s = self.c:now() + patience_s
  while not holds() and self.c:now() < deadline_s do self.c:sleep("50ms..250ms") end
  return holds() and true or false
end

--- Returns whether the action can be applied to the node now.
local function is_eligible(self, action, node)
  local pod = node:pod()
  return node:up() and (action.is_attack or not self.busy[node])
    and (action.on ~= "pod" or pod and pod.machine)
    and (not action.takes_down or self.native.may_take_down(node))
end

local action_count = 0 -- the running actions of all nemeses

--- Starts the action on `target`, or else on another node that is eligible.
local function start_action(self, name, target)
  local action, c = actions.by_name[name], self.c
  local nodes = draw.some(self.rng, c:nodes(), function(node)
    return is_eligible(self, action, node)
  end)
  local lock = action.is_exclusive and "cluster" or name
  if #nodes == 0 or self.busy[lock] or self.is_within_model and action.leaves_model then return end
  local node = draw.some(self.rng, nodes, function(each) return each == target end)[1]
    or self.rng:pick(nodes)
  local is_done = false
  action_count = action_count + 1
  self.busy[lock], self.busy[node] = true, self.busy[node] or action.takes_down
  -- The end of the scenario must not cut an action off while it has a node stopped.
  c:eventually("the action " .. name .. " ends", function() return is_done end, "1h")
  c:go(function()
    if self:exists(node) and action.run(self, node) ~= false then
      self.native.note_action()
      c:sometimes("action " .. name, true)
    end
    if action.takes_down then self.busy[node] = nil end
    self.busy[lock], is_done = nil, true
    action_count = action_count - 1
  end)
end

--- Injects a fault or starts an action, on `target` if that is possible.
local function perform(self, kind, target)
  if actions.by_name[kind] then
    start_action(self, kind, target)
  else
    self.native.inject(kind, target)
  end
end

--- Appends all faults and actions to a list.
local function append_all_kinds(kinds)
  table.move(tables.nemesis, 1, #tables.nemesis, #kinds + 1, kinds)
  for _, action in ipairs(actions.list) do kinds[#kinds + 1] = action.name end
  return kinds
end

--- Lists the requested kinds that fit this cluster, and warns of those that were named and do not.
local function list_kinds(self, names)
  local has_controllers = #self.native.controllers(self.c) > 0
  local function fits(name) return actions.fits(name, has_controllers, self.is_within_model) end
  local kinds = {}
  for _, name in ipairs(names) do
    if name == "everything" then
      append_all_kinds(kinds)
    elseif name == "crash" then
      kinds[#kinds + 1] = "kill"
    elseif fits(name) then
      kinds[#kinds + 1] = name
    else
      local reason = actions.fits(name, has_controllers) and "is outside the fault model"
        or has_controllers and "works only without Kubernetes controllers"
        or "needs a Kubernetes controller before that call"
      self.native.warn("c:nemesis left out the action ", "'" .. name .. "'",
        ", which " .. reason .. ".")
    end
  end
  return draw.some(self.rng, kinds, fits)
end

local function draw_swarm(c, kinds)
  local rng = c.rng
  local share = rng:pick(SWARM_SHARES)
  local basic = draw.any(rng, draw.some(rng, kinds, function(name) return BASIC[name] end))
  local swarm = draw.some(rng, kinds, function(name)
    local weight = WEIGHTS[name] or actions.by_name[name] and actions.by_name[name].weight or 1
    if name == "upgrade" and #c:nodes{ release = "current" } == 0 then return true end
    return name == basic or rng:chance(math.min(1, share * weight))
  end)
  for row = 1, #swarm do
    for _ = 2, REPEATS[swarm[row]] or 1 do swarm[#swarm + 1] = swarm[row] end
  end
  return #swarm > 0 and swarm or { draw.any(rng, kinds) }
end

---@return string[]
function driver.list_all_kinds()
  return append_all_kinds{ "everything" }
end

---@param c replisim.Cluster
---@return string[]
function driver.list_events(c)
  return c:protocol_events()
end

local latest ---@type nemesis.Context?

--- Returns true if damage to the node's file would take no last copy. Before a nemesis has started, it returns false.
---@param node replisim.Node
---@param path string
---@return boolean
function driver.spares_file(node, path)
  return latest ~= nil and latest.native.spares_file(node, path)
end

--- Returns false if the latest nemesis would not crash the node now, because of `within_model`.
---@param node replisim.Node
---@return boolean
function driver.may_crash(node)
  return latest == nil or latest:may_crash(node)
end

--- Returns true if the node may stop gracefully and lose its volume now. A nemesis must have started.
---@param node replisim.Node
---@return boolean
function driver.may_discard_volume(node) return assert(latest).native.may_discard_volume(node) end

--- Returns the keys that decide how fast the node can work. A nemesis must have started.
---@param node replisim.Node
---@return table<string, number> settings see native_settings in script_nemesis.c
function driver.settings(node) return assert(latest).native.settings(node) end

--- Returns true while a fault or an action of any nemesis lasts.
---@return boolean
function driver.is_active()
  return action_count > 0 or latest ~= nil and latest.native.has_faults()
end

--- Returns the time that the final checks would allow for copying all files, in seconds. A nemesis must have started.
---@return number
function driver.convergence_limit_s() return assert(latest).native.convergence_limit_s() end

--- Returns the keys that the actions of the latest nemesis have changed for all nodes, or nil. A new node needs them.
---@return table<string, any>?
function driver.changed_config()
  local config = assert(latest).config
  return next(config) and config or nil
end

--- Counts a fault that the scenario has injected itself as one of the latest nemesis.
function driver.note_fault() assert(latest).native.note_action() end

--- Starts a nemesis without a schedule, and returns a function that injects one fault or action now.
---@param c replisim.Cluster
---@param options table the options `heal`, `max_down`, `recoverable` and `within_model` of c:nemesis
---@return fun(kind: string, target: replisim.Node?)
function driver.start_manual(c, options)
  c:nemesis{ faults = { "everything" }, swarm = false, every = "24h", heal = options.heal,
    max_down = options.max_down, recoverable = options.recoverable,
    within_model = options.within_model }
  local self = assert(latest)
  return function(kind, target) perform(self, kind, target) end
end

--- Starts a nemesis that injects nothing, unless this module has started one.
--- A nemesis without actions and events does not use this module.
---@param c replisim.Cluster
function driver.ensure_started(c)
  if latest == nil then driver.start_manual(c, {}) end
end

--- Starts the nemesis. script_nemesis.c has validated the options.
---@param c replisim.Cluster
---@param options table the options of c:nemesis
---@param native table
function driver.start(c, options, native)
  local rng = c.rng
  local self = setmetatable({ c = c, rng = rng, draw = draw, native = native, config = {},
    busy = {}, added = {}, forced_count = 0,
    is_within_model = options.within_model == true }, Context)
  latest = self
  local kinds, events = list_kinds(self, options.faults or tables.nemesis), options.events or {}
  if options.swarm ~= false then kinds = draw_swarm(c, kinds) end

  -- Faults interact when they meet on one node, so in some runs a fault often follows the previous one to its node.
  local stickiness, previous = rng:pick{ 0, 0.5, 0.8 }, nil
  local function inject(target)
    if #kinds == 0 or c:now() >= native.until_s or native.has_returned() then return end
    local is_sticking = previous and rng:chance(stickiness) and self:exists(previous)
    target = target or is_sticking and previous or draw.any(rng, c:nodes{ up = true })
    previous = target
    perform(self, rng:pick(kinds), target)
  end
  local function milliseconds(seconds) return math.floor(seconds * 1000) end
  c:every(("%dms..%dms"):format(milliseconds(native.every_min_s), milliseconds(native.every_max_s)),
    function() inject(rng:chance(0.25) and c:leader() or nil) end)
  draw.at_events(c, events, native.every_max_s * #events, function(node)
    inject(rng:pick{ node, node, node, c:leader() or node, false } or nil)
  end)
end

return driver
