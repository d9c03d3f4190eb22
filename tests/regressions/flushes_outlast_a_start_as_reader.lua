-- A writer is killed with unregistered flushes of a new, a listed and a deleted path, and restarts as a reader.
return {
  name = "flushes-outlast-a-start-as-reader",
  about = "A reader keeps the flushes of an earlier process, and registers them once it is a writer again.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local node = c:node("writer-2")
    local paths = node:flush{ files = 2, bytes = 100 }
    c:settle()
    c:delete(paths[2])
    c:settle()
    c.net:isolate(node)
    paths[3] = "db/cpu/2026/01/01/00/new.parquet"
    for _, path in ipairs(paths) do node:flush{ path = path, bytes = 200 } end
    node:kill{ host = true }
    c.net:heal()
    node:start{ config = { role = "reader" } }
    c:sleep("1m")
    node:restart{ config = { role = "writer" } }
    c:settle()
    c:check(#c:manifest() == #paths, "a flush is not registered")
    for _, entry in ipairs(c:manifest()) do c:check(entry.size_bytes == 200, "a flush was overwritten") end
  end,
}
