-- A file is rewritten while a starting reader publishes its first version. The end of that pull
-- must not end the reader's wait for the file.
---@type replisim.Scenario
return {
  name = "rewrite-while-a-starting-node-publishes",
  about = "A starting node waits for a version that replaces the one it has just pulled.",
  cluster = { writers = 1, readers = 1, voters = 1 },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    reader:stop()
    local path = c:flush{ bytes = "1KiB" }[1]
    c:sleep("1s")
    reader:disk{ uninterruptible = "60ms" }
    reader:start()
    assert(c:wait_event("download-verified", { node = reader }))
    writer:rewrite(path, {})
    assert(c:wait_event("ready", { node = reader }))
    c:check(reader:has(path), "the reader is ready with the replaced version")
  end,
}
