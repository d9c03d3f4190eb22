-- The core ending of everything.lua. The final checks heal all faults first, so they cannot see a node that makes no
-- progress while a fault stays. This ending gives up to two nodes faults that never heal. The others are the core, which
-- is healthy and has a majority of the votes. Its nodes crash or stop and restart, and files are flushed, merged and
-- deleted. Two rules apply:
--
-- 1. Each node of the core gets every file that the core has, in the time that the final checks would allow.
-- 2. No node that starts meanwhile is ready without such a file.
local draw, driver = require "sim.nemesis.draw", require "sim.nemesis.driver"
local background = require "_background"

local core = {}

local NODE_COUNT = 5 -- The cluster grows to this size, so that a majority remains without two nodes.
local RESTART_COUNT = 4 -- of nodes of the core, one after another
local VOTE_MOVE_S = 12 -- The leader moves a vote to a better role after 10 s without a change.
local ABSENT_PEER_S = 300 -- the default of the limit `absent_peer_s`
local FOR_EVER = "24h"

local function send_part(c, node, kind)
  node:hostile{ kind = kind, after_bytes = draw.magnitude(c.rng, 1 << 8, 1 << 15) }
end

local function stall(c, node) send_part(c, node, "stall") end

local function skew_clock(c, node)
  node:clock{ skew = c.rng:pick{ "-6m", "6m", "1h" } }
end

-- Each function gives a node a fault that stays. A repeated one is drawn more often.
local FAULTS = {
  stall, stall, stall, skew_clock, skew_clock,
  function(c, node) send_part(c, node, c.rng:pick{ "slow-drip", "short-body" }) end,
  function(c, node)
    node:hostile(draw.options(c.rng, "n:hostile", { p = 1, for_ = draw.NEVER, after_bytes = draw.NEVER }))
  end,
  function(c, node) c:attacker{ on_path = { node, "all" } }:drop{ to = node } end, -- Only Raft messages pass.
  function(c, node) c.net[c.rng:pick{ "isolate", "refuse", "blackhole" }](c.net, node) end,
  function(c, node)
    local others = draw.some(c.rng, c:nodes(), function(each) return each ~= node end)
    local from, to = table.unpack(c.rng:shuffle{ { node }, others })
    c.net:partition(from, to, { oneway = true })
  end,
  function(c, node)
    node:disk(c.rng:pick{ { full = true }, { read_error = 1 }, { write_error = 1 }, { stuck = FOR_EVER } })
  end,
  function(_, node) node:kill() end,
}

--- Returns true if a node of the core has the file, and `node` does not.
local function is_owed(members, node, path)
  if node:has(path) then return false end
  for _, member in ipairs(members) do
    if member:has(path) then return true end
  end
  return false
end

--- Applies rule 1 to these files, and returns when it is met. A nemesis must have started.
---@param c replisim.Cluster
---@param members replisim.Node[] the core
---@param paths string[]
function core.demand_files(c, members, paths)
  local deadline_s = c:now() + driver.convergence_limit_s()
  for _, node in ipairs(members) do
    for _, path in ipairs(paths) do
      if is_owed(members, node, path) then
        c:wait(function() return not is_owed(members, node, path) end,
          math.max(deadline_s - c:now(), 0.001), ("%s gets %s from the healthy core"):format(node.id, path))
      end
    end
  end
end

