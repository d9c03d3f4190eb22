-- Orders and folds violations in the same way for all summaries and pages. Older results have no `rank`, `pod` or
-- `final_checks`, and their violations keep the order of time.
local guarantees = require "reports.run.guarantees"
local list = require "sim.base.lua.list"

local violations = {}

-- The names and the order are those of enum sim_rank.
local RANKS = { ["data lost"] = 1, ["wrong results"] = 2, unavailable = 3, security = 4 }
local UNRANKED = 5
-- Within a rank, the criteria that the user defined come first. A mistake in the manifests is last, because a warning
-- shows it too.
local ORIGINS = { ["expect/lost"] = 1, ["expect/at"] = 2, ["story/check"] = 3, ["story/wait"] = 3,
  ["manifests/mistake"] = 5 }
-- The text of these kinds of waits is introduced by "waiting until".
local CONDITIONS = { condition = true, rotate = true, successor = true }
local NODES_NAMED = 4

local function origin_of(item) return ORIGINS[(item.place or ""):match("^%l+/%l*")] or 4 end

--- Returns whether an item is harm that clients can see: a broken guarantee, or an exceeded limit.
---@param item { property: string?, place: string? }
---@return boolean
function violations.is_harm(item)
  local origin = origin_of(item)
  return guarantees.ORDER[item.property] ~= nil or origin == ORIGINS["expect/lost"]
    or origin == ORIGINS["expect/at"]
end

--- Returns whether an item violates an internal property that its release is known to violate.
---@param item { property: string?, place: string?, known_in: string? }
---@return boolean
function violations.is_only_known(item)
  return item.known_in ~= nil and not violations.is_harm(item)
end

--- A scenario's own checks have a nominal rank, because their cost to a user is unknown.
local function has_nominal_rank(item)
  return item.property == "scenario-check" and item.rank == "wrong results"
end

--- Returns a copy of a list in which the items that fail a run come first. Among them, data that clients lost is first,
--- then the items of runs that can never elect a leader again, then other harm to clients. Known violations are last,
--- especially those of the final checks. The rank decides otherwise. The sort is stable.
---@generic T: { rank: string?, tolerated: boolean?, is_expected: boolean?, is_leaderless: boolean? }
---@param items T[]
---@return T[]
function violations.by_rank(items)
  return list.sort_by(list.extend({}, items), function(item)
    local class = violations.is_harm(item) and 1 or 2
    if violations.is_only_known(item) then class = item.final_checks and 4 or 3 end
    local tier = item.is_leaderless and 2 or 3
    if class == 1 and violations.is_data_loss(item) then tier = 1 end
    local rank = RANKS[item.rank] or UNRANKED
    if class > 1 and has_nominal_rank(item) then rank = UNRANKED end
    return (item.tolerated or item.is_expected) and 1 or 0, tier, class, rank, origin_of(item)
  end)
end

---@param item { rank: string? }
---@return boolean
function violations.is_data_loss(item) return RANKS[item.rank] == 1 end

--- Returns "last-copy (data lost)". A nominal rank is not shown.
---@param item { property: string, rank: string? }
---@return string
function violations.title(item)
  if not item.rank or has_nominal_rank(item) then return item.property end
  return ("%s (%s)"):format(item.property, item.rank)
end

--- Returns whether the detail of a violation is only the condition that a scenario waited for.
---@param item { wait: string? }
---@return boolean
function violations.is_condition(item)
  return CONDITIONS[item.wait] or false
end

--- Returns the detail of a violation after the pod or node that it concerns.
---@param item { wait: string?, node: string, pod: string?, detail: string }
---@return string
function violations.sentence(item)
  if violations.is_condition(item) then return "timed out waiting until: " .. item.detail end
  return (item.node == "" and "" or (item.pod or item.node) .. ": ") .. item.detail
end

--- Returns "3 violations on a, b, c; in the final checks; at PLACE" for the violations of one cause.
---@param cause table[]
---@return string
function violations.circumstances(cause)
  local names, is_named, late_count, parts = {}, { [""] = true }, 0, {}
  for _, item in ipairs(cause) do
    local name = item.pod or item.node
    if not is_named[name] then names[#names + 1], is_named[name] = name, true end
    late_count = late_count + (item.final_checks and 1 or 0)
  end
  if #names > NODES_NAMED then names = { #names .. " nodes" } end
  if #cause > 1 then
    parts[1] = #cause .. " violations" .. (names[1] and " on " .. table.concat(names, ", ") or "")
  end
  if late_count > 0 then
    parts[#parts + 1] = (late_count < #cause and late_count .. " " or "") .. "in the final checks"
  end
  parts[#parts + 1] = "at " .. cause[1].place
  return table.concat(parts, "; ")
end

--- All checks of a scenario share one place, so their line and their message without numbers tell them apart.
local function cause_of(item)
  if item.place == "manifests/mistake" then return item.message end
  if item.place ~= "story/check" then return item.place end
  return ("%s:%s: %s"):format(item.file, item.line, (item.message:gsub("%d+", "")))
end

--- Folds a run's violations into a list for each property, worst first. Each holds a list of violations for each
--- cause.
---@param all table[]
---@return table[][][]
function violations.fold(all)
  local properties = list.group(violations.by_rank(all),
    function(item) return violations.title(item) .. tostring(item.tolerated) end)
  return list.map(properties, function(items) return list.group(items, cause_of) end)
end

return violations
