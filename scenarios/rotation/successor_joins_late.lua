-- A rollout without a probe stops both old pods before a new one has joined. The first has left, so the second has the
-- only copies, on a volume that is lost with it. The log is kept outside the nodes ("ideal").
return {
  name = "rotation-successor-joins-late",
  about = "A node is stopped just after its last peer has left. It waits for a successor and hands over its files.",
  cluster = { writers = 2, readers = 0, consensus = "ideal" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    c:flush{ files = 3, bytes = "4KiB" }
    c:settle("1m")
    c:node("writer-2"):stop{ volume = "lost" }
    c:sleep("0s..2s")
    c:go(function() c:node("writer-1"):stop{ volume = "lost" } end)
    c:sleep("11s..17s")
    local successor = c:add{ role = "writer" }
    c:wait(function() return successor:ready() and successor:holds_all() end, "1m", "the successor has all files")
  end,
}
