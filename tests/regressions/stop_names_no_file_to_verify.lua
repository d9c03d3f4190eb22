-- A writer restarts with a slow disk, and stops at once. It knows of no copy on its disk yet, so its first questions name
-- no file. The copies of both peers are damaged.
return {
  name = "stop-names-no-file-to-verify",
  about = "An empty question does not make a peer count as one that cannot verify its copies.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local writer, readers = c:node("writer-1"), c:readers()
    local path = c:flush{ bytes = 100 }[1]
    c:settle()
    c:transfer_leader(readers[1])
    for _, reader in ipairs(readers) do assert(reader:corrupt(path)) end
    writer:kill()
    writer:disk{ slow = "4s" }
    writer:start()
    assert(c:wait_event("barrier-end", { node = writer, timeout = "1m" }))
    writer:stop{ grace = "2m" }
    c:check(readers[1]:has(path) or readers[2]:has(path), "the writer has trusted damaged copies")
    writer:disk{}
    writer:start()
  end,
}
