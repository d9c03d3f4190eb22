-- A restarted sole voter is on hold until its silent peers have timed out. It then leads at once,
-- but reports that only at the next tick of consensus. Clients keep offering files meanwhile.
return {
  name = "regression-flush-at-the-end-of-a-hold",
  about = "A sole voter may accept a flush as soon as the hold on its data folder ends.",
  cluster = { writers = 1, readers = 3, voters = 1, leader = "writer-1",
    seeds = { "reader-1", "reader-2", "reader-3", "writer-1" },
    config = { flush_leader_timeout = 1 } },
  network = { latency = "5ms" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    c.net:partition(writer, { "reader-1", "reader-2" })
    c:node("reader-3"):kill{ host = false } -- Its refusal makes the hold end between two ticks.
    writer:kill()
    writer:start()
    c:sleep("9s")
    for _ = 1, 10 do
      c:go(function() writer:flush{ bytes = 100 } end)
      c:sleep("11ms")
    end
    assert(c:wait_event("flush-queued", { node = "writer-1" }))
    c:check(c:now() > 10, "the node was still on hold when the files were offered")
    c:sleep("1s")
  end,
}
