-- Steps that several restated tests of Arc share.
local steps = {}

--- Returns the committed entry of a path.
---@param c Cluster
---@param path string
---@return table?
function steps.entry(c, path)
  for _, entry in ipairs(c:manifest()) do
    if entry.path == path then return entry end
  end
end

--- Returns whether a node has the committed version of a file.
---@param c Cluster
---@param node Node
---@param path string
---@return boolean
function steps.is_current(c, node, path)
  local entry = steps.entry(c, path)
  return entry ~= nil and node:sha256(path) == entry.sha256
end

--- Flushes files on writer-1, and waits until all nodes have them.
---@param c Cluster
---@param options? table of n:flush
---@return string[] paths
function steps.replicate(c, options)
  local paths = c:node("writer-1"):flush(options or {})
  c:settle("1m")
  return paths
end

--- Gives a file of writer-1 new content of the same size, and waits for the commit.
---@param c Cluster
---@param path string
function steps.rewrite(c, path)
  local former = steps.entry(c, path).sha256
  assert(c:node("writer-1"):rewrite(path))
  c:wait(function() return steps.entry(c, path).sha256 ~= former end, "5s", "the rewrite is committed")
end

--- Commits an entry again with the same content.
---@param c Cluster
---@param entry table
function steps.register_again(c, entry)
  local answer = c:leader():propose{
    type = "RegisterFile", path = entry.path, sha256 = entry.sha256, size_bytes = entry.size_bytes,
    origin_node_id = entry.origin_node_id,
  }
  assert(answer.status == "ok", answer.error)
end

--- Waits for a protocol event that the set-up depends on.
---@param c Cluster
---@param event string
---@param node Node
---@param timeout? Duration
function steps.await(c, event, node, timeout)
  assert(c:wait_event(event, { node = node, timeout = timeout or "2m" }), "no event " .. event)
end

--- Restarts a node gracefully, and returns when its catch-up has walked the file manifest.
---@param c Cluster
---@param node Node
---@param config? Config
function steps.restart_and_walk(c, node, config)
  if node:up() then node:stop{} end
  node:start{ config = config }
  steps.await(c, "walk-end", node)
end

--- Drops the simulated messages of one type between two nodes, until `stop` of the result is called.
---@param c Cluster
---@param type string
---@param from Node
---@param to Node
---@return Attacker
function steps.drop(c, type, from, to)
  local filter = c:attacker{ on_path = { from, to } }
  filter:drop{ type = type, from = from, to = to }
  return filter
end

--- Returns the seconds that a graceful stop takes after the pause that follows SIGTERM.
---@param c Cluster
---@param node Node
---@return number
function steps.time_stop(c, node)
  local began = c:now() + require("replisim.tables").release_facts[node.release].stop_delay_s
  node:stop{ grace = "2m" }
  return c:now() - began
end

return steps
