-- The tiny runs of everything.lua. Many defects need two or three actions on one file or node within a few protocol steps,
-- which independent schedules seldom produce. A tiny run has a small, idle cluster, and a few groups of such actions.
local draw, driver = require "sim.nemesis.draw", require "sim.nemesis.driver"
local background, workload = require "_background", require "_workload"

local tiny = {}

--- The node and the file on which the actions of a group meet.
---@class tiny.Focus
---@field node replisim.Node
---@field path? string

local FILE_COUNT = 4 -- A merge needs this many.
local BRIEF_ERRORS = "brief_errors"

--- Returns the faults and actions of the run. Any run may end a process, move the leadership, or fail a few calls.
local function list_faults(c, faults)
  if c.params.faults ~= "everything" then return faults end
  local kinds = draw.some(c.rng, faults, function(kind) return kind ~= "outage" end) -- It lasts for minutes.
  for _, kind in ipairs{ "kill", "stop", "leader", BRIEF_ERRORS, BRIEF_ERRORS } do
    kinds[#kinds + 1] = c.rng:chance(0.5) and kind or nil
  end
  return kinds
end

--- Waits for a few protocol steps, and moves the focus to where the last one occurred.
---@param focus tiny.Focus
local function await_steps(c, focus, timeout_s)
  local rng = c.rng
  local node, path = c:wait_event("any", { node = rng:chance(0.6) and focus.node or nil, timeout = timeout_s,
    count = rng:int(1, rng:pick{ 3, 8, 16 }) })
  focus.node, focus.path = node or focus.node, path or focus.path
end

--- Performs two or three actions. Each follows the previous one after a few steps, or after less than a round trip.
local function run_group(c, run)
  local rng = c.rng
  local focus = { node = rng:pick(c:nodes()), path = (draw.any(rng, c:manifest()) or {}).path }
  local count = rng:pick{ 2, 3, 3 }
  local operation_place, is_fault = rng:int(1, count), false
  for place = 1, count do
    if place > 1 and rng:chance(is_fault and 0.5 or 0.85) then await_steps(c, focus, run.timeout_s) end
    -- The delay is never zero, so that a recording can reproduce the order by time alone.
    c:sleep(rng:pick{ "1us", "1us", "1us..300us", "1us..3ms", "1us..30ms" })
    is_fault = place ~= operation_place and rng:chance(0.65)
    local kind, path = rng:pick(is_fault and run.faults or run.operation_names), focus.path
    local node = rng:chance(0.2) and c:leader() or focus.node
    if not is_fault then
      c:go(function() run.operations[kind](path) end)
    elseif kind ~= BRIEF_ERRORS then
      run.inject(kind, node)
    elseif node:up() then
      c:go(function() background.fail_briefly(c, node, draw.magnitude(rng, 1, 100) / 1000, 0.35) end)
    end
  end
end

--- Runs the groups of a tiny run.
---@param c replisim.Cluster
---@param faults string[] kinds and actions of c:nemesis
function tiny.run(c, faults)
  local rng, drawn = c.rng, c.drawn
  local heal_ms = drawn.has_short_limits and rng:pick{ 300, 3000, 12000 } or rng:pick{ 10, 100, 500, 3000 }
  local run = {
    faults = list_faults(c, faults), timeout_s = 1.2 + heal_ms / 1000, operation_names = { "flush" },
    operations = workload.bind(c, { "0B..2B", "1B..4KiB", 4096, drawn.is_slow and "10KiB..300KiB" or 4096 }),
    inject = driver.start_manual(c, { heal = ("1ms..%dms"):format(heal_ms), max_down = drawn.max_down,
      recoverable = drawn.is_recoverable }),
  }
  for name in pairs(run.operations) do run.operation_names[#run.operation_names + 1] = name end
  if drawn.needs_upgrade then run.inject("upgrade") end
  for _ = 1, rng:int(4, 10) do
    c:go(function()
      for _ = #c:manifest() + 1, FILE_COUNT do run.operations.flush() end
    end)
    c:sleep(rng:pick{ "1ms..100ms", "100ms..1s", "100ms..1s", run.timeout_s })
    run_group(c, run)
  end
  c:sleep(run.timeout_s)
end

return tiny
