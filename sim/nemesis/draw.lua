-- Draws values, options of calls and configuration keys. Options and keys come from the program's own tables, so a new
-- one is drawn without a change here. This module runs in the sandbox of a scenario.
local tables = require "replisim.tables"

local draw = {}

--- As the value of an option in `given`, this keeps the option from being drawn.
draw.NEVER = {}

--- Draws a number so that each order of magnitude is about equally likely. It uses no `math.exp`, whose last bit
--- differs between C libraries.
---@param rng replisim.Rng
---@param low integer at least 1
---@param high integer
---@return integer
function draw.magnitude(rng, low, high)
  local floors = { low }
  while floors[#floors] * 2 <= high do floors[#floors + 1] = floors[#floors] * 2 end
  local floor = rng:pick(floors)
  return rng:int(floor, math.min(floor * 2 - 1, high))
end

--- Draws a duration in seconds, with a resolution of one millisecond.
---@param rng replisim.Rng
---@param low_s number
---@param high_s number
---@return number
function draw.seconds(rng, low_s, high_s)
  return rng:int(math.floor(low_s * 1000), math.floor(high_s * 1000)) / 1000
end

--- Returns the items that `is_kept` accepts. If that is a number, it is the probability of each item.
---@generic T
---@param rng replisim.Rng
---@param items T[]
---@param is_kept number|fun(item: T): any
---@return T[]
function draw.some(rng, items, is_kept)
  local kept = {}
  for _, item in ipairs(items) do
    if type(is_kept) == "number" then
      kept[#kept + 1] = rng:chance(is_kept) and item or nil
    elseif is_kept(item) then
      kept[#kept + 1] = item
    end
  end
  return kept
end

--- Returns one of the items, or nil if there is none.
---@generic T
---@param rng replisim.Rng
---@param items T[]
---@return T?
function draw.any(rng, items)
  return #items > 0 and rng:pick(items) or nil
end

local BY_TYPE = {
  boolean = function(rng) return rng:chance(0.5) end,
  ["replisim.Probability"] = function(rng) return rng:pick{ 0.05, 0.3, 0.7, 1 } end,
  ["replisim.Duration"] = function(rng) return draw.magnitude(rng, 1, 15) end,
  ["replisim.Count"] = function(rng) return rng:int(1, 3) end,
  ["replisim.Size"] = function(rng) return draw.magnitude(rng, 1 << 28, 1 << 40) end,
  ["replisim.Rate"] = function(rng) return draw.magnitude(rng, 1 << 24, 1 << 32) end,
}

--- Draws a table for these rows of options. An option that is in `given` has that value. Each other one is drawn by its
--- type with probability 1/2; those that name things, such as nodes or paths, are omitted.
---@param rng replisim.Rng
---@param rows table[]
---@param given table<string, any> applies to inner tables too
---@return table
function draw.fields(rng, rows, given)
  local fields = {}
  for _, row in ipairs(rows) do
    local value = given[row.key]
    if value == nil and (row.required or rng:chance(0.5)) then
      if #row.words > 0 then
        value = rng:pick(row.words)
      elseif #row.options > 0 then
        value = draw.fields(rng, row.options, given)
      elseif BY_TYPE[row.type] then
        value = BY_TYPE[row.type](rng)
      end
    end
    if value ~= draw.NEVER then fields[row.key] = value end
  end
  return fields
end

--- Draws the options of a call such as "n:replace", as `draw.fields` does.
---@param rng replisim.Rng
---@param name string
---@param given? table<string, any>
---@return table
function draw.options(rng, name, given)
  for _, call in ipairs(tables.calls) do
    if call.object .. ":" .. call.method == name then
      return draw.fields(rng, call.options, given or {})
    end
  end
  error("there is no call " .. name)
end

-- Outside of these bounds a cluster cannot work on the drawn networks and disks, or a run takes too long. The action
-- `misconfigure` gives one node such values for a while.
local WORKABLE = {
  enabled = { true },
  replication_enabled = { true },
  health_check_interval = { 1, 10 },
  unhealthy_threshold = { 1, 6 },
  raft_election_timeout = { 300, 3000 },
  raft_heartbeat_timeout = { 250, 5000 },
  replication_fetch_timeout_ms = { 1000, 120000 },
  replication_serve_timeout_ms = { 1000, 240000 },
  replication_retry_max_attempts = { 1, 8 },
  nonce_memory_size = { 10000, 1000000 },
  shutdown_timeout = { 0, 60 },
}

--- Draws one of the edge values of a key, or a small value, which a short run can reach.
local function draw_value(rng, key, is_workable)
  local bounds = is_workable and WORKABLE[key.name]
  if key.type ~= "integer" then return rng:pick(bounds or key.edges) end
  local small = draw.magnitude(rng, 1, key.unit == "ms" and 8000 or 30)
  local value = rng:chance(0.5) and small or rng:pick(key.edges)
  return bounds and math.max(bounds[1], math.min(value, bounds[2])) or value
end

--- Returns true if the release follows a version that Arc has not published. It runs only when the user selects it.
---@param release? string
---@return boolean
function draw.is_preview(release)
  return release ~= nil and tables.release_facts[release].preview_commit ~= nil
end

--- Draws a configuration for all nodes or for some, with which the cluster can work, or else an extreme one.
---@param rng replisim.Rng
---@param share number the probability with which each key is set
---@param use "all"|"some"|"extreme"
---@param prefix? string restricts the keys to those that begin with it
---@param has_preview? boolean also draws the keys that only a preview uses
---@return table<string, any>
function draw.config(rng, share, use, prefix, has_preview)
  local config = {}
  for _, key in ipairs(tables.config) do
    local is_drawable = key.settable and not key.per_node and not key.for_clients and #key.edges > 0
      and (has_preview or not draw.is_preview(key.releases[1]))
    if is_drawable and key.name:find(prefix or "", 1, true) == 1 and rng:chance(share) then
      config[key.name] = draw_value(rng, key, use ~= "extreme")
    end
  end
  -- A node expects the heartbeats of its peers at its own interval, so all nodes need the same one.
  if use == "some" then config.health_check_interval = nil end
  return config
end

--- Removes the values that turn off replication, catch-up or the scrub, which the fault model excludes.
---@param config table<string, any>
---@return table<string, any> config the same table
function draw.keep_within_model(config)
  for _, key in ipairs{ "enabled", "replication_enabled", "replication_catchup_enabled",
    "scrub_interval" } do
    if config[key] == false or config[key] == 0 then config[key] = nil end
  end
  return config
end

--- Calls `react` shortly after some occurrences of each of these protocol events. Every event has a listener of its
--- own, so a rare one is not missed while a frequent one is handled.
---@param c replisim.Cluster
---@param events string[]
---@param pause_s number the longest pause of a listener
---@param react fun(node: replisim.Node, path: string?)
function draw.at_events(c, events, pause_s, react)
  for _, event in ipairs(events) do
    c:every(("1ms..%dms"):format(math.ceil(pause_s * 1000)), function()
      local node, path = c:wait_event(event, { count = c.rng:pick{ 1, 1, 1, 2, 3 } })
      if not node then return end
      -- The delay is never zero, so that a recording can reproduce the order by time alone.
      c:sleep(c.rng:pick{ "1us", "1us", "1us..3ms", "1us..300ms" })
      react(node, path)
    end)
  end
end

return draw
