-- A partition separates a new reader from the leader during its first round of catch-up.
return {
  name = "regression-catch-up-without-a-leader",
  about = "A starting node that cannot ask the leader stays unready.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  network = { bandwidth = "100KiB/s" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    writer:flush{ bytes = "3MiB" }
    c:settle()
    local reader = c:add{ role = "reader" }
    assert(c:wait_event("barrier-end", { node = reader }))
    c:sleep("2s")
    c.net:partition("writer-1", reader)
    c:sleep("3s")
    writer:flush{ bytes = 100 }
    c:sleep("1m")
    c:check(not reader:ready(), "the reader is ready")
  end,
}
