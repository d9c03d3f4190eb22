-- The background faults of everything.lua, which last for the whole run. A single fault seldom meets a short step, such as
-- the third read of a recovery or the first resumed download. A fault that is always present, at a low rate, meets them all.
local draw, driver = require "sim.nemesis.draw", require "sim.nemesis.driver"
local themes = require "_themes"

local background = {}

local DISK_ERRORS = { "read_error", "write_error", "short_write", "sync_error", "stat_error", "list_error" }

local function draw_disk_errors(rng, probabilities)
  local faults = { [rng:pick(DISK_ERRORS)] = rng:pick(probabilities) }
  for _, key in ipairs(draw.some(rng, DISK_ERRORS, 0.4)) do faults[key] = rng:pick(probabilities) end
  return faults
end

-- Calls the function for some nodes, and again every few seconds, since pods are replaced and other faults undo it.
local function keep_applying(c, apply)
  local role, share = c.rng:pick{ "writer", "writer", "reader", false, false } or nil, c.rng:pick{ 0.5, 1 }
  local function apply_to_some()
    if c:now() >= c.drawn.until_s then return end
    for _, node in ipairs(draw.some(c.rng, c:nodes{ role = role, up = true }, share)) do apply(node) end
  end
  apply_to_some()
  c:every(4 * c.drawn.pace, apply_to_some)
end

--- Makes some of the next disk calls of a node fail, or with probability `memory_share` its allocations.
---@param c replisim.Cluster
---@param node replisim.Node
---@param period_s number
---@param memory_share number
function background.fail_briefly(c, node, period_s, memory_share)
  local rng = c.rng
  if rng:chance(memory_share) and driver.may_crash(node) then
    return node:memory{ fail = rng:pick{ 0.02, 0.1, 0.3 }, for_ = period_s / 10 }
  end
  local faults = rng:chance(0.15) and { free = rng:int(1, 4096) } or draw_disk_errors(rng, { 0.3, 0.6, 1 })
  node:disk(faults)
  c:sleep(period_s)
  for key in pairs(faults) do faults[key] = false end
  for _, each in ipairs(c:nodes()) do each:disk(faults) end -- The volume may belong to a successor by now.
end

-- Makes calls of a node fail right after its protocol events.
local function fail_after_events(c)
  local rng, events = c.rng, themes.draw_events(c, 0.3)
  local memory_share = rng:pick{ 0, 0.3, 1 }
  draw.at_events(c, events, 0.3 * c.drawn.pace * #events, function(node)
    local period_s = draw.magnitude(rng, 1, 500) / 1000
    if c:now() >= c.drawn.until_s or not node:up() then return end
    background.fail_briefly(c, node, period_s, memory_share)
  end)
end

-- Starts a second nemesis, whose faults are short and follow each other quickly, so that one run has many of their variants.
local function repeat_quickly(...)
  local kinds = { ... }
  return function(c)
    local pace = c.drawn.pace
    c:nemesis{ faults = kinds, swarm = false, until_ = c.drawn.until_s, max_down = c.drawn.max_down,
      within_model = c.drawn.is_within_model,
      every = ("%dms..%dms"):format(50 * pace, 600 * pace), heal = ("%dms..%dms"):format(50 * pace, 1500 * pace) }
  end
end

-- Each row has a name, the share of the seeds that enable it, and a function that starts it.
local FAULTS = {
  { "brief_errors", 0.2, fail_after_events },
  { "disk_errors", 0.1, function(c)
    local faults = draw_disk_errors(c.rng, { 0.03, 0.15, 0.4 })
    keep_applying(c, function(node) node:disk(faults) end)
  end },
  { "disk_delays", 0.1, function(c) -- Other events then fit between the disk calls of one step.
    local faults = { [c.rng:pick{ "slow", "uninterruptible", "reorder" }] = c.rng:pick{ "20ms", "60ms", "200ms" } }
    keep_applying(c, function(node) node:disk(faults) end)
  end },
  { "disk_space", 0.03, function(c)
    keep_applying(c, function(node) node:disk{ free = draw.magnitude(c.rng, 1 << 12, 1 << 20) } end)
  end },
  { "memory", 0.04, function(c)
    local fail = c.rng:pick{ 0.001, 0.003, 0.01 }
    keep_applying(c, function(node)
      if driver.may_crash(node) then node:memory{ fail = fail, for_ = 4 * c.drawn.pace } end
    end)
  end },
  { "hostile", 0.05, function(c) -- Many answers break off, so that the other kinds meet resumed downloads too.
    c:every(("10ms..%dms"):format(500 * c.drawn.pace), function()
      local node = c:now() < c.drawn.until_s and draw.any(c.rng, c:nodes{ role = "writer", up = true })
      local given = { kind = c.rng:chance(0.4) and "short-body" or nil, p = 0.8, for_ = 1, after_bytes = draw.NEVER }
      if node then node:hostile(draw.options(c.rng, "n:hostile", given)) end
    end)
  end },
  { "links", 0.04, repeat_quickly("link", "link", "link", "late", "refuse") },
  { "leaders", 0.04, repeat_quickly("leader", "snapshot") },
  { "attacks", 0.04, repeat_quickly("tamper", "drop", "replay") },
}

--- Starts the background faults that this seed enables.
---@param c replisim.Cluster
function background.start(c)
  local theme = c.drawn.theme
  for _, row in ipairs(FAULTS) do
    local is_themed = themes.enables(c.rng, theme.background, row[1]) and c.rng:chance(0.6)
    if is_themed or not theme.is_huge and c.rng:chance(row[2]) then row[3](c) end
  end
end

--- Ends the faults of all disks. The other background faults end by themselves.
---@param c replisim.Cluster
function background.stop(c)
  for _, node in ipairs(c:nodes()) do node:disk{} end
end

--- Waits for the end of the faults and actions of all nemeses, and then heals the disks, links and clocks.
---@param c replisim.Cluster
function background.end_all_faults(c)
  driver.ensure_started(c)
  while driver.is_active() do c:sleep("1s") end
  background.stop(c)
  c.net:heal()
  for _, node in ipairs(c:nodes()) do node:clock{} end
end

return background
