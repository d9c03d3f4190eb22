-- The sole voter is killed after it has stored an entry, but before it has applied it. It applies the entry at its next
-- start, when a new cluster has been forced.
return {
  name = "sole-voter-returns-after-a-force",
  about = "An entry that a sole voter stored before a new cluster was forced is not a split brain.",
  cluster = { writers = 2, readers = 0, voters = 1 },
  storage = { sync = "20ms" },
  closing = "short",
  run = function(c)
    local voter, survivor = c:node("writer-1"), c:node("writer-2")
    local path = c:flush{ files = 2, bytes = "1KiB" }[1]
    c:settle("1m")
    c.net:isolate(survivor)
    c:go(function() c:delete(path) end)
    c:sleep("10ms")
    voter:kill{ host = false }
    c:check(#c:manifest() == 2, "the voter has applied the deletion")
    survivor:kill()
    c.net:heal()
    survivor:start{ force_new_cluster = true }
    c:sleep("2s")
    voter:start()
    c:sleep("5s")
  end,
}
