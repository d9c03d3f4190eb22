-- The stopping node has only the sources of a merge. Its peer verifies the merged file, and then finds it damaged while
-- the stop waits for another file. The node must keep running until the peer has fetched the sources.
return {
  name = "merged-file-damaged-during-handover",
  about = "A peer's report of damage withdraws what it has verified before.",
  cluster = { writers = 2, readers = 0, compactors = 1, consensus = "ideal" },
  closing = "short",
  run = function(c)
    local peer, stopping = c:node("writer-1"), c:node("writer-2")
    local sources = peer:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    stopping:stop()
    local merged = assert(c:compact())
    c:node("compactor-1"):stop()
    peer:hostile{ kind = "wrong-hash" }
    stopping:start()
    stopping:hostile{ kind = "wrong-hash" }
    c:sleep("1s")
    local late = stopping:flush{ bytes = "1KiB" }[1]
    c:go(function() stopping:stop{ grace = "1m" } end)
    c:sleep("2s")
    peer:corrupt(merged)
    peer:scrub()
    c:sleep("2s")
    stopping:hostile{ kind = "wrong-hash", paths = sources }
    c:sleep("8s")
    c:check(peer:has(late), "the peer lacks the late file")
    c:check(stopping:up(), "the node has left with the sources")
    stopping:hostile()
    peer:hostile()
    c:wait(function() return not stopping:up() end, "1m", "the node has stopped")
    stopping:start()
  end,
}
