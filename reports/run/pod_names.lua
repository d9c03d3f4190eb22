-- Text for people calls a node by the name of its Kubernetes pod, if it has one. Records keep the node ids.
local list = require "sim.base.lua.list"

local pod_names = {}

---@alias pod_names.Names table<string, string> the name of each node by its id; a node without a pod has its id

local IDENTITY = { __index = function(_, node) return node end }

---@param pods table<string, string>? the nodes that have a pod, as in `service.names` of a result
---@return pod_names.Names
function pod_names.of(pods) return setmetatable(list.copy(pods or {}), IDENTITY) end

--- Names the nodes in a field that lists ids, such as the route "a (+2) to b" or the sides "a, b | c" of a partition.
---@param field string
---@param names pod_names.Names
---@return string
function pod_names.in_list(field, names) return (field:gsub("[^ ,]+", names)) end

return pod_names
