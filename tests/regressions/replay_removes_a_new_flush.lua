-- A writer flushes under a name whose deletion the manifest has forgotten, and is killed. Its next process replays that
-- deletion, and must recover the new file before it acts on it.
return {
  name = "replay-removes-a-new-flush",
  about = "A forgotten deletion that is replayed does not remove an unregistered flush.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  expect = { may_have_no_effect = { "net:isolate" } },
  run = function(c)
    local writer = c:node("writer-2")
    local old = c:flush{ bytes = 100 }[1]
    c:delete(old)
    for _ = 1, 3 do
      for _, path in ipairs(c:flush{ files = 4, bytes = 100 }) do c:delete(path) end
      c:sleep("2s")
    end
    c.net:isolate(writer, { for_ = "1s" })
    writer:flush{ path = old, bytes = 200 }
    writer:kill()
    c:sleep("1s")
    writer:disk{ slow = "200ms" }
    writer:start()
    c:sleep("15s")
    c:check(#c:manifest() == 1, "the flush is lost")
  end,
}
