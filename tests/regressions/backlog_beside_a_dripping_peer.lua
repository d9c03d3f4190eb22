-- Any peer may be asked for a file that is no longer new, even one whose speed is still unknown.
return {
  name = "backlog-beside-a-dripping-peer",
  about = "The spare worker does not ask the slow peer that holds all other workers.",
  cluster = { writers = 2, readers = 1 },
  network = { latency = "20ms" },
  closing = "short",
  run = function(c)
    local slow = c:node("writer-2")
    slow:hostile{ kind = "slow-drip" }
    slow:flush{ files = 40 }
    c:sleep("2s")
    c:node("writer-1"):flush{ files = 1000, rate = 20, bytes = "4KiB" }
    c:check(#c:node("reader-1"):files() > 400, "the healthy writer's files stopped arriving")
  end,
}
