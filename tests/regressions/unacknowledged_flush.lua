-- A writer waits for a second copy before it acknowledges. It loses its volume with the only copy
-- of two such files: one is committed, and one is not.
return {
  name = "regression-unacknowledged-flush",
  about = "A write that was never acknowledged is not lost.",
  cluster = { writers = 3, readers = 0, leader = "writer-1",
    config = { flush_needs_second_copy = true } },
  network = { latency = "50ms" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local function flush()
      c:go(function() c:check(#writer:flush{} == 0, "the flush is not acknowledged") end)
    end
    flush()
    assert(c:wait_event("file-registered"))
    flush()
    assert(c:wait_event("file-stored", { node = writer }))
    writer:kill()
    writer:replace{ identity = "stable", volume = "lost" }
    c:sleep("15s")
    local files = c:manifest()
    c:check(#files == 1, "one file is committed")
    for _, node in ipairs(c:nodes()) do c:check(not node:has(files[1].path), "no node has it") end
    c:check(#c:node("writer-3"):flush{} == 1, "a later flush is acknowledged")
  end,
}
