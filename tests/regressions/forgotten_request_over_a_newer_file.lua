-- A client repeats a request whose file was merged and whose id the manifest has forgotten (behaviour.md 1.10). Another
-- file is registered at that path, so the writer's queries read the repeated flush before it is registered.
return {
  name = "forgotten-request-over-a-newer-file",
  about = "A request that is repeated after it was forgotten counts as new rows once it is stored.",
  cluster = { writers = 1, readers = 1, limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer, path = c:node("writer-1"), "db/cpu/2026/01/01/00/a.parquet"
    writer:flush{ path = path, request_id = 1, bytes = 1000 }
    local first = writer:sha256(path)
    writer:flush{ path = "db/cpu/2026/01/01/00/b.parquet", bytes = 1000 }
    c:settle()
    c:compact{ inputs = 2 }
    c:settle()
    for id = 2, 12 do
      writer:flush{ path = "db/mem/2026/01/01/00/" .. id .. ".parquet", request_id = id,
        bytes = 100 }
    end
    writer:flush{ path = path, bytes = 200 }
    c:settle()
    writer:flush{ path = path, request_id = 1, bytes = 1000 }
    c:settle()
    c:check(c:node("reader-1"):sha256(path) == first, "the repeated request is not registered")
  end,
}
