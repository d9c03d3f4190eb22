-- Finds what an object relies on without naming another: its host names, and the labels by which it selects.
local value = require "sim.tools.import.value"

local ties = {}

--- Adds those of a part of an object to the set `found`, as "host NAME" and "KEY=VALUE", and returns that set.
---@param member any
---@param holder any the key of `member`
---@param found table<string, true>
---@return table<string, true>
function ties.add(member, holder, found)
  for key, child in next, type(member) == "table" and member or {} do
    if key == "host" or holder == "hostnames" then found["host " .. value.scalar(child)] = true end
    if holder == "matchLabels" then found[key .. "=" .. value.scalar(child)] = true end
    ties.add(child, key, found)
  end
  return found
end

---@param objects preflight.Object[]
---@param kind string
---@return table<string, true>
function ties.of_kind(objects, kind)
  local found = {}
  for _, object in ipairs(objects) do
    if object.value.kind == kind then ties.add(object.value.spec, "", found) end
  end
  return found
end

return ties
