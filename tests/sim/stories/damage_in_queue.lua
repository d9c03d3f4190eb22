-- A file is damaged on its writer's disk while it waits in the full pull queue to be checked. The writer hashed the
-- file when writing it, and the disk reports no change, so the writer cannot detect the damage.
return {
  name = "damage-in-queue",
  about = "Damage under a verdict that the node remembers is excused until it reads the file again.",
  cluster = { writers = 2, readers = 1, config = { replication_pull_workers = 1 } },
  run = function(c)
    local writer, other, reader = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    c.net:link(other, writer, { bandwidth = "10kB/s" })
    other:flush{ bytes = "100KiB" }
    c:sleep("1s")
    local path = writer:flush{ bytes = "1KiB" }[1]
    c:wait(function() return reader:has(path) and other:has(path) end, "1m", "the peers did not get it")
    writer:corrupt(path, { kind = "flip" })
    c:check(not writer:has(path), "it is not damaged")
    c.net:link(other, writer, {})
    c:sleep("1m")
    c:check(not writer:has(path), "the node read it again")
    writer:restart()
    c:wait(function() return writer:has(path) end, "1m", "its next life did not mend it")
  end,
}