--- Applies rule 2 to a node that has just started. Returns when it is ready, or at `until_s`.
---@param c replisim.Cluster
---@param members replisim.Node[] the core
---@param paths string[] the files that were registered before that start
---@param node replisim.Node
---@param until_s number
function core.watch_readiness(c, members, paths, node, until_s)
  while not node:ready() do
    if c:now() >= until_s then return end
    c:sleep("250ms")
  end
  local is_listed = {} -- A file may have been merged since, or deleted.
  for _, file in ipairs(c:manifest()) do is_listed[file.path] = true end
  local owed = draw.some(c.rng, paths, function(path)
    return is_listed[path] and is_owed(members, node, path)
  end)
  c:check(#owed == 0, ("%s is ready without %s, which the healthy core has"):format(node.id, owed[1]))
end

local function list_paths(c)
  local paths = {}
  for _, file in ipairs(c:manifest()) do paths[#paths + 1] = file.path end
  return paths
end

--- Returns true once there is a leader and all running nodes are ready, or false if that does not happen.
local function await_health(c)
  for _ = 1, 120 do
    c:sleep("1s")
    local unready = draw.some(c.rng, c:nodes{ up = true }, function(node) return not node:ready() end)
    if c:leader() and #unready == 0 then return true end
  end
  return false
end

local function list_voters(c)
  local ids = {}
  for _, node in ipairs(c:nodes{ votes = true }) do ids[#ids + 1] = node.id end
  return table.concat(ids, " ")
end

--- Waits until the leader has stopped moving votes to new writers, which could cost the core its majority.
local function await_steady_votes(c)
  for _ = 1, 10 do
    local voters = list_voters(c)
    c:sleep(VOTE_MOVE_S)
    if list_voters(c) == voters then return end
  end
end

--- Has a writer among these nodes flush some files, if there is one. Returns their paths.
local function flush(c, nodes)
  local writer = draw.any(c.rng, draw.some(c.rng, nodes, function(node) return node.role == "writer" end))
  return writer and writer:flush{ files = c.rng:int(2, 8), bytes = "1B..1MiB" } or {}
end

--- Splits the running nodes into the core and the outsiders.
local function draw_core(c)
  local votes = {}
  for _, node in ipairs(c:nodes{ votes = true }) do votes[node] = true end
  local spare_votes = #c:nodes{ votes = true, up = true } - (#c:nodes{ votes = true } // 2 + 1)
  local members, outsiders, outsider_count = {}, {}, c.rng:pick{ 1, 2, 2, 2 }
  for _, node in ipairs(c.rng:shuffle(c:nodes{ up = true })) do
    if #outsiders < outsider_count and (spare_votes > 0 or not votes[node]) then
      outsiders[#outsiders + 1] = node
      spare_votes = spare_votes - (votes[node] and 1 or 0)
    else
      members[#members + 1] = node
    end
  end
  return members, outsiders
end

local function is_member(members, node)
  for _, member in ipairs(members) do
    if member == node then return true end
  end
  return false
end

--- Deletes a file, and merges some if the core does the merging.
local function change_files(c, members)
  local mergers = #c:compactors() > 0 and c:compactors() or { c:primary() }
  local outside = draw.some(c.rng, mergers, function(node) return not is_member(members, node) end)
  if #mergers > 0 and #outside == 0 then
    local is_ok, output = pcall(c.compact, c, { inputs = c.rng:int(2, 4), timeout = 30 })
    core.demand_files(c, members, { is_ok and output or nil })
  end
  local file = draw.any(c.rng, c:manifest())
  if file then c:delete(file.path) end
end

--- Restarts the node without some of the files that `keeper` has.
local function restart_without_files(c, node, keeper, paths)
  if c.rng:chance(0.4) then node:stop() else node:kill() end
  for _, path in ipairs(draw.some(c.rng, paths, c.rng:pick{ 0.5, 1 })) do
    if keeper:has(path) and node:has(path) then node:remove(path) end
  end
  node:start()
end

--- Ends the random faults, and adds nodes and files. Returns false if the cluster does not recover: it then has no
--- healthy core, and the final checks judge it.
local function prepare(c)
  background.end_all_faults(c)
  if not await_health(c) then return false end
  for _, node in ipairs(c:nodes{ up = true }) do node:scrub() end -- A node cannot repair damage that it has not found.
  for _ = #c:nodes{ up = true } + 1, NODE_COUNT do
    c:add{ role = c.rng:pick{ "writer", "reader" }, config = driver.changed_config() }
  end
  core.demand_files(c, c:nodes{ up = true }, flush(c, c:nodes{ up = true }))
  await_steady_votes(c)
  return await_health(c)
end

--- Runs the ending. The faults stay until the scenario returns.
---@param c replisim.Cluster
function core.run(c)
  if not prepare(c) then return end
  local rng, paths = c.rng, list_paths(c)
  local members, outsiders = draw_core(c)
  local watch_count = 0
  -- A starting node gives files up only after its wait for absent peers.
  local watch_s = (c.drawn.cluster.limits.absent_peer_s or ABSENT_PEER_S) + 60
  local function restart(node)
    local earlier_paths = paths
    restart_without_files(c, node, members[1], earlier_paths)
    watch_count = watch_count + 1
    c:go(function()
      core.watch_readiness(c, members, earlier_paths, node, c:now() + watch_s)
      watch_count = watch_count - 1
    end)
  end

  for _, node in ipairs(draw.some(rng, outsiders, 0.4)) do restart(node) end
  local common_fault = rng:chance(0.6) and rng:pick(FAULTS)
  for _, node in ipairs(outsiders) do (common_fault or rng:pick(FAULTS))(c, node) end
  c:sometimes("faults stay outside a healthy core", #outsiders > 0)
  core.demand_files(c, members, flush(c, members))
  -- A new process knows nothing about its peers, so it asks the faulty ones again.
  for _ = 1, #members > 1 and RESTART_COUNT or 0 do
    if rng:chance(0.4) then change_files(c, members) end
    paths = list_paths(c)
    restart(members[rng:int(2, #members)])
    core.demand_files(c, members, paths)
  end
  while watch_count > 0 do c:sleep("1s") end
end

return core
