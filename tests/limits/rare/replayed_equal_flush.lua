-- A client repeats a request that the manifest has forgotten, and the writer is killed before it
-- registers the file. The next process replays the first registration of the same bytes, which the
-- checker takes for the new one.
return {
  name = "limit-replayed-equal-flush",
  about = "The checker reports a file as missing although a newer flush has replaced it.",
  cluster = { writers = 3, readers = 0, leader = "writer-1", tls = false,
    limits = { deletion_memory = 8 } },
  network = { latency = "5ms" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = "db/cpu/2026/01/01/00/hot.parquet"
    for id = 1, 20 do
      writer:flush{ path = path, request_id = id, bytes = 100 }
      c:sleep("1s")
    end
    c:attacker{ on_path = { writer, c:leader() } }:drop{ type = "ForwardApply" }
    writer:flush{ path = path, request_id = 1, bytes = 100 }
    writer:kill()
    writer:start()
    c:sleep("5s")
  end,
}
