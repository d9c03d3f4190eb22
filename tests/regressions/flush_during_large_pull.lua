-- A running pull has filled most of a writer's disk with a partial file. Peers have that file, so the pull gives up its
-- bytes, and a flush that needs the space is stored.
return {
  name = "flush-during-large-pull",
  cluster = { writers = 2, readers = 1, consensus = { kind = "ideal", delay = "5ms..50ms" } },
  storage = { capacity = "20MB" },
  closing = "short",

  run = function(c)
    local holder, writer = c:node("writer-1"), c:node("writer-2")
    for _, node in ipairs{ writer, c:node("reader-1") } do c.net:link(holder, node, { bandwidth = "8Mbit/s" }) end
    holder:flush{ files = 1, bytes = "12MB" }
    c:sleep("8s")
    local stored = writer:flush{ files = 1, bytes = "14MB" }
    c:check(#stored == 1, "a partial download kept a writer from storing its own file")
    if stored[1] then c:delete(stored[1]) end -- The disks have no room for both files.
    c:settle("20m")
  end,
}
