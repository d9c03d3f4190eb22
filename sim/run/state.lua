-- Puts the state of one node (state.h) into words.
local list = require "sim.base.lua.list"

local state = {}

---@alias state.Node table an item of `states.nodes` in docs/reference/fields.md

local COPIES = { down = "only nodes that are down have it", none = "no node has it" }
local BELIEFS = { unlisted = "its manifest lacks this version", present = "it believes it has it" }
local PULLS = {
  queued = "the pull is queued", checking = "the pull is checking the local copy",
  resolving = "the pull is looking for a peer", fetching = "fetching",
  backoff = "the pull waits to try again",
}

---@param nodes state.Node[]
---@return table<string, string> pods by node id
function state.pods(nodes)
  local pods = {}
  for _, node in ipairs(nodes) do pods[node.node] = node.pod end
  return pods
end

--- Replaces the node ids in a state by the names of their pods. Only the scenario's own cluster has pods.
---@param node state.Node
---@param names pod_names.Names
function state.name_pods(node, names)
  if node.cluster then return end
  node.node, node.leader = names[node.node], names[node.leader]
  node.primary, node.compactor = names[node.primary], names[node.compactor]
  for _, key in ipairs { "voters", "unhealthy_peers" } do
    node[key] = node[key] and list.map(node[key], function(id) return names[id] end)
  end
  for _, file in ipairs(node.missing) do file.peer = names[file.peer] end
end

--- Returns a missing file with what the node is doing about it.
---@param node state.Node
---@param file table an item of `node.missing`
---@return string
function state.missing_file(node, file)
  local parts = { BELIEFS[file.belief] }
  if file.pull then
    parts[#parts + 1] = PULLS[file.pull] .. (file.peer and " from " .. file.peer or "")
      .. (file.attempt and ", attempt " .. file.attempt or "")
  elseif file.belief == "missing" then
    parts[#parts + 1] = "no pull, " .. (node.rescan_due and "a" or "and no") .. " rescan is due"
  end
  parts[#parts + 1] = COPIES[file.copies]
  return file.path .. (parts[1] and " (" .. table.concat(parts, "; ") .. ")" or "")
end

--- Returns clauses that say why a node is not ready and what it is waiting for, except missing files. There are none
--- for a node that is ready and idle.
---@param node state.Node
---@return string[]
function state.clauses(node)
  local clauses = {}
  local function add(condition, prefix, text)
    if condition then clauses[#clauses + 1] = prefix .. (text or "") end
  end
  add(node.unready_reason, "not ready: ", node.unready_reason)
  if not node.work then return clauses end
  add(not node.leader, "knows no leader")
  add(not node.joined, "has not joined")
  add(node.work[1], "pending: ", table.concat(node.work, ", "))
  add(node.waiting_output, "a merge output waits to replace its sources: ", node.waiting_output)
  return clauses
end

--- Returns one line about a node, such as "reader-1 (up, applied 12): not ready: ...; lacks 2 files, such as ...".
---@param node state.Node
---@return string
function state.sentence(node)
  local clauses = state.clauses(node)
  if node.missing[1] then
    local number = node.missing_count > 1 and node.missing_count .. " files, such as " or ""
    clauses[#clauses + 1] = "lacks " .. number .. state.missing_file(node, node.missing[1])
  end
  return ("%s (%s%s%s)%s%s"):format(node.node, node.process, node.leads and ", leader" or "",
    node.applied_index and ", applied " .. node.applied_index or "",
    clauses[1] and ": " or node.ready and ": ready and idle" or "", table.concat(clauses, "; "))
end

return state
