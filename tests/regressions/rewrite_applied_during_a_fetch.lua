-- A writer is cut off before it learns that its rewrite is committed. When a starting node asks whether the file is lost,
-- the writer looks up the former version, and applies the rewrite while its slow disk opens the file.
return {
  name = "rewrite-applied-during-a-fetch",
  about = "The only holder of a rewrite does not deny having it, so a starting node does not give it up.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  run = function(c)
    local writer, others = c:node("writer-2"), { "writer-1", "reader-1" }
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c.net:link("writer-1", writer, { latency = "100ms" })
    c:go(function() writer:rewrite(path) end)
    c:check(c:wait_event("file-registered", { node = "writer-1" }), "the rewrite is not registered")
    c.net:partition(writer, others)
    local reader = c:add{ role = "reader" }
    -- The first pull is of the former version.
    c:check(c:wait_event("pull-end", { node = reader, count = 2 }), "the pull does not end")
    writer:disk{ slow = "2s" }
    c:sleep("100ms")
    c.net:heal()
    c:check(c:wait_event("ready", { node = reader }), "the reader does not become ready")
    c:check(reader:has(path), "the reader is ready without the file")
    writer:disk{}
  end,
}
