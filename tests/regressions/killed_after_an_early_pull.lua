-- A writer starts from an old snapshot, and pulls a deleted file from a lagging peer. It replays its log, takes a
-- snapshot that has forgotten the deletion, and is killed before it can remove the copy. In some runs it does all that
-- as a reader.
return {
  name = "killed-after-an-early-pull",
  about = "The copy of a file whose deletion is forgotten is not registered.",
  cluster = { writers = 3, readers = 2, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer, laggard = c:node("writer-2"), c:node("reader-1")
    local others = { "writer-1", "writer-3", "reader-2" }
    local old = c:flush{ bytes = 100 }[1]
    c:settle()
    c:snapshot(writer)
    c.net:partition(laggard, others)
    c:delete(old)
    for _ = 1, 3 do
      for _, path in ipairs(c:flush{ files = 4, bytes = 100 }) do c:delete(path) end
      c:sleep("2s")
    end
    writer:kill()
    c.net:partition(writer, others)
    writer:start{ config = { role = c.rng:pick{ "writer", "reader" } } }
    c:check(c:wait_event("download-acked", { node = writer }), "the writer does not ask for the file")
    c:sleep("2s")
    c.net:heal()
    c:check(c:wait_event("leader-changed", { node = writer }), "the writer does not find the leader")
    c:sleep("200ms")
    c:snapshot(writer)
    writer:kill()
    writer:start{ config = { role = "writer" } }
    c:sleep("15s")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}
