-- A client repeats a request that the manifest has forgotten, and the writer is killed before it
-- registers the file. The next process replays the first registration of the same bytes.
return {
  name = "regression-replayed-equal-flush",
  about = "The checkers do not take an earlier registration of equal bytes for that of a new flush.",
  cluster = { writers = 3, readers = 0, leader = "writer-1", tls = false,
    limits = { deletion_memory = 8 } },
  network = { latency = "5ms" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = "db/cpu/2026/01/01/00/hot.parquet"
    local first_sha256
    for id = 1, 20 do
      writer:flush{ path = path, request_id = id, bytes = 100 }
      first_sha256 = first_sha256 or writer:sha256(path)
      c:sleep("1s")
    end
    c:attacker{ on_path = { writer, c:leader() } }:drop{ type = "ForwardApply" }
    writer:flush{ path = path, request_id = 1, bytes = 100 }
    writer:kill()
    writer:start()
    c:sleep("5s")
    c:check(writer:ready() and writer:sha256(path) == first_sha256,
      "the writer is ready with the repeated flush")
    c:check(c:manifest()[1].sha256 ~= first_sha256, "the repeated flush is not registered yet")
  end,
}
