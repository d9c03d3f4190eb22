-- A reader has room for a merged file only without its source. Both peers show that they have the
-- merged file, but a flush overwrites one copy while that peer's answer is on its way.
return {
  name = "limit-flush-after-an-answer",
  about = "The checker blames a node for relying on a copy that a client has just overwritten.",
  cluster = { writers = 2, readers = 1, leader = "writer-2" },
  closing = "short",
  run = function(c)
    local writer, leader, reader = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    writer:flush{ bytes = 4096 }
    c:settle()
    reader:disk{ free = 2000 }
    for _, peer in ipairs{ writer, leader } do c.net:link(peer, reader, { latency = "200ms" }) end
    local merged = assert(c:compact{ inputs = 1 })
    assert(c:wait_event("pull-end", { node = reader }))
    assert(c:wait_event("serve-end", { node = writer }))
    c.net:link(writer, leader, { latency = "1s" }) -- The flush is not registered in time.
    writer:flush{ path = merged, bytes = 100 }
    c:sleep("5s")
  end,
}
