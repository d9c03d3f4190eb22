-- Finds the sets of pods that the scheduler may put on one Node or into one zone, in any order of scheduling. The
-- result is an upper bound: it applies only the rules that hold wherever the other pods run.
local constraints = require "sim.tools.import.manifest.constraints"
local list = require "sim.base.lua.list"
local scheduler = require "sim.tools.import.manifest.scheduler"

local crowding = {}

--- The number of pods of each controller, by its index.
---@alias import.Crowd table<integer, integer>

local WORK_MAX = 20000 -- the pods that the search for mixed crowds may try to add

--- Returns the fewest Nodes or zones over which a constraint may spread its pods. Named Nodes may all be in one zone.
local function count_domains(rule, zones)
  local rules = rule.owner.rules
  if rule.counts_all_nodes then return rule.level == "zone" and #zones or math.huge end
  if rule.level == "node" then return rules.names.node and #rules.names.node or math.huge end
  return rules.names.node and rule.min_domains
    or #list.filter(zones, function(zone) return scheduler.is_selected(rules, nil, zone) end)
end

--- Returns true if a spread constraint may admit one more pod of its owner. That is most likely if the pods outside
--- the crowd are spread evenly over the other domains.
local function is_within_skew(search, crowd, rule)
  local owner, domain_count = rule.owner, count_domains(rule, search.zones)
  local inside = rule.targets[owner] and 1 or 0
  local total = rule.has_others and math.maxinteger // 2 or 0 -- Their number is unknown.
  for target in next, rule.targets do total = total + target.replicas end
  for index, count in next, crowd do
    local other = search.controllers[index]
    -- The constraint ignores pods on Nodes that its owner does not select.
    local is_counted = search.level == "node" or rule.counts_all_nodes
      or constraints.selects_all_nodes_of(owner.rules, other.rules)
    inside = inside + (rule.targets[other] and is_counted and count or 0)
  end
  if domain_count < rule.min_domains then return inside <= rule.max_skew end
  return domain_count == 1 or inside - (total - inside) // (domain_count - 1) <= rule.max_skew
end

local function can_join(search, crowd, index)
  local controller, level = search.controllers[index], search.level
  if (crowd[index] or 0) == controller.replicas then return false end
  if controller.is_unconstrained then return true end
  for other_index in next, crowd do
    local other = search.controllers[other_index]
    if scheduler.find_conflict(controller, other, level)
      or not constraints.may_select_same(controller.rules, other.rules, level) then
      return false
    end
  end
  for _, rule in ipairs(controller.rules.spreads) do
    if (rule.level == level or level == "node") and not is_within_skew(search, crowd, rule) then
      return false
    end
  end
  return true
end

--- Appends all crowds that can grow out of the listed ones. Returns false if there are too many.
local function add_mixed(search, crowds)
  local is_seen = {}
  for position, crowd in ipairs(crowds) do
    if position * #search.controllers > WORK_MAX then return false end
    for index in ipairs(search.controllers) do
      if can_join(search, crowd, index) then
        local larger, key = { [index] = 1 }, ""
        for other, count in next, crowd do larger[other] = count + (larger[other] or 0) end
        for other, count in pairs(larger) do key = ("%s %d:%d"):format(key, other, count) end
        crowds[#crowds + 1], is_seen[key] = not is_seen[key] and larger or nil, true
      end
    end
  end
  return true
end

--- Returns the possible crowds, and the most pods of each controller in any. The largest crowd of each single
--- controller comes first. If there are too many others, one with all those pods stands for them.
---@param controllers table[]
---@param zones import.Domain[]
---@param level import.Level
---@return import.Crowd[], import.Crowd
function crowding.list(controllers, zones, level)
  local search, most = { controllers = controllers, zones = zones, level = level }, {}
  local crowds = list.map(controllers, function(_, index)
    local crowd = {}
    while can_join(search, crowd, index) do crowd[index] = (crowd[index] or 0) + 1 end
    most[index] = crowd[index]
    return crowd
  end)
  local mixed = { {} }
  if not add_mixed(search, mixed) then mixed = { most } end
  return table.move(mixed, 1, #mixed, #crowds + 1, crowds), most
end

return crowding
