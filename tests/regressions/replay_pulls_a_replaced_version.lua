-- A writer starts from an old snapshot, and fetches a version that was later replaced and deleted. When it has
-- replayed its log, the manifest has forgotten that deletion, which names another hash than the copy has.
return {
  name = "replay-pulls-a-replaced-version",
  about = "An old version that is pulled again during the replay of the log stays deleted.",
  cluster = { writers = 3, readers = 2, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer, laggard = c:node("writer-2"), c:node("reader-1")
    local others = { "writer-1", "writer-3", "reader-2" }
    local old = c:flush{ bytes = 100 }[1]
    c:settle()
    c:snapshot(writer)
    c.net:partition(laggard, others)
    c:flush{ path = old, bytes = c.rng:pick{ 100, 200 } }
    c:sleep("1s")
    c:delete(old)
    for _ = 1, 3 do
      for _, path in ipairs(c:flush{ files = 4, bytes = 100 }) do c:delete(path) end
      c:sleep("2s")
    end
    writer:kill()
    c.net:partition(writer, others)
    writer:start()
    c:wait_event("download-published", { node = writer, timeout = "30s" })
    c.net:heal()
    c:sleep("15s")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}
