-- A writer misses the commit of a registration. The file is deleted, and so many others that the manifest forgets it.
-- The writer then receives a snapshot, and still has the file to register.
local function miss_commit(c, is_killed)
  local leader, writer = c:node("writer-1"), c:node("writer-2")
  local others = leader:flush{ files = 12, bytes = 100 }
  c:settle()
  local path = writer:flush{ bytes = 100 }[1]
  c:check(c:wait_event("file-registered", { node = leader }), "the flush is not registered")
  c.net:isolate(writer)
  if is_killed then writer:kill() end
  c:delete(path)
  for _, other in ipairs(others) do c:delete(other) end
  c:truncate_log()
  c.net:heal()
  if is_killed then writer:start() end
  c:sleep("40s")
  c:check(#c:manifest() == 0, "the deleted file is registered again")
end

return {
  name = "registration-outlasts-the-deletion-memory",
  about = "A writer that has missed the commit of a registration does not repeat it after the deletion is forgotten.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    miss_commit(c, true)
    miss_commit(c, false)
  end,
}
